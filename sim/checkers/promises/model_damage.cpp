// Follows the damage of files until it is repaired; a part of PromiseModel.
//
// Damage excuses little. A replica may lack the records of a damaged segment until it has them
// again, and a log may stay unavailable if no other copy has them. A damaged seal excuses only what
// nothing else could have shown.

#include "core/storage/atomic_file.hpp"
#include "core/storage/integrity/directory_check.hpp"
#include "core/storage/integrity/seal.hpp"
#include "sim/checkers/promises/promise_model.hpp"
#include "sim/properties/server_files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

// A process goes on appending to an active segment that is lost or too short.
WoundedRange range_of(DiskImage& disk, const Wound& wound) {
    const std::size_t slash = wound.path.rfind('/');
    const auto name = storage::parse_segment_file_name(wound.path.substr(slash + 1));
    if (!name) return {};
    const WithoutWounds sound(disk);
    const std::string folder = wound.path.substr(0, slash);
    FileSegment segment{folder, name->base, ""};
    read_batches(disk, segment);
    WoundedRange range{name->base};
    for (const FileBatch& batch : segment.batches) {
        if (batch.position <= wound.begin) range.from = batch.facts.base_offset;
        if (batch.position < wound.end) range.to = batch.facts.last_offset + 1;
    }
    const auto bases = bases_in(disk, folder, storage::SegmentFile::log);
    if (wound.sort != Wound::Sort::changed && (bases.empty() || bases.back() <= name->base))
        range.to = Offset(INT64_MAX);
    return range;
}

bool has_unsynced_epoch(const TrackedReplica& replica) {
    const auto& batches = replica.log.batches;
    return !batches.empty() &&
           std::ranges::find(batches, batches.back().epoch, &StoredBatch::epoch)->base >=
               replica.synced;
}

// True if nothing but the seal in `folder` confirms the epoch of the last batch.
bool has_unconfirmed_epoch(const TrackedReplica& replica,
                           const DiskImage& disk,
                           const std::string& folder) {
    const auto& batches = replica.log.batches;
    const LeaderEpoch epoch = batches.empty() ? LeaderEpoch(0) : batches.back().epoch;
    const auto file = disk.contents(fmt::format("{}/{}", folder, storage::epoch_file_name));
    return epoch > LeaderEpoch(0) && std::ranges::count(batches, epoch, &StoredBatch::epoch) == 1 &&
           (!file || as_text(file->view()).find(fmt::format("\n{} ", epoch)) == std::string::npos);
}

// If only a damaged seal had the epoch of the last batch, that batch looks torn; see "Torn or
// damaged?" in docs/explanation/damage.md. Only a sole replica saves the epochs of what it syncs;
// others fetch such a batch again.
void excuse_unconfirmed_epoch(TrackedPartition& partition,
                              TrackedReplica& replica,
                              const DiskImage& disk,
                              const Wound& wound) {
    if (!wound.path.ends_with(storage::seal_file_name) ||
        !has_unconfirmed_epoch(replica, disk, wound.path.substr(0, wound.path.rfind('/'))))
        return;
    if (has_unsynced_epoch(replica)) {
        partition.damage(replica, LossReason::power_loss);
    } else if (partition.state.replicas.size() > 1) {
        partition.damage(replica, LossReason::bit_rot);
    }
}

// A process goes on appending to a damaged seal, so the lines of later epochs are lost, too.
bool has_lost_last_epoch(const TrackedReplica& replica, const DiskImage& disk, const Wound& wound) {
    if (!wound.path.ends_with(storage::seal_file_name) || !replica.has_lost_claims ||
        replica.log.batches.empty())
        return false;
    const auto text = disk.contents(wound.path);
    const auto decoded = storage::decode_seal(text ? text->view() : ByteView());
    const StoredBatch& last = replica.log.batches.back();
    return !decoded || decoded->seal.epochs.epoch_at(last.last) != last.epoch;
}

// The seal claims a sync only afterwards, so a crash can take that line. Damage to those records
// then looks torn; see "The only in-sync replica is damaged" in docs/reference/limitations.md. A
// sole replica with flush.messages reports a sync only when its claim is durable, but one that
// a reassignment has left alone may have crashed before that.
void forget_unclaimed_sync(const TrackedPartition& partition,
                           TrackedReplica& replica,
                           const DiskImage& disk) {
    const bool is_sole = partition.state.replicas.size() < 2 && partition.replicas.size() < 2;
    const bool syncs_seal = is_sole && replica.flush_messages != INT64_MAX;
    if (replica.log.is_open || replica.has_lost_claims || syncs_seal) return;
    const std::string folder = folder_of(disk, partition.text, partition.topic_id);
    if (disk.find(fmt::format("{}/{}", storage::parent_of(folder), storage::clean_file_name)))
        return;
    const auto text = disk.contents(fmt::format("{}/{}", folder, storage::seal_file_name));
    const auto decoded = storage::decode_seal(text ? text->view() : ByteView());
    if (decoded) replica.synced = std::min(replica.synced, decoded->seal.synced_end);
}

