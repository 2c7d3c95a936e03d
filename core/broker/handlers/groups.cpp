// The APIs of groups and their offsets. A handler passes one request for each group to the reactor
// that owns the group's partition of __consumer_offsets, and converts between versions.

#include "core/broker/handlers/group_calls.hpp"
#include "core/broker/handlers/routes.hpp"
#include "core/broker/handlers/share/share_work.hpp"
#include "core/metadata/image/features.hpp"
#include "core/protocol/messages/groups/delete_groups.hpp"

#include <algorithm>
#include <set>

namespace glasslog::broker {
namespace {

using coordinator::Failure;
using coordinator::groups_per_request_max;
using protocol::Version;
using protocol::WireError;

bool has_consumer_protocol(const Reactor& reactor) {
    return reactor.config().groups.consumer.is_enabled &&
           reactor.image().features.contains(std::string(metadata::group_version));
}

// ------------------------------------------------------------------------- requests for one group

template <typename Body>
void respond(Call<Body>& call, GroupResponse& response) {
    call.answer(result_or(response, typename Body::Response{}));
}

void respond(Call<protocol::JoinGroupRequest>& call, GroupResponse& response) {
    call.answer(result_or(response, protocol::JoinGroupResponse{.member_id = call.body.member_id}));
}

// Clients do not expect COORDINATOR_LOAD_IN_PROGRESS in the following two.
void respond(Call<protocol::HeartbeatRequest>& call, GroupResponse& response) {
    auto result = result_or(response, protocol::HeartbeatResponse{});
    if (result.error_code == WireError::coordinator_load_in_progress) result = {};
    call.answer(result);
}

void respond(Call<protocol::SyncGroupRequest>& call, GroupResponse& response) {
    auto result = result_or(response, protocol::SyncGroupResponse{});
    if (result.error_code == WireError::coordinator_load_in_progress)
        result.error_code = WireError::rebalance_in_progress;
    call.answer(result);
}

void respond(Call<protocol::LeaveGroupRequest>& call, GroupResponse& response) {
    auto result = result_or(response, protocol::LeaveGroupResponse{});
    if (call.version < Version(3) && !result.members.empty())
        result.error_code = result.members.front().error_code;
    call.answer(result);
}

void respond(Call<protocol::OffsetCommitRequest>& call, GroupResponse& response) {
    const Failure* failure = std::get_if<Failure>(&response);
    if (failure == nullptr) return call.answer(std::get<protocol::OffsetCommitResponse>(response));
    protocol::OffsetCommitResponse failed;
    for (const auto& topic : call.body.topics) {
        failed.topics.push_back({topic.name, topic.topic_id});
        for (const auto& partition : topic.partitions)
            failed.topics.back().partitions.push_back({partition.partition_index, failure->error});
    }
    call.answer(failed);
}

// What respond() needs of a request. A JoinGroup or SyncGroup must not keep its frame in memory
// while it waits.
template <typename Body>
Body kept_of(const Body& body) {
    if constexpr (std::is_same_v<Body, protocol::OffsetCommitRequest>) return body;
    if constexpr (std::is_same_v<Body, protocol::JoinGroupRequest>)
        return {.member_id = body.member_id};
    return {};
}

template <typename Body>
void handle_in_group(Reactor& reactor, Call<Body> call) {
    coordinator::Request request{call.body.group_id,
                                 client_of(call),
                                 std::exchange(call.body, kept_of(call.body))};
    ask_group(
        reactor,
        std::move(request),
        [call = std::move(call)](GroupResponse response) mutable { respond(call, response); });
}

// These wait for other members, for as long as those have requested. The coordinator counts what it
// keeps of them.
template <typename Body>
void handle_in_rebalance(Reactor& reactor, Call<Body> call) {
    reactor.server().discharge(call.responder);
    handle_in_group(reactor, std::move(call));
}

// Before version 3, a request has one member.
void handle_leave_group(Reactor& reactor, Call<protocol::LeaveGroupRequest> call) {
    if (call.version < Version(3)) call.body.members.push_back({call.body.member_id});
    handle_in_group(reactor, std::move(call));
}

void handle_consumer_heartbeat(Reactor& reactor,
                               Call<protocol::ConsumerGroupHeartbeatRequest> call) {
    if (has_consumer_protocol(reactor)) return handle_in_group(reactor, std::move(call));
    call.answer(protocol::ConsumerGroupHeartbeatResponse{
        .error_code = WireError::unsupported_version,
        .error_message = "The consumer protocol is disabled. It needs the feature group.version=1 "
                         "and consumer in group.coordinator.rebalance.protocols."});
}

// -------------------------------------------------------------------- requests for several groups

// Before version 6, an unknown group is dead, without an error (KIP-1043).
void respond_all(Call<protocol::DescribeGroupsRequest>& call, GroupResponses& results) {
    protocol::DescribeGroupsResponse response;
    for (std::size_t i = 0; i < results.size(); ++i) {
        auto group =
            result_or(results[i],
                      protocol::DescribeGroupsResponse::Group{.group_id = call.body.groups[i]});
        if (group.error_code == WireError::group_id_not_found) {
            group.group_state = "Dead";
            if (call.version < Version(6)) group.error_code = WireError::none;
        }
        if (call.body.include_authorized_operations && group.error_code == WireError::none)
            group.authorized_operations =
                call.access.operations(AclResource::group(group.group_id));
        response.groups.push_back(std::move(group));
    }
    call.answer(response);
}

void respond_all(Call<protocol::DeleteGroupsRequest>& call, GroupResponses& results) {
    protocol::DeleteGroupsResponse response;
    for (std::size_t i = 0; i < results.size(); ++i) {
        const Failure* failure = std::get_if<Failure>(&results[i]);
        response.results.push_back({call.body.groups_names[i]});
        if (failure == nullptr) continue;
        // Before version 3, clients do not know this code, and get no message. They try again.
        const bool is_unknown =
            failure->error == WireError::group_deletion_failed && call.version < Version(3);
        response.results.back().error_code =
            is_unknown ? WireError::coordinator_not_available : failure->error;
        response.results.back().error_message = failure->message;
    }
    call.answer(response);
}

// Before version 8, a response has one group; in version 1, its error is in each partition.
protocol::OffsetFetchResponse single_group_offsets(
    const Call<protocol::OffsetFetchRequest>& call,
    const protocol::OffsetFetchResponse::Group& group) {
    protocol::OffsetFetchResponse response{.error_code = group.error_code};
    for (const auto& topic : group.topics) {
        response.topics.push_back({topic.name});
        for (const auto& [index, offset, epoch, text, error] : topic.partitions)
            response.topics.back().partitions.push_back({index, offset, epoch, text, error});
    }
    if (group.error_code == WireError::none || call.version > Version(1) || !call.body.topics)
        return response;
    for (const auto& topic : *call.body.topics) {
        response.topics.push_back({topic.name});
        for (const PartitionIndex index : topic.partition_indexes)
            response.topics.back().partitions.push_back(
                {index, no_offset, no_leader_epoch, "", group.error_code});
    }
    return response;
}

// Older clients do not retry this request after COORDINATOR_NOT_AVAILABLE.
void respond_all(Call<protocol::OffsetFetchRequest>& call, GroupResponses& results) {
    protocol::OffsetFetchResponse response;
    for (std::size_t i = 0; i < results.size(); ++i) {
        auto group = result_or(results[i],
                               protocol::OffsetFetchResponse::Group{call.body.groups[i].group_id});
        if (group.error_code == WireError::coordinator_not_available)
            group.error_code = WireError::not_coordinator;
        response.groups.push_back(std::move(group));
    }
    if (call.version < Version(8)) response = single_group_offsets(call, response.groups.front());
    call.answer(response);
}

// A filter that passes the names in a list, ignoring case. An empty list passes all.
class NameFilter {
public:
    explicit NameFilter(const std::vector<std::string>& names) {
        for (const std::string& name : names)
            names_.insert(folded(name));
    }

