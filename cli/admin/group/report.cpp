#include "cli/admin/group/report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace glasslog::cli {

std::optional<Offset> consumer_lag(const PartitionProgress& progress) {
    if (progress.unfinished) return Offset(*progress.unfinished);
    if (!progress.committed || !progress.end) return std::nullopt;
    return Offset(*progress.end - *progress.committed);
}

std::string partition_set_text(const client::PartitionSet& partitions) {
    std::map<std::string, std::vector<std::int32_t>> by_topic;
    for (const auto& [topic, index] : partitions)
        by_topic[topic].push_back(index.value());
    std::string text;
    for (const auto& [topic, indexes] : by_topic)
        text += fmt::format("{}{}:{}", text.empty() ? "" : " ", topic, fmt::join(indexes, ","));
    return text;
}

std::string offset_cell(std::optional<Offset> offset) {
    return offset ? std::to_string(offset->value()) : std::string();
}

Json offset_json(std::optional<Offset> offset) {
    return offset ? Json(offset->value()) : Json();
}

std::vector<PartitionProgress> progress_of(const client::GroupDescription& group,
                                           const client::CommittedOffsets& offsets) {
    std::map<client::TopicPartition, PartitionProgress> found;
    for (const auto& [partition, committed] : offsets)
        found[partition].committed = committed.offset;
    for (const client::MemberDescription& member : group.members) {
        for (const client::TopicPartition& partition : member.partitions)
            found[partition].member_id = member.member_id;
    }
    std::vector<PartitionProgress> progress;
    for (const auto& [partition, one] : found)
        progress.emplace_back(one).partition = partition;
    return progress;
}

std::string group_text(const client::GroupDescription& group,
                       const std::vector<PartitionProgress>& progress) {
    const auto& [id, type, state] = group.summary;
    TextRows head{{"GROUP", "PROTOCOL", "STATE", "ASSIGNOR", "MEMBERS", "COORDINATOR"}};
    head.push_back(
        {id,
         type,
         state,
         group.assignor,
         std::to_string(group.members.size()),
         fmt::format("node {} ({})", group.coordinator.node, group.coordinator.endpoint.text())});
    TextRows members{{"MEMBER", "INSTANCE", "CLIENT", "HOST", "PARTITIONS"}};
    for (const client::MemberDescription& member : group.members) {
        members.push_back({member.member_id,
                           member.instance_id.value_or(""),
                           member.client_id,
                           member.host,
                           partition_set_text(member.partitions)});
    }
    TextRows partitions{{"PARTITION", "COMMITTED", "END", "LAG", "MEMBER"}};
    for (const PartitionProgress& one : progress) {
        partitions.push_back({one.partition.text(),
                              offset_cell(one.committed),
                              offset_cell(one.end),
                              offset_cell(consumer_lag(one)),
                              one.member_id});
    }
    if (type == "share") {  // a partition can have several members
        partitions[0][1] = "START";
        for (auto& row : partitions)
            row.pop_back();
    }
    std::string text = aligned_text(head);
    if (!group.members.empty()) text += fmt::format("\n{}", aligned_text(members));
    if (!progress.empty()) text += fmt::format("\n{}", aligned_text(partitions));
    return text;
}

Json group_json(const client::GroupSummary& group) {
    return {{"group", group.group_id}, {"protocol", group.type}, {"state", group.state}};
}

Json group_json(const client::GroupDescription& group,
                const std::vector<PartitionProgress>& progress) {
    Json json = group_json(group.summary);
    json["assignor"] = group.assignor;
    json["coordinator"] = group.coordinator.node.value();
    json["members"] = Json::array();
    for (const client::MemberDescription& member : group.members) {
        json["members"].push_back(
            {{"member", member.member_id},
             {"instance", member.instance_id ? Json(*member.instance_id) : Json()},
             {"client", member.client_id},
             {"host", member.host}});
    }
    json["partitions"] = Json::array();
    for (const PartitionProgress& one : progress) {
        json["partitions"].push_back(
            {{"topic", one.partition.topic},
             {"partition", one.partition.partition.value()},
             {"committed", offset_json(one.committed)},
             {"end", offset_json(one.end)},
             {"lag", offset_json(consumer_lag(one))},
             {"member", one.member_id.empty() ? Json() : Json(one.member_id)}});
    }
    return json;
}

Offset shifted_within(const LogBounds& log, Offset base, std::int64_t shift) {
    return base + std::max(log.start - base, std::min(shift, log.end - base));
}

}  // namespace glasslog::cli
