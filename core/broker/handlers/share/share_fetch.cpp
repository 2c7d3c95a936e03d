// ShareFetch and ShareAcknowledge. A request first checks its session, then passes its
// acknowledgements to the leaders. Meanwhile a ShareFetch acquires records from one partition.
// If that does not fill it, it asks all reactors at once which others have records. It acquires
// from these in turn, so that all together keep its limits, and waits if it has got none.
// Sources: KIP-932, KIP-1206, KIP-1222.

#include "core/broker/handlers/leader_hints.hpp"
#include "core/broker/handlers/routes.hpp"
#include "core/broker/handlers/share/shares.hpp"
#include "core/broker/metrics/activity.hpp"
#include "core/broker/quotas/client_quotas.hpp"
#include "core/broker/scatter.hpp"

#include <optional>
#include <set>
#include <span>

namespace glasslog::broker {
namespace {

using coordinator::share::Acknowledgement;
using coordinator::share::AcknowledgeType;
using coordinator::share::ShareKey;
using protocol::ShareFetchResponse;
using protocol::WireError;
using replication::PartitionId;
using ShareFetchCall = Call<protocol::ShareFetchRequest>;
using ShareAcknowledgeCall = Call<protocol::ShareAcknowledgeRequest>;
using AcknowledgeErrors = std::map<PartitionId, WireError>;

// This limits the group id and the member id of a session, each by itself.
constexpr std::size_t session_name_bytes_max = 1024;
constexpr Duration share_wait_max = Duration::seconds(300);

std::optional<std::string> share_error_text(WireError error) {
    if (error == WireError::invalid_record_state)
        return "This member does not hold the lock of the record; it may have expired.";
    if (error == WireError::invalid_request)
        return "The request is malformed, or acknowledges offsets that were not delivered.";
    if (error == WireError::share_session_not_found)
        return "This member has no share session; open one with epoch 0.";
    if (error == WireError::invalid_share_session_epoch)
        return "The epoch is not the next one of the share session.";
    if (error == WireError::share_session_limit_reached)
        return "The broker has too many share sessions, or these have too many partitions.";
    return std::nullopt;
}

template <typename Body>
void refuse_share(Call<Body>& call, WireError error) {
    call.answer({.error_code = error, .error_message = share_error_text(error)});
}

template <typename Body>
ShareMember member_of(const Call<Body>& call) {
    return {call.body.group_id.value_or(""), call.body.member_id.value_or("")};
}

bool has_valid_names(const ShareMember& member) {
    const auto is_valid = [](const std::string& name) {
        return !name.empty() && name.size() <= session_name_bytes_max;
    };
    return is_valid(member.group) && is_valid(member.id);
}

template <typename Body>
ShareVisit visit_of(const Reactor& reactor, const Call<Body>& call) {
    return {member_of(call),
            {reactor.runtime().reactor, call.connection},
            call.body.share_session_epoch};
}

// Responds with the error of the session, or calls `proceed` with the ticket.
template <typename Body>
void visit_session(Reactor& reactor,
                   ShareVisit visit,
                   Call<Body> call,
                   void (*proceed)(Reactor&, Call<Body>, ShareTicket)) {
    reactor.shares().visit_session(
        std::move(visit),
        [&reactor, proceed, call = std::move(call)](Shares::Visited ticket) mutable {
            if (!ticket) return refuse_share(call, ticket.error());
            proceed(reactor, std::move(call), std::move(*ticket));
        });
}

// A last request closes its session only after its acknowledgements have taken effect. Otherwise
// the release of its locks could reach a leader first, and accepted records would come back.
template <typename Body>
void close_if_last(Reactor& reactor, const Call<Body>& call, ShareOpening opening) {
    if (call.body.share_session_epoch == closes_session)
        reactor.shares().close_session(member_of(call), opening);
}

WireError share_partition_error(const Reactor& reactor,
                                const Access& access,
                                const PartitionId& id) {
    const metadata::Topic* const topic = reactor.image().find_topic(id.topic);
    if (topic == nullptr) return WireError::unknown_topic_id;
    if (!access.require(AclOperation::read, AclResource::topic(topic->name)))
        return WireError::topic_authorization_failed;
    return topic->find(id.index) == nullptr ? WireError::unknown_topic_or_partition
                                            : WireError::none;
}

// The entry of a partition in a response. Partitions must come in order.
template <typename Response>
typename Response::Partition& entry_for(Response& response, const PartitionId& id) {
    if (response.responses.empty() || response.responses.back().topic_id != id.topic)
        response.responses.push_back({id.topic});
    response.responses.back().partitions.push_back({id.index});
    return response.responses.back().partitions.back();
}

std::int32_t lock_ms(const Reactor& reactor, const std::string& group) {
    const auto settings =
        coordinator::share::ShareSettings::of(reactor.image(), group, reactor.config().groups);
    return static_cast<std::int32_t>(
        std::min<std::int64_t>(settings.limits.lock_duration.milliseconds(), INT32_MAX));
}

// -------------------------------------------------------------------------------- acknowledgements

struct AcknowledgePart {
    ShareKey key;
    coordinator::share::SessionId session;
    std::vector<Acknowledgement> acknowledgements;
};

// A batch has one type for all its offsets, or one for each. nullopt if the batches are malformed.
template <typename Batch>
std::optional<std::vector<Acknowledgement>> acknowledgements_in(const std::vector<Batch>& batches,
                                                                bool may_renew) {
    const auto last_type =
        static_cast<std::int8_t>(may_renew ? AcknowledgeType::renew : AcknowledgeType::reject);
    std::vector<Acknowledgement> all;
    for (const auto& [first, last, types] : batches) {
        const Offset lowest = all.empty() ? Offset(0) : all.back().range.last + 1;
        if (first < lowest || last < first || last > coordinator::share::all_offsets.last)
            return std::nullopt;
        if (types.size() != 1 && std::ssize(types) != last - first + 1) return std::nullopt;
        for (Offset next = first; const std::int8_t type : types) {
            if (type < 0 || type > last_type) return std::nullopt;
            const Offset end = types.size() == 1 ? last : next;
            if (next == first || all.back().type != AcknowledgeType(type))
                all.push_back({{next, end}, AcknowledgeType(type)});
            all.back().range.last = end;
            next = end + 1;
        }
    }
    return all;
}

void acknowledge_at_leader(Reactor& there, AcknowledgePart part, AnswerDone<WireError> done) {
    there.shares().leaders().acknowledge(part.key,
                                         part.session,
                                         part.acknowledgements,
                                         std::move(done));
}

// `done` gets a result for each partition that has acknowledgements. Returns what scatter does.
template <typename Body>
bool acknowledge_all(Reactor& reactor,
                     const Call<Body>& call,
                     coordinator::share::SessionId session,
                     AnswerDone<AcknowledgeErrors> done) {
    AcknowledgeErrors errors;
    std::vector<PartitionId> sent;
    std::vector<Owned<AcknowledgePart>> parts;
    for (const auto& topic : call.body.topics) {
        for (const auto& [index, batches] : topic.partitions) {
            const PartitionId id{topic.topic_id, index};
            if (batches.empty()) continue;
            auto all = acknowledgements_in(batches, call.body.is_renew_ack);
            const WireError error = all && !errors.contains(id)
                                        ? share_partition_error(reactor, call.access, id)
                                        : WireError::invalid_request;
            errors[id] = error;
            if (error != WireError::none) continue;
            sent.push_back(id);
            parts.push_back({replication::reactor_of(id, reactor.runtime().reactor_count),
                             {{*call.body.group_id, id.topic, index}, session, std::move(*all)}});
        }
    }
    return scatter<AcknowledgePart, WireError>(
        reactor,
        std::move(parts),
        acknowledge_at_leader,
        [errors = std::move(errors), sent = std::move(sent), done = std::move(done)](
            const std::vector<WireError>& results) mutable {
            for (std::size_t i = 0; i < results.size(); ++i) {
                if (errors[sent[i]] == WireError::none) errors[sent[i]] = results[i];
            }
            done(std::move(errors));
        });
}

void acknowledge_in_session(Reactor& reactor, ShareAcknowledgeCall call, ShareTicket ticket) {
    auto kept = std::make_unique<ShareAcknowledgeCall>(std::move(call));
    const ShareAcknowledgeCall& asked = *kept;
    auto respond = [&reactor, opening = ticket.opening, call = std::move(kept)](
                       const AcknowledgeErrors& errors) {
        protocol::ShareAcknowledgeResponse response{.acquisition_lock_timeout_ms =
                                                        lock_ms(reactor, *call->body.group_id)};
        LeaderHints hints(reactor.image(), call->listener, response);
        for (const auto& [id, error] : errors) {
            auto& entry = entry_for(response, id);
            entry.error_code = error;
            entry.error_message = share_error_text(error);
            hints.add(id.topic, id.index, entry);
        }
        close_if_last(reactor, *call, opening);
        call->answer(response);
    };
    acknowledge_all(reactor, asked, ticket.session, std::move(respond));
}

void handle_share_acknowledge(Reactor& reactor, ShareAcknowledgeCall call) {
    ShareVisit visit = visit_of(reactor, call);
    if (!has_share_groups(reactor))
        return call.answer(
            {.error_code = WireError::unsupported_version, .error_message = share_groups_disabled});
    if (!has_valid_names(visit.member)) return refuse_share(call, WireError::invalid_request);
    if (visit.epoch == opens_session)
        return refuse_share(call, WireError::invalid_share_session_epoch);
    visit_session(reactor, std::move(visit), std::move(call), acknowledge_in_session);
}

// ---------------------------------------------------------------------------------------- fetching

// A ShareFetch in progress. An entry of Parked owns it until it responds, or a call to another
// reactor is refused, which closes the connection. Any step can be the last, so a function uses no
// member after it has called the next step.
class ShareFetch final {
public:
    ShareFetch(Reactor& reactor, ShareFetchCall call, ShareTicket ticket)
        : reactor_(reactor),
          call_(std::move(call)),
          member_(member_of(call_)),
          ticket_(std::move(ticket)),
          deadline_(reactor.runtime().clock.now() +
                    std::min(Duration::milliseconds(call_.body.max_wait_ms), share_wait_max)) {}

