// Groups as tools and traces see them: DescribeGroups, ConsumerGroupDescribe, ListGroups.

#include "core/coordinator/group/machine/step.hpp"

namespace glasslog::coordinator {
namespace {

using Described = protocol::ConsumerGroupDescribeResponse;

// Leaves out the partitions of deleted topics.
Described::Assignment described(const Partitions& partitions, const metadata::Image& image) {
    Described::Assignment assignment;
    to_topic_list(partitions, assignment.topic_partitions);
    std::erase_if(assignment.topic_partitions,
                  [&](const auto& topic) { return image.find_topic(topic.topic_id) == nullptr; });
    for (auto& topic : assignment.topic_partitions)
        topic.topic_name = image.find_topic(topic.topic_id)->name;
    return assignment;
}

}  // namespace

// Metadata and assignments are returned only for a stable group.
Status handle(Step& step, const DescribeClassicGroup&) {
    TRY(check_type(step, GroupType::classic));
    const ClassicGroup& group = step.group.classic;
    const bool is_stable = group.state == ClassicState::stable;
    protocol::DescribeGroupsResponse::Group response{
        .group_id = step.id(),
        .group_state = std::string(step.group.summary().state),
        .protocol_type = group.protocol_type,
        .protocol_data = is_stable ? group.protocol_name.value_or("") : ""};
    for (const auto& [id, member] : group.members) {
        response.members.push_back({id, member.instance_id, member.client_id, member.client_host});
        if (!is_stable) continue;
        response.members.back().member_metadata = member.metadata_for(group.protocol_name);
        response.members.back().member_assignment = member.assignment;
    }
    step.reply(std::move(response));
    return {};
}

Status handle(Step& step, const DescribeConsumerGroup&) {
    if (step.id().empty()) return fail(WireError::invalid_group_id);
    TRY(check_type(step, GroupType::consumer));
    const StoredGroup& stored = step.group.stored;
    Described::Group response{.group_id = step.id(),
                              .group_state = std::string(step.group.summary().state),
                              .group_epoch = stored.epoch->epoch,
                              .assignment_epoch = stored.assignment_epoch(),
                              .assignor_name = assignor_of(step)};
    for (const auto& [id, member] : stored.members) {
        const CurrentAssignment& current = stored.assignment_of(id);
        response.members.push_back(
            {.member_id = id,
             .instance_id = member.instance_id,
             .rack_id = member.rack_id,
             .member_epoch = current.epoch,
             .client_id = member.client_id,
             .client_host = member.client_host,
             .subscribed_topic_names = member.subscribed_topic_names,
             .subscribed_topic_regex = member.subscribed_topic_regex,
             .assignment = described(partitions_of(current.assigned), step.context.image),
             .target_assignment = described(stored.target_of(id), step.context.image),
             .member_type = static_cast<std::int8_t>(member.classic_member_metadata ? 0 : 1)});
    }
    step.reply(std::move(response));
    return {};
}

protocol::ListGroupsResponse list_groups(const State& state) {
    protocol::ListGroupsResponse response;
    response.groups.reserve(state.groups.size());
    for (const auto& [id, group] : state.groups) {
        const bool is_classic = group.type() == GroupType::classic;
        response.groups.push_back({.group_id = id,
                                   .protocol_type = is_classic ? group.classic.protocol_type
                                                               : std::string(group.reported.type),
                                   .group_state = std::string(group.reported.state),
                                   .group_type = std::string(group.reported.type)});
    }
    return response;
}

void report_group(Step& step) {
    step.emit(trace::kinds::GroupLoaded{step.id()});
    step.group.reported = {};
    step.report_state();
    for (const auto& [id, member] : step.group.classic.members) {
        step.emit(trace::kinds::MemberJoined{step.id(), id, member.client_id});
        report_classic_assignment(step, id);
    }
    for (const auto& [id, member] : step.group.stored.members) {
        step.emit(trace::kinds::MemberJoined{step.id(), id, member.client_id});
        report_consumer_assignment(step, id);
    }
    report_share_members(step);
    report_streams_members(step);
    for (const auto& [partition, offset] : step.group.stored.offsets) {
        step.emit(trace::kinds::OffsetCommitted{step.id(),
                                                "",
                                                -1,
                                                partition.topic,
                                                partition.index,
                                                offset.offset});
    }
}

}  // namespace glasslog::coordinator
