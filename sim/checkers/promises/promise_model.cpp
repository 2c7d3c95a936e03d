// Follows the logs of the replicas; a part of PromiseModel.

#include "sim/checkers/promises/promise_model.hpp"

#include "core/coordinator/transaction/driver/transaction_topic.hpp"
#include "core/storage/checkpoints.hpp"
#include "core/storage/names.hpp"
#include "core/trace/kinds/security.hpp"
#include "core/trace/kinds/tiered.hpp"
#include "core/trace/kinds/zookeeper.hpp"
#include "sim/properties/server_files.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <utility>

namespace glasslog::sim {
namespace {

namespace kinds = trace::kinds;

std::vector<NodeId> nodes_named(World& world, const std::vector<std::string>& names) {
    std::vector<NodeId> nodes;
    nodes.reserve(names.size());
    for (const std::string& name : names)
        nodes.push_back(*world.find_node(name));
    return nodes;
}

// A cluster without `controllers` has its metadata log on its only broker.
const std::vector<std::string>& first_voters(const Scenario& scenario) {
    const bool is_single = scenario.controllers.empty() && !scenario.is_zookeeper_mode;
    return is_single ? scenario.brokers : scenario.controllers;
}

// The files can differ from what the trace has shown: a failed write can leave whole batches, a
// power loss can undo a truncation, and the disk can be another one.
ReplicaLog log_in_files(const DiskImage& disk,
                        const std::string& folder,
                        const kinds::LogOpened& opened) {
    ReplicaLog log{.batches = batches_in(disk, folder, opened.log_end), .is_open = true};
    const std::vector<Offset> bases = bases_in(disk, folder, storage::SegmentFile::log);
    log.cut_to(opened.log_end);
    log.start_at(bases.empty() ? opened.log_start : std::max(opened.log_start, bases.front()));
    return log;
}

// Returns the first marker of each producer among the batches from `start` on.
std::map<ProducerId, log::EndMarker> first_markers_from(const DiskImage& disk,
                                                        const std::string& partition,
                                                        Offset start) {
    std::map<ProducerId, log::EndMarker> markers;
    const std::string folder = folder_of(disk, partition);
    const std::vector<Offset> bases = bases_in(disk, folder, storage::SegmentFile::log);
    for (std::size_t i = 0; i < bases.size(); ++i) {
        if (i + 1 < bases.size() && bases[i + 1] <= start) continue;
        FileSegment segment{folder, bases[i], ""};
        read_batches(disk, segment);
        for (const FileBatch& batch : segment.batches) {
            if (batch.facts.marker && batch.facts.base_offset >= start)
                markers.try_emplace(batch.facts.producer_id, *batch.facts.marker);
        }
    }
    return markers;
}

// After a restart, a transaction has ended for a replica if its log has the marker, even above the
// high watermark (`last-stable-offset-exact` allows this). So it can hide aborted records, and
// serve committed ones, before their marker is committed, as a leader or as a follower.
void note_uncommitted_markers(TrackedPartition& partition,
                              const TrackedReplica& replica,
                              World& world) {
    if (!replica.log.is_open ||
        std::min(replica.opened_end, replica.log.end) <= partition.records.end())
        return;
    const auto batches = partition.records.batches();
    if (std::ranges::none_of(batches, &CommittedBatch::is_open)) return;
    const WithoutWounds sound(world.disk(replica.machine));
    const auto markers =
        first_markers_from(world.disk(replica.machine), partition.text, partition.records.end());
    for (const CommittedBatch& batch : batches) {
        const auto marker = markers.find(batch.facts.producer_id);
        if (!batch.is_open() || marker == markers.end()) continue;
        if (marker->second.kind != log::EndMarker::Kind::abort) {
            partition.records.see_early_commit(batch.facts.base_offset);
            continue;
        }
        for (Offset at = batch.facts.base_offset; at <= batch.facts.last_offset; at = at + 1) {
            const auto index = static_cast<std::size_t>(at.value());
            if (index < partition.fate.offsets.size())
                partition.fate.offsets[index].is_aborted = true;
        }
    }
}

// A move between directories renames the old folder before its complete copy takes the name. The
// high watermark can advance in between.
std::string served_folder_of(const DiskImage& disk, const TrackedPartition& partition) {
    const std::string folder = partition.folder_on(disk);
    if (disk.list(folder)) return folder;
    for (const std::string& root : log_directories_on(disk)) {
        const auto entries = disk.list(root);
        if (!entries) continue;
        for (const runtime::DirectoryEntry& entry : *entries) {
            const std::string copy = root + "/" + entry.name;
            const auto parsed = storage::parse_partition_directory_name(entry.name);
            if (parsed && parsed->kind == storage::DirectoryKind::future &&
                storage::partition_directory_name(parsed->name) == partition.text &&
                disk.find(copy + "/partition.metadata"))
                return copy;
        }
    }
    return folder;
}

}  // namespace

PromiseModel::PromiseModel(ScenarioCluster& cluster, History& history, bool reads_records)
    : cluster_(cluster),
      history_(history),
      promises_(history.promises()),
      reads_records_(reads_records),
      image_(std::make_shared<const metadata::Image>()),
      controllers_(nodes_named(cluster.world(), first_voters(cluster.setup()))),
      ensemble_(nodes_named(cluster.world(), cluster.setup().ensemble)) {
    promises_.set_clock([&world = cluster.world()] { return world.now(); });
    cluster.on_new_disk([this](NodeId node, FaultOperation how) { see_new_disk(node, how); });
    add_partition({std::string(metadata_topic), PartitionIndex(0)}, Uuid());
}

PromiseModel::Machine& PromiseModel::machine_of(NodeId node) {
    const auto [at, is_new] = machines_.try_emplace(node);
    if (is_new) at->second.broker = node;
    return at->second;
}

TrackedReplica& PromiseModel::replica_of(TrackedPartition& partition, NodeId machine) {
    TrackedReplica& replica = partition.replicas[machine];
    replica.machine = machine;
    replica.broker = machine_of(machine).broker;
    return replica;
}

TrackedPartition* PromiseModel::partition_of(const std::string& topic, PartitionIndex index) {
    const auto found = partitions_.find({topic, index});
    return found == partitions_.end() ? nullptr : &found->second;
}

TrackedPartition& PromiseModel::add_partition(const TopicPartition& name, const Uuid& topic_id) {
    const Scenario& setup = cluster_.setup();
    const bool keeps_bytes = has_store(setup) || name.topic == transaction_topic;
    TrackedPartition& added =
        partitions_.try_emplace(name, name, promises_.edit(name), keeps_bytes).first->second;
    added.topic_id = topic_id;
    added.serial = ++partition_count_;
    added.is_zookeeper_mode = setup.is_zookeeper_mode;
    return added;
}

PromiseModel::Found PromiseModel::find(NodeId machine,
                                       const std::string& topic,
                                       PartitionIndex index) const {
    const auto partition = partitions_.find({topic, index});
    if (partition == partitions_.end()) return {};
    const auto replica = partition->second.replicas.find(machine);
    if (replica == partition->second.replicas.end() || !replica->second.log.is_open) return {};
    return {&partition->second, &replica->second};
}

void PromiseModel::see(NodeId node, const trace::AnyKind& kind) {
    if (kind.is<kinds::DiskState>() || kind.is<kinds::NodeStarted>()) see_wounds(node);
    if (kind.is<kinds::QuorumVotersChanged>()) return review_quorum(node);
    if (const auto* const e = kind.as<kinds::BatchAppended>();
        e != nullptr && e->topic == metadata_topic)
        machine_of(node).quorum_end = std::max(machine_of(node).quorum_end, e->last + 1);
    if (cluster_.ensemble().has_server(node)) {
        if (const auto* const e = kind.as<kinds::ZnodeChanged>()) see_znode(e->path);
        return;
    }
    const bool is_seen = kind.match(
        [&](const kinds::BatchAppended& e) { see_appended(node, e); },
        [&](const kinds::MetadataCommitted&) { see_metadata(node); },
        [&](const kinds::LogOpened& e) { see_opened(node, e); },
        [&](const kinds::PartitionDeleted& e) { see_deleted(node, e); },
        [&](const kinds::NodeStarted&) { see_start(node); },
        [&](const kinds::NodeCrashed& e) { see_end(node, &e); },
        [&](const kinds::NodeStopped&) { see_end(node, nullptr); },
        [&](const kinds::DiskFailed& e) {
            if (e.is_sync()) see_failed_sync(node, e.path);
        },
        [&](const kinds::Meddled& e) {
            if (e.what == trace::MessagePart::record) make_wild(LossReason::meddling);
        },
        [&](const kinds::DamageRepaired&) {
            for (auto& [name, partition] : partitions_)
                review(partition);
        },
        [&](const kinds::ClockJumped& e) { clocks_.see(node, e, cluster_.world().now()); });
    if (!is_seen) see_replica(node, kind);
}

void PromiseModel::see_replica(NodeId node, const trace::AnyKind& kind) {
    TrackedPartition* partition = nullptr;
    TrackedReplica* replica = nullptr;
    const auto is_open = [&](const auto& e) {
        partition = partition_of(e.topic, e.partition);
        if (partition == nullptr || !partition->replicas.contains(node)) return false;
        partition->previous_log_start = partition->fate.log_start;
        replica = &partition->replicas.at(node);
        return replica->log.is_open;
    };
    kind.match(
        [&](const kinds::HighWatermarkMoved& e) {
            if (!is_open(e)) return;
            replica->previous_high_watermark = std::exchange(replica->log.high_watermark, e.to);
            if (replica->leads()) commit(*partition, *replica);
        },
        [&](const kinds::LogSynced& e) {
            if (!is_open(e)) return;
            replica->synced = e.upto;
            replica->synced_max = std::max(replica->synced_max, e.upto);
        },
        [&](const kinds::LeaderChanged& e) {
            if (!is_open(e) || (replica->leads() && e.leader == replica->broker &&
                                e.leader_epoch == replica->log.leader_epoch))
                return;
            replica->log.leader = e.leader;
            replica->log.leader_epoch = e.leader_epoch;
            if (replica->leads()) see_leader(*partition, *replica);
        },
        [&](const kinds::LogTruncated& e) {
            if (!is_open(e)) return;
            replica->log.cut_to(e.to);
            replica->log.start = std::min(replica->log.start, e.to);
            if (e.to < replica->log_start)
                replica->former_start = std::exchange(replica->log_start, e.to);
            replica->local_start = Offset(0);
            replica->synced = e.to;
            replica->synced_max = std::max(replica->synced_max, e.to);
            ++replica->generation;
        },
        [&](const kinds::LogStartMoved& e) {
            if (!is_open(e)) return;
            replica->log.start_at(e.to);
            partition->move_log_start(*replica, e.to);
        },
        [&](const kinds::StartedFromStore& e) {
            if (!is_open(e)) return;
            replica->log.start_at(e.local_start);
            partition->move_log_start(*replica, e.log_start);
        },
        [&](const kinds::LocalStartMoved& e) {
            if (!is_open(e)) return;
            replica->local_start = e.to;
            partition->local_start_max = std::max(partition->local_start_max, e.to);
        },
        [&](const kinds::SegmentsCompacted& e) {
            if (is_open(e))
                partition->fate.compacted_end = std::max(partition->fate.compacted_end, e.upto);
        });
    if (partition != nullptr) review(*partition);
}

// A broker that lags behind the metadata can open the log of a topic that is deleted.
void PromiseModel::see_opened(NodeId node, const kinds::LogOpened& opened) {
    see_metadata(node);
    TrackedPartition* const partition = partition_of(opened.topic, opened.partition);
    if (partition == nullptr) return;
    DiskImage& disk = cluster_.world().disk(node);
    std::optional<WithoutWounds> sound(std::in_place, disk);
    const bool is_metadata = opened.topic == metadata_topic;
    const std::string folder = partition->folder_on(disk);
    if (!is_metadata) {
        const Uuid id = topic_id_in(disk, folder).value_or(partition->topic_id);
        if (id != partition->topic_id) return;
    }
    TrackedReplica& replica = replica_of(*partition, node);
    partition->previous_log_start = partition->fate.log_start;
    partition->reopen(replica, log_in_files(disk, folder, opened), opened.log_start);
    sound.reset();
    if (cluster_.has_running_copy(cluster_.world().name_of(node)))
        partition->damage(replica, LossReason::clone);
    if (!is_metadata) read_limits(*partition, replica);
    review(*partition);
    note_uncommitted_markers(*partition, replica, cluster_.world());
}

void PromiseModel::see_appended(NodeId node, const kinds::BatchAppended& batch) {
    const Instant now = cluster_.world().now();
    if (!find(node, batch.topic, batch.partition)) {
        // This broker has not learnt yet that the topic is deleted.
        std::vector<Loss>& losses = promises_.edit({batch.topic, batch.partition}).losses;
        const auto deletion = std::ranges::find(losses.rbegin(),
                                                losses.rend(),
                                                LossReason::topic_deleted,
                                                &Loss::reason);
        if (deletion == losses.rend()) return;
        deletion->to = std::max(deletion->to, batch.last + 1);
        deletion->at = now;
        return;
    }
    TrackedPartition& partition = *partition_of(batch.topic, batch.partition);
    TrackedReplica& replica = partition.replicas.at(node);
    replica.log.append(batch);
    replica.former_start = Offset(0);
    replica.limits.see_work(now);
    if (reads_records_ && replica.leads())
        partition.records.see_append(batch.base, batch.leader_epoch, now);
    review(partition);
    std::vector<LeaderTerm>& terms = partition.fate.terms;
    const auto later = std::ranges::upper_bound(terms, batch.leader_epoch, {}, &LeaderTerm::epoch);
    if (later != terms.begin()) (later - 1)->end = std::max((later - 1)->end, batch.last + 1);
}

void PromiseModel::see_leader(TrackedPartition& partition, TrackedReplica& replica) {
    partition.take_over(replica, cluster_.world().now());
    commit(partition, replica);
}

// The event can be about the previous topic with this name, whose folder another reactor deletes.
void PromiseModel::see_deleted(NodeId node, const kinds::PartitionDeleted& deleted) {
    TrackedPartition* const partition = partition_of(deleted.topic, deleted.partition);
    if (partition == nullptr || !partition->replicas.contains(node)) return;
    DiskImage& disk = cluster_.world().disk(node);
    const WithoutWounds sound(disk);
    if (topic_id_in(disk, partition->folder_on(disk)) == partition->topic_id) return;
    TrackedReplica& replica = partition->replicas.at(node);
    TrackedReplica empty;
    empty.generation = replica.generation + 1;
    empty.shortage = replica.shortage;
    replica = std::move(empty);
    replica_of(*partition, node);
}

void PromiseModel::commit(TrackedPartition& partition, const TrackedReplica& leader) {
    World& world = cluster_.world();
    if (!partition.accepts_commit(leader, world.now())) return;
    partition.committed.add(leader.log);
    if (reads_records_) {
        DiskImage& disk = world.disk(leader.machine);
        const WithoutWounds sound(disk);
        partition.records.read(disk,
                               served_folder_of(disk, partition),
                               leader.log.high_watermark,
                               {world.now(), producer_expiration_ms()});
        for (const auto& [machine, replica] : partition.replicas)
            note_uncommitted_markers(partition, replica, world);
    } else {
        partition.fate.offsets.resize(static_cast<std::size_t>(partition.committed.end().value()));
    }
}

}  // namespace glasslog::sim
