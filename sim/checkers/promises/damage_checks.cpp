#include "sim/checkers/promises/damage_checks.hpp"

#include "core/config/settings/logs.hpp"
#include "core/metadata/driver/bootstrap.hpp"
#include "core/protocol/batch/header_fields.hpp"
#include "core/raft/snapshot_file.hpp"
#include "core/storage/atomic_file.hpp"
#include "core/storage/compaction/swap.hpp"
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
    const bool lists_old_folders =
        wound.former_file &&
        wound.path.ends_with(checkpoint_file_name(storage::CheckpointKind::recovery_point));
    if (lists_old_folders && storage::parse_partition_directory_name(reported)) return true;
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

// Only a clean stop fills the indexes of the active segment, and writes a snapshot within it. So
// after a crash, these can be short or missing.
bool may_await_close(const DiskImage& disk, const Wound& wound) {
    using storage::SegmentFile;
    const std::size_t slash = wound.path.rfind('/');
    const auto name = storage::parse_segment_file_name(wound.path.substr(slash + 1));
    const auto bases = bases_in(disk, wound.path.substr(0, slash), SegmentFile::log);
    if (!name || name->kind == SegmentFile::log || bases.empty()) return false;
    const bool is_lost_index = wound.sort == Wound::Sort::missing && wound.was_synced &&
                               name->kind != SegmentFile::txn_index;
    if (name->kind != SegmentFile::snapshot) return name->base == bases.back() && !is_lost_index;
    return wound.sort == Wound::Sort::missing && std::ranges::count(bases, name->base) == 0;
}

auto segment_file_of(const Wound& wound) {
    return storage::parse_segment_file_name(wound.path.substr(wound.path.rfind('/') + 1));
}

// A start lists the producer snapshots between the first segment and the newest snapshot, which
// counts as meeting a short one. But it need not read them; that is left to the scrubber.
bool is_left_to_scrubber(const DiskImage& disk, const Wound& wound) {
    using storage::SegmentFile;
    const auto name = segment_file_of(wound);
    if (!name || name->kind != SegmentFile::snapshot || wound.sort != Wound::Sort::cut ||
        !disk.is_open(wound))
        return false;
    const std::string folder = storage::parent_of(wound.path);
    const auto bases = bases_in(disk, folder, SegmentFile::log);
    return !bases.empty() && bases.front() < name->base &&
           name->base < bases_in(disk, folder, SegmentFile::snapshot).back();
}

auto seal_in(const DiskImage& disk, const std::string& folder) {
    const auto text = disk.contents(fmt::format("{}/{}", folder, storage::seal_file_name));
    return storage::decode_seal(text ? text->view() : ByteView());
}

// The end of a process can tear the line that would have claimed the last sync.
bool has_torn_claim(const DiskImage& disk, const TrackedReplica* replica, const Wound& wound) {
    if (replica == nullptr || !replica->wounds.contains(wound.fault)) return false;
    const auto decoded = seal_in(disk, storage::parent_of(wound.path));
    return decoded && decoded->has_broken_end &&
           replica->wounds.at(wound.fault).from >= decoded->seal.synced_end;
}

// Returns the part of `owed` that a damaged replica still knows as synced after a crash. A log that
// has stopped at the wound is shorter than its seal says.
Offset claimed_part(const DiskImage& disk,
                    const TrackedReplica* replica,
                    const Wound& wound,
                    Offset owed) {
    if (replica == nullptr || !replica->wounds.contains(wound.fault)) return owed;
    const auto decoded = seal_in(disk, storage::parent_of(wound.path));
    return decoded ? std::min(owed, std::max(replica->synced, decoded->seal.synced_end)) : owed;
}

// A crash during the flush of a segment can leave any part of its indexes. The flush has ended if
// the seal claims the segment, or if the recovery point lies behind it.
bool may_await_flush(const DiskImage& disk, const Wound& wound, Offset recovery_point) {
    const auto name = segment_file_of(wound);
    if (!name || !wound.path.ends_with("index")) return false;
    const std::string folder = storage::parent_of(wound.path);
    const auto is_flushed = [&](Offset base) {
        return name->base < base && base <= recovery_point;
    };
    const auto bases = bases_in(disk, folder, storage::SegmentFile::log);
    if (bases.empty() || name->base == bases.back() || std::ranges::any_of(bases, is_flushed))
        return false;
    const auto decoded = seal_in(disk, folder);
    return decoded && !decoded->seal.segments.contains(name->base);
}

