// The ACLs of requests about groups and their offsets.

#include "core/broker/security/screen_parts.hpp"

#include <map>

namespace glasslog::broker {

using protocol::ConsumerGroupDescribeRequest;
using protocol::ConsumerGroupHeartbeatRequest;
using protocol::DeleteGroupsRequest;
using protocol::DescribeGroupsRequest;
using protocol::FindCoordinatorRequest;
using protocol::HeartbeatRequest;
using protocol::JoinGroupRequest;
using protocol::LeaveGroupRequest;
using protocol::ListGroupsRequest;
using protocol::OffsetCommitRequest;
using protocol::OffsetDeleteRequest;
using protocol::OffsetFetchRequest;
using protocol::SyncGroupRequest;
using protocol::Version;
using protocol::WireError;

namespace {

bool may_describe_topic(const Access& access, const std::string& name, const Uuid& id = {}) {
    const metadata::Topic* const known = id.is_zero() ? nullptr : access.image().find_topic(id);
    if (known == nullptr && name.empty()) return false;
    return access.may(AclOperation::describe,
                      AclResource::topic(known == nullptr ? name : known->name));
}

AclResource resource_of_key(std::int8_t type, const std::string& key) {
    if (type == 0) return AclResource::group(key);
    return type == 1 ? AclResource::transaction(key) : AclResource::cluster();
}

// A member has a topic for a moment after it has lost the right to describe it, and the user
// who describes a group may have fewer rights than its members.
template <typename Assignment>
void hide_assigned(const Access& access, Assignment& assignment) {
    std::erase_if(assignment.topic_partitions, [&](const auto& topic) {
        const metadata::Topic* const known = access.image().find_topic(topic.topic_id);
        return known != nullptr && !may_describe_topic(access, known->name);
    });
}

void hide_topics(const Access& access, protocol::ConsumerGroupDescribeResponse::Group& group) {
    for (auto& member : group.members) {
        const auto& names = member.subscribed_topic_names;
        const auto is_visible = [&](const std::string& name) {
            return may_describe_topic(access, name);
        };
        if (!std::ranges::all_of(names, is_visible)) {
            group = {WireError::topic_authorization_failed,
                     "the group has topics that the client may not describe",
                     group.group_id};
            return;
        }
        hide_assigned(access, member.assignment);
        hide_assigned(access, member.target_assignment);
    }
}

using Offsets = protocol::OffsetFetchResponse;

// The errors for the requested topics that were denied; empty if the request is for all topics.
template <typename Topic>
using DeniedTopics = std::optional<std::vector<Topic>>;

template <typename Result, typename Topic>
DeniedTopics<Result> take_denied_offsets(const Access& access,
                                         std::optional<std::vector<Topic>>& topics) {
    if (!topics) return std::nullopt;
    return take_denied_topics<Result>(access, AclOperation::describe, *topics);
}

// A requested topic stays in the response, even if an ACL has changed since the screening. A
// consumer would take its absence for "no offset", and start at the beginning or the end of the
// log.
template <typename Topic>
void amend_offsets(const Access& access, std::vector<Topic>& topics, DeniedTopics<Topic>& denied) {
    if (denied) return append_results(topics, *denied);
    std::erase_if(topics, [&](const Topic& topic) {
        Uuid id;
        if constexpr (requires { topic.topic_id; }) id = topic.topic_id;
        return !may_describe_topic(access, topic.name, id);
    });
}

// Screens the versions before 8, which have one group. Version 1 has no top-level error code.
Screening<OffsetFetchRequest> screen_single_offsets(const Access& access,
                                                    OffsetFetchRequest& body,
                                                    Version version) {
    const AclResource group = AclResource::group(body.group_id);
    if (!access.require(AclOperation::describe, group)) {
        Offsets refusal{.error_code = group.denial()};
        if (version > Version(1) || !body.topics) return {std::move(refusal)};
        for (const auto& topic : *body.topics)
            refusal.topics.push_back(failed_topic<Offsets::Topic>(topic, group.denial()));
        return {std::move(refusal)};
    }
    auto denied = take_denied_offsets<Offsets::Topic>(access, body.topics);
    return {.amend = [access, denied = std::move(denied)](Offsets& response) mutable {
        if (response.error_code == WireError::none) amend_offsets(access, response.topics, denied);
    }};
}

}  // namespace

Screening<FindCoordinatorRequest> screen_entries(const Access& access,
                                                 FindCoordinatorRequest& body,
                                                 Version version) {
    using Response = protocol::FindCoordinatorResponse;
    std::vector<Response::Coordinator> denied;
    const auto is_denied = [&](const std::string& key) {
        const AclResource resource = resource_of_key(body.key_type, key);
        const bool is_for_nodes = resource.type == ResourceType::cluster;
        if (access.require(is_for_nodes ? AclOperation::cluster_action : AclOperation::describe,
                           resource))
            return false;
        denied.push_back({key, no_node, "", -1, resource.denial(), access_denied});
        return true;
    };
    if (version < Version(4)) {
        if (!is_denied(body.coordinator_key)) return {};
        return {Response{.error_code = denied[0].error_code,
                         .error_message = access_denied,
                         .node_id = no_node,
                         .port = -1}};
    }
    remove_denied(access, body.coordinator_keys, is_denied);
    // The handler would create the topic of the coordinators.
    if (body.coordinator_keys.empty()) return {Response{.coordinators = std::move(denied)}};
    return appending<FindCoordinatorRequest>(std::move(denied), &Response::coordinators);
}

Screening<JoinGroupRequest> screen_entries(const Access& access,
                                           JoinGroupRequest& body,
                                           Version /*version*/) {
    return screen_whole<JoinGroupRequest>(access,
                                          AclOperation::read,
                                          AclResource::group(body.group_id));
}

Screening<SyncGroupRequest> screen_entries(const Access& access,
                                           SyncGroupRequest& body,
                                           Version /*version*/) {
    return screen_whole<SyncGroupRequest>(access,
                                          AclOperation::read,
                                          AclResource::group(body.group_id));
}

Screening<HeartbeatRequest> screen_entries(const Access& access,
                                           HeartbeatRequest& body,
                                           Version /*version*/) {
    return screen_whole<HeartbeatRequest>(access,
                                          AclOperation::read,
                                          AclResource::group(body.group_id));
}

Screening<LeaveGroupRequest> screen_entries(const Access& access,
                                            LeaveGroupRequest& body,
                                            Version /*version*/) {
    return screen_whole<LeaveGroupRequest>(access,
                                           AclOperation::read,
                                           AclResource::group(body.group_id));
}

Screening<ConsumerGroupHeartbeatRequest> screen_entries(const Access& access,
                                                        ConsumerGroupHeartbeatRequest& body,
                                                        Version /*version*/) {
    using Body = ConsumerGroupHeartbeatRequest;
    auto screening =
        screen_whole<Body>(access, AclOperation::read, AclResource::group(body.group_id));
    if (screening.refusal) return screening;
    for (const auto& name : body.subscribed_topic_names.value_or(std::vector<std::string>())) {
        screening = screen_whole<Body>(access, AclOperation::describe, AclResource::topic(name));
        if (screening.refusal) return screening;
    }
    return {.amend = [access](Body::Response& response) {
        if (response.assignment) hide_assigned(access, *response.assignment);
    }};
}

Screening<OffsetCommitRequest> screen_entries(const Access& access,
                                              OffsetCommitRequest& body,
                                              Version /*version*/) {
    using Response = protocol::OffsetCommitResponse;
    const AclResource group = AclResource::group(body.group_id);
    if (access.require(AclOperation::read, group))
        return screen_topics(access, AclOperation::read, body);
    Response refusal;
    for (const auto& topic : body.topics)
        refusal.topics.push_back(failed_topic<Response::Topic>(topic, group.denial()));
    return {std::move(refusal)};
}

Screening<OffsetFetchRequest> screen_entries(const Access& access,
                                             OffsetFetchRequest& body,
                                             Version version) {
    if (version < Version(8)) return screen_single_offsets(access, body, version);
    std::vector<Offsets::Group> denied;
    std::map<std::string, DeniedTopics<Offsets::GroupTopic>> denied_topics;  // by group
    remove_denied(access, body.groups, [&](const OffsetFetchRequest::Group& asked) {
        const AclResource group = AclResource::group(asked.group_id);
        if (access.require(AclOperation::describe, group)) return false;
        denied.push_back({.group_id = asked.group_id, .error_code = group.denial()});
        return true;
    });
    // The handler answers only the first entry of a group.
    for (OffsetFetchRequest::Group& asked : body.groups) {
        denied_topics.try_emplace(asked.group_id,
                                  take_denied_offsets<Offsets::GroupTopic>(access, asked.topics));
    }
    return {.amend = [access, denied = std::move(denied), topics = std::move(denied_topics)](
                         Offsets& response) mutable {
        for (Offsets::Group& group : response.groups) {
            if (group.error_code == WireError::none)
                amend_offsets(access, group.topics, topics[group.group_id]);
        }
        append_results(response.groups, denied);
    }};
}

Screening<OffsetDeleteRequest> screen_entries(const Access& access,
                                              OffsetDeleteRequest& body,
                                              Version /*version*/) {
    using Response = protocol::OffsetDeleteResponse;
    auto screening = screen_whole<OffsetDeleteRequest>(access,
                                                       AclOperation::remove,
                                                       AclResource::group(body.group_id));
    if (screening.refusal) return screening;
    auto denied = take_denied_topics<Response::Topic>(access, AclOperation::read, body.topics);
    return {.amend = [denied = std::move(denied)](Response& response) mutable {
        if (response.error_code == WireError::none) append_results(response.topics, denied);
    }};
}

Screening<DescribeGroupsRequest> screen_entries(const Access& access,
                                                DescribeGroupsRequest& body,
                                                Version /*version*/) {
    using Response = protocol::DescribeGroupsResponse;
    return appending<DescribeGroupsRequest>(
        take_denied_groups<Response::Group>(access, AclOperation::describe, body.groups),
        &Response::groups);
}

Screening<ConsumerGroupDescribeRequest> screen_entries(const Access& access,
                                                       ConsumerGroupDescribeRequest& body,
                                                       Version /*version*/) {
    using Response = protocol::ConsumerGroupDescribeResponse;
    auto denied =
        take_denied_groups<Response::Group>(access, AclOperation::describe, body.group_ids);
    return {.amend = [access, denied = std::move(denied)](Response& response) mutable {
        for (Response::Group& group : response.groups)
            hide_topics(access, group);
        append_results(response.groups, denied);
    }};
}

Screening<DeleteGroupsRequest> screen_entries(const Access& access,
                                              DeleteGroupsRequest& body,
                                              Version /*version*/) {
    using Response = protocol::DeleteGroupsResponse;
    return appending<DeleteGroupsRequest>(
        take_denied_groups<Response::Result>(access, AclOperation::remove, body.groups_names),
        &Response::results);
}

Screening<ListGroupsRequest> screen_entries(const Access& access,
                                            ListGroupsRequest& /*body*/,
                                            Version /*version*/) {
    if (access.may(AclOperation::describe, AclResource::cluster())) return {};
    return {.amend = [access](protocol::ListGroupsResponse& response) {
        std::erase_if(response.groups, [&](const auto& group) {
            return !access.may(AclOperation::describe, AclResource::group(group.group_id));
        });
    }};
}

}  // namespace glasslog::broker
