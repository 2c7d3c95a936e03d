#include "sim/checkers/servers/chores.hpp"

#include "core/broker/reactor.hpp"
#include "core/log/elapsed.hpp"
#include "core/replication/maintenance/retention_clock.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim::servers {
namespace {

void list_replica_chores(const ServerView& server,
                         const ReplicaMirror& mirror,
                         std::vector<Chore>& into) {
    const replication::Replica& replica = mirror.replica();
    const broker::Reactor& owner = server.owner_of(replica.id());
    const broker::Config& config = owner.config();
    const metadata::PartitionState* const assigned =
        owner.image().find_partition(replica.id().topic, replica.id().index);
    if (assigned == nullptr || std::ranges::count(assigned->replicas, config.node_id) == 0 ||
        replica.has_failed() || replica.state()->is_truncating)
        return;
    const metadata::ConfigLayers layers{owner.image(), config.properties, config.node_id};
    KeptReplica kept{server,
                     mirror,
                     config,
                     layers,
                     metadata::topic_settings(layers, replica.name().topic),
                     replica.log().segments(),
                     std::nullopt};
    if (kept.segments.empty()) return;
    if (server.wall_clock_swing() < replication::RetentionClock::jump_min)
        kept.now = owner.runtime().clock.wall();
    list_log_chores(kept, into);
    list_tier_chores(kept, into);
    list_assignment_chores(kept, into);
    list_coordinator_chores(kept, into);
}

}  // namespace

void list_chores_of(const ServerView& server, std::vector<Chore>& into) {
    if (!server.program.is_ready() || server.is_stopping()) return;
    const WithoutWounds sound(server.world.disk(server.node));
    for (const auto& [id, mirror] : server.replicas)
        list_replica_chores(server, mirror, into);
    list_metadata_chores(server, into);
    list_leaks(server, into);
}

Duration chore_delay(std::int64_t ms) {
    return Duration::milliseconds(std::clamp<std::int64_t>(ms, 0, INT32_MAX));
}

Chore server_chore(const ServerView& server,
                   const Property& property,
                   Duration within,
                   const std::string& what) {
    return {&property, fmt::format("{}: {}", server.world.name_of(server.node), what), within};
}

Chore done_chore(const Property& property, Duration within) {
    return {.property = &property, .text = {}, .within = within, .is_done = true};
}

bool has_uncompared_record(const replication::State& state, Offset segment_end) {
    return state.role == replication::Role::follower && state.leader_log_start == no_offset &&
           segment_end == state.log_end && state.log_start < segment_end;
}

bool KeptReplica::is_older(WallTime time, std::int64_t age_ms) const {
    return now && age_ms >= 0 && log::elapsed_ms(time, *now) > age_ms;
}

bool KeptReplica::exceeds(std::int64_t retention_ms, std::int64_t retention_bytes) const {
    const storage::SegmentSummary& oldest = segments.front();
    if (oldest.size_bytes == 0 || oldest.end > state().high_watermark) return false;
    if (has_uncompared_record(state(), oldest.end)) return false;
    const auto other_bytes = static_cast<std::int64_t>(log().size_bytes() - oldest.size_bytes);
    return is_older(oldest.largest_timestamp, retention_ms) ||
           (retention_bytes >= 0 && other_bytes >= retention_bytes);
}

Chore KeptReplica::chore(const Property& property, Duration within, const std::string& what) const {
    const std::string partition = mirror.name();
    return {.property = &property,
            .text = fmt::format("{} on {}: {}", partition, server.world.name_of(server.node), what),
            .within = within,
            .partition = partition};
}

Chore KeptReplica::done(const Property& property, Duration within) const {
    Chore chore = done_chore(property, within);
    chore.partition = mirror.name();
    return chore;
}

}  // namespace glasslog::sim::servers
