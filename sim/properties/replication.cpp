#include "sim/properties/replication.hpp"

#include "core/metadata/image/node_sets.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {

std::optional<std::string> OneLeaderPerEpoch::see(NodeId broker, LeaderEpoch epoch) {
    const NodeId first = leaders_.try_emplace(epoch, broker).first->second;
    if (first == broker) return std::nullopt;
    return fmt::format("brokers {} and {} have both led in epoch {}", first, broker, epoch);
}

std::optional<std::string> CommittedRecords::see(const ReplicaLog& log,
                                                 Offset before,
                                                 bool is_leader) {
    if (is_leader) add(log);
    return compare(log, before);
}

void CommittedRecords::add(const ReplicaLog& log) {
    for (auto at = log.from(end_); at != log.batches.end() && at->last < log.high_watermark; ++at) {
        if (at->base < end_) continue;
        batches_.push_back(*at);
        end_ = at->last + 1;
    }
}

bool CommittedRecords::has(const StoredBatch& batch) const {
    const StoredBatch* const known = find(batch.base);
    return known != nullptr && *known == batch;
}

Offset CommittedRecords::agreed_end(const ReplicaLog& log, Offset compacted_end) const {
    for (const StoredBatch& own : log.batches) {
        if (own.base >= end_) break;
        const auto known = std::ranges::lower_bound(batches_, own.base, {}, &StoredBatch::last);
        if (known == batches_.end()) break;
        if (own.base < compacted_end ? known->epoch != own.epoch : *known != own)
            return std::min(own.base, known->base);
    }
    return std::min(log.end, end_);
}

void CommittedRecords::cut_to(Offset end) {
    while (!batches_.empty() && batches_.back().last >= end)
        batches_.pop_back();
    end_ = end;
}

std::optional<std::string> CommittedRecords::compare(const ReplicaLog& log, Offset before) const {
    for (auto at = log.from(before); at != log.batches.end(); ++at) {
        if (at->last >= log.high_watermark) break;
        if (at->base >= end_)
            return fmt::format("a follower commits offset {}, which no leader has committed",
                               at->base);
        const StoredBatch* const known = find(at->base);
        if (known == nullptr || *known == *at) continue;
        return fmt::format(
            "the batch at {} has epoch {} and CRC {}, but epoch {} and CRC {} "
            "was committed",
            at->base,
            at->epoch,
            at->crc,
            known->epoch,
            known->crc);
    }
    return std::nullopt;
}

const StoredBatch* CommittedRecords::missing_in(const ReplicaLog& log, Offset from) const {
    const Offset start = std::max(from, log.start);
    auto own = log.from(start);
    for (auto batch = std::ranges::lower_bound(batches_, start, {}, &StoredBatch::last);
         batch != batches_.end();
         ++batch, ++own) {
        if (own == log.batches.end() || *own != *batch) return &*batch;
    }
    return nullptr;
}

std::optional<std::string> CommittedRecords::see_consumed(Offset end) const {
    if (end <= end_) return std::nullopt;
    return fmt::format("a consumer received offset {}, but only offsets below {} are committed",
                       end - 1,
                       end_);
}

std::optional<std::string> CommittedRecords::see_compacted(Offset end) const {
    if (end <= end_) return std::nullopt;
    return fmt::format("offset {} is compacted, but only offsets below {} are committed",
                       end - 1,
                       end_);
}

const StoredBatch* CommittedRecords::find(Offset base) const {
    const auto at = std::ranges::lower_bound(batches_, base, {}, &StoredBatch::base);
    return at == batches_.end() || at->base != base ? nullptr : &*at;
}

std::optional<std::string> deletion_requested(NodeId broker, Offset start, Offset deleted) {
    if (start <= deleted) return std::nullopt;
    return fmt::format("the log of broker {} starts at {}, but only records below {} were deleted",
                       broker,
                       start,
                       deleted);
}

std::optional<std::string> committed_records_recovered(Offset owed_end,
                                                       const trace::kinds::LogOpened& log) {
    if (log.log_end >= owed_end) return std::nullopt;
    return fmt::format("the high watermark was {}, but the recovered log ends at {}",
                       owed_end,
                       log.log_end);
}