// A start drops a seal that is so old that it lacks a sealed segment, and rebuilds all indexes
// without comparing them. A seal that lists every sealed segment still shows a short index.
bool is_short_index_under_old_seal(const DiskImage& disk, const Wound& wound) {
    if (!wound.path.ends_with("index") || wound.sort != Wound::Sort::cut) return false;
    const std::string folder = storage::parent_of(wound.path);
    const auto sets_seal_back = [&](const Wound& other) {
        return other.path == fmt::format("{}/{}", folder, storage::seal_file_name) &&
               (other.former_file || other.sort == Wound::Sort::cut) && disk.is_open(other);
    };
    const auto decoded = seal_in(disk, folder);
    if (!decoded || std::ranges::none_of(disk.wounds(), sets_seal_back)) return false;
    const auto bases = bases_in(disk, folder, storage::SegmentFile::log);
    return std::ranges::any_of(bases, [&](Offset base) {
        return base != bases.back() && !decoded->seal.segments.contains(base);
    });
}

// A directory without any seal looks as if Kafka had written it, so the copies count for nothing.
// A log has its first seal, and with it a second topic id and the checksum of its epochs, only with
// its first record.
bool lacks_seal_for(const DiskImage& disk, const std::string& path) {
    const bool has_lost_voters =
        path.ends_with(raft::snapshot_file_name({raft::bootstrap_snapshot, {}})) &&
        !disk.find(path);
    const bool is_of_log = has_lost_voters || path.ends_with(storage::partition_metadata_name) ||
                           path.ends_with(storage::epoch_file_name);
    if (!is_of_log && !path.ends_with("-offset-checkpoint") &&
        !path.ends_with(metadata::bootstrap_file_name) && !path.ends_with(storage::copy_suffix))
        return false;
    const std::string root = path.substr(0, (is_of_log ? path.rfind('/') : path.find('/')) + 1);
    return std::ranges::none_of(disk.files(), [&](const std::string& other) {
        return other.starts_with(root) && other.ends_with(storage::seal_file_name) &&
               kind_of_file(disk, other) != nullptr &&
               storage::decode_seal(disk.contents(other)->view()).has_value();
    });
}

// A crash has interrupted the replacement of this file or copy, which the start completes.
bool awaits_rename(const DiskImage& disk, const std::string& path) {
    const bool is_of_pair =
        path.ends_with(storage::copy_suffix) || disk.find(path + std::string(storage::copy_suffix));
    return is_of_pair && disk.find(path + std::string(storage::temporary_suffix));
}

// The removal of a clean marker renames it first, and then removes its copy. If a crash leaves the
// renamed file, a copy that comes back looks as if it had not been removed yet.
bool is_copy_of_renamed_marker(const DiskImage& disk, const Wound& wound) {
    const std::string marker =
        fmt::format("{}/{}", storage::parent_of(wound.path), storage::clean_file_name);
    return wound.former_file == InodeId(0) &&
           wound.path == marker + std::string(storage::copy_suffix) &&
           disk.find(marker + std::string(storage::temporary_suffix));
}

// A file and its copy that are both outdated can agree with each other.
bool is_outdated_pair(const DiskImage& disk, const Wound& wound) {
    std::string path = wound.path;
    if (path.ends_with(storage::copy_suffix))
        path.resize(path.size() - storage::copy_suffix.size());
    const auto file = disk.contents(path);
    const auto copy = disk.contents(path + std::string(storage::copy_suffix));
    return wound.former_file && disk.is_open(wound) && file && copy &&
           as_text(storage::encode_checked_copy(file->view()).view()) == as_text(copy->view());
}

// True if the wound has taken the last records of a voter, without changing any others.
bool shortens_quorum_log(const DiskImage& disk, const Wound& wound) {
    const auto partition = partition_in_path(wound.path);
    const auto name = segment_file_of(wound);
    if (!partition || partition->topic != metadata_topic || !name ||
        name->kind != storage::SegmentFile::log ||
        (wound.sort == Wound::Sort::changed && !wound.former_file))
        return false;
    const auto bases = bases_in(disk, storage::parent_of(wound.path), storage::SegmentFile::log);
    return bases.empty() || bases.back() <= name->base;
}

