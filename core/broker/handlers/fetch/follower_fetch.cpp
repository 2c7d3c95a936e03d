#include "core/broker/handlers/fetch/follower_fetch.hpp"

#include "core/broker/handlers/leader_hints.hpp"
#include "core/broker/metrics/activity.hpp"
#include "core/broker/reactor.hpp"
#include "core/replication/partition/fetch_proof.hpp"
#include "core/runtime/rare_paths.hpp"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

namespace glasslog::broker {
namespace {

using protocol::FetchRequest;
using protocol::FetchResponse;
using protocol::WireError;
using replication::FeedId;
using replication::FeedRequest;
using replication::FeedResult;
using replication::PartitionId;

// The results of one reactor.
struct FeedPart {
    ReactorId from;
    std::vector<FeedResult> results;
};

// A follower may join the ISR only if its broker is active, and if the Fetch is from its current
// incarnation. Otherwise a delayed Fetch from before a crash could bring a broker into the ISR that
// has restarted with an empty disk, and its election would lose committed records (KIP-903).
replication::Reader follower(Reactor& reactor, const Call<FetchRequest>& call) {
    const NodeId node = verified_follower_of(reactor, call);
    const metadata::Broker* const broker = reactor.image().find_broker(node);
    const BrokerEpoch epoch = call.body.replica_state.replica_epoch;
    const bool is_active =
        broker != nullptr && !broker->is_fenced && !broker->is_in_controlled_shutdown;
    return {.node = node,
            .broker_epoch = epoch,
            .is_eligible = is_active && replication::may_be_same(epoch, broker->epoch)};
}

FetchResponse::Partition partition_of(PartitionIndex index, replication::ReadResult&& result) {
    FetchResponse::Partition out;
    out.partition_index = index;
    out.error_code = result.error;
    out.high_watermark = result.high_watermark;
    out.last_stable_offset = result.last_stable_offset;
    out.log_start_offset = result.log_start;
    if (result.diverging) out.diverging_epoch = {result.diverging->epoch, result.diverging->end};
    out.records = std::move(result.records);
    return out;
}

// A Fetch in progress: collects the results of all reactors that have some of its partitions.
class FollowerFetch {
public:
    FollowerFetch(Reactor& reactor, Call<FetchRequest> call, const FollowerSession& session)
        : reactor_(reactor), call_(std::move(call)), session_(session) {}

    // The part of the request for each reactor.
    std::map<ReactorId, FeedRequest> split(bool is_first) {
        std::map<ReactorId, FeedRequest> parts;
        for (const ReactorId owner : session_.owners)
            parts[owner] = {};
        for (const FetchRequest::Topic& topic : call_.body.topics) {
            for (const FetchRequest::Partition& asked : topic.partitions)
                add(parts, {topic.topic_id, asked.partition}, asked);
        }
        for (const FetchRequest::ForgottenTopic& topic : call_.body.forgotten_topics_data) {
            for (const PartitionIndex index : topic.partitions) {
                const PartitionId id{topic.topic_id, index};
                const auto part = parts.find(owner_of(id));
                if (part != parts.end()) part->second.forgotten.push_back(id);
            }
        }
        const auto wait = Duration::milliseconds(std::max(call_.body.max_wait_ms, 0));
        // If enough arrives in total, at least one reactor gets its share.
        const auto count = std::max<std::int64_t>(std::ssize(parts), 1);
        const std::int64_t min_bytes = (call_.body.min_bytes + count - 1) / count;
        for (auto& [owner, part] : parts) {
            part.feed = session_.feed;
            part.follower = follower(reactor_, call_);
            part.is_first = is_first;
            part.max_bytes = static_cast<std::int32_t>(bytes_max());
            part.min_bytes = min_bytes;
            part.max_wait = results_.empty() ? wait : Duration();
        }
        if (results_.empty()) release_request(reactor_, call_);
        std::string().swap(call_.client_id);  // followers have no quota
        return parts;
    }

    void take(FeedPart part) {
        for (FeedResult& one : part.results)
            results_[one.partition.topic].push_back(
                partition_of(one.partition.index, std::move(one.result)));
    }

