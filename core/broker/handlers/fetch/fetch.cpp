// Fetch: reads partitions on their reactors, and waits until min_bytes are available. A fetch
// session (consumer_sessions.hpp) completes the request before, and shortens the response after.

#include "core/protocol/messages/partitions/fetch.hpp"

#include "core/broker/handlers/duplicate_partitions.hpp"
#include "core/broker/handlers/fetch/consumer_sessions.hpp"
#include "core/broker/handlers/fetch/follower_fetch.hpp"
#include "core/broker/handlers/fetch/session_home.hpp"
#include "core/broker/handlers/leader_hints.hpp"
#include "core/broker/handlers/routes.hpp"
#include "core/broker/metrics/activity.hpp"
#include "core/broker/quotas/client_quotas.hpp"
#include "core/broker/scatter.hpp"
#include "core/replication/fetch/fetched_batches.hpp"

#include <algorithm>
#include <map>
#include <optional>

namespace glasslog::broker {
namespace {

using protocol::FetchRequest;
using protocol::FetchResponse;
using protocol::IsolationLevel;
using protocol::Version;
using protocol::WireError;
using replication::PartitionRead;
using replication::ReadResult;

constexpr Version fetch_with_topic_ids{13};
constexpr Version fetch_hints_from{16};

// A request with more entries does not wait, because its memory would be used for the whole time.
constexpr std::size_t waiting_entries_max = 10'000;

// A Fetch that keeps at most so much, enough for about 100 partitions, may always wait. This memory
// is not counted: it ends with the connection, and max.connections limits its sum.
constexpr std::size_t narrow_bytes_max = 16 * 1024;

// After so many idle partitions have woken one by one, a Fetch reads all. Otherwise one with a
// large min_bytes would read its first partition again for each further one.
constexpr int replan_count_max = 4;

// The partitions of one reactor, and the places of their results in the response.
struct Group {
    std::vector<PartitionRead> reads;
    std::vector<std::size_t> places;  // into FetchPlan::places
};

struct FetchPlan {
    FetchResponse response;
    std::map<ReactorId, Group> groups;
    std::int64_t reading_count = 0;  // the groups that have partitions
    std::vector<Place> places;
    bool has_error = false;
    bool may_wait = true;
};

FetchResponse::Partition blank(PartitionIndex index, WireError error) {
    FetchResponse::Partition out;
    out.partition_index = index;
    out.error_code = error;
    out.high_watermark = no_offset;
    if (error != WireError::none) out.aborted_transactions.emplace();  // as in Kafka
    return out;
}

class FetchPlanner {
public:
    FetchPlanner(Reactor& reactor, const Call<FetchRequest>& call)
        : reactor_(reactor), call_(call) {}

    FetchPlan make() {
        const bool is_readable = is_known(call_.body.isolation_level);
        if (!is_readable) plan_.response.error_code = WireError::unknown_server_error;
        std::size_t padding = 0;  // topics without partitions, which the response repeats
        for (const FetchRequest::Topic& topic : call_.body.topics) {
            if (topic.partitions.empty()) padding += 1 + topic.topic.size();
            repeats_.add_topic(topic.topic_id, topic.topic);
            for (const FetchRequest::Partition& partition : topic.partitions) {
                repeats_.add(partition.partition);
                asked_.push_back(&partition);
            }
        }
        plan_.may_wait = asked_.size() + padding <= waiting_entries_max;
        repeats_.find();
        for (const FetchRequest::Topic& topic : call_.body.topics)
            add(topic);
        plan_.reading_count = std::ssize(plan_.groups);
        return std::move(plan_);
    }

private:
    void add(const FetchRequest::Topic& asked) {
        const bool by_id = call_.version >= fetch_with_topic_ids;
        const metadata::Image& image = reactor_.image();
        const metadata::Topic* topic =
            by_id ? image.find_topic(asked.topic_id) : image.find_topic(asked.topic);
        const AclResource resource =
            AclResource::topic(topic == nullptr ? asked.topic : topic->name);
        // A broker that repairs its replica reads as a tool does, with the right of a follower.
        const bool is_broker =
            follower_of(call_).value() >= 0 ||
            (replication::Reader{follower_of(call_)}.is_tool() &&
             call_.access.may(AclOperation::cluster_action, AclResource::cluster()));
        const bool is_denied = (topic != nullptr || !by_id) && !is_broker &&
                               !call_.access.require(AclOperation::read, resource);
        FetchResponse::Topic& out = plan_.response.responses.emplace_back();
        out.topic = asked.topic;
        out.topic_id = asked.topic_id;
        for (const FetchRequest::Partition& partition : asked.partitions) {
            const std::size_t number = next_++;
            if (repeats_.first(number) != number) continue;
            const WireError error =
                is_denied ? resource.denial() : refusal(topic, partition.partition);
            out.partitions.push_back(blank(partition.partition, error));
            // If a partition is listed several times, the last entry counts, as in Kafka.
            if (error == WireError::none) add_read(*topic, *asked_[repeats_.last(number)]);
            plan_.has_error |= error != WireError::none;
        }
        const bool is_all_repeated = out.partitions.empty() && !asked.partitions.empty();
        if (is_all_repeated) plan_.response.responses.pop_back();
    }

