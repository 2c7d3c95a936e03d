// The APIs of streams groups. The handler of a heartbeat creates the internal topics that the
// coordinator misses, with the rights of the member. Source: KIP-1071.

#include "core/broker/handlers/group_calls.hpp"
#include "core/broker/handlers/routes.hpp"
#include "core/metadata/image/features.hpp"

namespace glasslog::broker {
namespace {

using protocol::CreateTopicsRequest;
using protocol::CreateTopicsResponse;
using protocol::WireError;
using StreamsCall = Call<protocol::StreamsGroupHeartbeatRequest>;
using StreamsResponse = protocol::StreamsGroupHeartbeatResponse;

bool has_streams_groups(const Reactor& reactor) {
    return reactor.config().groups.streams.is_enabled &&
           reactor.image().features.contains(std::string(metadata::streams_version));
}

std::string cannot_create(std::string_view topic, std::string_view why) {
    return fmt::format(" Cannot create {}: {:.500}.", topic, why);
}

// The error is the text for the status of the heartbeat.
Expected<CreateTopicsRequest, std::string> creation_of(
    const StreamsCall& call, const coordinator::StreamsHeartbeatResult& result) {
    CreateTopicsRequest request;
    const bool may_create_all = call.access.may(AclOperation::create, AclResource::cluster());
    for (const auto& [name, partitions, replication_factor, configs] : result.missing) {
        if (!may_create_all &&
            !call.access.require(AclOperation::create, AclResource::topic(name))) {
            return Unexpected{
                cannot_create(name, "the ACLs deny Create on the topic and on the cluster")};
        }
        request.topics.push_back(
            {name, partitions, replication_factor == 0 ? std::int16_t{-1} : replication_factor});
        for (const auto& [key, value] : configs)
            request.topics.back().configs.push_back({key, value});
    }
    return request;
}

// Returns an empty text if all topics exist.
std::string first_creation_failure(const CreateTopicsResponse& created) {
    const auto failed = std::ranges::find_if(created.topics, [](const auto& topic) {
        return topic.error_code != WireError::none &&
               topic.error_code != WireError::topic_already_exists;
    });
    if (failed == created.topics.end()) return {};
    return cannot_create(failed->name,
                         failed->error_message.value_or(std::string(name(failed->error_code))));
}

void create_internal_topics(Reactor& reactor,
                            const std::string& group,
                            CreateTopicsRequest request,
                            const Requester& requester) {
    if (!reactor.topic_creations().begin(group)) return;
    auto create = [request = std::move(request),
                   requester](Reactor& there, AnswerDone<CreateTopicsResponse> reply) mutable {
        there.control().forward(std::move(request),
                                protocol::Version(CreateTopicsRequest::versions.last),
                                requester,
                                std::move(reply));
    };
    auto created = [&reactor, group](const CreateTopicsResponse& response) {
        reactor.topic_creations().end(group, first_creation_failure(response));
    };
    if (!reactor.ask<CreateTopicsResponse>(ReactorId(0), std::move(create), std::move(created)))
        reactor.topic_creations().end(group, " The broker is too busy to create them.");
}

// The response does not wait for the controller. A member sends no heartbeat while one is open, so
// its session would end if the controller were slow. The property `responses-timely` checks it.
void answer_streams_heartbeat(Reactor& reactor,
                              const std::string& group,
                              StreamsCall call,
                              coordinator::StreamsHeartbeatResult result) {
    if (result.missing.empty()) return call.answer(result.response);
    // The first status is that of the missing topics.
    std::string& detail = result.response.status->front().status_detail;
    if (auto request = creation_of(call, result)) {
        create_internal_topics(reactor, group, std::move(*request), call.access.requester());
        detail += reactor.topic_creations().last_failure(group);
    } else {
        detail += request.error();
    }
    call.answer(result.response);
}

void handle_streams_heartbeat(Reactor& reactor, StreamsCall call) {
    StreamsResponse failed{.status = std::vector<StreamsResponse::Status>()};
    if (!has_streams_groups(reactor)) {
        failed.error_code = WireError::unsupported_version;
        failed.error_message =
            "Streams groups are disabled. They need the feature streams.version=1 and streams in "
            "group.coordinator.rebalance.protocols.";
        return call.answer(failed);
    }
    const std::string group = call.body.group_id;
    coordinator::Request request{group, client_of(call), std::exchange(call.body, {})};
    auto respond = [&reactor, group, failed, call = std::move(call)](GroupResponse got) mutable {
        if (auto* const result = std::get_if<coordinator::StreamsHeartbeatResult>(&got))
            return answer_streams_heartbeat(reactor, group, std::move(call), std::move(*result));
        call.answer(failure_in(got, failed));
    };
    ask_group(reactor, std::move(request), std::move(respond));
}

void handle_streams_describe(Reactor& reactor, Call<protocol::StreamsGroupDescribeRequest> call) {
    const coordinator::DescribeStreamsGroup request{call.body.include_topology_description};
    describe_groups(reactor, std::move(call), request, has_streams_groups(reactor));
}

void handle_topology_description(
    Reactor& reactor, Call<protocol::StreamsGroupTopologyDescriptionUpdateRequest> call) {
    if (!has_streams_groups(reactor) || !reactor.config().groups.streams.keeps_descriptions) {
        return call.answer({.error_code = WireError::unsupported_version,
                            .error_message = "Descriptions of topologies need streams groups and "
                                             "group.streams.topology.description.plugin.class."});
    }
    coordinator::Request request{call.body.group_id, client_of(call), std::exchange(call.body, {})};
    ask_group(reactor, std::move(request), [call = std::move(call)](GroupResponse got) mutable {
        call.answer(result_or(got, protocol::StreamsGroupTopologyDescriptionUpdateResponse{}));
    });
}

}  // namespace

Routes streams_routes() {
    return routes_to<handle_streams_heartbeat,
                     handle_streams_describe,
                     handle_topology_description>;
}

}  // namespace glasslog::broker
