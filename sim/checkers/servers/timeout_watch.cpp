#include "sim/checkers/servers/timeout_watch.hpp"

#include "core/broker/reactor.hpp"
#include "core/config/settings/controllers.hpp"
#include "core/config/settings/replication.hpp"
#include "sim/language/server_properties.hpp"
#include "sim/specification/servers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim::servers {
namespace {

// With glasslog.fast.fence, a broker is fenced at once if its address refuses connections. Apart
// from its own end, only two faults and a copy with its id can cause that. A heartbeat shows that
// the broker runs, so the refusals before the last accepted one explain nothing.
bool may_seem_stopped(const ServerView& server, NodeId broker, const BrokerBeats& beats) {
    World& world = server.world;
    auto* const program = dynamic_cast<BrokerProgram*>(world.program(broker));
    if (program == nullptr || !program->is_ready() || program->reactor(0).is_stopping())
        return true;
    if (!server.program.reactor(0).config().get(settings::glasslog_fast_fence)) return false;
    return world.find_node(world.name_of(broker) + copy_suffix) ||
           refusal_count_of(world, broker) > beats.refusal_count;
}

}  // namespace

// A follower has caught up when it asks for the end of the log, or for what was the end at its
// previous Fetch (KAFKA-4485). A new leader begins to count for all members of the ISR.
void TimeoutWatch::see_step(const ServerView& server, const ReplicaMirror& mirror) {
    const replication::PartitionId& id = mirror.replica().id();
    const replication::State& state = *mirror.replica().state();
    if (state.role != replication::Role::leader || state.followers.empty()) return forget(id);
    const Instant now = server.owner_of(id).runtime().clock.now();
    Leadership& leadership = leaderships_[id];
    if (leadership.epoch != state.leader_epoch) {
        leadership = {.epoch = state.leader_epoch, .followers = {}};
        for (const NodeId node : state.isr)
            leadership.followers[node].caught_up_at = now;
    }
    for (const replication::Follower& follower : state.followers) {
        FollowerPace& pace = leadership.followers[follower.node];
        if (follower.log_end == no_offset) pace.end_then = no_offset;
        if (follower.log_end == no_offset || follower.fetched_at != now) continue;
        if (follower.log_end >= state.local_end) {
            pace.caught_up_at = now;
        } else if (pace.end_then != no_offset && follower.log_end >= pace.end_then) {
            pace.caught_up_at = pace.fetched_at;
        }
        // Any step at the time of the last Fetch may be another one.
        pace.fetched_at = now;
        pace.end_then = state.local_end;
    }
    const bool was_proposing = std::exchange(leadership.is_proposing, state.proposed.has_value());
    if (state.proposed && !was_proposing) judge_proposal(server, mirror, leadership);
}

void TimeoutWatch::judge_proposal(const ServerView& server,
                                  const ReplicaMirror& mirror,
                                  const Leadership& leadership) {
    const replication::State& state = *mirror.replica().state();
    const broker::Reactor& owner = server.owner_of(mirror.replica().id());
    for (const auto& [node, pace] : leadership.followers) {
        if (!pace.caught_up_at || std::ranges::count(state.isr, node) == 0 ||
            std::ranges::count(state.proposed->isr, node) > 0)
            continue;
        const Duration lag = owner.runtime().clock.now() - *pace.caught_up_at;
        Complaint complaint;
        if (lag < owner.config().get(settings::replica_lag_time_max))
            complaint =
                fmt::format("broker {} is to leave the ISR {} after it caught up", node, lag);
        server.report(property::timeouts_respected, complaint, &mirror);
    }
}

void TimeoutWatch::see_batch(const ServerView& server,
                             LeaderEpoch epoch,
                             const metadata::Image* before,
                             const metadata::Image& after) {
    if (std::exchange(quorum_epoch_, epoch) != epoch) quorum_epoch_began_at_ = server.own_now();
    if (before == nullptr || epoch != server.controller_epoch()) return;
    after.brokers.for_each([&](NodeId id, const metadata::BrokerPtr& broker) {
        const metadata::Broker* const former = before->find_broker(id);
        if (broker->is_fenced && former != nullptr && former->epoch == broker->epoch &&
            !former->is_fenced && !former->is_in_controlled_shutdown)
            judge_fencing(server, *broker);
    });
}

// A new controller gives each broker a whole session. The heartbeats of its own node may not pass
// through a connection.
void TimeoutWatch::judge_fencing(const ServerView& server, const metadata::Broker& broker) const {
    const broker::Config& config = server.program.reactor(0).config();
    const auto found = server.heartbeats.find(broker.id);
    const BrokerBeats beats = found == server.heartbeats.end() ? BrokerBeats() : found->second;
    if (broker.id == config.node_id || beats.wishes.contains(broker.epoch) ||
        may_seem_stopped(server, broker.id, beats))
        return;
    const Duration silence = server.own_now() - std::max(beats.renewed_at, quorum_epoch_began_at_);
    Complaint complaint;
    if (silence < config.life.session_timeout)
        complaint = fmt::format("broker {} is fenced after a silence of {}", broker.id, silence);
    server.report(property::timeouts_respected, complaint);
}

}  // namespace glasslog::sim::servers
