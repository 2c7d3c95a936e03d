#include "sim/checkers/replica_checks.hpp"

#include "core/metadata/image/node_sets.hpp"
#include "core/trace/kinds/partition.hpp"
#include "core/zookeeper_mode/coordination.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim {
namespace {

namespace kinds = trace::kinds;

// In ZooKeeper mode, a restarted broker is still registered by its old session, and in the ISR.
// The controller removes it from there before it sends it a role.
bool has_role(const zookeeper::kafka::Coordination* mode, const TopicPartition& name) {
    if (mode == nullptr) return true;
    const metadata::ImagePtr image = mode->image();
    const metadata::Topic* const topic = image->find_topic(name.topic);
    const auto* const state = topic == nullptr ? nullptr : topic->find(name.partition);
    return state != nullptr && state->leader_epoch != no_leader_epoch;
}

const TrackedReplica* open_replica(const TrackedPartition& partition, NodeId machine) {
    const auto found = partition.replicas.find(machine);
    return found == partition.replicas.end() || !found->second.log.is_open ? nullptr
                                                                           : &found->second;
}

}  // namespace

void ReplicaChecks::note(const Property& property,
                         const TrackedPartition& partition,
                         const std::optional<std::string>& text,
                         std::optional<LossReason> reason) {
    if (!text) return report_.compared(property, 1, partition.text);
    report_(property,
            Evidence{.text = partition.text + ": " + *text,
                     .affected = {.partition = partition.text},
                     .excuse = excuse_for(reason)});
}

void ReplicaChecks::see(NodeId node, const trace::AnyKind& kind) {
    const auto find = [&](const auto& e) { return model_.find(node, e.topic, e.partition); };
    kind.match(
        [&](const kinds::HighWatermarkMoved& e) {
            if (const auto found = find(e)) see_high_watermark(*found.partition, *found.replica);
        },
        [&](const kinds::LogOpened& e) { see_opened(find(e), e); },
        [&](const kinds::SegmentsCompacted& e) {
            const auto [partition, replica] = find(e);
            if (replica == nullptr) return;
            note(property::committed_records_same,
                 *partition,
                 partition->committed.see_compacted(e.upto));
        },
        [&](const kinds::LeaderChanged& e) {
            const auto found = find(e);
            if (found && found.replica->leads()) see_leader(*found.partition, *found.replica);
        },
        [&](const kinds::RecordConsumed& e) { see_consumed(e); },
        [&](const kinds::MetadataCommitted&) { see_metadata(); });
}

// What a log keeps if more than its process has failed is checked by `synced-is-durable`.
void ReplicaChecks::see_opened(PromiseModel::Found found, const kinds::LogOpened& opened) {
    if (!found) return;
    const Recovery& recovery = found.replica->recovery;
    if (recovery.damage || recovery.committed_end == Offset(0)) return;
    note(property::committed_records_recovered,
         *found.partition,
         committed_records_recovered(recovery.committed_end, opened));
}

void ReplicaChecks::see_leader(const TrackedPartition& partition, const TrackedReplica& leader) {
    Checked& checked = checked_[partition.serial];
    const auto rival = checked.leaders.see(leader.broker, leader.log.leader_epoch);
    if (std::exchange(checked.has_had_leader, true))
        note(property::one_leader_per_epoch, partition, rival);
    const std::size_t known = std::exchange(checked.loss_count, partition.losses().size());
    for (const Loss& loss : partition.losses().subspan(known)) {
        if (loss.from == loss.to || partition.state.replicas.size() < 2) continue;
        note(property::committed_records_same,
             partition,
             fmt::format("{} leads without the committed records from {} to {}",
                         cluster_.world().name_of(leader.machine),
                         loss.from,
                         loss.to - 1),
             loss.reason);
    }
}

void ReplicaChecks::see_high_watermark(const TrackedPartition& partition,
                                       const TrackedReplica& replica) {
    const ReplicaLog& log = replica.log;
    const Offset from = std::max(replica.previous_high_watermark, partition.fate.compacted_end);
    const auto difference = partition.committed.compare(log, from);
    // A leader's own batches are what is committed, so only those of a follower are a comparison.
    if (!replica.is_damaged() && (difference || (!replica.leads() && log.high_watermark > from)))
        note(property::committed_records_same, partition, difference);
    if (replica.leads()) check_candidates(partition);
}