std::optional<std::string> AckedRecordNotLost::see_leader(NodeId broker,
                                                          const ReplicaLog& log,
                                                          Offset committed_end) const {
    for (const StoredBatch& batch : acked_) {
        if (batch.last < log.start || log.has(batch)) continue;
        return fmt::format("broker {} leads without the acknowledged batch at {} of epoch {}",
                           broker,
                           batch.base,
                           batch.epoch);
    }
    if (log.end >= committed_end) return std::nullopt;
    return fmt::format("broker {} leads with a log that ends at {}, but {} is committed",
                       broker,
                       log.end,
                       committed_end);
}

std::optional<std::string> leader_candidate_complete(const std::string& broker,
                                                     const ReplicaLog& log,
                                                     const CommittedRecords& committed,
                                                     Offset from) {
    // If the log ends below `from`, the batches that it lacks are not all after that offset.
    if (const StoredBatch* const missing = committed.missing_in(log, std::min(from, log.end))) {
        return fmt::format(
            "{} can be elected, but its log, which ends at {}, lacks the committed "
            "batch at {} of epoch {}",
            broker,
            log.end,
            missing->base,
            missing->epoch);
    }
    return std::nullopt;
}

std::optional<std::string> replicas_equal(const ReplicaLog& a,
                                          const ReplicaLog& b,
                                          Offset compacted_end,
                                          std::optional<Offset> end) {
    if (end ? std::min(a.end, b.end) < *end : a.end != b.end)
        return fmt::format("one log ends at {}, the other at {}", a.end, b.end);
    const Offset start = std::min(std::max({a.start, b.start, compacted_end}), end.value_or(a.end));
    auto mine = a.from(start);
    auto theirs = b.from(start);
    const auto my_end = a.from(end.value_or(a.end));
    const auto their_end = b.from(end.value_or(b.end));
    for (; mine != my_end && theirs != their_end; ++mine, ++theirs) {
        if (*mine != *theirs) return fmt::format("the batches at {} differ", mine->base);
    }
    if (mine == my_end && theirs == their_end) return std::nullopt;
    return "one log has more batches than the other";
}

std::optional<Evidence> LogContiguous::see(NodeId node, const trace::AnyKind& kind) {
    namespace kinds = trace::kinds;
    if (const auto* e = kind.as<kinds::LogOpened>()) {
        ends_[{node, e->topic, e->partition}] = e->log_end;
    } else if (const auto* truncated = kind.as<kinds::LogTruncated>()) {
        ends_[{node, truncated->topic, truncated->partition}] = truncated->to;
    } else if (const auto* cleaned = kind.as<kinds::SegmentsCompacted>()) {
        Offset& end = compacted_ends_[{cleaned->topic, cleaned->partition}];
        end = std::max(end, cleaned->upto);
    } else if (const auto* batch = kind.as<kinds::BatchAppended>()) {
        return append(node, *batch);
    }
    return std::nullopt;
}

std::optional<Evidence> LogContiguous::append(NodeId node,
                                              const trace::kinds::BatchAppended& batch) {
    const Replica replica{node, batch.topic, batch.partition};
    const auto [end, is_new] = ends_.try_emplace(replica, batch.base);
    const Offset expected = std::exchange(end->second, batch.last + 1);
    if (batch.base == expected) return std::nullopt;
    const auto compacted = compacted_ends_.find({batch.topic, batch.partition});
    const bool may_skip = compacted != compacted_ends_.end() && batch.last < compacted->second;
    if (batch.base > expected && may_skip) return std::nullopt;
    const std::string name = fmt::format("{}-{}", batch.topic, batch.partition);
    return Evidence{fmt::format("{} on node {}: batch at {}, but the log ends at {}",
                                name,
                                node,
                                batch.base,
                                expected),
                    {.partition = name}};
}

std::optional<Evidence> HighWatermarkSound::see(NodeId node, const trace::AnyKind& kind) {
    namespace kinds = trace::kinds;
    if (kind.is<kinds::NodeCrashed>() || kind.is<kinds::NodeStopped>()) {
        std::erase_if(replicas_, [&](const auto& entry) { return entry.first.node == node; });
    } else if (const auto* opened = kind.as<kinds::LogOpened>()) {
        replicas_[{node, opened->topic, opened->partition}] = {opened->log_end, Offset(0)};
    } else if (const auto* batch = kind.as<kinds::BatchAppended>()) {
        replicas_[{node, batch->topic, batch->partition}].log_end = batch->last + 1;
    } else if (const auto* truncated = kind.as<kinds::LogTruncated>()) {
        Marks& marks = replicas_[{node, truncated->topic, truncated->partition}];
        marks.log_end = truncated->to;
        marks.high_watermark = std::min(marks.high_watermark, truncated->to);
    } else if (const auto* moved = kind.as<kinds::HighWatermarkMoved>()) {
        return move(node, *moved);
    }
    return std::nullopt;
}