    bool has_results() const { return !results_.empty(); }

    void answer() {
        FetchResponse response;
        response.session_id = session_.id;
        LeaderHints<FetchResponse> hints(reactor_.image(), call_.listener, response);
        for (auto& [topic, partitions] : results_) {
            for (FetchResponse::Partition& partition : partitions) {
                hints.add(topic, partition.partition_index, partition);
                const std::size_t bytes = partition.records ? partition.records->size() : 0;
                reactor_.activity().count_replicated(static_cast<std::int64_t>(bytes));
            }
            response.responses.push_back(
                {.topic = {}, .topic_id = topic, .partitions = std::move(partitions)});
        }
        call_.answer(response);
    }

    const FollowerSession& session() const { return session_; }

private:
    ReactorId owner_of(const PartitionId& id) const {
        return replication::reactor_of(id, reactor_.runtime().reactor_count);
    }

    // At most half of the free memory for responses; with none left, single batches.
    std::int64_t bytes_max() const {
        const auto room = static_cast<std::int64_t>(answer_bytes_left(reactor_, call_) / 2);
        return std::clamp<std::int64_t>(
            std::min<std::int64_t>({room, reactor_.config().fetch_bytes_max, call_.body.max_bytes}),
            0,
            INT32_MAX);
    }

    void add(std::map<ReactorId, FeedRequest>& parts,
             const PartitionId& id,
             const FetchRequest::Partition& asked) {
        const metadata::Topic* const topic = reactor_.image().find_topic(id.topic);
        if (topic == nullptr || topic->find(id.index) == nullptr) {
            const WireError error = topic == nullptr ? WireError::unknown_topic_id
                                                     : WireError::unknown_topic_or_partition;
            results_[id.topic].push_back(partition_of(id.index, {.error = error}));
            // The feed may still have a deleted partition, and would answer for it a second time.
            parts[owner_of(id)].forgotten.push_back(id);
            return;
        }
        parts[owner_of(id)].reads.push_back({.partition = id,
                                             .offset = asked.fetch_offset,
                                             .current_leader_epoch = asked.current_leader_epoch,
                                             .last_fetched_epoch = asked.last_fetched_epoch,
                                             .max_bytes = std::max(asked.partition_max_bytes, 0),
                                             .log_start = asked.log_start_offset});
    }