    ~ShareFetch() { reactor_.release_fetch_bytes(reserved_bytes_); }

    static void start(Reactor& reactor, ShareFetchCall call, ShareTicket ticket) {
        auto owned = std::make_unique<ShareFetch>(reactor, std::move(call), std::move(ticket));
        ShareFetch& fetch = *owned;
        fetch.entry_ = reactor.parked().park<bool>(1, [kept = std::move(owned)](bool) {});
        fetch.begin();
    }

private:
    void begin() {
        reactor_.shares().watch(ticket_.opening, entry_, gate_.wrap([this] { cancel(); }));
        is_cancelled_ = !reactor_.is_connected(call_.connection);
        if (!is_cancelled_) reactor_.on_close(call_.connection, gate_.wrap([this] { cancel(); }));
        auto done = [this](AcknowledgeErrors errors) { note_acknowledged(std::move(errors)); };
        if (!acknowledge_all(reactor_, call_, ticket_.session, gate_.wrap(done))) return destroy();
        if (call_.body.share_session_epoch == opens_session) {
            for (const PartitionId& id : ticket_.partitions)
                fetched_[id];  // the first response lists all
        }
        call_.body.topics = decltype(call_.body.topics)();  // `= {}` would keep the capacity
        call_.body.forgotten_topics_data = decltype(call_.body.forgotten_topics_data)();
        const Duration delay =
            reactor_.quotas().delay(QuotaKind::fetched_bytes, call_.quota_client());
        call_.responder.throttle(delay);
        const bool fetches = call_.body.share_session_epoch != closes_session &&
                             !call_.body.is_renew_ack && call_.body.max_records > 0 &&
                             delay == Duration();
        fetches ? begin_round() : end_fetching();
    }