// A voter that loses its last records together with their seal cannot tell that from a torn write.
bool is_unsealed_quorum_tail(const DiskImage& disk, const Wound& wound) {
    const std::string folder = storage::parent_of(wound.path);
    return shortens_quorum_log(disk, wound) && disk.is_open(wound) &&
           has_open_wound(disk, fmt::format("{}/{}", folder, storage::seal_file_name));
}

// No other server has this file, so only its copy could restore it.
bool is_identity_without_copy(const DiskImage& disk, const Wound& wound) {
    return wound.path.ends_with(storage::meta_file_name) && disk.is_open(wound) &&
           has_open_wound(disk, wound.path + std::string(storage::copy_suffix));
}

// A running server lists files that it does not need, and reads ahead in segments. So it meets
// damage there without using it; the usual properties would show a use.
bool may_be_met_unused(const Wound& wound) {
    return wound.sort != Wound::Sort::changed ||
           wound.path.ends_with(storage::suffix(storage::SegmentFile::log));
}

// After a clean stop, a log reads this header once without its batch, only to time the next roll.
bool is_in_first_header(const DiskImage& disk, const Wound& wound) {
    const std::string root = storage::parent_of(storage::parent_of(wound.path));
    return wound.sort == Wound::Sort::changed && wound.begin < protocol::batch_header_size &&
           wound.path.ends_with(storage::suffix(storage::SegmentFile::log)) &&
           disk.find(fmt::format("{}/{}", root, storage::clean_file_name));
}