    Reactor& reactor_;
    Call<FetchRequest> call_;
    FollowerSession session_;
    std::map<Uuid, std::vector<FetchResponse::Partition>> results_;
};

// Calls all reactors of the session. As soon as one has results, the others stop to wait.
void run(Reactor& reactor, FollowerFetch fetch, std::map<ReactorId, FeedRequest> parts) {
    if (parts.empty()) return fetch.answer();
    const ReactorId home = reactor.runtime().reactor;
    const std::uint64_t token = reactor.parked().park<FeedPart>(
        parts.size(),
        [&reactor, left = parts.size(), fetch = std::move(fetch)](FeedPart part) mutable {
            const bool had_results = fetch.has_results();
            fetch.take(std::move(part));
            if (--left == 0) return fetch.answer();
            if (had_results || !fetch.has_results()) return;
            interrupt_feeds(reactor, fetch.session());
        });
    for (auto& [owner, part] : parts) {
        reactor.tell(owner, [home, token, owned = std::move(part)](Reactor& there) mutable {
            there.replicas().feed(
                std::move(owned),
                [&there, home, token](std::vector<FeedResult> results) {
                    there.tell(
                        home,
                        [from = there.runtime().reactor, token, results = std::move(results)](
                            Reactor& here) mutable {
                            here.parked().resume<FeedPart>(token, {from, std::move(results)});
                        });
                });
        });
    }
}

void refuse(Call<FetchRequest>& call, WireError error) {
    FetchResponse response;
    response.error_code = error;
    call.answer(response);
}

}  // namespace

NodeId follower_of(const Call<FetchRequest>& call) {
    constexpr protocol::Version replica_state_from{15};
    return call.version >= replica_state_from ? call.body.replica_state.replica_id
                                              : call.body.replica_id;
}

NodeId verified_follower_of(Reactor& reactor, const Call<FetchRequest>& call) {
    const NodeId named = follower_of(call);
    if (named.value() < 0) return named;
    const metadata::Broker* const broker = reactor.image().find_broker(named);
    const bool is_genuine =
        broker != nullptr && replication::may_be_sender(broker->incarnation_id, call.body.rack_id);
    return is_genuine ? named : reactor.config().node_id;
}

bool is_from_broker(Reactor& reactor, const Call<FetchRequest>& call) {
    const NodeId node = verified_follower_of(reactor, call);
    return node.value() >= 0 && node != reactor.config().node_id;
}

std::size_t answer_bytes_left(Reactor& reactor, const Call<FetchRequest>& call) {
    const rpc::Server& server = reactor.server();
    if (is_from_broker(reactor, call)) return server.answer_bytes_left();
    return server.room_for(call.responder);
}

void release_request(Reactor& reactor, Call<FetchRequest>& call) {
    call.body.topics = std::vector<FetchRequest::Topic>();
    call.body.forgotten_topics_data = std::vector<FetchRequest::ForgottenTopic>();
    call.body.cluster_id.reset();
    // What still matters is whether there is a rack, and the proof of a follower, which is a UUID.
    constexpr std::size_t proof_bytes_max = 64;
    std::string& rack = call.body.rack_id;
    if (rack.size() > proof_bytes_max) rack.substr(0, proof_bytes_max).swap(rack);
    reactor.server().discharge(call.responder);
}

void interrupt_feeds(Reactor& reactor, const FollowerSession& session) {
    for (const ReactorId owner : session.owners) {
        reactor.tell(owner, [feed = session.feed](Reactor& there) {
            there.replicas().interrupt_feed(feed);
        });
    }
}

void close_feeds(Reactor& reactor, const FollowerSession& session) {
    for (const ReactorId owner : session.owners) {
        reactor.tell(owner,
                     [feed = session.feed](Reactor& there) { there.replicas().close_feed(feed); });
    }
}

void fetch_as_follower(Reactor& reactor, Call<FetchRequest> call) {
    // A leader rejects all epochs below the highest that it has accepted, so this one must be real.
    // With a forged, higher epoch, one Fetch would lock the real follower out.
    const metadata::Broker* const broker = reactor.image().find_broker(follower_of(call));
    const bool has_epoch = broker != nullptr && broker->epoch != no_broker_epoch;
    if (has_epoch && call.body.replica_state.replica_epoch > broker->epoch)
        return refuse(call, WireError::broker_id_not_registered);
    FollowerSessions& sessions = reactor.follower_sessions();
    const std::uint64_t connection = call.connection;
    const bool is_first = call.body.session_epoch <= 0;
    if (is_first) {
        if (const FollowerSession* const former = sessions.find(connection))
            close_feeds(reactor, *former);
        const bool wants_session = call.body.session_epoch == 0;
        sessions.begin(connection, FeedId(reactor.next_wait_id().value()), wants_session);
    } else if (is_forced(reactor.runtime(), runtime::RarePath::evicted_fetch_session)) {
        return refuse(call, WireError::fetch_session_id_not_found);
    } else {
        const WireError error =
            sessions.continue_with(connection, call.body.session_id, call.body.session_epoch);
        if (error != WireError::none) return refuse(call, error);
    }
    FollowerSession& session = *sessions.find(connection);
    session.is_verified = is_from_broker(reactor, call);
    for (const FetchRequest::Topic& topic : call.body.topics) {
        for (const FetchRequest::Partition& asked : topic.partitions)
            session.owners.insert(replication::reactor_of({topic.topic_id, asked.partition},
                                                          reactor.runtime().reactor_count));
    }
    FollowerFetch fetch(reactor, std::move(call), session);
    auto parts = fetch.split(is_first);
    run(reactor, std::move(fetch), std::move(parts));
}

}  // namespace glasslog::broker