    // A member must learn of an error at once, so the request stops waiting.
    void note_acknowledged(AcknowledgeErrors errors) {
        acknowledged_ = std::move(errors);
        if (has_fetched_) return respond();
        const auto has_failed = [](const auto& entry) { return entry.second != WireError::none; };
        if (std::ranges::none_of(*acknowledged_, has_failed)) return;
        deadline_ = Instant();
        reactor_.parked().resume(waiting_, true);
    }

    // After the end of its session or its connection, the request acquires no further records.
    void cancel() {
        is_cancelled_ = true;
        reactor_.parked().resume(waiting_, true);
    }

    void destroy() {
        reactor_.shares().unwatch(ticket_.opening, entry_);
        reactor_.parked().resume(entry_, true);
    }

    ReactorId owner_of(const PartitionId& id) const {
        return replication::reactor_of(id, reactor_.runtime().reactor_count);
    }

    // Each round begins at another partition, so that none starves.
    void begin_round() {
        if (is_cancelled_ || ticket_.partitions.empty()) return end_fetching();
        round_.clear();
        for (const PartitionId& id : ticket_.partitions) {
            const WireError error = share_partition_error(reactor_, call_.access, id);
            if (error == WireError::none) round_.push_back(id);
            if (error != WireError::none) take(id, {error});
        }
        if (!round_.empty())
            std::rotate(
                round_.begin(),
                round_.begin() + static_cast<std::ptrdiff_t>(ticket_.turn++ % round_.size()),
                round_.end());
        // At most half of the free memory, as for a Fetch.
        const std::size_t left = reactor_.server().room_for(call_.responder);
        const auto room =
            static_cast<std::int64_t>((left - std::min(left, reactor_.fetch_bytes_reserved())) / 2);
        bytes_left_ = std::max<std::int64_t>(
            std::min<std::int64_t>({call_.body.max_bytes, reactor_.config().fetch_bytes_max, room}),
            1);
        records_left_ = call_.body.max_records;
        reserved_bytes_ = static_cast<std::size_t>(std::min<std::int64_t>(bytes_left_, 1 << 20));
        reactor_.reserve_fetch_bytes(reserved_bytes_);
        ready_.reset();
        acquire_from(0);
    }