// The response may have been sent before a loss, or before the topic was deleted.
void ReplicaChecks::see_consumed(const kinds::RecordConsumed& consumed) {
    const auto found = model_.partitions().find({consumed.topic, consumed.partition});
    if (found == model_.partitions().end()) return;
    const TrackedPartition& partition = found->second;
    const Offset end = consumed.from + consumed.count;
    const auto has_taken = [end](const Loss& loss) { return loss.from < end && end <= loss.to; };
    if (end > partition.committed.end() && std::ranges::any_of(partition.fate.losses, has_taken))
        return;
    note(property::consumed_is_committed, partition, partition.committed.see_consumed(end));
}

// The event is emitted in the middle of the node's code.
void ReplicaChecks::see_metadata() {
    const Scenario& setup = cluster_.setup();
    if (setup.controllers.empty() && !setup.is_zookeeper_mode) return;  // one node has no rival
    if (std::exchange(is_planned_, true)) return;
    World& world = cluster_.world();
    world.at(world.now(), [this] {
        is_planned_ = false;
        if (std::exchange(image_, model_.image()) == model_.image()) return;
        for (const auto& [name, partition] : model_.partitions())
            check_candidates(partition);
    });
}

// Brokers that are down or fenced cannot be elected; after a restart the controller decides again.
// While a clone has the place of a broker, the metadata is not about the original.
void ReplicaChecks::check_candidates(const TrackedPartition& partition) {
    for (const NodeId node : partition.guardians) {
        const TrackedReplica* const replica = open_replica(partition, node);
        const metadata::Broker* const broker = model_.image()->find_broker(node);
        if (replica == nullptr || replica->is_damaged() ||
            (replica->shortage && replica->shortage->reason == LossReason::clone) ||
            cluster_.has_running_copy(cluster_.world().name_of(node)) || broker == nullptr ||
            broker->is_fenced || !has_role(cluster_.zookeeper_mode(node), partition.name))
            continue;
        check_candidate(partition, *replica);
    }
}

void ReplicaChecks::check_candidate(const TrackedPartition& partition,
                                    const TrackedReplica& replica) {
    Complete& complete = checked_[partition.serial].candidates[replica.machine];
    if (complete.generation != replica.generation) complete = {replica.generation};
    if (complete.end >= partition.committed.end()) return;
    const auto lack =
        leader_candidate_complete(cluster_.world().name_of(replica.machine),
                                  replica.log,
                                  partition.committed,
                                  std::max(complete.end, partition.fate.compacted_end));
    if (!lack) complete.end = partition.committed.end();
    if (!lack && replica.leads()) return;
    // The loss of the only replica is no mistake of an election.
    if (lack && replica.shortage && partition.state.replicas.size() < 2) return;
    // In ZooKeeper mode the last member stays in the ISR while the logs are compared.
    if (lack && replica.shortage && partition.is_zookeeper_mode &&
        partition.state.leader == no_node)
        return;
    note(property::leader_candidate_complete, partition, lack, partition.exposure);
}

bool ReplicaChecks::are_equal(const std::string& name) const {
    const auto& all = model_.partitions();
    const auto found =
        std::ranges::find_if(all, [&](const auto& entry) { return entry.second.text == name; });
    if (found == all.end()) return false;
    const TrackedPartition& partition = found->second;
    const TrackedReplica* first = nullptr;
    return std::ranges::all_of(partition.state.replicas, [&](NodeId node) {
        const TrackedReplica* const replica = open_replica(partition, node);
        if (replica == nullptr) return false;
        if (first == nullptr) first = replica;
        return first == replica ||
               !replicas_equal(first->log, replica->log, partition.fate.compacted_end);
    });
}

// The end of a run reports the replicas that are not in sync. Coordinators go on writing, so the
// leader can have records that are still on their way.
void ReplicaChecks::conclude() {
    for (const auto& [name, partition] : model_.partitions()) {
        const TrackedReplica* const leader = open_replica(partition, partition.state.leader);
        if (leader == nullptr || !leader->leads() || leader->log.end == Offset(0)) continue;
        std::optional<Offset> end;
        if (leader->log.high_watermark < leader->log.end) end = leader->log.high_watermark;
        for (const NodeId node : metadata::without(partition.state.isr, {leader->machine})) {
            const TrackedReplica* const follower = open_replica(partition, node);
            if (follower == nullptr || follower->is_damaged() || leader->is_damaged()) continue;
            auto difference =
                replicas_equal(leader->log, follower->log, partition.fate.compacted_end, end);
            if (difference) {
                difference = fmt::format("{} and {}: {}",
                                         cluster_.world().name_of(leader->machine),
                                         cluster_.world().name_of(node),
                                         *difference);
            }
            note(property::replicas_equal, partition, difference);
        }
    }
}

}  // namespace glasslog::sim