// True if the wound has changed only the leader epoch of a batch below `start`. No CRC covers that
// field, and the log has forgotten these epochs.
bool is_in_forgotten_epoch(DiskImage& disk, const Wound& wound, Offset start) {
    const auto name = segment_file_of(wound);
    if (!name || name->kind != storage::SegmentFile::log || !disk.is_open(wound)) return false;
    const WithoutWounds sound(disk);
    FileSegment segment{storage::parent_of(wound.path), name->base, ""};
    read_batches(disk, segment);
    return std::ranges::any_of(segment.batches, [&](const FileBatch& batch) {
        return batch.facts.last_offset < start &&
               batch.position + protocol::batch_leader_epoch_at <= wound.begin &&
               wound.end <= batch.position + protocol::batch_magic_at;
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

// The model knows a replica only when its log has been opened.
bool has_one_replica(const TrackedPartition& partition) {
    return partition.replicas.size() == 1 && partition.state.replicas.size() <= 1;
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

// A crash can interrupt the deletion of a segment, and a power loss can bring back its indexes and
// its snapshot. The seal no longer describes these files, and a start has no use for them.
bool is_left_from_deletion(const DiskImage& disk, const Wound& wound) {
    using storage::SegmentFile;
    const auto name = segment_file_of(wound);
    if (!name || name->kind == SegmentFile::log) return false;
    const std::string folder = storage::parent_of(wound.path);
    const auto decoded = seal_in(disk, folder);
    const Offset first = decoded ? decoded->seal.first_base : storage::withdrawn_base;
    if (first != storage::withdrawn_base && name->base < first) return true;
    const std::string segment =
        fmt::format("{}/{}", folder, storage::segment_file_name(name->base, SegmentFile::log));
    return name->kind != SegmentFile::snapshot && !disk.find(segment) &&
           !has_open_wound(disk, segment);
}

// A crash can interrupt a swap after its commit. The compacted segment then has all that the log
// needs of the old ones, and a start removes them unread. While a `.cleaned` file is left at or
// below its base, the swap is undone instead, and the old segments count.
bool is_replaced_by_swap(const DiskImage& disk, const Wound& wound) {
    const auto name = segment_file_of(wound);
    const std::string folder = storage::parent_of(wound.path);
    const auto entries = disk.list(folder);
    if (!name || name->kind != storage::SegmentFile::log || !entries || !disk.is_open(wound))
        return false;
    std::optional<Offset> base;
    Offset first_cleaned(INT64_MAX);
    for (const runtime::DirectoryEntry& entry : *entries) {
        const auto file =
            storage::parse_segment_file_name(entry.name.substr(0, entry.name.rfind('.')));
        if (!file || file->base > name->base) continue;
        if (entry.name.ends_with(storage::cleaned_suffix))
            first_cleaned = std::min(first_cleaned, file->base);
        if (entry.name.ends_with(storage::swap_suffix) && file->kind == name->kind)
            base = file->base;
    }
    if (!base || first_cleaned <= *base) return false;
    FileSegment swap{folder, *base, std::string(storage::swap_suffix)};
    read_batches(disk, swap);
    return swap.fault.empty() && !swap.batches.empty() &&
           name->base <= swap.batches.back().facts.last_offset;
}

// True if the wound has gone into a folder `…-stray`. A new topic may have the name of that folder,
// and an older stray may lie beside it.
bool is_in_stray_folder(const DiskImage& disk, const Wound& wound) {
    if (wound.is_overwritten || disk.is_open(wound)) return false;
    const std::string folder = storage::parent_of(wound.path);
    const std::string root = storage::parent_of(folder);
    const auto entries = disk.list(root);
    return entries && std::ranges::any_of(*entries, [&](const runtime::DirectoryEntry& entry) {
               const auto stray = storage::parse_partition_directory_name(entry.name);
               if (!stray || stray->kind != storage::DirectoryKind::stray ||
                   folder != root + "/" + storage::partition_directory_name(stray->name))
                   return false;
               const auto file =
                   disk.find(root + "/" + entry.name + wound.path.substr(folder.size()));
               return wound.sort == Wound::Sort::missing ? !file : file == wound.file;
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
    if (cluster_.ensemble().has_server(node)) see_ensemble_log(node, kind);
    see_strays(node);
    kind.match(
        [&](const kinds::DiskState&) { see_wounds(node); },
        [&](const kinds::NodeStarted&) { see_start(node); },
        [&](const kinds::LogOpened& e) { see_opened(node, {e.topic, e.partition}, e.log_start); },
        [&](const kinds::DamageFound& e) { see_found(node, e); },
        [&](const kinds::BytesSetAside& e) { see_set_aside(node, e.path); },
        [&](const kinds::DamageRepaired& e) { see_repaired(node, e.path); },
        [&](const kinds::RecoveryStarted& e) {
            see_recovery(node, {e.topic, e.partition}, e.from);
        },
        [&](const kinds::SegmentsCompacted& e) { see_merged(node, e); },
        [&](const kinds::SegmentDeleted& e) { see_expired(node, e); },
        [&](const kinds::LogTruncated& e) { see_discarded(node, {e.topic, e.partition}, e.to); },
        [&](const kinds::PartitionDeleted& e) {
            see_discarded(node, {e.topic, e.partition}, Offset(INT64_MAX));
        },
        [&](const kinds::NodeCrashed&) { see_end(node); },
        [&](const kinds::LeaderChanged& e) { see_leader(node, e); });
}

// This is may_pass_for_torn() for a server of the ensemble, whose log the model does not follow. A
// sync is complete only with its claim in the seal, and the server confirms no record before that.
void DamageChecks::see_ensemble_log(NodeId node, const trace::AnyKind& kind) {
    Offset& synced = ensemble_synced_.try_emplace(node, Offset(0)).first->second;
    if (const auto* const e = kind.as<trace::kinds::LogSynced>()) synced = e->upto;
    if (const auto* const e = kind.as<trace::kinds::LogTruncated>()) synced = e->to;
    const auto* const opened = kind.as<trace::kinds::LogOpened>();
    if (opened == nullptr || opened->log_end < synced) return;
    synced = opened->log_end;
    for (const Wound& wound : world_.disk(node).wounds()) {
        Case& known = cases_[node][wound.fault];
        if (known.is_opening && shortens_quorum_log(world_.disk(node), wound))
            known.forgiven_effects = UINT64_MAX;
    }
}

// A start lists the folder of a topic that was deleted meanwhile, but leaves it to the operator
// unopened, as Kafka does. It has read only the topic id. No event of its own announces that.
void DamageChecks::see_strays(NodeId node) {
    const auto cases = cases_.find(node);
    if (cases == cases_.end()) return;
    const DiskImage& disk = world_.disk(node);
    for (const Wound& wound : disk.wounds()) {
        const auto entry = cases->second.find(wound.fault);
        if (entry == cases->second.end()) continue;
        Case& known = entry->second;
        if (!known.is_only_listed || wound.path.ends_with(storage::partition_metadata_name) ||
            !is_in_stray_folder(disk, wound))
            continue;
        known.is_only_listed = false;
        known.forgiven_effects = std::max(known.forgiven_effects, effects_of(node, wound));
    }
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
        entry->second.topic_id = topic_id_in(disk, storage::parent_of(wound.path));
        const TrackedReplica* const replica = replica_of(node, wound);
        // A log is opened some time after the start, and only a recovery announces that.
        entry->second.is_opening = replica != nullptr && !replica->log.is_open;
        if (replica != nullptr && replica->wounds.contains(wound.fault) &&
            !replica->has_lost_claims &&
            has_one_replica(model_.partitions().at(*partition_in_path(wound.path))))
            entry->second.synced_end = replica->synced;
        if (may_pass_for_torn(replica, wound) || lacks_seal_for(disk, wound.path))
            entry->second.forgiven_effects = UINT64_MAX;
    }
    // A seal can also be set back between a start and the opening of its log.
    for (const Wound& wound : disk.wounds()) {
        Case& known = cases_[node][wound.fault];
        if (known.is_opening && is_short_index_under_old_seal(disk, wound))
            known.forgiven_effects = UINT64_MAX;
    }
}

// A start lists an old snapshot that waits for its removal, but has no reason to read it.
void DamageChecks::see_start(NodeId node) {
    see_wounds(node);
    const DiskImage& disk = world_.disk(node);
    for (const Wound& wound : disk.wounds()) {
        Case& known = cases_[node][wound.fault];
        known.is_opening = disk.is_open(wound) && partition_in_path(wound.path);
        known.is_only_listed = known.is_opening;
        if (disk.is_open(wound) && !std::exchange(known.precedes_start, true) &&
            may_be_met_unused(wound))
            known.forgiven_effects = std::max(known.forgiven_effects, effects_of(node, wound));
        if (is_in_first_header(disk, wound))
            known.forgiven_effects = std::max(known.forgiven_effects, effects_of(node, wound) + 1);
        if (may_pass_for_torn(replica_of(node, wound), wound)) known.forgiven_effects = UINT64_MAX;
        if (lacks_seal_for(disk, wound.path) || awaits_rename(disk, wound.path) ||
            is_unsealed_quorum_tail(disk, wound) || is_identity_without_copy(disk, wound) ||
            is_outdated_pair(disk, wound) || has_torn_claim(disk, replica_of(node, wound), wound) ||
            is_short_index_under_old_seal(disk, wound) || is_copy_of_renamed_marker(disk, wound))
            known.forgiven_effects = UINT64_MAX;
        const bool is_unmet = effects_of(node, wound) <= known.forgiven_effects;
        if (is_unmet && wound.sort != Wound::Sort::changed &&
            is_superseded_snapshot(disk, wound.path))
            known.forgiven_effects = UINT64_MAX;
        if (is_unmet && (is_left_from_deletion(disk, wound) || is_replaced_by_swap(disk, wound)))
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

// Where a crash could explain the state of a file, a server reports only its repair.
void DamageChecks::see_repaired(NodeId node, const std::string& path) {
    for (const Wound& wound : world_.disk(node).wounds()) {
        if (path == wound.path) cases_[node][wound.fault].is_reported = true;
    }
}

// A start only lists the snapshots of old segments, and compaction can delete one before the
// scrubber reads it.
void DamageChecks::see_merged(NodeId node, const trace::kinds::SegmentsCompacted& swap) {
    for (const Wound& wound : world_.disk(node).wounds()) {
        const auto name = segment_file_of(wound);
        if (partition_in_path(wound.path) == TopicPartition{swap.topic, swap.partition} &&
            wound.sort == Wound::Sort::cut && name &&
            name->kind == storage::SegmentFile::snapshot && swap.base < name->base &&
            name->base < swap.upto)
            cases_[node][wound.fault].forgiven_effects = UINT64_MAX;
    }
}

// The scrubber reads a snapshot with the segment that ends there. Without that segment, only the
// next start reads it.
void DamageChecks::see_expired(NodeId node, const trace::kinds::SegmentDeleted& deleted) {
    const DiskImage& disk = world_.disk(node);
    for (const Wound& wound : disk.wounds()) {
        Case& known = cases_[node][wound.fault];
        if (!known.awaits_scrubber ||
            partition_in_path(wound.path) != TopicPartition{deleted.topic, deleted.partition})
            continue;
        const auto bases =
            bases_in(disk, storage::parent_of(wound.path), storage::SegmentFile::log);
        const auto next = std::ranges::upper_bound(bases, deleted.base);
        if (next == bases.end() || segment_file_of(wound)->base <= *next)
            known.forgiven_effects = std::max(known.forgiven_effects, effects_of(node, wound));
    }
}

void DamageChecks::see_recovery(NodeId node, const TopicPartition& partition, Offset from) {
    const DiskImage& disk = world_.disk(node);
    for (const Wound& wound : disk.wounds()) {
        if (partition_in_path(wound.path) != partition) continue;
        Case& known = cases_[node][wound.fault];
        known.is_opening = disk.is_open(wound);
        known.is_only_listed = false;
        if (may_await_close(disk, wound) || may_await_flush(disk, wound, from) ||
            (known.is_opening && may_lag(disk, wound)))
            known.forgiven_effects = UINT64_MAX;
    }
}

// A segment that a snapshot of the quorum has replaced is not missed, nor one of deleted records.
void DamageChecks::see_opened(NodeId node, const TopicPartition& partition, Offset start) {
    report_.compared(property::no_false_damage);
    for (const Wound& wound : world_.disk(node).wounds()) {
        if (partition_in_path(wound.path) != partition) continue;
        Case& known = cases_[node][wound.fault];
        known.is_opening = known.is_only_listed = false;
        known.is_unread_by_start = effects_of(node, wound) <= known.forgiven_effects;
        known.awaits_scrubber = is_left_to_scrubber(world_.disk(node), wound);
        const auto name = segment_file_of(wound);
        if (partition.topic == metadata_topic && wound.sort == Wound::Sort::missing && name &&
            name->base < start)
            known.forgiven_effects = UINT64_MAX;
        if (partition.topic == metadata_topic &&
            is_in_forgotten_epoch(world_.disk(node), wound, start))
            known.forgiven_effects = UINT64_MAX;
        const auto bases =
            bases_in(world_.disk(node), storage::parent_of(wound.path), storage::SegmentFile::log);
        // The snapshot of a clean stop is not missed after the next one.
        const auto snapshots = bases_in(world_.disk(node),
                                        storage::parent_of(wound.path),
                                        storage::SegmentFile::snapshot);
        if (name && name->kind == storage::SegmentFile::snapshot &&
            may_await_close(world_.disk(node), wound) && !snapshots.empty() &&
            snapshots.back() > name->base)
            known.forgiven_effects = UINT64_MAX;
        if (name && !bases.empty() && name->base < bases.front() && bases.front() <= start)
            known.forgiven_effects = UINT64_MAX;
    }
}

// The records of a removed file are no longer owed if the log goes on behind them, as after a
// snapshot.
void DamageChecks::see_discarded(NodeId node, const TopicPartition& partition, Offset next) {
    const DiskImage& disk = world_.disk(node);
    for (const Wound& wound : disk.wounds()) {
        if (partition_in_path(wound.path) != partition) continue;
        Case& known = cases_[node][wound.fault];
        const bool is_deleted = next == Offset(INT64_MAX);
        // A truncation reads ahead into the batches that it removes.
        const bool is_cut_off = !is_deleted && known.is_unread_by_start && wound.is_overwritten &&
                                holds_records(disk, wound.path);
        // The close before a deletion makes a lost index again, without reading it.
        const bool is_made_again = is_deleted && !known.precedes_start && wound.former_file &&
                                   wound.path.ends_with("index");
        // A start lists the folder of a replica that has moved away, but deletes it unopened.
        const bool is_unopened = is_deleted && known.is_only_listed;
        const bool is_unscrubbed = known.awaits_scrubber && (is_deleted || !disk.is_open(wound));
        if (is_cut_off || is_made_again || is_unopened || is_unscrubbed)
            known.forgiven_effects = std::max(known.forgiven_effects, effects_of(node, wound));
        if (disk.find(wound.path)) continue;
        if (known.synced_end <= next) known.synced_end.reset();
        const auto bases =
            bases_in(disk, storage::parent_of(wound.path), storage::SegmentFile::log);
        const bool is_segment = wound.path.ends_with(storage::suffix(storage::SegmentFile::log));
        if (is_segment && !known.precedes_start && bases == std::vector{next})
            known.forgiven_effects = UINT64_MAX;
    }
}

// A log reports what it has rebuilt when it is open, so a crash can come in between.
void DamageChecks::see_end(NodeId node) {
    const DiskImage& disk = world_.disk(node);
    for (const Wound& wound : disk.wounds()) {
        Case& known = cases_[node][wound.fault];
        if (disk.is_open(wound) || known.is_opening)
            known.forgiven_effects = std::max(known.forgiven_effects, effects_of(node, wound));
        const TrackedReplica* const replica = replica_of(node, wound);
        if (replica != nullptr && replica->has_lost_claims) known.synced_end.reset();
        if (auto& owed = known.synced_end) owed = claimed_part(disk, replica, wound, *owed);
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
        !wound.path.ends_with(storage::suffix(storage::SegmentFile::log)) ||
        !replica->wounds.contains(wound.fault))
        return false;
    // A deleted segment that comes back is no part of the open log; the next start finds it.
    if (wound.former_file == InodeId(0) && !cases_.at(node).at(wound.fault).precedes_start)
        return false;
    // The scrubber passes over an empty segment, and over a log that has stopped at other damage.
    if (replica->awaits_repair || replica->wounds.at(wound.fault).from >= replica->log.end)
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
    const bool may_be_unused =
        may_be_met_unused(wound) || may_await_close(world_.disk(node), wound);
    if (!known.precedes_start && !known.is_reported && may_be_unused) return false;
    // The epochs of deleted records are forgotten, and no client can read them.
    const TrackedReplica* const replica = replica_of(node, wound);
    if (replica != nullptr && replica->wounds.contains(wound.fault) &&
        replica->wounds.at(wound.fault).to <= replica->log_start)
        return false;
    // A segment is reported once. Its repair must rebuild the indexes.
    const DiskImage& disk = world_.disk(node);
    const auto covers_index = [&](const Wound& other) {
        return other.path == wound.path.substr(0, wound.path.rfind('.')) + ".log" &&
               cases_.at(node).at(other.fault).is_reported &&
               (disk.is_open(other) || !disk.is_open(wound));
    };
    if (wound.path.ends_with("index") && std::ranges::any_of(disk.wounds(), covers_index))
        return false;
    return known.kind->use != FileUse::evidence && wound.was_synced;
}

bool DamageChecks::is_repair_due(NodeId node, const Wound& wound) const {
    if (!world_.disk(node).is_open(wound) || !world_.is_running(node)) return false;
    // No other server has this file, so only its copy could restore it.
    const std::string copy = wound.path + std::string(storage::copy_suffix);
    if (wound.path.ends_with(metadata::bootstrap_file_name) &&
        std::ranges::count(world_.disk(node).wounds(), copy, &Wound::path) > 0)
        return false;
    // Only a start reads the topic id.
    if (wound.path.ends_with(storage::partition_metadata_name) &&
        !cases_.at(node).at(wound.fault).precedes_start)
        return false;
    // A running server has no marker of a clean stop.
    if (wound.sort == Wound::Sort::missing &&
        wound.path.find(storage::clean_file_name) != std::string::npos)
        return false;
    if (wound.sort == Wound::Sort::missing && may_await_close(world_.disk(node), wound))
        return false;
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
    // After a reassignment, an unclean election can prefer the added replica.
    const auto losses = model_.partitions().at(*partition_in_path(wound.path)).losses();
    if (std::ranges::count(losses, LossReason::unclean_election, &Loss::reason) > 0) return;
    DiskImage& disk = world_.disk(node);
    const std::string folder = wound.path.substr(0, wound.path.rfind('/'));
    const WithoutWounds sound(disk);
    if (!disk.list(folder) || cases_.at(node).at(wound.fault).topic_id != topic_id_in(disk, folder))
        return;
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
