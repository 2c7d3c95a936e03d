#include "sim/direct/exhibits/stage.hpp"

#include "core/trace/kinds/lesson.hpp"
#include "core/trace/kinds/metadata.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

namespace kinds = trace::kinds;

// A direct world has no useful time, so each command gets this long.
constexpr Duration command_time = Duration::milliseconds(100);
constexpr Duration travel_time = Duration::milliseconds(80);
constexpr std::int64_t staged_bytes = 100;

Offset end_of(const StagedLog& log) {
    return log.batches.empty() ? log.start : log.batches.back().last + 1;
}

// The offset from which `now` lacks batches of `before`, or else the end of `before`.
Offset end_of_kept(const StagedLog& before, const StagedLog& now) {
    for (const StoredBatch& batch : before.batches) {
        if (batch.last >= now.start && std::ranges::count(now.batches, batch) == 0)
            return batch.base;
    }
    return end_of(before);
}

}  // namespace

void Stage::emit_bytes(NodeId node, std::uint16_t kind, Bytes payload) {
    const trace::EventId cause(event_count_);
    const trace::EventId id(++event_count_);
    writer_.add({now_, id, cause, trace::no_event, node, trace::EventKind(kind), payload});
}

void Stage::pass_time(const std::optional<StagedMessage>& message) {
    now_ = now_ + (command_time - travel_time);
    const Instant arrival = now_ + travel_time;
    if (!message) {
        now_ = arrival;
        return;
    }
    const bool is_request = !message->is_response;
    const NodeId opener = is_request ? message->from : message->to;
    const NodeId acceptor = is_request ? message->to : message->from;
    const auto [at, is_new] =
        connections_.try_emplace({opener, acceptor}, std::ssize(connections_) + 1);
    if (is_new) emit(opener, kinds::ConnectionOpened{at->second, opener, acceptor, {}, {}});
    const std::int64_t position = staged_bytes * message_count_++;
    emit(message->from,
         kinds::MessageSent{.connection = at->second,
                            .is_from_opener = is_request,
                            .position = position,
                            .to = message->to,
                            .api_key = message->api_key,
                            .is_response = message->is_response,
                            .bytes = staged_bytes,
                            .due_ns = arrival.nanoseconds()});
    now_ = arrival;
    emit(message->to, kinds::MessageDelivered{at->second, is_request, position});
}

void Stage::show(const std::vector<StagedNode>& nodes, trace::CrashSort how) {
    for (const StagedNode& node : nodes) {
        StagedNode& before = shown_[node.id];
        show_process(before, node, how);
        if (std::exchange(before.is_fenced, node.is_fenced) != node.is_fenced)
            emit(nodes.front().id, kinds::BrokerFenced{node.id, node.is_fenced});
        if (!node.is_up) {
            before.is_up = before.is_paused = false;
            continue;
        }
        for (const StagedLog& log : node.logs) {
            const auto found = std::ranges::find(before.logs, log.partition, &StagedLog::partition);
            StagedLog earlier = found == before.logs.end() ? StagedLog() : *found;
            if (!before.is_up || found == before.logs.end()) {
                // The picture keeps the high watermark of the last process until it gets another.
                const Offset mark = earlier.high_watermark == Offset(0) ? Offset(0) : no_offset;
                earlier = {.batches = earlier.batches,
                           .start = earlier.start,
                           .high_watermark = mark};
                // What the process lacks at its start was lost in the crash, and not truncated.
                const Offset kept_end = end_of_kept(earlier, log);
                std::erase_if(earlier.batches,
                              [&](const auto& one) { return one.base >= kept_end; });
                emit(node.id,
                     kinds::LogOpened{log.topic, log.partition, earlier.start, end_of(earlier)});
            }
            show_batches(node.id, earlier, log);
            const bool has_new_role = !before.is_up || before.quorum_role != node.quorum_role ||
                                      before.voted != node.voted || earlier.leader != log.leader ||
                                      earlier.leader_epoch != log.leader_epoch;
            if (!node.quorum_role.empty() && has_new_role) {
                emit(node.id,
                     kinds::QuorumRoleChanged{node.quorum_role,
                                              log.leader_epoch,
                                              log.leader,
                                              node.voted});
            }
            show_marks(node, earlier, log);
        }
        before = node;
    }
}

