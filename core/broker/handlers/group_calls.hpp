#pragma once

// How handlers reach the coordinator of a group, on the reactor that owns the group's partition of
// __consumer_offsets.

#include "core/broker/call.hpp"
#include "core/broker/scatter.hpp"
#include "core/coordinator/group/driver/service.hpp"

namespace glasslog::broker {

using GroupResponse = coordinator::Response;
using GroupResponses = std::vector<GroupResponse>;

struct GroupPart {
    PartitionIndex partition;
    coordinator::Request request;
    Payer payer = {};
};

// Without the topic, any reactor returns NOT_COORDINATOR.
Owned<GroupPart> group_part(const Reactor& reactor, coordinator::Request request);

// One part for each group. Removes repeated ids, so that a short request cannot cause an enormous
// response.
std::vector<Owned<GroupPart>> parts_for(const Reactor& reactor,
                                        std::vector<std::string>& ids,
                                        const coordinator::Request::Body& body);

// On the owner of the part.
void ask_coordinator(Reactor& there, GroupPart part, AnswerDone<GroupResponse> done);

// On any reactor. Does not use Reactor::ask(): thousands of JoinGroup requests can wait for
// minutes, and must not use up the limit that Produce depends on. The shards limit them.
void ask_group(Reactor& reactor, coordinator::Request request, AnswerDone<GroupResponse> done);

template <typename Body>
coordinator::Client client_of(const Call<Body>& call) {
    return {.id = call.client_id,
            .host = "/" + call.access.requester().host,
            .version = call.version,
            .tenant = call.access.requester().tenant(),
            .principal = call.access.requester().principal,
            .connected_at = call.connected_at};
}

// `failed` with the error of a response that is a Failure.
template <typename Result>
Result failure_in(const GroupResponse& response, Result failed) {
    const auto& failure = std::get<coordinator::Failure>(response);
    failed.error_code = failure.error;
    if constexpr (requires { failed.error_message; }) failed.error_message = failure.message;
    return failed;
}

// The result, or `failed` with the error.
template <typename Result>
Result result_or(GroupResponse& response, Result failed) {
    if (auto* const result = std::get_if<Result>(&response)) return std::move(*result);
    return failure_in(response, std::move(failed));
}

// For ConsumerGroupDescribe, ShareGroupDescribe and StreamsGroupDescribe. is_enabled: the type of
// the groups.
template <typename Body>
void describe_groups(Reactor& reactor,
                     Call<Body> call,
                     const coordinator::Request::Body& body,
                     bool is_enabled) {
    if (call.body.group_ids.size() > coordinator::groups_per_request_max)
        return call.responder.close_connection();
    auto parts = parts_for(reactor, call.body.group_ids, body);
    auto respond = [call = std::move(call)](GroupResponses results) mutable {
        typename Body::Response response;
        for (std::size_t i = 0; i < results.size(); ++i) {
            auto group =
                result_or(results[i],
                          typename Body::Response::Group{.group_id = call.body.group_ids[i]});
            if (call.body.include_authorized_operations &&
                group.error_code == protocol::WireError::none)
                group.authorized_operations =
                    call.access.operations(AclResource::group(group.group_id));
            response.groups.push_back(std::move(group));
        }
        call.answer(response);
    };
    if (!is_enabled)
        return respond(
            GroupResponses(parts.size(),
                           coordinator::Failure{protocol::WireError::unsupported_version}));
    scatter<GroupPart, GroupResponse>(reactor,
                                      std::move(parts),
                                      ask_coordinator,
                                      std::move(respond));
}

}  // namespace glasslog::broker