    WireError refusal(const metadata::Topic* topic, PartitionIndex index) const {
        const bool by_id = call_.version >= fetch_with_topic_ids;
        const bool is_sane = is_known(call_.body.isolation_level) && call_.body.max_bytes >= 0;
        if (topic == nullptr)
            return by_id ? WireError::unknown_topic_id : WireError::unknown_topic_or_partition;
        if (topic->find(index) == nullptr) return WireError::unknown_topic_or_partition;
        return is_sane ? WireError::none : WireError::unknown_server_error;
    }

    void add_read(const metadata::Topic& topic, const FetchRequest::Partition& asked) {
        const replication::PartitionId id{topic.id, asked.partition};
        Group& group = plan_.groups[replication::reactor_of(id, reactor_.runtime().reactor_count)];
        group.reads.push_back({.partition = id,
                               .offset = asked.fetch_offset,
                               .current_leader_epoch = asked.current_leader_epoch,
                               .last_fetched_epoch = asked.last_fetched_epoch,
                               .max_bytes = std::max(asked.partition_max_bytes, 0)});
        group.places.push_back(plan_.places.size());
        plan_.places.push_back({plan_.response.responses.size() - 1,
                                plan_.response.responses.back().partitions.size() - 1});
    }

    Reactor& reactor_;
    const Call<FetchRequest>& call_;
    DuplicatePartitions repeats_;
    std::vector<const FetchRequest::Partition*> asked_;  // by number
    std::size_t next_ = 0;
    FetchPlan plan_;
};

void fill(FetchResponse::Partition& out, ReadResult&& result) {
    out.error_code = result.error;
    out.high_watermark = result.high_watermark;
    out.last_stable_offset = result.last_stable_offset;
    out.log_start_offset = result.log_start;
    if (result.diverging) {
        out.diverging_epoch = {result.diverging->epoch, result.diverging->end};
    }
    out.preferred_read_replica = result.preferred;
    out.records = std::move(result.records);
    // An earlier read may have left entries in the list.
    if (out.aborted_transactions) out.aborted_transactions->clear();
    for (const log::AbortedTransaction& aborted : result.aborted) {
        if (!out.aborted_transactions) out.aborted_transactions.emplace();
        out.aborted_transactions->push_back({aborted.producer_id, aborted.first_offset});
    }
}

// Reserves the bytes that a read may return, until the server counts the response.
class Reservation {
public:
    Reservation(Reactor& reactor, std::size_t bytes) : reactor_(&reactor), bytes_(bytes) {
        reactor.reserve_fetch_bytes(bytes);
    }

    Reservation(Reservation&& other) noexcept
        : reactor_(other.reactor_), bytes_(std::exchange(other.bytes_, 0)) {}

    Reservation& operator=(Reservation&&) = delete;

