#include "core/client/admin/group_admin.hpp"

#include "core/client/group/member_metadata.hpp"
#include "core/protocol/messages/groups/consumer_group_describe.hpp"
#include "core/protocol/messages/groups/delete_groups.hpp"
#include "core/protocol/messages/groups/describe_groups.hpp"
#include "core/protocol/messages/groups/list_groups.hpp"
#include "core/protocol/messages/groups/offset_delete.hpp"
#include "core/protocol/messages/share/alter_share_group_offsets.hpp"
#include "core/protocol/messages/share/delete_share_group_offsets.hpp"
#include "core/protocol/messages/share/describe_share_group_offsets.hpp"
#include "core/protocol/messages/share/share_group_describe.hpp"
#include "core/protocol/messages/streams/streams_group_describe.hpp"

#include <utility>

namespace glasslog::client {
namespace {

using protocol::WireError;

template <typename Group>
Expected<void, ClientError> check_single(CoordinatorLink& link, const std::vector<Group>& groups) {
    if (groups.size() == 1) return link.check(groups.front().error_code);
    return Unexpected{
        ClientError{.cause = Cause::corrupt,
                    .detail = fmt::format("{} results for group {}", groups.size(), link.key())}};
}

Expected<GroupDescription, ClientError> group_result(
    CoordinatorLink& link, const protocol::ConsumerGroupDescribeResponse& response) {
    TRY(check_single(link, response.groups));
    const auto& group = response.groups.front();
    GroupDescription found{{group.group_id, "consumer", group.group_state},
                           group.assignor_name,
                           {}};
    found.coordinator = link.coordinator().value_or(CoordinatorAddress{});
    for (const auto& member : group.members) {
        found.members.push_back(
            {member.member_id, member.instance_id, member.client_id, member.client_host, {}});
        for (const auto& topic : member.assignment.topic_partitions) {
            for (const PartitionIndex index : topic.partitions)
                found.members.back().partitions.insert({topic.topic_name, index});
        }
    }
    return found;
}

Expected<GroupDescription, ClientError> group_result(
    CoordinatorLink& link, const protocol::DescribeGroupsResponse& response) {
    TRY(check_single(link, response.groups));
    const auto& group = response.groups.front();
    // Before version 6 this state stands for the error.
    if (group.group_state == "Dead") TRY(link.check(WireError::group_id_not_found));
    GroupDescription found{{group.group_id, "classic", group.group_state}, group.protocol_data, {}};
    found.coordinator = link.coordinator().value_or(CoordinatorAddress{});
    for (const auto& member : group.members) {
        found.members.push_back(
            {member.member_id, member.group_instance_id, member.client_id, member.client_host, {}});
        if (group.protocol_type != "consumer") continue;
        if (auto partitions = decode_assignment(member.member_assignment))
            found.members.back().partitions = std::move(*partitions);
    }
    return found;
}

Expected<void, ClientError> group_result(CoordinatorLink& link,
                                         const protocol::DeleteGroupsResponse& response) {
    return check_single(link, response.results);
}

Expected<void, ClientError> group_result(CoordinatorLink& link,
                                         const protocol::OffsetDeleteResponse& response) {
    TRY(link.check(response.error_code));
    for (const auto& topic : response.topics) {
        for (const auto& partition : topic.partitions)
            TRY(link.check(partition.error_code, topic.name));
    }
    return {};
}

Expected<GroupDescription, ClientError> group_result(
    CoordinatorLink& link, const protocol::ShareGroupDescribeResponse& response) {
    TRY(check_single(link, response.groups));
    const auto& group = response.groups.front();
    GroupDescription found{{group.group_id, "share", group.group_state},
                           group.assignor_name,
                           {},
                           link.coordinator().value_or(CoordinatorAddress{})};
    for (const auto& member : group.members) {
        found.members.push_back({member.member_id, {}, member.client_id, member.client_host, {}});
        for (const auto& topic : member.assignment.topic_partitions) {
            for (const PartitionIndex index : topic.partitions)
                found.members.back().partitions.insert({topic.topic_name, index});
        }
    }
    return found;
}

using StreamsDescription = protocol::StreamsGroupDescribeResponse;

void add_task_partitions(const StreamsDescription::Subtopology& subtopology,
                         const protocol::StreamsTaskIds& tasks,
                         PartitionSet& partitions) {
    if (subtopology.subtopology_id != tasks.subtopology_id) return;
    for (const PartitionIndex index : tasks.partitions) {
        for (const std::string& topic : subtopology.source_topics)
            partitions.insert({topic, index});
        for (const auto& topic : subtopology.repartition_source_topics)
            partitions.insert({topic.name, index});
    }
}

Expected<GroupDescription, ClientError> group_result(CoordinatorLink& link,
                                                     const StreamsDescription& response) {
    TRY(check_single(link, response.groups));
    const auto& group = response.groups.front();
    GroupDescription found{{group.group_id, "streams", group.group_state},
                           "sticky",
                           {},
                           link.coordinator().value_or(CoordinatorAddress{})};
    const auto subtopologies =
        group.topology.value_or(StreamsDescription::Topology())
            .subtopologies.value_or(std::vector<StreamsDescription::Subtopology>());
    for (const auto& member : group.members) {
        found.members.push_back(
            {member.member_id, member.instance_id, member.client_id, member.client_host, {}});
        for (const auto& tasks : member.assignment.active_tasks) {
            for (const auto& subtopology : subtopologies)
                add_task_partitions(subtopology, tasks, found.members.back().partitions);
        }
    }
    return found;
}

Expected<ShareOffsets, ClientError> group_result(
    CoordinatorLink& link, const protocol::DescribeShareGroupOffsetsResponse& response) {
    TRY(check_single(link, response.groups));
    ShareOffsets offsets;
    for (const auto& topic : response.groups.front().topics) {
        for (const auto& partition : topic.partitions) {
            TRY(link.check(partition.error_code, topic.topic_name));
            if (partition.start_offset != no_offset)
                offsets[{topic.topic_name, partition.partition_index}] = {partition.start_offset,
                                                                          partition.lag};
        }
    }
    return offsets;
}

Expected<void, ClientError> group_result(CoordinatorLink& link,
                                         const protocol::AlterShareGroupOffsetsResponse& response) {
    TRY(link.check(response.error_code));
    for (const auto& topic : response.responses) {
        for (const auto& partition : topic.partitions)
            TRY(link.check(partition.error_code, topic.topic_name));
    }
    return {};
}

Expected<void, ClientError> group_result(
    CoordinatorLink& link, const protocol::DeleteShareGroupOffsetsResponse& response) {
    TRY(link.check(response.error_code));
    for (const auto& topic : response.responses)
        TRY(link.check(topic.error_code, topic.error_message.value_or(topic.topic_name)));
    return {};
}

}  // namespace

void list_groups(Retries& retries, NodeId broker, ClientDone<std::vector<GroupSummary>> done) {
    using Groups = std::vector<GroupSummary>;
    retries.ask<protocol::ListGroupsResponse, Groups>(
        broker,
        protocol::ListGroupsRequest{},
        [broker](const protocol::ListGroupsResponse& response) -> Expected<Groups, ClientError> {
            if (response.error_code != WireError::none)
                return Unexpected{refused(response.error_code, fmt::format("node {}", broker))};
            Groups groups;
            for (const auto& group : response.groups)
                groups.push_back({group.group_id, group.group_type, group.group_state});
            return groups;
        },
        std::move(done));
}

template <typename Out, typename Request>
void GroupAdmin::ask(const Request& request, ClientDone<Out> done) {
    const auto read = [this](const auto& response) { return group_result(link_, response); };
    link_.ask<Out>(retries_, request, read, std::move(done));
}

// Each request finds only the groups of its own type.
template <typename Request, typename... Others>
void GroupAdmin::describe_with(ClientDone<GroupDescription> done) {
    auto go_on = [this,
                  done = std::move(done)](Expected<GroupDescription, ClientError> found) mutable {
        const WireError code = found ? WireError::none : found.error().code;
        // Only classic groups can have an empty id.
        const bool may_be_other_type = code == WireError::group_id_not_found ||
                                       code == WireError::unsupported_version ||
                                       code == WireError::invalid_group_id;
        if (!may_be_other_type) return done(std::move(found));
        if constexpr (sizeof...(Others) > 0) {
            describe_with<Others...>(std::move(done));
        } else {
            ask<GroupDescription>(protocol::DescribeGroupsRequest{.groups = {link_.key()}},
                                  std::move(done));
        }
    };
    ask<GroupDescription>(Request{.group_ids = {link_.key()}}, std::move(go_on));
}

void GroupAdmin::describe(ClientDone<GroupDescription> done) {
    describe_with<protocol::ConsumerGroupDescribeRequest,
                  protocol::ShareGroupDescribeRequest,
                  protocol::StreamsGroupDescribeRequest>(std::move(done));
}

void GroupAdmin::list_share_offsets(ClientDone<ShareOffsets> done) {
    ask<ShareOffsets>(protocol::DescribeShareGroupOffsetsRequest{{{link_.key()}}}, std::move(done));
}

void GroupAdmin::alter_share_offsets(const CommittedOffsets& offsets, ClientDone<void> done) {
    protocol::AlterShareGroupOffsetsRequest request{link_.key()};
    for (const auto& [partition, start] : offsets) {
        if (request.topics.empty() || request.topics.back().topic_name != partition.topic)
            request.topics.push_back({partition.topic});
        request.topics.back().partitions.push_back({partition.partition, start.offset});
    }
    ask<void>(request, std::move(done));
}

void GroupAdmin::delete_share_offsets(const std::vector<std::string>& topics,
                                      ClientDone<void> done) {
    protocol::DeleteShareGroupOffsetsRequest request{link_.key()};
    for (const std::string& topic : topics)
        request.topics.push_back({topic});
    ask<void>(request, std::move(done));
}

void GroupAdmin::list_offsets(ClientDone<CommittedOffsets> done) {
    retries_.run<CommittedOffsets>(
        [this](ClientDone<CommittedOffsets> answered) {
            fetch_offsets(link_, {}, timeout_, std::move(answered));
        },
        std::move(done));
}

void GroupAdmin::alter_offsets(const CommittedOffsets& offsets, ClientDone<void> done) {
    retries_.run<void>(
        [this, offsets](ClientDone<void> answered) {
            commit_offsets(link_, Committer{}, offsets, timeout_, std::move(answered));
        },
        std::move(done));
}

void GroupAdmin::delete_offsets(const PartitionSet& partitions, ClientDone<void> done) {
    protocol::OffsetDeleteRequest request{.group_id = link_.key()};
    for (const auto& [topic, index] : partitions) {
        if (request.topics.empty() || request.topics.back().name != topic)
            request.topics.push_back({.name = topic});
        request.topics.back().partitions.push_back({index});
    }
    ask<void>(request, std::move(done));
}

void GroupAdmin::delete_group(ClientDone<void> done) {
    ask<void>(protocol::DeleteGroupsRequest{.groups_names = {link_.key()}}, std::move(done));
}

}  // namespace glasslog::client