std::optional<Evidence> HighWatermarkSound::move(NodeId node,
                                                 const trace::kinds::HighWatermarkMoved& moved) {
    Marks& marks = replicas_[{node, moved.topic, moved.partition}];
    const Offset before = std::exchange(marks.high_watermark, moved.to);
    if (before <= moved.to && moved.to <= marks.log_end) return std::nullopt;
    const std::string name = fmt::format("{}-{}", moved.topic, moved.partition);
    const std::string what =
        moved.to < before ? fmt::format("decreased from {} to {}", before, moved.to)
                          : fmt::format("{} is above the log end {}", moved.to, marks.log_end);
    return Evidence{fmt::format("{} on node {}: {}", name, node, what), {.partition = name}};
}

std::optional<std::string> replication_quorum_superset(NodeId leader,
                                                       const std::vector<NodeId>& counted,
                                                       const std::vector<NodeId>& isr) {
    for (const NodeId member : isr) {
        if (std::ranges::find(counted, member) != counted.end()) continue;
        return fmt::format("leader {} does not wait for broker {}, which is in the ISR",
                           leader,
                           member);
    }
    return std::nullopt;
}

std::optional<std::string> prefix_after_reconcile(NodeId follower,
                                                  const ReplicaLog& log,
                                                  const ReplicaLog& leader) {
    const Offset start = std::max(log.start, leader.start);
    auto theirs = leader.from(start);
    for (auto mine = log.from(start); mine != log.batches.end(); ++mine, ++theirs) {
        if (theirs != leader.batches.end() && *mine == *theirs) continue;
        return fmt::format("broker {} follows, but its batch at {} of epoch {} is not the leader's",
                           follower,
                           mine->base,
                           mine->epoch);
    }
    return std::nullopt;
}

std::optional<std::string> reconciled_in_epoch(NodeId follower,
                                               LeaderEpoch known,
                                               LeaderEpoch leading) {
    if (known == leading) return std::nullopt;
    return fmt::format("the leader of epoch {} accepts a Fetch of broker {} in epoch {}",
                       leading,
                       follower,
                       known);
}

std::optional<std::string> fetch_names_last_epoch(const ReplicaLog& log, LeaderEpoch named) {
    if (log.start == log.end || log.batches.back().epoch == named) return std::nullopt;
    return fmt::format("a Fetch names epoch {}, but the last record has epoch {}",
                       named,
                       log.batches.back().epoch);
}

std::optional<std::string> fetch_of_latest_incarnation(BrokerEpoch accepted, BrokerEpoch latest) {
    if (accepted >= latest) return std::nullopt;
    return fmt::format("a leader accepts a Fetch with broker epoch {} after one with {}",
                       accepted,
                       latest);
}

std::optional<std::string> response_of_current_epoch(LeaderEpoch requested, LeaderEpoch current) {
    if (requested == current) return std::nullopt;
    return fmt::format("a follower in epoch {} appends a response of epoch {}", current, requested);
}

std::optional<std::string> EndOffsetMonotonic::see(NodeId leader, Offset end) {
    const Offset before = std::exchange(end_, end);
    if (end >= before) return std::nullopt;
    return fmt::format("broker {} returns the end offset {} after {}", leader, end, before);
}

std::optional<std::string> ConsumedStable::see_read(const StoredBatch& batch,
                                                    Offset committed_end) {
    if (batch.last >= committed_end)
        return fmt::format("a consumer reads the batch at {}, but only {} is committed",
                           batch.base,
                           committed_end);
    const auto [known, is_new] = read_.try_emplace(batch.base, batch);
    if (known->second == batch) return std::nullopt;
    return fmt::format("a consumer reads another batch at {} than before", batch.base);
}

std::optional<std::string> ConsumedStable::see_leader(NodeId broker, const ReplicaLog& log) const {
    for (const auto& [base, batch] : read_) {
        if (batch.last < log.start || log.has(batch)) continue;
        return fmt::format("broker {} leads without the batch at {}, which was consumed",
                           broker,
                           base);
    }
    return std::nullopt;
}