    ~Reservation() { reactor_->release_fetch_bytes(bytes_); }

private:
    Reactor* reactor_;
    std::size_t bytes_;
};

// A Fetch in progress. It reads all its partitions. If that returns less than min_bytes, it
// releases the records, waits on all reactors that have some of the partitions, and reads again.
class FetchCall {
public:
    FetchCall(Reactor& reactor, Call<FetchRequest> call, FetchPlan plan)
        : reactor_(reactor),
          call_(std::move(call)),
          plan_(std::move(plan)),
          deadline_(reactor.runtime().clock.now() + max_wait()),
          near_(near_brokers()) {}

    // Called once, unless the Fetch is throttled. The first read also visits the owners of idle
    // partitions. Their empty results arrive after their reports of earlier changes, so the
    // response has every record that was committed before the request.
    void mind_idle_partitions() {
        for (const ReactorId owner : sessions().idle_owners(in_session())) {
            plan_.groups.try_emplace(owner);
            minds_idle_ = is_unconfirmed_ = true;
        }
    }

    // Called after each read. Returns false if it has left out partitions that the response needs.
    bool end_reading() {
        const bool was_first = std::exchange(is_unconfirmed_, false);
        if (was_first) drop_empty_groups();
        return !has_woken() || (!was_first && is_enough());
    }

    void on_wake(UniqueFunction<void()> notify) {
        if (minds_idle_) sessions().on_wake(in_session(), std::move(notify));
    }

    // The read on one reactor. Its bytes are reserved on this reactor, which sends the response.
    replication::FetchRequest request_for(const Group& group, std::vector<Reservation>& reserved) {
        // At most half of the free memory, so that concurrent reads get some too. Without free
        // memory a read still returns one batch, so that the client makes progress.
        const std::size_t left = answer_bytes_left(reactor_, call_);
        const std::size_t taken = reactor_.fetch_bytes_reserved();
        const auto room = static_cast<std::int64_t>(
            std::min<std::size_t>((left - std::min(left, taken)) / 2, INT32_MAX));
        const std::int64_t max_bytes = std::min(share_of(group), room);
        room_ += max_bytes;
        std::int64_t wanted = 0;
        for (const PartitionRead& read : group.reads)
            wanted += read.max_bytes;
        reserved.emplace_back(reactor_, static_cast<std::size_t>(std::min(wanted, max_bytes)));
        return {.partitions = group.reads,
                .reader = reader_of(reactor_, call_),
                .max_bytes = static_cast<std::int32_t>(max_bytes),
                .isolation = call_.body.isolation_level,
                .near = near_};
    }

    void begin_reading() {
        if (has_woken()) replan();
        bytes_before_ = std::exchange(bytes_, 0);
        room_ = 0;
        unfilled_bytes_ = 0;
        seen_.assign(plan_.places.size(), {});
        brought_.assign(plan_.places.size(), 0);
    }

    void take(ReactorId from, std::vector<ReadResult> results) {
        const Group& group = plan_.groups.at(from);
        for (std::size_t i = 0; i < results.size(); ++i) {
            const Place& place = plan_.places[group.places[i]];
            brought_[group.places[i]] = static_cast<std::int64_t>(results[i].records.size());
            bytes_ += brought_[group.places[i]];
            if (call_.body.min_bytes > 1) count_unfilled(group.reads[i], results[i]);
            plan_.has_error |= results[i].error != WireError::none ||
                               results[i].diverging.has_value() || results[i].preferred != no_node;
            seen_[group.places[i]] = results[i].seen;
            fill(plan_.response.responses[place.topic].partitions[place.partition],
                 std::move(results[i]));
        }
    }

    bool is_enough() const {
        const bool is_over = is_last_ || has_lost_session() || !plan_.may_wait ||
                             reactor_.is_stopping() || !reactor_.is_connected(call_.connection) ||
                             deadline_ <= reactor_.runtime().clock.now();
        return is_over || plan_.has_error || missing_bytes() <= 0;
    }

    // The next read is the last one.
    void end_wait() { is_last_ = true; }

