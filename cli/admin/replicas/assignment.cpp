#include "cli/admin/replicas/assignment.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::cli {
namespace {

using client::TopicPartition;

InputError malformed(const std::string& where, const std::string& what) {
    return {where,
            what,
            R"({"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[1,2]}]})",
            "as written by: glasslog reassign … --dry-run --json"};
}

bool has_log_dirs(const Json& entry) {
    if (!entry.contains("log_dirs")) return false;
    return std::ranges::any_of(entry["log_dirs"], [](const Json& one) { return one != "any"; });
}

// Returns nothing unless the entry lists distinct node ids.
std::vector<NodeId> replicas_of(const Json& entry) {
    std::vector<NodeId> replicas;
    if (!entry.contains("replicas") || !entry["replicas"].is_array()) return {};
    for (const Json& one : entry["replicas"]) {
        if (!one.is_number_integer()) return {};
        const auto id = one.get<std::int64_t>();
        if (id < 0 || id > INT32_MAX) return {};
        const NodeId node(static_cast<std::int32_t>(id));
        if (std::ranges::count(replicas, node) > 0) return {};
        replicas.push_back(node);
    }
    return replicas;
}

}  // namespace

Expected<Assignment, InputError> parse_assignment(std::string_view text, const std::string& where) {
    const Json json = Json::parse(text, nullptr, false);
    const bool is_plan =
        json.is_object() && json.contains("partitions") && json["partitions"].is_array();
    if (!is_plan) return Unexpected{malformed(where, "not a reassignment plan")};
    Assignment assignment;
    for (const Json& entry : json["partitions"]) {
        const bool is_named = entry.is_object() && entry.contains("topic") &&
                              entry["topic"].is_string() && entry.contains("partition") &&
                              entry["partition"].is_number_unsigned();
        if (!is_named) {
            return Unexpected{
                malformed(where, fmt::format("'{}' has no partition", to_line(entry)))};
        }
        const TopicPartition partition{entry["topic"].get<std::string>(),
                                       PartitionIndex(entry["partition"].get<std::int32_t>())};
        std::vector<NodeId> replicas = replicas_of(entry);
        if (replicas.empty()) {
            return Unexpected{
                malformed(where,
                          fmt::format("the replicas of {} are not a list of different node ids",
                                      partition.text()))};
        }
        if (has_log_dirs(entry)) {
            return Unexpected{
                malformed(where,
                          fmt::format("{} names log directories, which is not supported; remove "
                                      "log_dirs, or use \"any\"",
                                      partition.text()))};
        }
        if (assignment.emplace(partition, std::move(replicas)).second) continue;
        return Unexpected{malformed(where, fmt::format("{} is listed twice", partition.text()))};
    }
    if (!assignment.empty()) return assignment;
    return Unexpected{malformed(where, "the plan has no partitions")};
}

Json json_of(const Assignment& assignment) {
    Json json;
    json["version"] = 1;
    json["partitions"] = Json::array();
    for (const auto& [partition, replicas] : assignment) {
        Json entry;
        entry["topic"] = partition.topic;
        entry["partition"] = partition.partition.value();
        entry["replicas"] = Json::array();
        for (const NodeId replica : replicas)
            entry["replicas"].push_back(replica.value());
        json["partitions"].push_back(std::move(entry));
    }
    return json;
}

Assignment current_assignment(const std::vector<client::TopicView>& topics,
                              const client::Reassignments& ongoing) {
    Assignment assignment;
    for (const client::TopicView& topic : topics) {
        for (const auto& [index, partition] : topic.partitions)
            assignment[{topic.name, index}] = partition.replicas;
    }
    for (const auto& [partition, reassignment] : ongoing) {
        std::vector<NodeId> target = reassignment.replicas;
        std::erase_if(target,
                      [&](NodeId id) { return std::ranges::count(reassignment.removing, id) > 0; });
        assignment[partition] = std::move(target);
    }
    return assignment;
}

std::size_t copy_count(const Assignment& before, const Assignment& after) {
    std::size_t count = 0;
    for (const auto& [partition, replicas] : after) {
        const auto old = before.find(partition);
        for (const NodeId replica : replicas) {
            const bool is_there =
                old != before.end() && std::ranges::count(old->second, replica) > 0;
            if (!is_there) ++count;
        }
    }
    return count;
}

}  // namespace glasslog::cli