    bool passes(const std::string& name) const {
        return names_.empty() || names_.contains(folded(name));
    }

private:
    static std::string folded(std::string name) {
        for (char& c : name)
            c |= 'a' - 'A';
        return name;
    }

    std::set<std::string> names_;
};

// A partition that has just moved is listed by its new leader.
void respond_all(Call<protocol::ListGroupsRequest>& call, GroupResponses& results) {
    const NameFilter states(call.body.states_filter);
    const NameFilter types(call.body.types_filter);
    protocol::ListGroupsResponse response;
    for (GroupResponse& result : results) {
        auto listed = result_or(result, protocol::ListGroupsResponse{});
        if (listed.error_code == WireError::not_coordinator) continue;
        if (listed.error_code != WireError::none) return call.answer(listed);
        std::erase_if(listed.groups, [&](const auto& group) {
            return !states.passes(group.group_state) || !types.passes(group.group_type);
        });
        if (response.groups.empty()) {
            response.groups = std::move(listed.groups);
        } else {
            std::ranges::move(listed.groups, std::back_inserter(response.groups));
        }
    }
    call.answer(response);
}

template <typename Body>
void ask_groups(Reactor& reactor,
                Call<Body>& call,
                std::vector<Owned<GroupPart>> parts,
                PartWork<GroupPart, GroupResponse> work = ask_coordinator) {
    scatter<GroupPart, GroupResponse>(
        reactor,
        std::move(parts),
        work,
        [call = std::move(call)](GroupResponses results) mutable { respond_all(call, results); });
}

void handle_describe_groups(Reactor& reactor, Call<protocol::DescribeGroupsRequest> call) {
    if (call.body.groups.size() > groups_per_request_max) return call.responder.close_connection();
    ask_groups(reactor,
               call,
               parts_for(reactor, call.body.groups, coordinator::DescribeClassicGroup{}));
}

void handle_consumer_describe(Reactor& reactor, Call<protocol::ConsumerGroupDescribeRequest> call) {
    describe_groups(reactor,
                    std::move(call),
                    coordinator::DescribeConsumerGroup{},
                    has_consumer_protocol(reactor));
}

// A member can join while the state of a share group is deleted. NON_EMPTY_GROUP would tell the
// operator that nothing has happened, although the group has lost its progress.
GroupResponse after_share_work(GroupResponse response) {
    if (std::holds_alternative<coordinator::ShareWork>(response))
        return Failure{WireError::coordinator_not_available};
    const Failure* const failure = std::get_if<Failure>(&response);
    if (failure == nullptr || failure->error != WireError::non_empty_group) return response;
    return Failure{WireError::group_deletion_failed,
                   "The offsets were deleted, but then a member joined; stop it, and try again."};
}

void delete_after_share_work(Reactor& there, GroupPart part, AnswerDone<GroupResponse> done) {
    ask_coordinator(there, std::move(part), [done = std::move(done)](GroupResponse second) mutable {
        done(after_share_work(std::move(second)));
    });
}

// A share group is deleted after its state at the share coordinators.
void delete_at_coordinator(Reactor& there, GroupPart part, AnswerDone<GroupResponse> done) {
    auto answered = [&there, part, done = std::move(done)](GroupResponse first) mutable {
        auto* const work = std::get_if<coordinator::ShareWork>(&first);
        if (work == nullptr) return done(std::move(first));
        auto worked = [&there, part, done = std::move(done)](auto /*errors*/) mutable {
            delete_after_share_work(there, std::move(part), std::move(done));
        };
        do_share_work(there, part.request.group, *work, std::move(worked));
    };
    ask_coordinator(there, std::move(part), std::move(answered));
}

void handle_delete_groups(Reactor& reactor, Call<protocol::DeleteGroupsRequest> call) {
    if (call.body.groups_names.size() > groups_per_request_max)
        return call.responder.close_connection();
    auto parts = parts_for(reactor, call.body.groups_names, coordinator::DeleteGroup{});
    ask_groups(reactor, call, std::move(parts), delete_at_coordinator);
}

protocol::OffsetFetchRequest::Group single_group(const protocol::OffsetFetchRequest& request) {
    protocol::OffsetFetchRequest::Group group{request.group_id};
    if (!request.topics) return group;
    group.topics.emplace();
    for (const auto& topic : *request.topics)
        group.topics->push_back({topic.name, {}, topic.partition_indexes});
    return group;
}

void handle_offset_fetch(Reactor& reactor, Call<protocol::OffsetFetchRequest> call) {
    if (call.body.groups.size() > groups_per_request_max) return call.responder.close_connection();
    auto& groups = call.body.groups;
    if (call.version < Version(8)) groups.push_back(single_group(call.body));
    std::set<std::string> seen;
    std::erase_if(groups, [&](const auto& group) { return !seen.insert(group.group_id).second; });
    std::vector<Owned<GroupPart>> parts;
    for (const auto& group : groups)
        parts.push_back(
            group_part(reactor,
                       {group.group_id,
                        {.version = call.version, .requires_stable = call.body.require_stable},
                        group}));
    ask_groups(reactor, call, std::move(parts));
}

void handle_list_groups(Reactor& reactor, Call<protocol::ListGroupsRequest> call) {
    const metadata::Topic* topic = reactor.image().find_topic(offsets_topic);
    std::vector<Owned<GroupPart>> parts;
    for (std::size_t i = 0; topic != nullptr && i < topic->partitions.size(); ++i) {
        if (topic->partitions[i].leader != reactor.config().node_id) continue;
        const PartitionIndex index(static_cast<std::int32_t>(i));
        parts.push_back(
            {replication::reactor_of({topic->id, index}, reactor.runtime().reactor_count),
             {index, {.body = coordinator::ListGroups{}}}});
    }
    ask_groups(reactor, call, std::move(parts));
}

}  // namespace

Routes group_routes() {
    return routes_to<handle_in_group<protocol::HeartbeatRequest>,
                     handle_consumer_heartbeat,
                     handle_in_group<protocol::OffsetCommitRequest>,
                     handle_in_rebalance<protocol::JoinGroupRequest>,
                     handle_in_rebalance<protocol::SyncGroupRequest>,
                     handle_in_group<protocol::OffsetDeleteRequest>,
                     handle_leave_group,
                     handle_offset_fetch,
                     handle_describe_groups,
                     handle_consumer_describe,
                     handle_delete_groups,
                     handle_list_groups>;
}

}  // namespace glasslog::broker