    coordinator::share::Demand demand() const {
        const bool is_strict = call_.body.share_acquire_mode == 1;
        return {ticket_.session,
                member_.id,
                records_left_,
                bytes_left_,
                is_strict,
                ticket_.revision};
    }

    // Each reactor gets one message, as for a wait. With ask(), a few dozen requests on many
    // reactors would count as overload.
    void find_ready() {
        using Partitions = std::vector<PartitionId>;
        ready_.emplace();
        std::map<ReactorId, Partitions> by_owner;
        for (const PartitionId& id : std::span(round_).subspan(1))
            by_owner[owner_of(id)].push_back(id);
        unanswered_count_ = by_owner.size();
        auto add = gate_.wrap([this](const Partitions& ready) {
            ready_->insert(ready.begin(), ready.end());
            if (--unanswered_count_ == 0) acquire_from(1);
        });
        const std::uint64_t token =
            reactor_.parked().park<Partitions>(by_owner.size(), std::move(add));
        const auto reply = [token, home = reactor_.runtime().reactor](Reactor& there,
                                                                      Partitions ready) {
            there.run_on(home, [token, ready = std::move(ready)](Reactor& back) mutable {
                back.parked().resume(token, std::move(ready));
            });
        };
        for (auto& [owner, some] : by_owner) {
            auto work = [reply, group = member_.group, demand = demand(), own = std::move(some)](
                            Reactor& there) mutable {
                std::erase_if(own, [&](const PartitionId& id) {
                    return !there.shares().leaders().join({group, id.topic, id.index}, demand);
                });
                reply(there, std::move(own));
            };
            reactor_.run_on(owner, std::move(work));
        }
    }

