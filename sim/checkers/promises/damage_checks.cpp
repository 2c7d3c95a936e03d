#include "sim/checkers/promises/damage_checks.hpp"

#include "core/config/settings/logs.hpp"
#include "core/raft/snapshot_file.hpp"
#include "core/storage/integrity/directory_check.hpp"
#include "core/storage/integrity/seal.hpp"
#include "sim/properties/server_files.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim {
namespace {

// The end of a run waits only for a scrubber that is this eager.
constexpr Duration scrub_interval_max = Duration::seconds(3);
constexpr std::int64_t scrub_rate_min = 1 << 20;

// A server may name another file than the damaged one, if the two only contradict each other.
bool is_about(const std::string& reported, const Wound& wound) {
    return partition_in_path(reported) == partition_in_path(wound.path);
}

// Recovery expects a torn log after the last sync that the log has completed. A power loss can also
// take the claims of earlier ones.
bool may_pass_for_torn(const TrackedReplica* replica, const Wound& wound) {
    if (replica == nullptr || !replica->wounds.contains(wound.fault)) return false;
    return replica->has_lost_claims ||
           (!replica->log.is_open && replica->wounds.at(wound.fault).from >= replica->synced);
}

// The file of the epochs is saved later than the batches, so after a crash it can be old or
// missing.
bool may_lag(const DiskImage& disk, const Wound& wound) {
    const std::string folder = wound.path.substr(0, wound.path.rfind('/'));
    const std::string root = folder.substr(0, folder.rfind('/') + 1);
    return wound.former_file && wound.path.ends_with(storage::epoch_file_name) &&
           !disk.find(root + std::string(storage::clean_file_name));
}

// A directory without any seal looks as if Kafka had written it, so the copies count for nothing.
bool is_checkpoint_without_logs(const DiskImage& disk, const std::string& path) {
    const std::string root = path.substr(0, path.rfind('/') + 1);
    return path.find("-offset-checkpoint") != std::string::npos &&
           std::ranges::none_of(disk.files(), [&](const std::string& other) {
               return other.starts_with(root) && other.ends_with(storage::seal_file_name);
           });
}

// Returns the end of the batches that follow each other from the first segment on.
Offset contiguous_end(const DiskImage& disk, const std::string& folder) {
    Offset end{0};
    for (const Offset base : bases_in(disk, folder, storage::SegmentFile::log)) {
        FileSegment segment{folder, base, ""};
        read_batches(disk, segment);
        end = segment.batches.empty() ? base : segment.batches.back().facts.last_offset + 1;
        if (!segment.fault.empty()) break;
    }
    return end;
}

// True for a snapshot of the quorum if its folder has a newer one.
bool is_superseded_snapshot(const DiskImage& disk, const std::string& path) {
    const std::size_t slash = path.rfind('/');
    const auto name = raft::parse_snapshot_file_name(path.substr(slash + 1));
    if (!name || name->id == raft::bootstrap_snapshot) return false;
    const auto entries = disk.list(path.substr(0, slash));
    return entries && std::ranges::any_of(*entries, [&](const runtime::DirectoryEntry& entry) {
               const auto other = raft::parse_snapshot_file_name(entry.name);
               return other && other->kind == raft::SnapshotFileKind::whole && other->id > name->id;
           });
}

}  // namespace

// `fault` completes a sentence about the file, and is null if the property holds.
void DamageChecks::note(const Property& property,
                        NodeId node,
                        const std::string& path,
                        const char* fault) {
    if (fault == nullptr) return report_.compared(property);
    const auto partition = partition_in_path(path);
    report_(property,
            Evidence{.text = fmt::format("{} on {} {}", path, world_.name_of(node), fault),
                     .affected = {.partition = partition ? partition->text() : ""}});
}

void DamageChecks::see(NodeId node, const trace::AnyKind& kind) {
    namespace kinds = trace::kinds;
    kind.match([&](const kinds::DiskState&) { see_wounds(node); },
               [&](const kinds::NodeStarted&) { see_start(node); },
               [&](const kinds::LogOpened&) { report_.compared(property::no_false_damage); },
               [&](const kinds::DamageFound& e) { see_found(node, e); },
               [&](const kinds::BytesSetAside& e) { see_set_aside(node, e.path); },
               [&](const kinds::NodeCrashed&) { see_end(node); },
               [&](const kinds::LeaderChanged& e) { see_leader(node, e); });
}