bool is_segment_path(const std::string& path) {
    return path.ends_with(storage::suffix(storage::SegmentFile::log));
}

std::optional<Offset> base_of_segment(const std::string& path) {
    const auto name = storage::parse_segment_file_name(path.substr(path.rfind('/') + 1));
    return name && is_segment_path(path) ? std::optional(name->base) : std::nullopt;
}

bool has_damaged_file(const DiskImage& disk,
                      const TopicPartition& partition,
                      std::string_view name) {
    const std::string ending = fmt::format("/{}/{}", partition.text(), name);
    return has_open_wound(disk, [&](const std::string& path) { return path.ends_with(ending); });
}

// A start must take a deleted segment for a lost one if an outdated seal lists it, and the saved
// log start lags. That is harmless only if another replica is known to have the committed records.
bool is_listed_by_outdated_seal(const DiskImage& disk,
                                const TrackedPartition& partition,
                                const TrackedReplica& replica,
                                const std::string& segment) {
    const std::string seal =
        fmt::format("{}/{}", storage::parent_of(segment), storage::seal_file_name);
    const auto outdates_seal = [&](const Wound& wound) {
        return wound.path == seal && wound.former_file && wound.sort != Wound::Sort::missing &&
               disk.is_open(wound);
    };
    const std::optional<Offset> base = base_of_segment(segment);
    const auto is_other = [&](NodeId broker) { return broker != replica.broker; };
    return base && !replica.log.is_open && std::ranges::any_of(partition.guardians, is_other) &&
           std::ranges::any_of(disk.wounds(), outdates_seal) && *base < replica.log_start &&
           *base >= saved_offset(disk, "log-start", partition.name, partition.topic_id);
}

// A power loss can leave a log that was never synced with only its topic id. If that is damaged,
// the folder looks like one that has lost its records. A sole replica then refuses all requests;
// see "The only replica is damaged" in docs/reference/limitations.md.
bool takes_last_file(const DiskImage& disk, const Wound& wound) {
    if (!wound.path.ends_with(storage::partition_metadata_name)) return false;
    const std::string folder = wound.path.substr(0, wound.path.rfind('/'));
    return bases_in(disk, folder, storage::SegmentFile::log).empty() &&
           !disk.find(fmt::format("{}/{}", folder, storage::seal_file_name));
}

}  // namespace

bool PromiseModel::is_rotten(NodeId machine) const {
    return has_damaged_pair(cluster_.world().disk(machine));
}

bool PromiseModel::is_last_copy(NodeId machine, const std::string& path) const {
    const auto name = partition_in_path(path);
    const auto partition = name ? partitions_.find(*name) : partitions_.end();
    if (is_rotten(machine)) return true;
    return partition != partitions_.end() && partition->second.fate.outage.has_value();
}

// No event says that a file has been replaced, so each event of a damaged machine comes here.
void PromiseModel::see_wounds(NodeId node) {
    if (node == no_node) return;
    DiskImage& disk = cluster_.world().disk(node);
    if (disk.wounds().empty() && !open_wounds_.contains(node)) return;
    const bool is_running = cluster_.world().is_running(node);
    std::set<FaultId> open;
    for (const Wound& wound : disk.wounds()) {
        const bool is_open = disk.is_open(wound);
        if (is_open) open.insert(wound.fault);
        if (!is_open && is_running) continue;
        const auto name = partition_in_path(wound.path);
        TrackedPartition* const partition =
            name ? partition_of(name->topic, name->partition) : nullptr;
        if (partition == nullptr || !partition->replicas.contains(node)) continue;
        TrackedReplica& replica = partition->replicas.at(node);
        if (is_open && takes_last_file(disk, wound)) replica.has_lost_all_files = true;
        // A claim that the next process withdraws because of the wound excuses nothing.
        const bool is_unmet = !is_running || !replica.wounds.contains(wound.fault);
        if (is_open && is_unmet && holds_records(disk, wound.path))
            forget_unclaimed_sync(*partition, replica, disk);
        if (!is_running && has_lost_last_epoch(replica, disk, wound))
            excuse_unconfirmed_epoch(*partition, replica, disk, wound);
    }
    if (open == open_wounds_[node]) return;
    const std::set<FaultId> known = std::exchange(open_wounds_[node], open);
    bool is_quorum_damaged = false;
    for (const Wound& wound : disk.wounds()) {
        if (!open.contains(wound.fault)) continue;
        if (!known.contains(wound.fault)) see_wound(node, wound);
        is_quorum_damaged |= holds_records(disk, wound.path) &&
                             partition_in_path(wound.path)->topic == metadata_topic;
    }
    // If a voter loses records and their seal at once, it cannot tell that from a torn write.
    const TopicPartition quorum_log{std::string(metadata_topic), PartitionIndex(0)};
    if (is_quorum_damaged && has_damaged_file(disk, quorum_log, storage::seal_file_name)) {
        quorum_of(node).see_rollback(node);
        check_majorities();
    }
    quorum_of(node).set_damaged(node, is_quorum_damaged);
    quorum_of(node).set_rotten(node, !is_running && is_rotten(node));
    promises_.note_forgotten(node, quorum_of(node).forgotten_end(node));
    for (auto& [name, partition] : partitions_) {
        const auto replica = partition.replicas.find(node);
        if (replica != partition.replicas.end())
            std::erase_if(replica->second.wounds,
                          [&](const auto& entry) { return !open.contains(entry.first); });
        update_outage(partition);
    }
}