    void acquire_from(std::size_t next) {
        while (ready_ && next < round_.size() && !ready_->contains(round_[next]))
            ++next;
        if (next == round_.size() || records_left_ <= 0 || bytes_left_ <= 0 || is_cancelled_)
            return end_round();
        if (next > 0 && !ready_) return find_ready();
        const PartitionId id = round_[next];
        auto work = [key = ShareKey{member_.group, id.topic, id.index}, demand = demand()](
                        Reactor& there,
                        AnswerDone<coordinator::share::Fetched> reply) {
            there.shares().leaders().acquire(key, demand, std::move(reply));
        };
        const bool is_asked = reactor_.ask<coordinator::share::Fetched>(
            owner_of(id),
            std::move(work),
            gate_.wrap([this, id, next](coordinator::share::Fetched fetched) {
                take(id, std::move(fetched));
                acquire_from(next + 1);
            }));
        if (!is_asked) destroy();
    }

    void take(const PartitionId& id, coordinator::share::Fetched fetched) {
        if (fetched.error == WireError::none && fetched.acquired.empty()) return;
        has_result_ = true;
        bytes_left_ -= std::ssize(fetched.records);
        for (const auto& acquired : fetched.acquired)
            records_left_ -= acquired.range.count();
        fetched_[id] = std::move(fetched);
    }

    void end_round() {
        reactor_.release_fetch_bytes(std::exchange(reserved_bytes_, 0));
        if (has_result_ || is_cancelled_ || reactor_.is_stopping() ||
            reactor_.runtime().clock.now() >= deadline_)
            return end_fetching();
        wait();
    }

    // The first of the reactors, the timer and cancel() resumes the token.
    void wait() {
        const replication::WaitId id = reactor_.next_wait_id();
        std::map<ReactorId, std::vector<ShareKey>> keys;
        for (const PartitionId& partition : round_)
            keys[owner_of(partition)].push_back({member_.group, partition.topic, partition.index});
        std::vector<ReactorId> owners;
        for (const auto& [owner, unused] : keys)
            owners.push_back(owner);
        const std::uint64_t token =
            reactor_.parked().park<bool>(1, gate_.wrap([this, owners, id](bool) {
                timer_.cancel();
                for (const ReactorId owner : owners)
                    reactor_.tell(owner, [id](Reactor& there) {
                        there.shares().leaders().cancel_wait(id);
                    });
                begin_round();
            }));
        waiting_ = token;
        timer_ = reactor_.runtime().executor.at(deadline_, [&home = reactor_, token] {
            home.parked().resume(token, true);
        });
        const auto resume = [token, home = reactor_.runtime().reactor](Reactor& there) {
            there.tell(home, [token](Reactor& back) { back.parked().resume(token, true); });
        };
        for (auto& [owner, some] : keys) {
            auto work = [id, resume, session = ticket_.session, own = std::move(some)](
                            Reactor& there) mutable {
                there.shares().leaders().wait(id, session, std::move(own), [&there, resume] {
                    resume(there);
                });
            };
            reactor_.tell(owner, std::move(work));
        }
        reactor_.server().discharge(call_.responder);
    }

    void end_fetching() {
        has_fetched_ = true;
        if (acknowledged_) respond();
    }

