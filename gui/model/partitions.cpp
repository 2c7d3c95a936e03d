#include "gui/model/partitions.hpp"

#include "core/base/internal_topics.hpp"
#include "core/base/text/parse.hpp"
#include "gui/model/text/language.hpp"

#include <algorithm>
#include <set>
#include <tuple>

namespace glasslog::gui {

std::optional<trace::PartitionName> partition_named(std::string_view text) {
    const std::size_t dash = text.rfind('-');
    if (dash == std::string_view::npos) return std::nullopt;
    const auto index = parse_digits<std::int32_t>(text.substr(dash + 1));
    if (!index) return std::nullopt;
    return trace::PartitionName{std::string(text.substr(0, dash)), PartitionIndex(*index)};
}

Replicas replicas_of(const trace::Snapshot& now, const trace::PartitionName& partition) {
    Replicas replicas;
    auto at = now.replicas->lower_bound({partition, no_node});
    for (; at != now.replicas->end() && at->first.name == partition; ++at)
        replicas.push_back(&*at->second);
    return replicas;
}

std::vector<NodeId> in_sync_replicas(const Replicas& replicas) {
    const trace::ReplicaPicture* latest = nullptr;
    for (const trace::ReplicaPicture* log : replicas) {
        const bool is_newer = latest == nullptr || latest->isr_epoch < log->isr_epoch;
        const bool has_reported = !log->isr.empty() || log->isr_epoch != no_leader_epoch;
        if (has_reported && is_newer) latest = log;
    }
    std::vector<NodeId> isr = latest == nullptr ? std::vector<NodeId>() : latest->isr;
    std::ranges::sort(isr);
    return isr;
}

Replicas logs_in_order(const trace::Snapshot& snapshot, const std::string& focus) {
    Replicas logs;
    std::set<std::string> used_topics;
    for (const auto& [key, log] : *snapshot.replicas) {
        logs.push_back(&*log);
        if (log->log_end > Offset(0)) used_topics.insert(key.name.topic);
    }
    const auto first = partition_named(focus);
    std::ranges::stable_sort(logs, {}, [&](const trace::ReplicaPicture* log) {
        const bool is_internal = is_internal_topic(log->name.topic);
        return std::tuple(
            log->name != first,
            is_internal,
            is_internal ? log->log_end == Offset(0) : !used_topics.contains(log->name.topic),
            log->name.topic == metadata_topic);
    });
    return logs;
}

std::int64_t lag_at(Offset committed, const Replicas& replicas) {
    Offset start{0};
    Offset end{0};
    for (const trace::ReplicaPicture* log : replicas) {
        start = std::max(start, log->log_start);
        end = std::max(end, log->high_watermark);
    }
    return end - std::min(std::max(committed, start), end);
}

std::int64_t lag_of(const trace::Snapshot& now, const trace::GroupPicture& group) {
    std::map<std::string, Offset> offsets = group.committed;
    for (const auto& [id, member] : group.members) {
        for (const std::string& partition : member.partitions)
            offsets.try_emplace(partition, 0);
    }
    // In a share group, records after the start can be finished.
    for (const auto& [partition, queue] : group.queues) {
        offsets[partition] =
            queue.start +
            std::count_if(queue.records.lower_bound(queue.start),
                          queue.records.end(),
                          [](const auto& entry) {
                              return entry.second.state == trace::ShareState::acknowledged ||
                                     entry.second.state == trace::ShareState::archived;
                          });
    }
    std::int64_t lag = 0;
    for (const auto& [name, offset] : offsets) {
        if (const auto partition = partition_named(name))
            lag += lag_at(offset, replicas_of(now, *partition));
    }
    return lag;
}

std::string names_of(const trace::Snapshot& now, const std::vector<NodeId>& nodes) {
    std::vector<std::string> names;
    for (const NodeId node : nodes)
        names.push_back(now.node_name(node));
    return join(names, ", ");
}

}  // namespace glasslog::gui
