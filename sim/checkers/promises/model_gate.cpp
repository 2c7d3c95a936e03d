// Decides whether a run is still strict, and which faults keep it so; a part of PromiseModel.

#include "core/metadata/configs/configs.hpp"
#include "core/metadata/image/node_sets.hpp"
#include "sim/checkers/promises/promise_model.hpp"
#include "sim/properties/server_files.hpp"

#include <algorithm>

namespace glasslog::sim {
namespace {

// Returns nothing for a fault that takes no data.
std::optional<LossReason> loss_by(const FaultKind& kind) {
    if (kind.operation == FaultOperation::clone) return LossReason::clone;
    if (kind.harm != FaultHarm::data_loss) return std::nullopt;
    if (kind.operation == FaultOperation::wipe) return LossReason::disk_replaced;
    if (kind.operation == FaultOperation::restore) return LossReason::disk_restored;
    if (kind.is_damage()) return LossReason::bit_rot;
    return kind.part == FaultPart::disk ? LossReason::failed_sync : LossReason::power_loss;
}

// A voter that has an old disk, or a copy, believes that it remembers its votes.
bool deceives_voter(LossReason reason) {
    return reason == LossReason::disk_restored || reason == LossReason::clone;
}

// A replica that syncs each record before it confirms it is not short of what is unsynced.
bool can_be_short(const TrackedPartition& partition, NodeId node, LossReason reason) {
    const auto own = partition.replicas.find(node);
    return !spares_synced_data(reason) ||
           (own != partition.replicas.end() && own->second.flush_messages > 1);
}

// True if the replica has records that no other one has. Its node cannot tell whether they were
// acknowledged, so after their loss it waits for an operator.
bool has_only_copy(const TrackedPartition& partition, NodeId node) {
    const auto own = partition.replicas.find(node);
    if (own == partition.replicas.end()) return false;
    return std::ranges::none_of(partition.replicas, [&](const auto& other) {
        return other.first != node && other.second.log.end >= own->second.log.end;
    });
}

// A node writes the copy of a small file only when it has read that file.
bool lacks_its_copy(const DiskImage& disk, const std::string& path) {
    const FileKind* const kind = kind_of_file(disk, path);
    return kind != nullptr && kind->place == FilePlace::log_directory &&
           kind->use == FileUse::state && !path.ends_with(".checked") &&
           !disk.find(path + ".checked");
}

}  // namespace

void PromiseModel::make_wild(LossReason reason) {
    if (!cluster_.setup().is_always_strict) promises_.make_wild(reason);
}

// --- partitions ---------------------------------------------------------------------------------

void PromiseModel::review(TrackedPartition& partition) {
    bool is_short = false;
    for (auto& [machine, replica] : partition.replicas) {
        if (replica.shortage && replica.log.is_open) mend(partition, replica);
        is_short = is_short || replica.shortage;
    }
    const auto reason = is_short ? partition.why_exposed() : std::nullopt;
    if (!reason) return;
    make_wild(*reason);
    if (!partition.exposure) partition.exposure = reason;
}

// A damaged file can be deleted or written again without an event.
void PromiseModel::review_until_whole(const TopicPartition& name) {
    const auto found = partitions_.find(name);
    if (found == partitions_.end()) return;
    review(found->second);
    const auto is_damaged = [](const auto& entry) { return entry.second.is_damaged(); };
    if (std::ranges::none_of(found->second.replicas, is_damaged)) return;
    World& world = cluster_.world();
    world.inspect_at(world.now() + Duration::seconds(1),
                     [this, name] { review_until_whole(name); });
}

// No event shows the batches that a repair brings back, so the files decide.
void PromiseModel::mend(const TrackedPartition& partition, TrackedReplica& replica) {
    ReplicaLog& log = replica.log;
    if (replica.is_damaged()) {
        const DiskImage& disk = cluster_.world().disk(replica.machine);
        const std::string folder = partition.folder_on(disk);
        const auto is_own = [&](const std::string& path) {
            return partition_in_path(path) == partition.name;
        };
        if (has_open_wound(disk, is_own) || intact_segments(disk, folder).empty()) {
            // What it appends to a damaged file can be lost as well.
            replica.shortage->former_end = std::max(replica.shortage->former_end, log.end);
            return;
        }
        std::deque<StoredBatch> batches = batches_in(disk, folder, log.end);
        const Offset start = std::max(log.start, replica.local_start);
        const Offset written_end = batches.empty() ? start : batches.back().last + 1;
        if (std::max(written_end, partition.fate.compacted_end) < std::min(replica.synced, log.end))
            return;
        batches.insert(batches.end(), log.from(written_end), log.batches.cend());
        log.batches = std::move(batches);
        log.start_at(start);
    }
    // A damaged follower can have truncated what no leader has any more.
    const auto leads_no_further = [&](const auto& other) {
        return other.first != replica.machine && other.second.leads() &&
               other.second.log.leader_epoch == log.leader_epoch && other.second.log.end <= log.end;
    };
    const bool is_known =
        log.leader_epoch > replica.shortage->epoch || log.end >= replica.shortage->former_end ||
        (replica.is_damaged() && std::ranges::any_of(partition.replicas, leads_no_further));
    if (is_known && partition.is_complete(log)) replica.shortage.reset();
}

// --- quorums ------------------------------------------------------------------------------------

// Returns the present voters of the quorum in which the node can vote, or null.
const std::vector<NodeId>* PromiseModel::voters_with(NodeId node) const {
    const std::string& name = cluster_.world().name_of(node);
    if (std::ranges::count(cluster_.setup().ensemble, name) > 0) return &ensemble_;
    const bool is_controller = std::ranges::count(cluster_.controllers(), name) > 0;
    return is_controller || metadata::contains(controllers_, node) ? &controllers_ : nullptr;
}

// The others must be a majority. Only the operator can tell when a voter is whole again, so one
// node is the only victim for the whole run.
bool PromiseModel::is_quorum_exposed(const std::vector<NodeId>& voters, NodeId victim) const {
    const auto is_other = [&](const auto& harmed) {
        return harmed.first != victim && voters_with(harmed.first) == &voters;
    };
    return std::ranges::any_of(harmed_voters_, is_other) ||
           (metadata::contains(voters, victim) && voters.size() < 3);
}

void PromiseModel::harm_voter(NodeId node, LossReason reason) {
    const std::vector<NodeId>* const voters = voters_with(node);
    if (voters == nullptr) return;
    harmed_voters_[node] = reason;
    promises_.note_forgotten(node, machine_of(node).quorum_end);
    const auto has_other_disk = [&](NodeId voter) {
        return harmed_voters_.contains(voter) && is_other_disk(harmed_voters_.at(voter));
    };
    if (2 * std::ranges::count_if(*voters, has_other_disk) >= std::ssize(*voters)) {
        make_wild(LossReason::metadata_lost);
    } else if (deceives_voter(reason) || is_quorum_exposed(*voters, node)) {
        make_wild(reason);
    }
}

// A follower can have outdated voters, so they come from the state of the leader.
void PromiseModel::review_quorum(NodeId node) {
    const raft::State* const state = cluster_.quorum_state(node);
    if (state == nullptr || state->role != raft::Role::leader) return;
    std::vector<NodeId>& voters = voters_with(node) == &ensemble_ ? ensemble_ : controllers_;
    voters.clear();
    for (const raft::Voter& voter : state->voters().all())
        voters.push_back(voter.voter_id);
    for (const auto& [victim, reason] : harmed_voters_) {
        if (voters_with(victim) == &voters && is_quorum_exposed(voters, victim)) make_wild(reason);
    }
}

// --- the gate -----------------------------------------------------------------------------------

bool PromiseModel::admits(const FaultKind& kind,
                          NodeId node,
                          const std::string& path,
                          bool guards_all) const {
    const std::optional<LossReason> reason = loss_by(kind);
    const DiskImage& disk = cluster_.world().disk(node);
    const auto log = log_that_needs(disk, path);
    const auto reaches = [&](const TopicPartition& name) {
        return !kind.is_damage() || log == name;
    };
    if (guards_all && reason && !spares_synced_data(reason)) {
        const std::vector<NodeId>* const voters = voters_with(node);
        const auto hit = log && kind.is_damage() ? partitions_.find(*log) : partitions_.end();
        if (hit != partitions_.end() && log->topic != metadata_topic &&
            has_only_copy(hit->second, node))
            return false;
        if (reason == LossReason::clone || (kind.is_damage() && lacks_its_copy(disk, path)) ||
            (kind.is_damage() && has_open_wound(disk, [](const std::string&) { return true; })) ||
            (voters != nullptr && reaches({std::string(metadata_topic), PartitionIndex(0)}) &&
             (deceives_voter(*reason) || is_quorum_exposed(*voters, node))))
            return false;
    }
    // Some faults wait for a step of their node.
    std::map<NodeId, LossReason> armed;
    for (const FaultReport& report : cluster_.world().faults()) {
        const auto loss = loss_by(kind_of(report.fault));
        if (loss && heals(report.fault) && !report.is_healed)
            armed[nodes_of(report.fault).front()] = *loss;
    }
    return std::ranges::none_of(partitions_, [&](const auto& entry) {
        const TrackedPartition& partition = entry.second;
        if (!metadata::contains(partition.state.replicas, node) ||
            (!guards_all && partition.state.replicas.size() < 2))
            return false;
        std::map<NodeId, LossReason> victims = armed;
        std::erase_if(victims, [&](const auto& one) {
            return !can_be_short(partition, one.first, one.second);
        });
        const bool is_hit = reason && reason != LossReason::clone && reaches(partition.name) &&
                            can_be_short(partition, node, *reason);
        // Without a comparison of logs, the last member of the ISR leads, whatever it has lost.
        const bool may_leave =
            kind.harm != FaultHarm::none && !partition.compares_logs &&
            (!victims.empty() || std::ranges::any_of(partition.replicas, [](const auto& one) {
                return one.second.shortage.has_value();
            }));
        if (!is_hit && !may_leave) return false;
        victims.emplace(node, LossReason::power_loss);
        return partition.why_exposed(std::move(victims)).has_value();
    });
}

bool PromiseModel::has_majority_without(const std::set<NodeId>& servers) const {
    const auto is_sound = [&](NodeId node) {
        return !servers.contains(node) && !harmed_voters_.contains(node);
    };
    const auto has_majority = [&](const std::vector<NodeId>& voters) {
        return voters.empty() || 2 * std::ranges::count_if(voters, is_sound) > std::ssize(voters);
    };
    return has_majority(controllers_) && has_majority(ensemble_);
}

bool PromiseModel::can_do_without(const std::set<NodeId>& servers) const {
    const auto is_other = [&](NodeId node) { return !servers.contains(node); };
    const auto has_enough_replicas = [&](const auto& entry) {
        const std::vector<NodeId>& replicas = entry.second.state.replicas;
        return std::ranges::all_of(replicas, [&](NodeId node) {
            const auto machine = machines_.find(node);
            if (machine == machines_.end() || machine->second.image == nullptr) return false;
            const metadata::ConfigLayers layers{*machine->second.image, machine->second.file, node};
            const std::int64_t wanted =
                metadata::topic_value(layers, entry.first.topic, settings::min_insync_replicas);
            return std::ranges::count_if(replicas, is_other) >=
                   std::min<std::int64_t>(wanted, std::ssize(replicas));
        });
    };
    return has_majority_without(servers) && std::ranges::all_of(partitions_, has_enough_replicas);
}

}  // namespace glasslog::sim
