// The chores of a replica of a tiered log: copies, local and total retention, and the removal of
// objects (KIP-405).

#include "core/broker/config/config.hpp"
#include "core/config/settings/logs.hpp"
#include "core/config/settings/tiered_storage.hpp"
#include "sim/checkers/servers/chores.hpp"
#include "sim/world/sim_store.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <variant>

namespace glasslog::sim::servers {
namespace {

// A segment that is too old for the disk is sealed first, because only then can it be copied.
void list_local_retention(const KeptReplica& kept, Offset copied_end, std::vector<Chore>& into) {
    const metadata::TopicSettings& own = kept.settings;
    const std::int64_t ms = own.local_retention_ms >= 0 ? own.local_retention_ms : own.retention_ms;
    const std::int64_t bytes =
        own.local_retention_bytes >= 0 ? own.local_retention_bytes : own.retention_bytes;
    const storage::SegmentSummary& oldest = kept.segments.front();
    const bool is_sealed = kept.segments.size() > 1;
    if (!kept.exceeds(ms, bytes) || (is_sealed && oldest.end > copied_end)) return;
    into.push_back(kept.chore(
        property::tiers_advance,
        kept.config.get(settings::log_retention_check_interval),
        fmt::format("the segment at {} is not {}", oldest.base, is_sealed ? "deleted" : "sealed")));
}

// A lag or a throttle can delay a copy for arbitrarily long.
bool is_upload_due(const KeptReplica& kept, Offset copied_end) {
    const auto next =
        std::ranges::upper_bound(kept.segments, copied_end, {}, &storage::SegmentSummary::end);
    const Offset limit = std::min(kept.state().last_stable_offset(), kept.segments.back().base);
    const char* const throttle = settings::remote_log_manager_copy_max_bytes_per_second.key;
    return next != kept.segments.end() && next->end <= limit && !kept.settings.is_copy_disabled &&
           kept.value_of(settings::remote_copy_lag_ms) == 0 &&
           !metadata::configured_for_broker(kept.layers, throttle);
}

bool has_expired_copy(const KeptReplica& kept, const replication::Chain& chain) {
    if (!kept.settings.is_deleting || chain.spans.empty()) return false;
    const replication::RemoteSpan& oldest = chain.spans.front();
    return oldest.from < kept.segments.front().base &&
           kept.is_older(WallTime::from_milliseconds(oldest.segment.max_timestamp),
                         kept.settings.retention_ms);
}

// An upload can land after the removal of its object, if the copy was abandoned, or if the store
// has executed a call that seemed to fail.
void list_obsolete_objects(const KeptReplica& kept, Duration within, std::vector<Chore>& into) {
    const CopiedSegments& copies = kept.server.past.copies;
    const bool was_flaky = std::ranges::any_of(kept.server.world.faults(), [](const auto& report) {
        return std::holds_alternative<FlakyStore>(report.fault);
    });
    for (const auto& [id, segment] : copies.segments()) {
        if (segment.state != replication::RemoteState::copied ||
            segment.id.partition_id() != kept.mirror.replica().id() ||
            segment.end() > kept.state().log_start)
            continue;
        if (copies.is_deleted(id) && (was_flaky || copies.is_abandoned(id))) continue;
        const std::string key = replication::object_key(segment.id,
                                                        segment.base,
                                                        storage::suffix(storage::SegmentFile::log));
        if (kept.server.world.store().objects().contains(key))
            into.push_back(kept.chore(property::tiers_advance, within, key + " is not removed"));
    }
}

// A skew is healed at the end of the run, but a jump stays.
bool has_wrong_clock(const ServerView& server) {
    return std::ranges::any_of(server.world.faults(), [&](const FaultReport& report) {
        const auto* const jump = std::get_if<ClockJump>(&report.fault);
        return jump != nullptr && jump->node == server.node && jump->wall != Duration();
    });
}

}  // namespace

void list_tier_chores(const KeptReplica& kept, std::vector<Chore>& into) {
    // A wrong clock or a failed disk can keep a broker from writing to __remote_log_metadata.
    if (!kept.settings.is_tiered || !kept.now || has_wrong_clock(kept.server) ||
        kept.server.has_had_disk_error())
        return;
    const auto known = kept.server.chains.find(kept.mirror.replica().id());
    const replication::Chain chain =
        known == kept.server.chains.end() ? replication::Chain() : known->second;
    const Offset copied_end = chain.covered_from(kept.log().local_start());
    list_local_retention(kept, copied_end, into);
    if (!kept.mirror.replica().is_leader()) return;
    const Duration round = chore_delay(
        metadata::broker_value(kept.layers, settings::remote_log_manager_task_interval_ms));
    const auto add = [&](const char* what, Offset offset) {
        into.push_back(
            kept.chore(property::tiers_advance, round, fmt::format("{} {}", what, offset)));
    };
    if (is_upload_due(kept, copied_end)) {
        add("nothing is copied from offset", copied_end);
    } else if (!chain.spans.empty()) {
        into.push_back(kept.done(property::tiers_advance, round));
    }
    if (has_expired_copy(kept, chain)) add("the log start stays at", kept.state().log_start);
    list_obsolete_objects(kept, round, into);
}

}  // namespace glasslog::sim::servers