void PromiseModel::see_wound(NodeId node, const Wound& wound) {
    DiskImage& disk = cluster_.world().disk(node);
    const auto name = partition_in_path(wound.path);
    TrackedPartition* const partition = name ? partition_of(name->topic, name->partition) : nullptr;
    if (partition == nullptr || !partition->replicas.contains(node)) return;
    TrackedReplica& replica = partition->replicas.at(node);
    const FileKind* const kind = kind_of_file(disk, wound.path);
    if (kind == nullptr || kind->use == FileUse::evidence) TrackedPartition::lose_claims(replica);
    // Without the line of its epoch, a last unsynced batch looks torn, as after a power loss.
    if (wound.path.ends_with(storage::seal_file_name) && has_unsynced_epoch(replica))
        partition->damage(replica, LossReason::power_loss);
    excuse_unconfirmed_epoch(*partition, replica, disk, wound);
    // With both copies of its topic id, the replica has lost its folder.
    if (has_damaged_file(disk, *name, storage::seal_file_name) &&
        has_damaged_file(disk, *name, storage::partition_metadata_name))
        partition->damage(replica, LossReason::disk_replaced);
    if (!holds_records(disk, wound.path)) return;
    replica.wounds[wound.fault] = kind == nullptr ? WoundedRange() : range_of(disk, wound);
    partition->damage(replica, LossReason::bit_rot);
}

// A report counts only for a file that a fault has damaged, for a folder with no intact file, or
// for a segment that retention has deleted and an outdated seal still lists.
void PromiseModel::see_damage(NodeId node, const std::string& path) {
    const auto name = partition_in_path(path);
    TrackedPartition* const partition = name ? partition_of(name->topic, name->partition) : nullptr;
    if (partition == nullptr || !partition->replicas.contains(node) || !is_segment_path(path))
        return;
    TrackedReplica& replica = partition->replicas.at(node);
    const DiskImage& disk = cluster_.world().disk(node);
    if (is_listed_by_outdated_seal(disk, *partition, replica, path)) {
        partition->damage(replica, LossReason::bit_rot);
    } else if (!replica.has_lost_all_files &&
               std::ranges::count(disk.wounds(), path, &Wound::path) == 0) {
        return;
    }
    replica.awaits_repair = true;
    if (const auto base = base_of_segment(path)) replica.unrepaired_segments.insert(*base);
    update_outage(*partition);
}

// From now on, a power loss is all that the replica can blame a loss on.
void PromiseModel::see_repair(NodeId node, const std::string& path) {
    const auto name = partition_in_path(path);
    if (!name || !find(node, name->topic, name->partition)) return;
    TrackedReplica& replica = partitions_.at(*name).replicas.at(node);
    const bool has_stopped_again = replica.shortage && !replica.wounds.empty();
    if (is_segment_path(path) && !has_stopped_again) replica.awaits_repair = false;
    if (const auto base = base_of_segment(path)) replica.unrepaired_segments.erase(*base);
    update_outage(partitions_.at(*name));
    if (replica.damage == LossReason::bit_rot && replica.wounds.empty() && !replica.shortage &&
        !replica.has_lost_claims)
        replica.damage.reset();
}

// A repair in part replaces the file, which closes its wound. But the voter must go on waiting
// for the other records, or a leader could be elected without them; see "Damage" in
// docs/explanation/raft.md. A new process reports again what it lacks.
void PromiseModel::see_voter_repair(NodeId node, const trace::AnyKind& kind) {
    const auto note = [&](std::string_view topic, bool is_awaiting) {
        if (topic != metadata_topic) return;
        quorum_of(node).set_awaiting_repair(node, is_awaiting);
        update_outage(*partition_of(std::string(topic), PartitionIndex(0)));
    };
    const auto note_file = [&](const std::string& path, bool is_awaiting) {
        const auto name = partition_in_path(path);
        if (name && is_segment_path(path)) note(name->topic, is_awaiting);
    };
    kind.match(
        [&](const trace::kinds::DamageFound& e) {
            if (std::ranges::count(cluster_.world().disk(node).wounds(), e.path, &Wound::path) > 0)
                note_file(e.path, true);
        },
        [&](const trace::kinds::DamageRepaired& e) { note_file(e.path, false); },
        [&](const trace::kinds::LogTruncated& e) { note(e.topic, false); },
        [&](const trace::kinds::SegmentDeleted& e) { note(e.topic, false); },
        [&](const trace::kinds::NodeStarted&) { note(metadata_topic, false); });
}

}  // namespace glasslog::sim
