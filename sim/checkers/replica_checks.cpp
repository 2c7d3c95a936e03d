#include "sim/checkers/replica_checks.hpp"

#include "core/protocol/batch/record_batch.hpp"
#include "core/trace/kinds/partition.hpp"
#include "core/trace/kinds/tiered.hpp"
#include "core/zookeeper_mode/coordination.hpp"
#include "sim/checkers/tiers.hpp"
#include "sim/properties/replication.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

namespace kinds = trace::kinds;

// A write that has failed can leave complete batches in the files, which the trace does not show.
void add_untraced_batches(ReplicaLog& log, const DiskImage& disk, const kinds::LogOpened& opened) {
    const std::string prefix =
        folder_of(disk, fmt::format("{}-{}", opened.topic, opened.partition)) + "/";
    for (const std::string& path : disk.files()) {
        if (!path.starts_with(prefix) || !path.ends_with(".log")) continue;
        const Bytes bytes = *disk.contents(path);
        ByteView rest = bytes.view();
        while (const auto batch = protocol::BatchView::read(rest)) {
            rest = rest.subspan(batch->size());
            if (batch->base_offset() < log.end) continue;
            log.batches.push_back(
                {batch->base_offset(), batch->last_offset(), batch->leader_epoch(), batch->crc()});
        }
    }
}

// In ZooKeeper mode, a restarted broker is still registered by its old session, and in the ISR.
// The controller removes it from there before it sends it a role.
bool has_role(const zookeeper::kafka::Coordination* mode,
              const std::string& name,
              PartitionIndex index) {
    if (mode == nullptr) return true;
    const metadata::ImagePtr image = mode->image();
    const metadata::Topic* const topic = image->find_topic(name);
    const metadata::PartitionState* const state = topic == nullptr ? nullptr : topic->find(index);
    return state != nullptr && state->leader_epoch != no_leader_epoch;
}

}  // namespace

ReplicaChecks::Partition& ReplicaChecks::partition(const std::string& topic, PartitionIndex index) {
    const auto [at, is_new] = partitions_.try_emplace(fmt::format("{}-{}", topic, index));
    if (is_new) {
        at->second.topic = topic;
        at->second.index = index;
    }
    return at->second;
}

void ReplicaChecks::note(const Property& property,
                         const Partition& partition,
                         const std::optional<std::string>& text) {
    if (!text) return;
    const std::string name = fmt::format("{}-{}", partition.topic, partition.index);
    report_(property, name + ": " + *text, {.partition = name});
}

void ReplicaChecks::see(NodeId node, const trace::AnyKind& kind) {
    if (kind.is<kinds::NodeCrashed>() || kind.is<kinds::NodeStopped>()) {
        const auto* const crash = kind.as<kinds::NodeCrashed>();
        for (auto& [name, partition] : partitions_) {
            const auto log = partition.logs.find(node);
            if (log == partition.logs.end()) continue;
            log->second.is_open = false;
            if (crash != nullptr && crash->how == trace::CrashSort::power)
                log->second.high_watermark = Offset(0);
        }
        return;
    }
    kind.match(
        [&](const kinds::LogOpened& e) {
            ReplicaLog& opened = log(node, e);
            if (!cluster_.has_damaged_server())
                note(property::committed_records_recovered,
                     partition(e.topic, e.partition),
                     committed_records_recovered(opened, e));
            if (e.log_end > opened.end)
                add_untraced_batches(opened, cluster_.world().disk(node), e);
            opened.cut_to(e.log_end);
            partition(e.topic, e.partition).complete_ends.erase(node);
            opened.start_at(e.log_start);
            // It may have started from the store just before its crash.
            opened.start_at(first_local_offset(cluster_.world().disk(node),
                                               fmt::format("{}-{}", e.topic, e.partition)));
            opened.high_watermark = Offset(0);
            opened.is_open = true;
        },
        [&](const kinds::BatchAppended& e) { log(node, e).append(e); },
        [&](const kinds::LogTruncated& e) {
            log(node, e).cut_to(e.to);
            partition(e.topic, e.partition).complete_ends.erase(node);
        },
        [&](const kinds::LogStartMoved& e) { log(node, e).start_at(e.to); },
        [&](const kinds::StartedFromStore& e) { log(node, e).start_at(e.local_start); },
        [&](const kinds::SegmentsCompacted& e) {
            Partition& where = partition(e.topic, e.partition);
            where.compacted_end = std::max(where.compacted_end, e.upto);
            note(property::committed_records_same, where, where.committed.see_compacted(e.upto));
        },
        [&](const kinds::LeaderChanged& e) {
            ReplicaLog& changed = log(node, e);
            changed.leader = e.leader;
            changed.leader_epoch = e.leader_epoch;
            Partition& where = partition(e.topic, e.partition);
            if (e.leader == node)
                note(property::one_leader_per_epoch,
                     where,
                     where.leaders.see(node, e.leader_epoch));
        },
        // A new topic with this name begins at epoch 0.
        [&](const kinds::PartitionDeleted& e) { partition(e.topic, e.partition).leaders = {}; },
        [&](const kinds::HighWatermarkMoved& e) { see_high_watermark(node, e); },
        [&](const kinds::RecordConsumed& e) {
            const Partition& where = partition(e.topic, e.partition);
            note(property::consumed_is_committed,
                 where,
                 where.committed.see_consumed(e.from + e.count));
        },
        [&](const kinds::MetadataCommitted&) { see_metadata(); });
}