std::optional<std::string> unclean_exclusion(NodeId broker, const std::vector<NodeId>& electable) {
    if (std::ranges::find(electable, broker) == electable.end()) return std::nullopt;
    return fmt::format("broker {} has lost records, and can still become leader", broker);
}

std::optional<std::string> min_isr_respected(NodeId leader,
                                             std::string_view what,
                                             Offset end,
                                             std::int64_t isr_count,
                                             std::int64_t min_isr) {
    if (isr_count >= min_isr) return std::nullopt;
    return fmt::format("leader {} {} up to {} with {} in-sync replicas, the minimum is {}",
                       leader,
                       what,
                       end,
                       isr_count,
                       min_isr);
}

std::optional<std::string> stale_leader_fenced(NodeId leader,
                                               const StoredBatch& acked,
                                               const ReplicaLog& successor) {
    if (acked.last < successor.start || successor.has(acked)) return std::nullopt;
    return fmt::format(
        "broker {} acknowledges the batch at {}, which the leader of a later epoch lacks",
        leader,
        acked.base);
}

std::optional<std::string> partition_sanity(NodeId broker,
                                            const replication::Mark& before,
                                            const replication::State& after) {
    std::optional<std::string> broken = replication::check_step(before, after);
    if (!broken) broken = replication::check_invariants(after);
    if (!broken) return std::nullopt;
    return fmt::format("broker {}: {}", broker, *broken);
}

std::optional<std::string> isr_heals(const metadata::PartitionState& state, bool is_acked) {
    if (state.leader == no_node) return "the partition has no leader";
    if (!state.adding_replicas.empty() || !state.removing_replicas.empty())
        return "the reassignment does not end";
    if (state.isr.size() < state.replicas.size())
        return fmt::format("{} of {} replicas are in sync",
                           state.isr.size(),
                           state.replicas.size());
    if (!is_acked) return "a batch is not acknowledged";
    return std::nullopt;
}

std::optional<std::string> missed_successor(const Topology& topology,
                                            NodeId controller,
                                            const metadata::PartitionState& state,
                                            std::int64_t min_isr) {
    const auto linked_count = std::ranges::count_if(state.replicas, [&](NodeId node) {
        return topology.are_linked(node, controller) && topology.are_linked(node, state.leader);
    });
    if (linked_count == 0 || linked_count >= min_isr) return std::nullopt;
    std::vector<NodeId> cut_off = state.replicas;
    std::erase_if(cut_off, [&](NodeId node) {
        return !topology.are_linked(node, controller) || topology.are_linked(node, state.leader);
    });
    for (const NodeId node : cut_off) {
        const bool is_complete = metadata::contains(state.isr, node) ||
                                 metadata::contains(state.eligible_leader_replicas, node);
        const auto is_linked = [&](NodeId other) { return topology.are_linked(node, other); };
        if (is_complete && std::ranges::count_if(cut_off, is_linked) >= min_isr)
            return fmt::format("the leader is cut off, but node {} does not take over", node);
    }
    return std::nullopt;
}

std::optional<std::string> partition_available(const Topology& topology,
                                               NodeId controller,
                                               const metadata::PartitionState& state,
                                               const LeaderProgress& leader) {
    const auto has_session = [&](NodeId node) { return topology.are_linked(node, controller); };
    if (!has_session(state.leader)) {
        const bool can_elect = std::ranges::any_of(state.isr, has_session) ||
                               std::ranges::any_of(state.eligible_leader_replicas, has_session);
        if (!can_elect) return std::nullopt;
        return "the controller is linked to an eligible replica, but does not elect it";
    }
    std::int64_t linked_count = 0;
    for (const NodeId node : state.replicas) {
        if (!has_session(node) || !topology.are_linked(node, state.leader)) continue;
        if (!metadata::contains(state.isr, node))
            return fmt::format("node {} is linked to leader and controller, but not in sync", node);
        ++linked_count;
    }
    if (linked_count < leader.min_isr || leader.high_watermark >= leader.log_end)
        return std::nullopt;
    return fmt::format("{} replicas are linked, but the high watermark stays at {}",
                       linked_count,
                       leader.high_watermark);
}

}  // namespace glasslog::sim
