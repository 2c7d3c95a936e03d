// Follows the processes, and the faults of their disks and clocks; a part of PromiseModel.

#include "core/metadata/image/node_sets.hpp"
#include "core/storage/checkpoints.hpp"
#include "core/storage/names.hpp"
#include "sim/checkers/promises/promise_model.hpp"
#include "sim/properties/server_files.hpp"

#include <algorithm>
#include <set>
#include <utility>
#include <variant>

namespace glasslog::sim {
namespace {

// The topic to which the load copies what it reads; empty if it only reads or writes.
std::string output_of(const LoadSpec& load) {
    if (const auto* const member = std::get_if<MemberLoad>(&load.work)) return member->output;
    if (const auto* const job = std::get_if<JobLoad>(&load.work)) return job->output;
    return {};
}

// The loads of the ecosystem also keep their own state in topics.
bool uses_only_named_topics(const LoadSpec& load) {
    return !load.topic.empty() && !std::holds_alternative<JobLoad>(load.work) &&
           !std::holds_alternative<SourceLoad>(load.work);
}

void mark_as_forged(Promises& promises, const Scenario& setup, const std::string& topic) {
    if (topic.empty() || std::exchange(promises.edit_topic(topic).has_forged_records, true)) return;
    for (const LoadSpec& load : setup.loads) {
        if (load.topic == topic) mark_as_forged(promises, setup, output_of(load));
    }
}

bool is_registered_at(const metadata::Image& image, NodeId id, const std::string& host) {
    const metadata::Broker* const broker = image.find_broker(id);
    return broker != nullptr &&
           std::ranges::count(broker->endpoints, host, &metadata::ListenerEndpoint::host) > 0;
}

}  // namespace

std::int64_t PromiseModel::timestamp_lead_ms() const {
    Duration lead;
    for (const LoadSpec& load : cluster_.setup().loads)
        lead = std::max(lead, load.tuning.time_shift + load.tuning.time_jitter);
    return lead.milliseconds();
}

VoterMemory& PromiseModel::quorum_of(NodeId node) {
    return cluster_.ensemble().has_server(node) ? ensemble_ : controllers_;
}

Uuid PromiseModel::directory_of(NodeId node) const {
    const WithoutWounds sound(cluster_.world().disk(node));
    const auto text = cluster_.world().disk(node).contents("data/meta.properties");
    if (!text) return {};
    const auto meta = storage::decode_meta_properties(text->view());
    return meta ? meta->directory_id : Uuid();
}

// The trace names no directory ids, so the voters among the controllers come from their leader.
void PromiseModel::see_quorum(NodeId node, const trace::AnyKind& kind) {
    if (cluster_.ensemble().has_server(node) || kind.is<trace::kinds::QuorumCommitted>())
        quorum_of(node).see(node, kind);
    const raft::State* const state = cluster_.quorum_state(node);
    const auto* const changed = kind.as<trace::kinds::QuorumVotersChanged>();
    if (state != nullptr && changed != nullptr &&
        std::ranges::count(cluster_.setup().controllers, cluster_.world().name_of(node)) > 0)
        controllers_.see_own_set(node, changed->offset, state->voters());
    if (state != nullptr && state->role == raft::Role::leader)
        controllers_.see_leader(state->epoch, state->voters());
    check_majorities();
    // A smaller voter set can depend on a damaged voter.
    if (changed != nullptr && !open_wounds_.empty())
        update_outage(*partition_of(std::string(metadata_topic), PartitionIndex(0)));
}

Majorities& PromiseModel::majorities_of(NodeId node) {
    return cluster_.ensemble().has_server(node) ? ensemble_majorities_ : controller_majorities_;
}

void PromiseModel::check_majorities() {
    if (controllers_.has_lost_majority() || ensemble_.has_lost_majority()) lose_metadata();
}

void PromiseModel::lose_metadata() {
    if (!end_of_promises_) end_of_promises_ = cluster_.world().now();
    promises_.lose_metadata();
}

void PromiseModel::see_votes(NodeId node, const trace::AnyKind& kind) {
    const auto machine = machines_.find(node);
    majorities_of(node).see(node, machine == machines_.end() ? node : machine->second.broker, kind);
}

// RaftChecks count a forgetful voter as if it had the records, so it explains no lack of backing.
void PromiseModel::see_violation(const Property& property) {
    const bool is_of_quorum = property.part_of == &property::quorum_sound ||
                              property.part_of == &property::ensemble_sound;
    if (!is_of_quorum || &property == &property::quorum_backed ||
        &property == &property::ensemble_quorum_backed || excuse(property))
        return;
    if ((controllers_.has_forgetful_voter() && controller_majorities_.are_in_doubt()) ||
        ensemble_majorities_.are_in_doubt())
        lose_metadata();
}

std::optional<LossReason> PromiseModel::excuse(const Property& property) const {
    if ((&property == &property::vote_once && controller_majorities_.is_last_vote_in_doubt()) ||
        (&property == &property::ensemble_vote_once &&
         ensemble_majorities_.is_last_vote_in_doubt()))
        return LossReason::vote_forgotten;
    if (&property == &property::copies_current && ensemble_.is_blocked_by_damage())
        return LossReason::bit_rot;
    return promises_.why_not_promised(property);
}

// A changed value can bear the name of another load, whose record then seems to be stored twice.
void PromiseModel::see_meddling(const trace::kinds::Meddled& change) {
    if (change.what != trace::MessagePart::record) return;
    const Scenario& setup = cluster_.setup();
    const NodeId client = cluster_.security().ends(change.connection).client;
    for (const LoadSpec& load : setup.loads) {
        if (load.client == record_name_in(change.after).producer)
            mark_as_forged(promises_, setup, load.topic);
        if (load.client != cluster_.world().name_of(client)) continue;
        mark_as_forged(promises_, setup, load.topic);
        if (uses_only_named_topics(load)) continue;
        for (const auto& [name, partition] : partitions_)
            mark_as_forged(promises_, setup, name.topic);
    }
}

void PromiseModel::see_start(NodeId node) {
    const broker::Config* const config = cluster_.config_of(node);
    if (config == nullptr) return;
    Machine& machine = machine_of(node);
    machine.file = config->properties;
    machine.image = nullptr;
    machine.is_superseded = false;
}

void PromiseModel::see_end(NodeId node, const trace::kinds::NodeCrashed* crash) {
    if (!machines_.contains(node)) return;
    Machine& machine = machine_of(node);
    if (crash != nullptr) machine.is_unclean = true;
    for (auto& [name, partition] : partitions_) {
        const auto replica = partition.replicas.find(node);
        if (replica == partition.replicas.end()) continue;
        replica->second.log.is_open = replica->second.awaits_repair = false;
    }
    see_wounds(node);
    // A voter whose small files are damaged goes on voting until its process ends.
    if (is_rotten(node)) {
        quorum_of(node).set_rotten(node, true);
        update_outage(*partition_of(std::string(metadata_topic), PartitionIndex(0)));
    }
    if (crash != nullptr && crash->how == trace::CrashSort::power)
        damage_all(node, LossReason::power_loss);
    if (machine.broker == node) return;
    // The copy may have led partitions whose logs the original has never opened.
    for (auto& [name, partition] : partitions_) {
        if (!partition.replicas.contains(node)) continue;
        TrackedReplica& original = replica_of(partition, machine.broker);
        if (original.generation == 0) partition.damage(original, LossReason::clone);
    }
    // The original does not know what its copy has voted for or confirmed.
    controllers_.see_rollback(machine.broker);
    promises_.note_forgotten(machine.broker, controllers_.forgotten_end(machine.broker));
}

void PromiseModel::damage_all(NodeId machine, LossReason reason) {
    for (auto& [name, partition] : partitions_) {
        const auto replica = partition.replicas.find(machine);
        if (replica == partition.replicas.end()) continue;
        partition.damage(replica->second, reason);
        update_outage(partition);
    }
}

void PromiseModel::see_failed_sync(NodeId node, const std::string& path) {
    const auto name = partition_in_path(path);
    if (!name || !find(node, name->topic, name->partition)) return;
    TrackedPartition& partition = partitions_.at(*name);
    TrackedReplica& replica = partition.replicas.at(node);
    partition.damage(replica, LossReason::failed_sync);
    const std::size_t slash = path.rfind('/');
    const auto file = storage::parse_segment_file_name(path.substr(slash + 1));
    if (!file || file->kind != storage::SegmentFile::log ||
        path.substr(0, slash) != folder_of(cluster_.world().disk(node), partition.text))
        return;
    replica.failed_segment = std::min(replica.failed_segment.value_or(file->base), file->base);
}

void PromiseModel::see_new_disk(NodeId node, FaultOperation operation) {
    if (operation == FaultOperation::clone) return see_clone(node);
    const bool is_empty = operation == FaultOperation::wipe;
    VoterMemory& quorum = quorum_of(node);
    // The directory id of a ZooKeeper server follows from its number, so an empty one still votes.
    const bool has_new_id = is_empty && !cluster_.ensemble().has_server(node);
    has_new_id ? quorum.see_wipe(node) : quorum.see_rollback(node);
    quorum.see_directory(node, directory_of(node));
    promises_.note_forgotten(node, quorum.forgotten_end(node));
    check_majorities();
    if (is_empty) machine_of(node).is_wiped = !cluster_.setup().is_zookeeper_mode;
    for (auto& [name, partition] : partitions_) {
        // A backup can have a replica that the machine has deleted since.
        if (metadata::contains(partition.state.replicas, node)) replica_of(partition, node);
    }
    damage_all(node, is_empty ? LossReason::disk_replaced : LossReason::disk_restored);
}

void PromiseModel::see_clone(NodeId copy) {
    const NodeId original = cluster_.config_of(copy)->node_id;
    machine_of(copy).broker = original;
    controllers_.distrust(original);
    promises_.note_forgotten(original, controllers_.forgotten_end(original));
    check_majorities();
    for (auto& [name, partition] : partitions_) {
        const auto found = partition.replicas.find(original);
        if (found == partition.replicas.end()) continue;
        TrackedReplica& replica = partition.replicas[copy] = found->second;
        replica.machine = copy;
        replica.log.is_open = false;
    }
    damage_all(copy, LossReason::clone);
}

// A broker opens its logs when it is registered. Any other machine with its id then falls behind.
// One without an open log still waits for its registration, and can take over later. In KRaft, a
// process that has lost its registration still opens new logs, but fetches nothing.
void PromiseModel::supersede(NodeId node) {
    Machine& present = machine_of(node);
    const auto has_its_place = [&](const auto& other) {
        return other.first != node &&
               is_registered_at(*image_, present.broker, cluster_.world().name_of(other.first));
    };
    if (!cluster_.setup().is_zookeeper_mode && std::ranges::any_of(machines_, has_its_place)) {
        present.is_superseded = true;
        damage_all(node, LossReason::clone);
    }
    if (present.is_superseded) return;
    for (auto& [other, machine] : machines_) {
        if (other == node || machine.broker != present.broker || machine.is_superseded) continue;
        damage_all(other, LossReason::clone);
        for (const auto& [name, partition] : partitions_) {
            machine.is_superseded |=
                name.topic != metadata_topic && find(other, name.topic, name.partition);
        }
    }
}

bool PromiseModel::is_endangered_by(NodeId broker, FaultHarm harm) const {
    if (harm == FaultHarm::none) return false;
    std::set<NodeId> unclean{broker};
    std::set<NodeId> losing;
    if (harm == FaultHarm::data_loss) losing.insert(broker);
    for (const FaultReport& report : cluster_.world().faults()) {
        const FaultHarm threat = kind_of(report.fault).harm;
        if (report.is_healed || !heals(report.fault) || threat == FaultHarm::none) continue;
        unclean.insert(nodes_of(report.fault).front());
        if (threat == FaultHarm::data_loss) losing.insert(nodes_of(report.fault).front());
    }
    for (const auto& [node, machine] : machines_) {
        if (machine.is_unclean || cluster_.has_disk_error(node)) unclean.insert(node);
    }
    return std::ranges::any_of(partitions_, [&](const auto& entry) {
        const TrackedPartition& partition = entry.second;
        const std::vector<NodeId>& last = partition.state.last_known_elr;
        std::vector<NodeId> trusted = metadata::without(partition.guardians, last);
        trusted.insert(trusted.end(), last.begin(), last.end());
        if (partition.state.replicas.size() < 2 || !metadata::contains(trusted, broker))
            return false;
        const bool has_loser = std::ranges::any_of(trusted, [&](NodeId node) {
            const auto replica = partition.replicas.find(node);
            return losing.contains(node) || (replica != partition.replicas.end() &&
                                             (replica->second.damage || replica->second.shortage));
        });
        const auto sound_count = std::ranges::count_if(partition.guardians, [&](NodeId node) {
            return !unclean.contains(node);
        });
        return has_loser && (sound_count == 0 || sound_count + 1 < std::ssize(trusted));
    });
}

}  // namespace glasslog::sim