    void respond() {
        for (const auto& [id, error] : *acknowledged_)
            fetched_[id];
        ShareFetchResponse response{.acquisition_lock_timeout_ms =
                                        lock_ms(reactor_, member_.group)};
        LeaderHints hints(reactor_.image(), call_.listener, response);
        std::int64_t bytes = 0;
        for (auto& [id, fetched] : fetched_) {
            ShareFetchResponse::Partition& entry = entry_for(response, id);
            entry.error_code = fetched.error;
            if (acknowledged_->contains(id)) entry.acknowledge_error_code = acknowledged_->at(id);
            entry.acknowledge_error_message = share_error_text(entry.acknowledge_error_code);
            hints.add(id.topic, id.index, entry);
            for (const auto& [range, count] : fetched.acquired)
                entry.acquired_records.push_back({range.first, range.last, count});
            bytes += std::ssize(fetched.records);
            if (!fetched.records.empty())
                reactor_.activity().count(id.topic, {.fetched_bytes = std::ssize(fetched.records)});
            entry.records = std::move(fetched.records);
        }
        if (bytes > 0)
            call_.responder.throttle(
                reactor_.quotas().charge(QuotaKind::fetched_bytes, call_.quota_client(), bytes));
        close_if_last(reactor_, call_, ticket_.opening);
        call_.answer(response);
        destroy();
    }

    Reactor& reactor_;
    ShareFetchCall call_;
    ShareMember member_;
    ShareTicket ticket_;
    Instant deadline_;
    std::vector<PartitionId> round_;
    // Those of round_ that have records or an error, once the reactors have been asked.
    std::optional<std::set<PartitionId>> ready_;
    std::size_t unanswered_count_ = 0;  // reactors that have yet to add theirs
    std::int64_t records_left_ = 0;
    std::int64_t bytes_left_ = 0;
    std::size_t reserved_bytes_ = 0;
    std::map<PartitionId, coordinator::share::Fetched> fetched_;
    std::optional<AcknowledgeErrors> acknowledged_;
    bool has_result_ = false;  // records or an error
    bool has_fetched_ = false;
    bool is_cancelled_ = false;
    std::uint64_t entry_ = 0;    // the token of its owner in Parked
    std::uint64_t waiting_ = 0;  // the token of its wait
    runtime::Timer timer_;
    runtime::Gate gate_;
};

bool is_well_formed(const protocol::ShareFetchRequest& request) {
    const auto has_acknowledgements = [](const auto& topic) {
        return std::ranges::any_of(topic.partitions, [](const auto& one) {
            return !one.acknowledgement_batches.empty();
        });
    };
    if (request.share_session_epoch == opens_session &&
        std::ranges::any_of(request.topics, has_acknowledgements))
        return false;
    if (request.share_acquire_mode != 0 && request.share_acquire_mode != 1) return false;
    return !request.is_renew_ack || (request.max_wait_ms == 0 && request.min_bytes == 0 &&
                                     request.max_bytes == 0 && request.max_records == 0);
}

// Returns false if a list has more partitions than a session may have.
bool list_changes(const protocol::ShareFetchRequest& request, ShareVisit& visit) {
    for (const auto& topic : request.topics) {
        for (const auto& partition : topic.partitions) {
            visit.added.insert({topic.topic_id, partition.partition_index});
            if (visit.added.size() > session_partitions_max) return false;
        }
    }
    for (const auto& topic : request.forgotten_topics_data) {
        for (const PartitionIndex index : topic.partitions) {
            visit.forgotten.insert({topic.topic_id, index});
            if (visit.forgotten.size() > session_partitions_max) return false;
        }
    }
    return true;
}

void handle_share_fetch(Reactor& reactor, ShareFetchCall call) {
    ShareVisit visit = visit_of(reactor, call);
    visit.is_fetch = true;
    visit.tenant = call.access.requester().tenant();
    if (!has_share_groups(reactor))
        return call.answer(
            {.error_code = WireError::unsupported_version, .error_message = share_groups_disabled});
    if (!has_valid_names(visit.member) || !is_well_formed(call.body))
        return refuse_share(call, WireError::invalid_request);
    if (!list_changes(call.body, visit))
        return refuse_share(call, WireError::share_session_limit_reached);
    if (!reactor.is_connected(call.connection))
        return;  // it has waited for the start of the broker
    visit_session(reactor, std::move(visit), std::move(call), ShareFetch::start);
}

}  // namespace

Routes share_fetch_routes() {
    return routes_to<handle_share_fetch, handle_share_acknowledge>;
}

}  // namespace glasslog::broker