const TrackedReplica* DamageChecks::replica_of(NodeId node, const Wound& wound) const {
    const auto name = partition_in_path(wound.path);
    const auto partition = name ? model_.partitions().find(*name) : model_.partitions().end();
    if (partition == model_.partitions().end()) return nullptr;
    const auto replica = partition->second.replicas.find(node);
    return replica == partition->second.replicas.end() ? nullptr : &replica->second;
}

// A disk that was replaced has other wounds, or none.
void DamageChecks::see_wounds(NodeId node) {
    const DiskImage& disk = world_.disk(node);
    if (disk.wounds().empty()) {
        cases_.erase(node);
        return;
    }
    for (const Wound& wound : disk.wounds()) {
        const auto [entry, is_new] = cases_[node].try_emplace(wound.fault);
        if (!is_new && may_lag(disk, wound)) entry->second.forgiven_effects = UINT64_MAX;
        if (!is_new) continue;
        entry->second.kind = kind_of_file(disk, wound.path);
        const TrackedReplica* const replica = replica_of(node, wound);
        if (replica != nullptr && replica->wounds.contains(wound.fault) &&
            model_.partitions().at(*partition_in_path(wound.path)).replicas.size() == 1)
            entry->second.synced_end = replica->synced;
        if (may_pass_for_torn(replica, wound)) entry->second.forgiven_effects = UINT64_MAX;
    }
}

// A start lists an old snapshot that waits for its removal, but has no reason to read it.
void DamageChecks::see_start(NodeId node) {
    see_wounds(node);
    const DiskImage& disk = world_.disk(node);
    for (const Wound& wound : disk.wounds()) {
        Case& known = cases_[node][wound.fault];
        if (is_checkpoint_without_logs(disk, wound.path)) known.forgiven_effects = UINT64_MAX;
        const bool is_unmet = effects_of(node, wound) <= known.forgiven_effects;
        if (is_unmet && wound.sort != Wound::Sort::changed &&
            is_superseded_snapshot(disk, wound.path))
            known.forgiven_effects = UINT64_MAX;
    }
}

void DamageChecks::see_found(NodeId node, const trace::kinds::DamageFound& found) {
    bool is_explained = cluster_.has_disk_error(node);  // what cannot be read counts as damaged
    for (const Wound& wound : world_.disk(node).wounds()) {
        if (!is_about(found.path, wound)) continue;
        is_explained = cases_[node][wound.fault].is_reported = true;
    }
    const std::string fault =
        "is reported as damaged, but no fault has changed it: " + found.reason;
    note(property::no_false_damage, node, found.path, is_explained ? nullptr : fault.c_str());
}

// Recovery cannot tell damage from a torn write where it does not know that the log was synced.
void DamageChecks::see_set_aside(NodeId node, const std::string& path) {
    for (const Wound& wound : world_.disk(node).wounds()) {
        if (is_about(path, wound)) cases_[node][wound.fault].is_reported = true;
    }
}

void DamageChecks::see_end(NodeId node) {
    const DiskImage& disk = world_.disk(node);
    for (const Wound& wound : disk.wounds()) {
        Case& known = cases_[node][wound.fault];
        if (disk.is_open(wound))
            known.forgiven_effects = std::max(known.forgiven_effects, effects_of(node, wound));
        const TrackedReplica* const replica = replica_of(node, wound);
        if (replica != nullptr && replica->has_lost_claims) known.synced_end.reset();
        if (may_pass_for_torn(replica, wound)) known.forgiven_effects = UINT64_MAX;
    }
}

// The model has ended the shortage if the replica may lead.
void DamageChecks::see_leader(NodeId node, const trace::kinds::LeaderChanged& change) {
    const auto found = model_.find(node, change.topic, change.partition);
    if (!found || !found.replica->leads() || cases_.empty()) return;
    const auto [partition, replica] = found;
    const bool lacks = replica->shortage && replica->shortage->claimed_end &&
                       replica->log.end < partition->committed.end() &&
                       replica->log.leader_epoch >= partition->leader_epoch;
    note(property::damaged_replica_waits,
         node,
         partition->text,
         lacks ? "leads without the records that damage has taken" : nullptr);
}

