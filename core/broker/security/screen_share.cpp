// The ACLs of requests about share groups and streams groups. The handlers check the topics of
// ShareFetch, ShareAcknowledge and the requests about offsets, because sessions and stored state
// add topics that a request does not name.

#include "core/broker/security/screen_parts.hpp"

namespace glasslog::broker {

using protocol::AlterShareGroupOffsetsRequest;
using protocol::DeleteShareGroupOffsetsRequest;
using protocol::DeleteShareGroupStateRequest;
using protocol::DescribeShareGroupOffsetsRequest;
using protocol::InitializeShareGroupStateRequest;
using protocol::ReadShareGroupStateRequest;
using protocol::ReadShareGroupStateSummaryRequest;
using protocol::ShareAcknowledgeRequest;
using protocol::ShareFetchRequest;
using protocol::ShareGroupDescribeRequest;
using protocol::ShareGroupHeartbeatRequest;
using protocol::StreamsGroupDescribeRequest;
using protocol::StreamsGroupHeartbeatRequest;
using protocol::StreamsGroupTopologyDescriptionUpdateRequest;
using protocol::Version;
using protocol::WireError;
using protocol::WriteShareGroupStateRequest;

namespace {

template <typename Body>
Screening<Body> screen_member(const Access& access,
                              const Body& body,
                              const std::vector<std::string>& topics) {
    auto screening =
        screen_whole<Body>(access, AclOperation::read, AclResource::group(body.group_id));
    for (auto name = topics.begin(); !screening.refusal && name != topics.end(); ++name)
        screening = screen_whole<Body>(access, AclOperation::describe, AclResource::topic(*name));
    return screening;
}

template <typename Subtopology>
std::vector<std::string> topics_in(const std::vector<Subtopology>& subtopologies) {
    std::vector<std::string> names;
    for (const Subtopology& one : subtopologies) {
        names.insert(names.end(), one.source_topics.begin(), one.source_topics.end());
        names.insert(names.end(),
                     one.repartition_sink_topics.begin(),
                     one.repartition_sink_topics.end());
        for (const auto& topic : one.repartition_source_topics)
            names.push_back(topic.name);
        for (const auto& topic : one.state_changelog_topics)
            names.push_back(topic.name);
    }
    return names;
}

std::vector<std::string> topics_in(const protocol::StreamsGroupDescribeResponse::Group& group) {
    if (!group.topology || !group.topology->subtopologies) return {};
    return topics_in(*group.topology->subtopologies);
}

std::vector<std::string> topics_in(const protocol::ShareGroupDescribeResponse::Group& group) {
    std::vector<std::string> names;
    for (const auto& member : group.members) {
        for (const auto& topic : member.assignment.topic_partitions)
            names.push_back(topic.topic_name);
    }
    return names;
}

template <typename Body>
Screening<Body> screen_described(const Access& access, Body& body) {
    using Response = typename Body::Response;
    auto denied = take_denied_groups<typename Response::Group>(access,
                                                               AclOperation::describe,
                                                               body.group_ids);
    return {.amend = [access, denied = std::move(denied)](Response& response) mutable {
        const auto is_visible = [&](const std::string& name) {
            return access.may(AclOperation::describe, AclResource::topic(name));
        };
        for (auto& group : response.groups) {
            if (std::ranges::all_of(topics_in(group), is_visible)) continue;
            group = {WireError::topic_authorization_failed,
                     "the group has topics that the client may not describe",
                     group.group_id};
        }
        append_results(response.groups, denied);
    }};
}

template <typename Body>
Screening<Body> screen_share_state(const Access& access, const Body& body) {
    const AclResource cluster = AclResource::cluster();
    if (access.require(AclOperation::cluster_action, cluster)) return {};
    typename Body::Response refusal;
    for (const auto& topic : body.topics) {
        refusal.results.push_back({topic.topic_id});
        fail_partitions(topic.partitions, cluster.denial(), refusal.results.back().partitions);
    }
    return {std::move(refusal)};
}

}  // namespace

Screening<ShareGroupHeartbeatRequest> screen_entries(const Access& access,
                                                     ShareGroupHeartbeatRequest& body,
                                                     Version /*version*/) {
    return screen_member(access,
                         body,
                         body.subscribed_topic_names.value_or(std::vector<std::string>()));
}

Screening<StreamsGroupHeartbeatRequest> screen_entries(const Access& access,
                                                       StreamsGroupHeartbeatRequest& body,
                                                       Version /*version*/) {
    return screen_member(
        access,
        body,
        body.topology ? topics_in(body.topology->subtopologies) : std::vector<std::string>());
}

Screening<ShareGroupDescribeRequest> screen_entries(const Access& access,
                                                    ShareGroupDescribeRequest& body,
                                                    Version /*version*/) {
    return screen_described(access, body);
}

Screening<StreamsGroupDescribeRequest> screen_entries(const Access& access,
                                                      StreamsGroupDescribeRequest& body,
                                                      Version /*version*/) {
    return screen_described(access, body);
}

Screening<StreamsGroupTopologyDescriptionUpdateRequest> screen_entries(
    const Access& access, StreamsGroupTopologyDescriptionUpdateRequest& body, Version /*version*/) {
    return screen_whole<StreamsGroupTopologyDescriptionUpdateRequest>(
        access,
        AclOperation::read,
        AclResource::group(body.group_id));
}

Screening<ShareFetchRequest> screen_entries(const Access& access,
                                            ShareFetchRequest& body,
                                            Version /*version*/) {
    return screen_whole<ShareFetchRequest>(access,
                                           AclOperation::read,
                                           AclResource::group(body.group_id.value_or("")));
}

Screening<ShareAcknowledgeRequest> screen_entries(const Access& access,
                                                  ShareAcknowledgeRequest& body,
                                                  Version /*version*/) {
    return screen_whole<ShareAcknowledgeRequest>(access,
                                                 AclOperation::read,
                                                 AclResource::group(body.group_id.value_or("")));
}

Screening<AlterShareGroupOffsetsRequest> screen_entries(const Access& access,
                                                        AlterShareGroupOffsetsRequest& body,
                                                        Version /*version*/) {
    return screen_whole<AlterShareGroupOffsetsRequest>(access,
                                                       AclOperation::read,
                                                       AclResource::group(body.group_id));
}

Screening<DeleteShareGroupOffsetsRequest> screen_entries(const Access& access,
                                                         DeleteShareGroupOffsetsRequest& body,
                                                         Version /*version*/) {
    return screen_whole<DeleteShareGroupOffsetsRequest>(access,
                                                        AclOperation::remove,
                                                        AclResource::group(body.group_id));
}

Screening<DescribeShareGroupOffsetsRequest> screen_entries(const Access& access,
                                                           DescribeShareGroupOffsetsRequest& body,
                                                           Version /*version*/) {
    using Response = protocol::DescribeShareGroupOffsetsResponse;
    std::vector<Response::Group> denied;
    remove_denied(access, body.groups, [&](const auto& group) {
        if (access.require(AclOperation::describe, AclResource::group(group.group_id)))
            return false;
        denied.push_back({group.group_id, {}, WireError::group_authorization_failed});
        return true;
    });
    return appending<DescribeShareGroupOffsetsRequest>(std::move(denied), &Response::groups);
}

Screening<InitializeShareGroupStateRequest> screen_entries(const Access& access,
                                                           InitializeShareGroupStateRequest& body,
                                                           Version /*version*/) {
    return screen_share_state(access, body);
}

Screening<ReadShareGroupStateRequest> screen_entries(const Access& access,
                                                     ReadShareGroupStateRequest& body,
                                                     Version /*version*/) {
    return screen_share_state(access, body);
}

Screening<WriteShareGroupStateRequest> screen_entries(const Access& access,
                                                      WriteShareGroupStateRequest& body,
                                                      Version /*version*/) {
    return screen_share_state(access, body);
}

Screening<DeleteShareGroupStateRequest> screen_entries(const Access& access,
                                                       DeleteShareGroupStateRequest& body,
                                                       Version /*version*/) {
    return screen_share_state(access, body);
}

Screening<ReadShareGroupStateSummaryRequest> screen_entries(const Access& access,
                                                            ReadShareGroupStateSummaryRequest& body,
                                                            Version /*version*/) {
    return screen_share_state(access, body);
}

}  // namespace glasslog::broker