    // A waiting Fetch keeps neither records nor its request, because it may wait for a long time.
    // Returns false if it must not wait: requests with many partitions may use only half of the
    // memory, so that they cannot block other clients.
    bool prepare_wait() {
        rpc::Server& server = reactor_.server();
        const std::size_t kept = protocol::decoded_size(plan_.response) + call_.client_id.size();
        const bool is_wide = kept > narrow_bytes_max;
        const bool is_short = server.memory_bytes() >= server.memory_bytes_left();
        if (is_wide && is_short && kept > server.share_left(call_.responder)) return false;
        release_request(reactor_, call_);
        if (is_wide) server.charge(call_.responder, kept);
        for (const Place& place : plan_.places)
            plan_.response.responses[place.topic].partitions[place.partition].records = Payload();
        return true;
    }

    // Each reactor waits for its share of the missing bytes. If they arrive in total, at least one
    // reactor gets its share, and all partitions are read again.
    replication::WaitRequest wait_for(const Group& group, replication::WaitId id) const {
        const auto count = static_cast<std::int64_t>(plan_.groups.size());
        const std::int64_t missing = std::max<std::int64_t>(missing_bytes(), 1);
        replication::WaitRequest request{
            .id = id,
            .bytes = static_cast<std::uint64_t>((missing + count - 1) / count),
            .max_wait = std::max(deadline_ - reactor_.runtime().clock.now(), Duration()),
            .isolation = call_.body.isolation_level};
        // A partition that reached its limit returns nothing new when it is read again, so wait
        // only for the others.
        const bool is_capped = bytes_ > 0 && bytes_ <= bytes_before_;
        for (std::size_t i = 0; i < group.reads.size(); ++i) {
            const bool is_full = brought_[group.places[i]] * 2 > group.reads[i].max_bytes;
            if (is_capped && is_full) continue;
            request.partitions.push_back({group.reads[i].partition, seen_[group.places[i]]});
        }
        return request;
    }

    void answer() {
        if (has_lost_session())
            return call_.answer({.error_code = WireError::fetch_session_id_not_found});
        if (call_.body.isolation_level == IsolationLevel::read_committed)
            add_aborted_transactions();
        if (call_.version >= fetch_hints_from) add_leader_hints();
        if (plan_.groups.size() > 1 && bytes_ > 0) cut_to_limits();
        count_bytes();
        answer_in_session(reactor_, std::move(call_), std::move(plan_.response));
    }

    const std::map<ReactorId, Group>& groups() const { return plan_.groups; }

    Reactor& reactor() { return reactor_; }

    std::uint64_t connection() const { return call_.connection; }

private:
    ConsumerSessions& sessions() const { return reactor_.consumer_sessions(); }

    SessionRequest in_session() const { return {call_.body.session_id, call_.body.session_epoch}; }

    // Without its session, the Fetch would not notice records in the idle partitions.
    bool has_lost_session() const { return minds_idle_ && !sessions().is_current(in_session()); }

    bool has_woken() const {
        return minds_idle_ && !has_lost_session() && sessions().has_woken(in_session());
    }

    void replan() {
        if (++replan_count_ == replan_count_max) sessions().wake_session(call_.body.session_id);
        call_.body.topics = sessions().relist(in_session());
        plan_ = FetchPlanner(reactor_, call_).make();
        drop_empty_groups();
        bytes_ = 0;
    }

    // A Fetch whose partitions are all idle waits on its own reactor, for the timeout.
    void drop_empty_groups() {
        std::erase_if(plan_.groups, [](const auto& one) { return one.second.reads.empty(); });
        if (plan_.groups.empty()) plan_.groups.try_emplace(reactor_.runtime().reactor);
    }

    // What one reactor may read: its part of the limit, but enough for any one of its partitions,
    // and for min_bytes, because the other reactors may have no records.
    std::int64_t share_of(const Group& group) const {
        const auto count = std::max<std::int64_t>(plan_.reading_count, 1);
        auto share = std::max<std::int64_t>((limit() + count - 1) / count, call_.body.min_bytes);
        for (const PartitionRead& read : group.reads)
            share = std::max<std::int64_t>(share, read.max_bytes);
        return std::min(share, limit());
    }

