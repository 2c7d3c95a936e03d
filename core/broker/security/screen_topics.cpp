// The ACLs of requests about topics and settings.

#include "core/broker/security/screen_parts.hpp"
#include "core/metadata/configs/configs.hpp"

namespace glasslog::broker {

using protocol::AlterConfigsRequest;
using protocol::CreatePartitionsRequest;
using protocol::CreateTopicsRequest;
using protocol::DeleteRecordsRequest;
using protocol::DeleteTopicsRequest;
using protocol::DescribeConfigsRequest;
using protocol::DescribeProducersRequest;
using protocol::IncrementalAlterConfigsRequest;
using protocol::ListOffsetsRequest;
using protocol::OffsetForLeaderEpochRequest;
using protocol::Version;
using protocol::WireError;

namespace {

AclResource resource_of_settings(const auto& resource) {
    using protocol::ConfigResourceType;
    if (resource.resource_type == ConfigResourceType::topic)
        return AclResource::topic(resource.resource_name);
    if (resource.resource_type == ConfigResourceType::group)
        return AclResource::group(resource.resource_name);
    return AclResource::cluster();
}

template <typename Body, typename Result>
Screening<Body> screen_settings(const Access& access,
                                AclOperation operation,
                                Body& body,
                                std::vector<Result> Body::Response::* results) {
    std::vector<Result> denied;
    remove_denied(access, body.resources, [&](const auto& asked) {
        const AclResource resource = resource_of_settings(asked);
        if (access.require(operation, resource)) return false;
        denied.push_back(
            {resource.denial(), access_denied, asked.resource_type, asked.resource_name});
        return true;
    });
    return appending<Body>(std::move(denied), results);
}

bool names_remote_metadata(const metadata::Image& image, const DeleteTopicsRequest::Topic& asked) {
    const metadata::Topic* const known = image.find_topic(asked.topic_id);
    return asked.name == remote_log_metadata_topic ||
           (known != nullptr && known->name == remote_log_metadata_topic);
}

// The name of a topic that the client gave by its id is returned only if it may describe it.
std::optional<protocol::DeleteTopicsResponse::Topic> deletion_denial(
    const Access& access, const DeleteTopicsRequest::Topic& asked) {
    const metadata::Topic* const known = access.image().find_topic(asked.topic_id);
    const WireError error = topic_denial(access,
                                         AclOperation::remove,
                                         asked.name.value_or(""),
                                         asked.name ? Uuid() : asked.topic_id);
    if (error == WireError::none) return std::nullopt;
    const bool is_visible =
        known != nullptr && access.may(AclOperation::describe, AclResource::topic(known->name));
    return {{is_visible ? known->name : asked.name, asked.topic_id, error, std::nullopt}};
}

}  // namespace

WireError topic_denial(const Access& access,
                       AclOperation operation,
                       const std::string& name,
                       const Uuid& id) {
    const metadata::Topic* const known = id.is_zero() ? nullptr : access.image().find_topic(id);
    if (known == nullptr && !id.is_zero()) return WireError::unknown_topic_id;
    const AclResource topic = AclResource::topic(known == nullptr ? name : known->name);
    return access.require(operation, topic) ? WireError::none : topic.denial();
}

Screening<ListOffsetsRequest> screen_entries(const Access& access,
                                             ListOffsetsRequest& body,
                                             Version /*version*/) {
    return screen_topics(access, AclOperation::describe, body);
}

Screening<DeleteRecordsRequest> screen_entries(const Access& access,
                                               DeleteRecordsRequest& body,
                                               Version /*version*/) {
    return screen_topics(access, AclOperation::remove, body);
}

Screening<DescribeProducersRequest> screen_entries(const Access& access,
                                                   DescribeProducersRequest& body,
                                                   Version /*version*/) {
    return screen_topics(access, AclOperation::read, body);
}

Screening<OffsetForLeaderEpochRequest> screen_entries(const Access& access,
                                                      OffsetForLeaderEpochRequest& body,
                                                      Version /*version*/) {
    using Response = protocol::OffsetForLeaderEpochResponse;
    if (access.may(AclOperation::cluster_action, AclResource::cluster())) return {};
    std::vector<Response::Topic> denied;
    remove_denied(access, body.topics, [&](const auto& topic) {
        const WireError error = topic_denial(access, AclOperation::describe, topic.topic);
        if (error == WireError::none) return false;
        denied.push_back({topic.topic});
        fail_partitions(topic.partitions, error, denied.back().partitions);
        return true;
    });
    return appending<OffsetForLeaderEpochRequest>(std::move(denied), &Response::topics);
}

Screening<CreateTopicsRequest> screen_entries(const Access& access,
                                              CreateTopicsRequest& body,
                                              Version /*version*/) {
    using Response = protocol::CreateTopicsResponse;
    const bool may_create_all = access.may(AclOperation::create, AclResource::cluster());
    std::vector<Response::Topic> denied;
    remove_denied(access, body.topics, [&](const auto& topic) {
        const AclResource resource = AclResource::topic(topic.name);
        if (may_create_all || access.require(AclOperation::create, resource)) return false;
        denied.push_back({topic.name, {}, resource.denial(), access_denied});
        return true;
    });
    return {.amend = [access, denied = std::move(denied)](Response& response) mutable {
        for (Response::Topic& topic : response.topics) {
            const AclResource resource = AclResource::topic(topic.name);
            if (topic.error_code != WireError::none ||
                access.may(AclOperation::describe_configs, resource))
                continue;
            topic = {.name = topic.name,
                     .topic_id = topic.topic_id,
                     .topic_config_error_code = resource.denial()};
        }
        append_results(response.topics, denied);
    }};
}

Screening<CreatePartitionsRequest> screen_entries(const Access& access,
                                                  CreatePartitionsRequest& body,
                                                  Version /*version*/) {
    using Response = protocol::CreatePartitionsResponse;
    std::vector<Response::Topic> denied;
    remove_denied(access, body.topics, [&](const auto& topic) {
        const WireError error = topic_denial(access, AclOperation::alter, topic.name);
        if (error != WireError::none) denied.push_back({topic.name, error, access_denied});
        return error != WireError::none;
    });
    return appending<CreatePartitionsRequest>(std::move(denied), &Response::results);
}

Screening<DeleteTopicsRequest> screen_entries(const Access& access,
                                              DeleteTopicsRequest& body,
                                              Version /*version*/) {
    using Response = protocol::DeleteTopicsResponse;
    const bool may_delete_all = access.may_delete_all_topics();
    if (may_delete_all && access.may(AclOperation::cluster_action, AclResource::cluster()))
        return {};
    std::vector<Response::Topic> denied;
    const auto is_denied = [&](const DeleteTopicsRequest::Topic& topic) {
        if (may_delete_all && !names_remote_metadata(access.image(), topic)) return false;
        auto result = deletion_denial(access, topic);
        if (result) denied.push_back(std::move(*result));
        return result.has_value();
    };
    remove_denied(access, body.topics, is_denied);
    remove_denied(access, body.topic_names, [&](const std::string& name) {
        return is_denied({name});
    });
    return appending<DeleteTopicsRequest>(std::move(denied), &Response::responses);
}

Screening<DescribeConfigsRequest> screen_entries(const Access& access,
                                                 DescribeConfigsRequest& body,
                                                 Version /*version*/) {
    return screen_settings(access,
                           AclOperation::describe_configs,
                           body,
                           &protocol::DescribeConfigsResponse::results);
}

Screening<AlterConfigsRequest> screen_entries(const Access& access,
                                              AlterConfigsRequest& body,
                                              Version /*version*/) {
    return screen_settings(access,
                           AclOperation::alter_configs,
                           body,
                           &protocol::AlterConfigsResponse::responses);
}

Screening<IncrementalAlterConfigsRequest> screen_entries(const Access& access,
                                                         IncrementalAlterConfigsRequest& body,
                                                         Version /*version*/) {
    return screen_settings(access,
                           AclOperation::alter_configs,
                           body,
                           &protocol::IncrementalAlterConfigsResponse::responses);
}

}  // namespace glasslog::broker
