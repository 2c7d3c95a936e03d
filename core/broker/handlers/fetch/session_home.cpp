#include "core/broker/handlers/fetch/session_home.hpp"

#include "core/broker/handlers/fetch/consumer_sessions.hpp"
#include "core/broker/handlers/fetch/follower_fetch.hpp"
#include "core/broker/reactor.hpp"

namespace glasslog::broker {
namespace {

using protocol::FetchRequest;
using protocol::FetchResponse;
using protocol::WireError;

// Without a session there is nothing to visit, so every reactor is its home.
ReactorId home_of_session(const runtime::Runtime& runtime, std::int32_t id) {
    return id <= 0 ? runtime.reactor : ReactorId(id % runtime.reactor_count);
}

void expand_elsewhere(Reactor& reactor,
                      ReactorId home,
                      Call<FetchRequest>&& call,
                      ReadPartitions read) {
    using Expanded = Expected<FetchRequest, WireError>;
    auto expand = [request = std::move(call.body),
                   version = call.version,
                   connection = call.connection,
                   principal = call.access.requester().principal](
                      Reactor& there,
                      AnswerDone<Expanded> reply) mutable {
        const Instant now = there.runtime().clock.now();
        const WireError error =
            there.consumer_sessions().expand({connection, principal}, request, version, now);
        if (error != WireError::none) return reply(Unexpected{error});
        reply(std::move(request));
    };
    reactor.ask<Expanded>(home,
                          std::move(expand),
                          [&reactor, read, call = std::move(call)](Expanded expanded) mutable {
                              if (!expanded) return call.answer({.error_code = expanded.error()});
                              call.body = std::move(*expanded);
                              read(reactor, std::move(call));
                          });
}

// Only a Fetch at the home of its session learns of partitions that wake, so only that lets them
// rest. A consumer that may be sent to a replica in its rack reads all partitions, because that
// choice depends on the followers.
void rest_quiet_partitions(Reactor& reactor, const Call<FetchRequest>& call) {
    if (reactor.config().selects_near_replicas && !call.body.rack_id.empty()) return;
    const auto find_id = [&](const std::string& name) {
        const metadata::Topic* const topic = reactor.image().find_topic(name);
        return topic == nullptr ? Uuid() : topic->id;
    };
    const runtime::Runtime& runtime = reactor.runtime();
    std::map<ReactorId, std::vector<replication::IdlePartition>> by_owner;
    const SessionRequest request{call.body.session_id, call.body.session_epoch};
    for (auto& idle : reactor.consumer_sessions().rest(request, find_id, runtime.reactor_count)) {
        idle.reader = reader_of(reactor, call);
        by_owner[replication::reactor_of(idle.read.partition, runtime.reactor_count)].push_back(
            idle);
    }
    for (auto& [owner, some] : by_owner) {
        reactor.run_on(owner, [home = runtime.reactor, all = std::move(some)](Reactor& there) {
            for (const replication::IdlePartition& idle : all)
                there.replicas().watch_idle(home, idle);
        });
    }
}

// A cache without slots is turned off, and deserves no warning.
void note_session_opening(Reactor& reactor, const SessionUser& user, std::int32_t id) {
    const runtime::Runtime& runtime = reactor.runtime();
    const trace::LimitUse use = reactor.consumer_sessions().use(runtime.clock.now());
    if (use.max == 0) return;
    trace::note_use(runtime, trace::Limit::fetch_sessions, use);
    if (id == 0) trace::note_hit(runtime, trace::Limit::fetch_sessions, user.tenant);
}

}  // namespace

std::int32_t draw_session_id(const runtime::Runtime& runtime) {
    const std::int32_t count = runtime.reactor_count;
    const std::uint64_t bits = runtime.random.draw("fetch-session", "");
    const auto multiple = static_cast<std::int32_t>(bits % std::uint64_t(INT32_MAX / count - 1));
    return (multiple + 1) * count + runtime.reactor.value();
}

void expand_in_session(Reactor& reactor, Call<FetchRequest>&& call, ReadPartitions read) {
    const runtime::Runtime& runtime = reactor.runtime();
    if (!reactor.is_connected(call.connection))
        return;  // it has waited for the start of the broker
    const ReactorId home = home_of_session(runtime, call.body.session_id);
    if (!is_incremental(call.body)) {
        end_session(reactor, call);
    } else if (home != runtime.reactor) {
        return expand_elsewhere(reactor, home, std::move(call), read);
    }
    const Requester& requester = call.access.requester();
    const SessionUser user{call.connection, requester.principal, requester.tenant()};
    const WireError error =
        reactor.consumer_sessions().expand(user, call.body, call.version, runtime.clock.now());
    if (error != WireError::none) return call.answer({.error_code = error});
    if (call.body.session_epoch == 0) note_session_opening(reactor, user, call.body.session_id);
    read(reactor, std::move(call));
}

void answer_in_session(Reactor& reactor, Call<FetchRequest>&& call, FetchResponse&& response) {
    response.session_id = call.body.session_id;
    const std::int32_t epoch = call.body.session_epoch;
    const ReactorId home = home_of_session(reactor.runtime(), response.session_id);
    if (home == reactor.runtime().reactor) {
        reactor.consumer_sessions().reduce(epoch, response);
        rest_quiet_partitions(reactor, call);
        return call.answer(response);
    }
    auto reduce = [epoch, whole = std::move(response)](Reactor& there,
                                                       AnswerDone<FetchResponse> reply) mutable {
        there.consumer_sessions().reduce(epoch, whole);
        reply(std::move(whole));
    };
    reactor.ask<FetchResponse>(
        home,
        std::move(reduce),
        [call = std::move(call)](const FetchResponse& reduced) mutable { call.answer(reduced); });
}

replication::Reader reader_of(Reactor& reactor, const Call<FetchRequest>& call) {
    constexpr protocol::Version reads_followers_from{11};
    const NodeId node = verified_follower_of(reactor, call);
    return {.node = node,
            .accepts_followers = node.value() < -1 || call.version >= reads_followers_from};
}

// Each report ends a watch that needed several reads, which limits the number of these messages.
void connect_idle_watches(Reactor& reactor) {
    reactor.replicas().on_wake_idle(
        [&reactor](ReactorId home, std::vector<replication::PartitionId> changed) {
            reactor.run_on(home, [changed = std::move(changed)](Reactor& there) {
                for (const replication::PartitionId& partition : changed)
                    there.consumer_sessions().wake(partition);
            });
        });
}

void review_sessions(Reactor& reactor, const metadata::Image& before) {
    bool has_other_rules = false;
    decltype(before.security.access_rules)::for_each_change(
        before.security.access_rules,
        reactor.image().security.access_rules,
        [&](const auto&...) { has_other_rules = true; });
    if (has_other_rules) reactor.consumer_sessions().wake_all();
}

void end_session(Reactor& reactor, const Call<FetchRequest>& call) {
    const std::int32_t id = call.body.session_id;
    if (id == 0) return;
    // If the reactor is overloaded, the session remains until it is evicted.
    reactor.ask<bool>(
        home_of_session(reactor.runtime(), id),
        [id, principal = call.access.requester().principal](Reactor& there,
                                                            AnswerDone<bool> reply) {
            there.consumer_sessions().end(id, principal);
            reply(true);
        },
        [](bool) {});
}

}  // namespace glasslog::broker