// The effects of a fault are counted only on the machine that it has struck.
std::uint64_t DamageChecks::effects_of(NodeId node, const Wound& wound) const {
    const FaultReport report = world_.faults().at(std::size_t(wound.fault.value() - 1));
    return nodes_of(report.fault).front() == node ? report.effects : 0;
}

bool DamageChecks::is_scrubbed(NodeId node, const Wound& wound) const {
    const broker::Config* const config = cluster_.config_of(node);
    const TrackedReplica* const replica = replica_of(node, wound);
    const FileKind* const kind = cases_.at(node).at(wound.fault).kind;
    if (config == nullptr || replica == nullptr || !replica->log.is_open || kind == nullptr ||
        kind->place != FilePlace::partition || !replica->wounds.contains(wound.fault))
        return false;
    const bool is_short = wound.sort == Wound::Sort::cut || wound.former_file;
    if (is_short && cases_.at(node).at(wound.fault).forgiven_effects == UINT64_MAX) return false;
    return config->get(settings::scrub_interval) <= scrub_interval_max &&
           config->get(settings::scrub_bytes_per_second) >= scrub_rate_min &&
           replica->wounds.at(wound.fault).to > replica->log_start;
}

// What was not synced may be missing after a power loss. Without a seal or a marker, a server only
// checks more.
bool DamageChecks::is_report_due(NodeId node, const Wound& wound) const {
    const Case& known = cases_.at(node).at(wound.fault);
    if (is_scrubbed(node, wound)) return true;
    if (known.kind == nullptr || effects_of(node, wound) <= known.forgiven_effects) return false;
    return known.kind->use != FileUse::evidence && wound.was_synced;
}

bool DamageChecks::is_repair_due(NodeId node, const Wound& wound) const {
    if (!world_.disk(node).is_open(wound) || !world_.is_running(node)) return false;
    return is_report_due(node, wound) && !model_.is_last_copy(node, wound.path) &&
           !cluster_.has_disk_error(node);
}

bool DamageChecks::are_repairs_done() const {
    return std::ranges::all_of(cases_, [this](const auto& entry) {
        return std::ranges::none_of(world_.disk(entry.first).wounds(), [&](const Wound& wound) {
            return is_repair_due(entry.first, wound) ||
                   (is_scrubbed(entry.first, wound) && !entry.second.at(wound.fault).is_reported);
        });
    });
}

void DamageChecks::check_last_copy(NodeId node, const Wound& wound) {
    const std::optional<Offset> owed = cases_.at(node).at(wound.fault).synced_end;
    const TrackedReplica* const replica = replica_of(node, wound);
    if (!owed || replica == nullptr || replica->has_lost_claims || replica->is_unassigned) return;
    DiskImage& disk = world_.disk(node);
    const std::string folder = wound.path.substr(0, wound.path.rfind('/'));
    const WithoutWounds sound(disk);
    if (!disk.list(folder)) return;
    const bool is_cut = replica->recovery.damage == LossReason::bit_rot &&
                        replica->opened_end < *owed && replica->wounds.empty();
    note(property::last_copy_kept,
         node,
         folder,
         is_cut || contiguous_end(disk, folder) < *owed ? "has lost synced batches" : nullptr);
}

void DamageChecks::conclude() {
    for (const auto& [node, cases] : cases_) {
        for (const Wound& wound : world_.disk(node).wounds()) {
            const bool is_reported = cases.at(wound.fault).is_reported;
            if (is_reported || is_report_due(node, wound))
                note(property::damage_reported,
                     node,
                     wound.path,
                     is_reported ? nullptr : "is damaged, but that is not reported");
            if (is_reported || is_repair_due(node, wound))
                note(property::damage_repaired,
                     node,
                     wound.path,
                     is_repair_due(node, wound) ? "is still damaged" : nullptr);
            check_last_copy(node, wound);
        }
    }
}

}  // namespace glasslog::sim