    // Together the reactors can read too much, and each reads its first batch whatever its size.
    // But only the first batch of the response may exceed a limit. Source: KIP-74.
    void cut_to_limits() {
        std::vector<std::int64_t> partition_limits(plan_.places.size());
        for (const auto& [owner, group] : plan_.groups) {
            for (std::size_t i = 0; i < group.reads.size(); ++i)
                partition_limits[group.places[i]] = group.reads[i].max_bytes;
        }
        bytes_ = 0;
        for (std::size_t i = 0; i < plan_.places.size(); ++i) {
            const Place& place = plan_.places[i];
            Payload& records =
                *plan_.response.responses[place.topic].partitions[place.partition].records;
            const auto allowed = std::clamp<std::int64_t>(limit() - bytes_, 0, partition_limits[i]);
            if (bytes_ > 0 && brought_[i] > allowed)
                records = replication::batches_within(records, static_cast<std::size_t>(allowed));
            brought_[i] = static_cast<std::int64_t>(records.size());
            bytes_ += brought_[i];
        }
    }

    // A read ends with a whole batch, or with its segment. If the partition has further records,
    // waiting does not add to it, so it counts towards min_bytes with its whole limit.
    void count_unfilled(const PartitionRead& read, const ReadResult& result) {
        if (replication::next_fetch_offset(result.records, read.offset) >= result.seen.upto) return;
        const auto size = static_cast<std::int64_t>(result.records.size());
        unfilled_bytes_ += std::max<std::int64_t>(read.max_bytes - size, 0);
    }

    std::int64_t missing_bytes() const { return min_bytes() - bytes_ - unfilled_bytes_; }

    // Adds the last read to the metrics, and to the quota of a consumer.
    void count_bytes() {
        if (bytes_ == 0) return;
        if (is_from_broker(reactor_, call_)) return reactor_.activity().count_replicated(bytes_);
        for (const auto& [owner, group] : plan_.groups) {
            for (std::size_t i = 0; i < group.reads.size(); ++i) {
                const TopicTraffic traffic{.fetched_bytes = brought_[group.places[i]]};
                if (traffic.fetched_bytes == 0) continue;
                reactor_.activity().count(group.reads[i].partition.topic, traffic);
            }
        }
        call_.responder.throttle(
            reactor_.quotas().charge(QuotaKind::fetched_bytes, call_.quota_client(), bytes_));
    }

    // The active brokers in the rack of the consumer, if replica.selector.class asks for them.
    std::vector<NodeId> near_brokers() const {
        std::vector<NodeId> near;
        const bool is_consumer = follower_of(call_).value() < 0;
        if (!reactor_.config().selects_near_replicas || call_.body.rack_id.empty() || !is_consumer)
            return near;
        reactor_.image().brokers.for_each([&](NodeId id, const metadata::BrokerPtr& broker) {
            if (!broker->is_fenced && broker->rack == call_.body.rack_id) near.push_back(id);
        });
        return near;
    }

    // A client can disappear without closing its connection. Therefore a Fetch waits at most as
    // long as a connection may be idle.
    Duration max_wait() const {
        const auto asked = Duration::milliseconds(std::max(call_.body.max_wait_ms, 0));
        return std::min(asked, reactor_.config().connection_idle_max);
    }

    std::int64_t limit() const {
        return std::min<std::int64_t>(call_.body.max_bytes, reactor_.config().fetch_bytes_max);
    }

    // As in Kafka, at most the size limit of the response. If memory limits the response, half of
    // that is enough, because whole batches do not fill it exactly.
    std::int64_t min_bytes() const {
        const std::int64_t asked = std::min<std::int64_t>(call_.body.min_bytes, limit());
        return room_ < limit() ? std::min(asked, std::max<std::int64_t>(room_ / 2, 1)) : asked;
    }

    void add_leader_hints() {
        LeaderHints<FetchResponse> hints(reactor_.image(), call_.listener, plan_.response);
        for (FetchResponse::Topic& topic : plan_.response.responses) {
            for (FetchResponse::Partition& partition : topic.partitions)
                hints.add(topic.topic_id, partition.partition_index, partition);
        }
    }

