#include "cli/admin/group/kafka_text.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::cli {
namespace {

// A column is as wide as its longest cell, and at least as `widths` says. An empty cell becomes
// "-".
std::string kafka_table(const TextRows& rows, std::vector<std::size_t> widths) {
    for (const auto& row : rows) {
        for (std::size_t i = 0; i < row.size(); ++i)
            widths[i] = widths[i] == 0 ? 0 : std::max(widths[i], row[i].size());
    }
    std::string text;
    for (const auto& row : rows) {
        std::string line;
        for (std::size_t i = 0; i < row.size(); ++i)
            line += fmt::format("{}{:<{}}",
                                i == 0 ? "" : " ",
                                row[i].empty() ? "-" : row[i],
                                widths[i]);
        // Other clients choose the names of groups and members.
        std::ranges::replace_if(line, [](unsigned char c) { return c < ' '; }, '?');
        text += line + '\n';
    }
    return text;
}

}  // namespace

std::string kafka_offsets_text(const client::GroupDescription& group,
                               const std::vector<PartitionProgress>& progress) {
    if (progress.empty()) return {};
    TextRows rows{{"GROUP",
                   "TOPIC",
                   "PARTITION",
                   "CURRENT-OFFSET",
                   "LOG-END-OFFSET",
                   "LAG",
                   "CONSUMER-ID",
                   "HOST",
                   "CLIENT-ID"}};
    for (const PartitionProgress& one : progress) {
        const auto found =
            std::ranges::find(group.members, one.member_id, &client::MemberDescription::member_id);
        const auto member = found == group.members.end() ? client::MemberDescription() : *found;
        rows.push_back({group.summary.group_id,
                        one.partition.topic,
                        std::to_string(one.partition.partition.value()),
                        offset_cell(one.committed),
                        offset_cell(one.end),
                        offset_cell(consumer_lag(one)),
                        member.member_id,
                        member.host,
                        member.client_id});
    }
    return '\n' + kafka_table(rows, {15, 15, 10, 15, 15, 15, 15, 15, 0});
}

std::string kafka_members_text(const client::GroupDescription& group, bool with_partitions) {
    TextRows rows{{"GROUP",
                   "CONSUMER-ID",
                   "HOST",
                   "CLIENT-ID",
                   "#PARTITIONS",
                   "CURRENT-EPOCH",
                   "CURRENT-ASSIGNMENT",
                   "TARGET-EPOCH",
                   "TARGET-ASSIGNMENT"}};
    for (const client::MemberDescription& member : group.members) {
        std::string partitions = partition_set_text(member.partitions);
        std::ranges::replace(partitions, ' ', ';');
        rows.push_back({group.summary.group_id,
                        member.member_id,
                        member.host,
                        member.client_id,
                        std::to_string(member.partitions.size()),
                        "",
                        partitions,
                        "",
                        ""});
    }
    constexpr std::size_t short_column_count = 5;
    if (with_partitions) return '\n' + kafka_table(rows, {15, 15, 15, 15, 15, 15, 20, 15, 20});
    for (auto& row : rows)
        row.resize(short_column_count);
    return '\n' + kafka_table(rows, {15, 15, 15, 15, 16});
}

std::string kafka_state_text(const client::GroupDescription& group) {
    const TextRows rows{
        {"GROUP", "COORDINATOR (ID)", "ASSIGNMENT-STRATEGY", "STATE", "#MEMBERS"},
        {group.summary.group_id,
         fmt::format("{}  ({})", group.coordinator.endpoint.text(), group.coordinator.node),
         group.assignor,
         group.summary.state,
         std::to_string(group.members.size())}};
    return '\n' + kafka_table(rows, {15, 25, 20, 20, 0});
}

std::string kafka_reset_text(const std::string& group, const client::CommittedOffsets& offsets) {
    TextRows rows{{"GROUP", "TOPIC", "PARTITION", "NEW-OFFSET"}};
    for (const auto& [partition, target] : offsets) {
        rows.push_back({group,
                        partition.topic,
                        std::to_string(partition.partition.value()),
                        offset_cell(target.offset)});
    }
    return '\n' + kafka_table(rows, {15, 15, 10, 0});
}

std::string kafka_deletion_text(const std::string& group, const client::PartitionSet& partitions) {
    TextRows rows{{"TOPIC", "PARTITION", "STATUS"}};
    for (const client::TopicPartition& one : partitions)
        rows.push_back({one.topic, std::to_string(one.partition.value()), "Successful"});
    return fmt::format("Request succeeded for deleting offsets from group {}.\n\n{}",
                       group,
                       kafka_table(rows, {15, 10, 15}));
}

std::string kafka_list_text(const std::vector<client::GroupSummary>& groups, bool with_states) {
    TextRows rows;
    if (with_states) rows.push_back({"GROUP", "STATE"});
    for (const client::GroupSummary& group : groups) {
        rows.push_back({group.group_id});
        if (with_states) rows.back().push_back(group.state);
    }
    return kafka_table(rows, {with_states ? 25U : 0U, 20});
}

}  // namespace glasslog::cli
