#include "cli/admin/replicas/election_report.hpp"

#include "cli/admin/replicas/selection.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace glasslog::cli {
namespace {

using client::PartitionResult;
using client::PartitionView;
using client::TopicPartition;
using protocol::ElectionType;
using protocol::WireError;

const PartitionView* find_partition(const std::vector<client::TopicView>& topics,
                                    const TopicPartition& partition) {
    const auto topic = std::ranges::find(topics, partition.topic, &client::TopicView::name);
    if (topic == topics.end()) return nullptr;
    const auto found = topic->partitions.find(partition.partition);
    return found == topic->partitions.end() ? nullptr : &found->second;
}

std::string preferred_reason(const PartitionView& view, const std::set<NodeId>& alive) {
    const NodeId preferred = view.replicas.front();
    if (!alive.contains(preferred))
        return fmt::format("its preferred leader, node {}, is not running; restart it", preferred);
    return fmt::format(
        "its preferred leader, node {}, is not in the ISR ({}); try again when it has caught up",
        preferred,
        nodes_text(view.isr));
}

std::string reason_of(const PartitionResult& result,
                      const PartitionView* view,
                      const std::set<NodeId>& alive) {
    const bool is_known = view != nullptr && !view->replicas.empty();
    if (is_known && result.error == WireError::preferred_leader_not_available)
        return preferred_reason(*view, alive);
    if (is_known && result.error == WireError::eligible_leaders_not_available) {
        return fmt::format("none of its replicas is running; restart node {}",
                           fmt::join(view->replicas, " or "));
    }
    return client::refused(result.error, result.message).text();
}

const char* kind_text(ElectionType type) {
    return type == ElectionType::preferred ? "already had the preferred leader"
                                           : "already had a leader";
}

std::string line_of(const PartitionElection& one) {
    const std::string name = one.partition.text();
    if (one.end == ElectionEnd::failed) return fmt::format("{}: no election: {}", name, one.reason);
    const std::string after = one.after == no_node ? "elected" : fmt::format("{}", one.after);
    if (one.before == no_node) return fmt::format("{}: leader {}, before none", name, after);
    return fmt::format("{}: leader {}, before {}", name, after, one.before);
}

}  // namespace

std::vector<PartitionElection> report_election(const ElectionScene& scene,
                                               const std::vector<TopicPartition>& wanted,
                                               const client::PartitionResults& results) {
    std::vector<PartitionElection> report;
    for (const TopicPartition& partition : wanted) {
        const PartitionView* const view = find_partition(scene.topics, partition);
        PartitionElection one{.partition = partition};
        if (view != nullptr) one.before = one.after = view->leader;
        const auto result = results.find(partition);
        const bool is_needed =
            result != results.end() && result->second.error != WireError::election_not_needed;
        if (is_needed && result->second.error == WireError::none) {
            one.end = ElectionEnd::elected;
            const bool is_preferred = scene.type == ElectionType::preferred;
            one.after = is_preferred && view != nullptr ? view->replicas.front() : no_node;
        } else if (is_needed) {
            one.end = ElectionEnd::failed;
            one.reason = reason_of(result->second, view, scene.alive);
        }
        report.push_back(std::move(one));
    }
    return report;
}

std::vector<std::string> election_text(ElectionType type,
                                       const std::vector<PartitionElection>& elections) {
    std::vector<std::string> lines;
    for (const PartitionElection& one : elections) {
        if (one.end != ElectionEnd::not_needed) lines.push_back(line_of(one));
    }
    const auto count = [&](ElectionEnd end) {
        return std::ranges::count(elections, end, &PartitionElection::end);
    };
    std::string sum = fmt::format("partitions that got a new leader: {}, {}: {}",
                                  count(ElectionEnd::elected),
                                  kind_text(type),
                                  count(ElectionEnd::not_needed));
    if (count(ElectionEnd::failed) > 0)
        sum += fmt::format(", no election: {}", count(ElectionEnd::failed));
    lines.push_back(std::move(sum));
    return lines;
}

Json json_of(ElectionType type, const std::vector<PartitionElection>& elections) {
    Json json;
    json["type"] = type == ElectionType::preferred ? "preferred" : "unclean";
    json["partitions"] = Json::array();
    for (const PartitionElection& one : elections) {
        Json entry;
        entry["topic"] = one.partition.topic;
        entry["partition"] = one.partition.partition.value();
        entry["result"] = one.end == ElectionEnd::elected      ? "elected"
                          : one.end == ElectionEnd::not_needed ? "not_needed"
                                                               : "failed";
        entry["leader"] = one.after.value();
        entry["leader_before"] = one.before.value();
        if (one.end == ElectionEnd::failed) entry["reason"] = one.reason;
        json["partitions"].push_back(std::move(entry));
    }
    return json;
}

}  // namespace glasslog::cli