void ReplicaChecks::see_high_watermark(NodeId node, const kinds::HighWatermarkMoved& moved) {
    Partition& where = partition(moved.topic, moved.partition);
    ReplicaLog& log = where.logs[node];
    const Offset before = std::exchange(log.high_watermark, moved.to);
    const Offset from = std::max(before, where.compacted_end);
    note(property::committed_records_same,
         where,
         where.committed.see(log, from, log.leader == node));
    if (log.leader == node) check_candidates(where, before);
}

// The event is emitted before the image is published.
void ReplicaChecks::see_metadata() {
    const Scenario& setup = cluster_.setup();
    if (setup.controllers.empty() && !setup.is_zookeeper_mode) return;  // one node has no rival
    if (std::exchange(is_planned_, true)) return;
    World& world = cluster_.world();
    world.at(world.now(), [this] {
        is_planned_ = false;
        const metadata::ImagePtr now = cluster_.latest_image();
        if (now == nullptr || now == image_) return;
        image_ = now;
        for (auto& [name, partition] : partitions_)
            check_candidates(partition, Offset(0));
    });
}

// Brokers that are down or fenced cannot be elected; after a restart the controller decides again.
void ReplicaChecks::check_candidates(Partition& partition, Offset from) {
    const metadata::ImagePtr now = cluster_.latest_image();
    const metadata::Topic* const topic =
        now == nullptr ? nullptr : now->find_topic(partition.topic);
    const metadata::PartitionState* const state =
        topic == nullptr ? nullptr : topic->find(partition.index);
    if (state == nullptr) return;
    std::vector<NodeId> candidates = state->isr;
    candidates.insert(candidates.end(),
                      state->eligible_leader_replicas.begin(),
                      state->eligible_leader_replicas.end());
    for (const NodeId node : candidates) {
        const auto log = partition.logs.find(node);
        const metadata::Broker* const broker = now->find_broker(node);
        const bool is_candidate = log != partition.logs.end() && log->second.is_open &&
                                  broker != nullptr && !broker->is_fenced;
        if (!is_candidate ||
            !has_role(cluster_.zookeeper_mode(node), partition.topic, partition.index))
            continue;
        Offset& complete_end = partition.complete_ends.try_emplace(node, 0).first->second;
        const auto lack =
            leader_candidate_complete(cluster_.world().name_of(node),
                                      log->second,
                                      partition.committed,
                                      std::max({from, partition.compacted_end, complete_end}));
        note(property::leader_candidate_complete, partition, lack);
        if (!lack && from <= complete_end) complete_end = partition.committed.end();
    }
}

bool ReplicaChecks::are_equal(const std::string& name) const {
    const auto found = partitions_.find(name);
    const metadata::ImagePtr now = cluster_.latest_image();
    if (found == partitions_.end() || now == nullptr) return false;
    const Partition& partition = found->second;
    const metadata::Topic* const topic = now->find_topic(partition.topic);
    const auto* const state = topic == nullptr ? nullptr : topic->find(partition.index);
    const ReplicaLog* first = nullptr;
    return state != nullptr && std::ranges::all_of(state->replicas, [&](NodeId node) {
               const auto log = partition.logs.find(node);
               if (log == partition.logs.end() || !log->second.is_open) return false;
               if (first == nullptr) first = &log->second;
               return first == &log->second ||
                      !replicas_equal(*first, log->second, partition.compacted_end);
           });
}

void ReplicaChecks::conclude() {
    const metadata::ImagePtr now = cluster_.latest_image();
    if (now == nullptr) return;
    for (const auto& [name, partition] : partitions_) {
        const metadata::Topic* const topic = now->find_topic(partition.topic);
        const metadata::PartitionState* const state =
            topic == nullptr ? nullptr : topic->find(partition.index);
        if (state == nullptr || state->leader == no_node) continue;
        const auto leader = partition.logs.find(state->leader);
        for (const NodeId node : state->replicas) {
            // A late request can begin a reassignment during the audit.
            if (std::ranges::count(state->adding_replicas, node) > 0) continue;
            const auto log = partition.logs.find(node);
            if (log == partition.logs.end() || leader == partition.logs.end()) continue;
            const auto difference =
                replicas_equal(leader->second, log->second, partition.compacted_end);
            if (!difference) continue;
            note(property::replicas_equal,
                 partition,
                 fmt::format("{} and {}: {}",
                             cluster_.world().name_of(state->leader),
                             cluster_.world().name_of(node),
                             *difference));
        }
    }
}

}  // namespace glasslog::sim