    // With read_committed the list is empty, not null, if no transaction was aborted.
    void add_aborted_transactions() {
        for (FetchResponse::Topic& topic : plan_.response.responses) {
            for (FetchResponse::Partition& partition : topic.partitions) {
                if (partition.error_code == WireError::none && !partition.aborted_transactions)
                    partition.aborted_transactions.emplace();
            }
        }
    }

    Reactor& reactor_;
    Call<FetchRequest> call_;
    FetchPlan plan_;
    Instant deadline_;
    std::vector<NodeId> near_;
    std::vector<replication::Seen> seen_;  // by place
    std::vector<std::int64_t> brought_;    // bytes, by place
    std::int64_t bytes_ = 0;
    std::int64_t unfilled_bytes_ = 0;
    std::int64_t bytes_before_ = 0;  // the size of the previous read
    std::int64_t room_ = 0;          // how many bytes the current read may return
    bool is_last_ = false;
    bool minds_idle_ = false;      // the plan leaves out the idle partitions of the session
    bool is_unconfirmed_ = false;  // reports about them may be on their way
    int replan_count_ = 0;
};

using FetchPtr = std::unique_ptr<FetchCall>;

// Receives the results of other reactors.
struct Home {
    ReactorId reactor;
    std::uint64_t token = 0;
};

// The results of one reactor.
struct PartRead {
    ReactorId from;
    std::vector<ReadResult> results;
};

// The wait on one reactor has ended, an idle partition has woken, or the connection was closed.
struct Signal {
    std::optional<ReactorId> from;
    replication::WaitEnd how = replication::WaitEnd::read_again;
};

// A connection has at most one Fetch in progress, which limits the number of these messages.
template <typename Answer>
void tell_home(Reactor& there, Home home, Answer answer) {
    if (home.reactor == there.runtime().reactor) {
        return there.parked().resume<Answer>(home.token, std::move(answer));
    }
    there.tell(home.reactor, [home, answer = std::move(answer)](Reactor& it) mutable {
        it.parked().resume<Answer>(home.token, std::move(answer));
    });
}

void read_there(Reactor& there, replication::FetchRequest request, Home home) {
    there.replicas().fetch(std::move(request), [&there, home](std::vector<ReadResult> results) {
        tell_home(there, home, PartRead{there.runtime().reactor, std::move(results)});
    });
}

void wait_for_any(FetchPtr fetch);

// The partitions of all groups.
void read_all(FetchPtr fetch) {
    Reactor& reactor = fetch->reactor();
    std::vector<std::pair<ReactorId, replication::FetchRequest>> parts;
    std::vector<Reservation> reserved;
    fetch->begin_reading();
    for (const auto& [owner, group] : fetch->groups())
        parts.emplace_back(owner, fetch->request_for(group, reserved));
    const std::uint64_t token = reactor.parked().park<PartRead>(
        parts.size(),
        [left = parts.size(), reserved = std::move(reserved), fetch = std::move(fetch)](
            PartRead part) mutable {
            fetch->take(part.from, std::move(part.results));
            if (--left > 0) return;
            if (!fetch->end_reading()) {
                reserved.clear();
                return read_all(std::move(fetch));
            }
            if (fetch->is_enough() || !fetch->prepare_wait()) return fetch->answer();
            wait_for_any(std::move(fetch));
        });
    const Home home{reactor.runtime().reactor, token};
    for (auto& [owner, part] : parts) {
        reactor.run_on(owner, [request = std::move(part), home](Reactor& there) mutable {
            read_there(there, std::move(request), home);
        });
    }
}

void go_on(FetchPtr fetch, replication::WaitEnd how) {
    if (how == replication::WaitEnd::stopping) return fetch->answer();
    if (how == replication::WaitEnd::read_again) fetch->end_wait();
    read_all(std::move(fetch));
}

void wait_there(Reactor& there, replication::WaitRequest request, Home home) {
    auto signal = [&there, home](replication::WaitEnd how) {
        tell_home(there, home, Signal{there.runtime().reactor, how});
    };
    if (there.is_stopping()) return signal(replication::WaitEnd::stopping);
    there.replicas().wait(std::move(request), signal);
}

// Starts a wait on each reactor. The first one that ends, by new records or by timeout, ends the
// wait of the Fetch; the others are cancelled. All are cancelled when the connection closes.
void wait_for_any(FetchPtr fetch) {
    Reactor& reactor = fetch->reactor();
    const replication::WaitId id = reactor.next_wait_id();
    const std::uint64_t connection = fetch->connection();
    FetchCall& parked = *fetch;
    std::vector<std::pair<ReactorId, replication::WaitRequest>> parts;
    for (const auto& [owner, group] : fetch->groups())
        parts.emplace_back(owner, fetch->wait_for(group, id));
    const std::uint64_t token =
        reactor.parked().park<Signal>(1, [id, fetch = std::move(fetch)](Signal signal) mutable {
            for (const auto& [owner, group] : fetch->groups()) {
                if (owner == signal.from) continue;
                fetch->reactor().run_on(owner,
                                        [id](Reactor& there) { there.replicas().cancel_wait(id); });
            }
            go_on(std::move(fetch), signal.how);
        });
    parked.on_wake([&reactor, token] {
        reactor.tell(reactor.runtime().reactor, [token](Reactor& here) {
            here.parked().resume(token, Signal{std::nullopt, replication::WaitEnd::enough_bytes});
        });
    });
    reactor.on_close(connection, [&reactor, token] {
        reactor.parked().resume(token, Signal{std::nullopt, replication::WaitEnd::stopping});
    });
    const Home home{reactor.runtime().reactor, token};
    for (auto& [owner, part] : parts) {
        reactor.run_on(owner, [request = std::move(part), home](Reactor& there) mutable {
            wait_there(there, std::move(request), home);
        });
    }
}

// Limits a Fetch to the bytes that the quota of its consumer permits at once. Over the quota it
// reads no partition and begins no session, and the result is false. Source: KIP-219.
bool limit_to_quota(Reactor& reactor, Call<FetchRequest>& call) {
    constexpr QuotaKind kind = QuotaKind::fetched_bytes;
    const ClientQuotas& quotas = reactor.quotas();
    call.body.max_bytes =
        std::min(call.body.max_bytes, quotas.burst_amount(kind, call.quota_client()));
    const Duration delay = quotas.delay(kind, call.quota_client());
    if (delay == Duration()) return true;
    call.responder.throttle(delay);
    call.body.topics.clear();
    if (!is_incremental(call.body)) end_session(reactor, call);
    return false;
}

// As in Kafka, each partition reports it, with the error of a topic.
FetchResponse denied_replication(const FetchRequest& request) {
    constexpr WireError error = WireError::topic_authorization_failed;
    FetchResponse response{.error_code = request.topics.empty() ? error : WireError::none};
    for (const FetchRequest::Topic& topic : request.topics) {
        response.responses.push_back({topic.topic, topic.topic_id});
        for (const FetchRequest::Partition& partition : topic.partitions)
            response.responses.back().partitions.push_back(blank(partition.partition, error));
    }
    return response;
}

void read_partitions(Reactor& reactor, Call<FetchRequest>&& call) {
    const bool may_read = is_from_broker(reactor, call) || limit_to_quota(reactor, call);
    FetchPlan plan = FetchPlanner(reactor, call).make();
    auto fetch = std::make_unique<FetchCall>(reactor, std::move(call), std::move(plan));
    if (may_read) fetch->mind_idle_partitions();
    if (fetch->groups().empty()) return fetch->answer();
    read_all(std::move(fetch));
}

void handle_fetch(Reactor& reactor, Call<FetchRequest> call) {
    const bool is_follower = follower_of(call).value() >= 0;
    if (is_follower && !call.access.require(AclOperation::cluster_action, AclResource::cluster()))
        return call.answer(denied_replication(call.body));
    if (is_follower && call.version >= fetch_with_topic_ids) {
        return fetch_as_follower(reactor, std::move(call));
    }
    if (auto* session = reactor.follower_sessions().find(call.connection))
        session->is_verified = false;
    expand_in_session(reactor, std::move(call), read_partitions);
}

}  // namespace

Routes fetch_routes() {
    return routes_to<handle_fetch>;
}

}  // namespace glasslog::broker