void Stage::show_process(const StagedNode& before, const StagedNode& now, trace::CrashSort how) {
    if (now.is_up && !before.is_up) emit(now.id, kinds::NodeStarted{now.name, now.role, 1});
    if (!now.is_up && before.is_up) return emit(now.id, kinds::NodeCrashed{how});
    if (now.is_paused && !before.is_paused) emit(now.id, kinds::NodePaused{});
    if (!now.is_paused && before.is_paused) emit(now.id, kinds::NodeResumed{});
}

void Stage::show_batches(NodeId node, const StagedLog& before, const StagedLog& now) {
    const Offset kept_end = end_of_kept(before, now);
    if (kept_end < end_of(before))
        emit(node, kinds::LogTruncated{now.topic, now.partition, kept_end, 0});
    for (const StoredBatch& batch : now.batches) {
        if (batch.base < kept_end) continue;
        const auto count = static_cast<std::int32_t>(batch.last.value() - batch.base.value() + 1);
        emit(node,
             kinds::BatchAppended{now.topic,
                                  now.partition,
                                  batch.base,
                                  batch.last,
                                  batch.epoch,
                                  staged_bytes,
                                  count,
                                  false,
                                  batch.crc});
        append_events_[{node, now.partition, batch.base}] = event_count_;
    }
    if (now.start != before.start)
        emit(node, kinds::LogStartMoved{now.topic, now.partition, now.start});
}

void Stage::show_marks(const StagedNode& node, const StagedLog& before, const StagedLog& now) {
    const auto& [topic, index] = std::tie(now.topic, now.partition);
    if (now.synced != before.synced) emit(node.id, kinds::LogSynced{topic, index, now.synced});
    const bool has_moved = now.high_watermark != before.high_watermark;
    if (!node.quorum_role.empty()) {
        if (has_moved)
            emit(node.id, kinds::QuorumCommitted{std::max(now.high_watermark, Offset(0))});
        return;
    }
    const bool has_new_leader =
        now.leader != before.leader || now.leader_epoch != before.leader_epoch;
    if (has_new_leader)
        emit(node.id, kinds::LeaderChanged{topic, index, now.leader, now.leader_epoch});
    if (!now.isr.empty() && (now.isr != before.isr || has_new_leader))
        emit(node.id, kinds::IsrChanged{topic, index, now.isr, now.leader_epoch});
    if (has_moved) emit(node.id, kinds::HighWatermarkMoved{topic, index, now.high_watermark});
}

void Stage::say(std::string sentence) {
    const bool is_name = sentence[1] >= '0' && sentence[1] <= '9';
    if (!is_name && sentence[0] >= 'a') sentence[0] = static_cast<char>(sentence[0] - 'a' + 'A');
    emit(no_node, kinds::Said{sentence + ".", {}});
}

void Stage::ring_batches(const std::vector<NodeId>& nodes, PartitionIndex partition, Offset base) {
    std::vector<std::string> targets;
    for (const NodeId node : nodes) {
        const auto event = append_events_.find({node, partition, base});
        if (event != append_events_.end())
            targets.push_back(fmt::format("batch:{}", event->second));
    }
    emit(no_node, kinds::Highlighted{fmt::format("{}", fmt::join(targets, " "))});
}

void Stage::judge(const std::optional<Finding>& finding) {
    verdict_ = {true, "every property holds"};
    if (!finding) return;
    const std::string name(finding->property->name);
    const std::string summary = Phrase{finding->property->violated, {}}.packed();
    verdict_ = {false, name + " is violated", name, summary};
    emit(no_node, kinds::InvariantViolated{name, finding->text, name, summary});
    say(fmt::format("the property {} is violated: {}", name, finding->text));
}

Expected<void, IoError> Stage::finish() {
    pass_time();
    emit(no_node, verdict_);
    writer_.finish();
    if (writer_.error()) return Unexpected{*writer_.error()};
    return {};
}

}  // namespace glasslog::sim
