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

// Returns false unless log_dirs is missing, or has a text for each replica.
bool read_log_dirs(const Json& entry,
                   const TopicPartition& partition,
                   const std::vector<NodeId>& replicas,
                   WantedDirectories& into) {
    if (!entry.contains("log_dirs")) return true;
    const Json& paths = entry["log_dirs"];
    if (!paths.is_array() || paths.size() != replicas.size()) return false;
    for (std::size_t i = 0; i < replicas.size(); ++i) {
        if (!paths[i].is_string()) return false;
        if (paths[i] != "any") into[{partition, replicas[i]}] = paths[i].get<std::string>();
    }
    return true;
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

Expected<PlanFile, InputError> parse_assignment(std::string_view text, const std::string& where) {
    const Json json = Json::parse(text, nullptr, false);
    const bool is_plan =
        json.is_object() && json.contains("partitions") && json["partitions"].is_array();
    if (!is_plan) return Unexpected{malformed(where, "not a reassignment plan")};
    PlanFile plan;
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
        if (!read_log_dirs(entry, partition, replicas, plan.directories)) {
            return Unexpected{
                malformed(where,
                          fmt::format("log_dirs of {} needs a path or \"any\" for each replica",
                                      partition.text()))};
        }
        if (plan.replicas.emplace(partition, std::move(replicas)).second) continue;
        return Unexpected{malformed(where, fmt::format("{} is listed twice", partition.text()))};
    }
    if (!plan.replicas.empty()) return plan;
    return Unexpected{malformed(where, "the plan has no partitions")};
}

Json json_of(const Assignment& assignment, const WantedDirectories& directories) {
    Json json;
    json["version"] = 1;
    json["partitions"] = Json::array();
    for (const auto& [partition, replicas] : assignment) {
        Json entry;
        entry["topic"] = partition.topic;
        entry["partition"] = partition.partition.value();
        entry["replicas"] = Json::array();
        for (const NodeId replica : replicas) {
            entry["replicas"].push_back(replica.value());
            if (directories.empty()) continue;
            const auto path = directories.find({partition, replica});
            entry["log_dirs"].push_back(path == directories.end() ? "any" : path->second);
        }
        json["partitions"].push_back(std::move(entry));
    }
    return json;
}

}  // namespace glasslog::cli
