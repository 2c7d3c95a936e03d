#include "core/client/group/classic_protocol.hpp"

#include "core/client/group/member_metadata.hpp"
#include "core/protocol/messages/groups/heartbeat.hpp"
#include "core/protocol/messages/groups/leave_group.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::client {

using protocol::WireError;

namespace {

constexpr std::int64_t join_patience_max = 1024;

// True for a static leader that has restarted while its group stays stable (KIP-814). Before
// version 9, the response names its former id as the leader, which differs only in the UUID.
bool is_returning_leader(const protocol::JoinGroupResponse& response, const GroupConfig& config) {
    if (response.leader == response.member_id) return response.skip_assignment;
    return config.instance_id && response.leader.size() == response.member_id.size() &&
           response.leader.starts_with(*config.instance_id + "-");
}

// True if JoinGroup is likely to meet this error again, as it does in a full group.
bool is_lasting_refusal(WireError code) {
    return code != WireError::none && code != WireError::rebalance_in_progress &&
           !protocol::is_retriable(code);
}

}  // namespace

ClassicProtocol::ClassicProtocol(Membership& membership)
    : group_(membership),
      state_(membership.state),
      is_cooperative_(membership.config.assignors == std::vector{Assignor::cooperative_sticky}) {
    CHECK(!membership.config.assignors.empty());
}

void ClassicProtocol::advance(Joining joining) {
    if (is_waiting_ || !group_.is_due(not_before_)) return;
    if (state_.standing == Standing::leaving) return leave();
    if (state_.standing != Standing::active) return;
    notice_metadata();
    if (group_.is_due(follow_up_at_)) state_.needs_join = true;
    if (state_.needs_join && !is_cooperative_ && !state_.target.empty()) {
        state_.target.clear();
        return group_.wake();
    }
    if (state_.needs_join && joining == Joining::allowed) return join();
    if (group_.is_due(heartbeat_at_)) heartbeat();
}

void ClassicProtocol::cancel_join() {
    if (!state_.is_joining) return;
    gate_.close();
    group_.link.cancel_requests();
    finish({});
}

void ClassicProtocol::reset() {
    gate_.close();
    if (std::exchange(is_id_unknown_, false)) state_.member_id.clear();
    state_.needs_join = metadata_version_ > 0;
    is_waiting_ = false;
    heartbeat_at_ = Instant::never();
}

// Ends a request, or a whole attempt to join.
void ClassicProtocol::finish(const Expected<void, ClientError>& result) {
    is_waiting_ = false;
    state_.is_joining = false;
    group_.wake();
    if (result) return;
    const WireError code = result.error().code;
    if (code == WireError::unknown_member_id) is_id_unknown_ = true;
    if (code == WireError::rebalance_in_progress) {
        state_.needs_join = true;
    } else {
        not_before_ = group_.fail(result.error());
    }
}

// --- metadata -----------------------------------------------------------------------------------

// The coordinator does not watch the topics of a classic group: its members start the rebalance.
void ClassicProtocol::notice_metadata() {
    if (metadata_version_ == group_.metadata_version()) return;
    metadata_version_ = group_.metadata_version();
    std::set<std::string> topics = group_.subscribed_topics();
    if (topics != topics_) state_.needs_join = true;
    topics_ = std::move(topics);
    for (const auto& [topic, count] : counts_) {
        if (partition_count(topic) != count) state_.needs_join = true;
    }
}

// For a topic that does not exist yet, also schedules another look.
std::size_t ClassicProtocol::partition_count(const std::string& topic) {
    const TopicView* const view = group_.cluster.view().find_topic(topic);
    if (view != nullptr && !view->partitions.empty()) return view->partitions.size();
    group_.limit_metadata_age(slow_retry_interval);
    return 0;
}

// --- rebalance ----------------------------------------------------------------------------------

void ClassicProtocol::join() {
    const GroupConfig& config = group_.config;
    protocol::JoinGroupRequest request{
        .group_id = config.group_id,
        .session_timeout_ms = wire_milliseconds(config.session_timeout),
        .rebalance_timeout_ms = wire_milliseconds(config.poll_interval_max),
        .member_id = state_.member_id,
        .group_instance_id = config.instance_id,
        .protocol_type = "consumer"};
    for (const Assignor assignor : config.assignors) {
        const bool is_sticky = assignor == Assignor::sticky;
        const Subscriber self{.topics = topics_,
                              .claimed = is_sticky ? assigned_ : state_.owned,
                              .generation = is_sticky ? assigned_generation_ : state_.generation};
        request.protocols.push_back(
            {std::string(protocol_name(assignor)), encode_subscription(assignor, self)});
    }
    is_waiting_ = true;
    state_.is_joining = true;
    counts_.clear();
    follow_up_at_ = Instant::never();
    // A rebalance can take longer than this timeout. Repeating a request that names its member is
    // harmless, and reveals a dead coordinator.
    group_.link.send(std::move(request),
                     {.timeout = group_.request_timeout * join_patience_},
                     gate_.wrap([this](const auto& response) { joined(response); }));
}

void ClassicProtocol::joined(const Expected<protocol::JoinGroupResponse, ClientError>& response) {
    // Before version 4, a new member learns its id only when the rebalance ends (KIP-394). Each
    // repetition adds another member, whom the group awaits, so one request must outlast it.
    const bool may_have_left_member = !response && response.error().cause == Cause::timed_out &&
                                      state_.member_id.empty() && !is_id_given_first_ &&
                                      !group_.config.instance_id.has_value();
    if (may_have_left_member) join_patience_ = std::min(join_patience_ * 2, join_patience_max);
    if (response && response->error_code == WireError::none) join_patience_ = 1;
    if (response && response->error_code == WireError::member_id_required) {
        is_id_given_first_ = true;
        join_patience_ = 1;
        state_.member_id = response->member_id;
        return finish({});
    }
    // A cooperative member keeps its partitions while it joins. If the group turns it away, they go
    // to others, and it sends no heartbeat that would reveal this.
    if (response && is_lasting_refusal(response->error_code) && !state_.owned.empty() &&
        state_.standing == Standing::active) {
        state_.standing = Standing::removed;
    }
    if (const auto result = group_.link.check(response); !result) return finish(result);
    // A static member stays in the group when it misses a rebalance, but its partitions can move.
    if (group_.config.instance_id.has_value() && !state_.owned.empty() &&
        response->generation_id > std::int64_t{state_.generation} + 1) {
        return finish(group_.link.check(WireError::illegal_generation));
    }
    state_.member_id = response->member_id;
    state_.generation = response->generation_id;
    const auto assignor = assignor_named(response->protocol_name.value_or(""));
    if (!assignor) return finish(group_.link.check(WireError::inconsistent_group_protocol));
    if (is_returning_leader(*response, group_.config)) return resume_leading(*assignor);
    if (response->leader == state_.member_id) return lead(*response, *assignor);
    sync(*assignor, {});
}

void ClassicProtocol::lead(const protocol::JoinGroupResponse& response, Assignor assignor) {
    std::vector<Subscriber> members;
    for (const auto& listed : response.members) {
        // A member with invalid metadata gets no partitions, and does not stop the others.
        auto decoded = decode_subscription(assignor, listed.metadata);
        Subscriber& member = members.emplace_back(decoded ? std::move(*decoded) : Subscriber{});
        member.member_id = listed.member_id;
        member.instance_id = listed.group_instance_id;
        for (const std::string& topic : member.topics) {
            if (counts_.try_emplace(topic).second) group_.cluster.watch(topic);
        }
    }
    group_.refresh(gate_.wrap(
        [this, assignor, all = std::move(members)](const Expected<void, ClientError>& result) {
            if (!result) return finish(result);
            for (auto& [topic, count] : counts_)
                count = partition_count(topic);
            assign(assignor, all);
        }));
}

// The group keeps the assignment of the former process. Suppose that a topic has grown, and that
// process ended before it noticed. If this one compared later metadata with the present counts, the
// new partitions would stay without an owner. So it asks which ones are assigned. The property
// `groups-converge` checks it.
void ClassicProtocol::resume_leading(Assignor assignor) {
    using Described = Expected<protocol::DescribeGroupsResponse, ClientError>;
    auto described = [this, assignor](const Described& response) {
        if (!response) return finish(Unexpected{response.error()});
        for (const auto& group : response->groups) {
            const auto result = group_.link.check(group.error_code, group.error_message);
            if (!result) return finish(result);
            adopt_counts(group, assignor);
        }
        group_.refresh(gate_.wrap([this, assignor](const Expected<void, ClientError>& result) {
            if (!result) return finish(result);
            sync(assignor, {});
        }));
    };
    // From version 6 on, a group that has just ended is an error. SyncGroup deals with that case.
    group_.link.send(protocol::DescribeGroupsRequest{.groups = {group_.config.group_id}},
                     {.timeout = group_.request_timeout, .version_max = protocol::Version(5)},
                     gate_.wrap(described));
}

void ClassicProtocol::adopt_counts(const protocol::DescribeGroupsResponse::Group& group,
                                   Assignor assignor) {
    for (const auto& member : group.members) {
        const auto subscriber = decode_subscription(assignor, member.member_metadata);
        const auto partitions = decode_assignment(member.member_assignment);
        if (!subscriber || !partitions) continue;
        for (const std::string& topic : subscriber->topics)
            counts_.try_emplace(topic);
        for (const TopicPartition& partition : *partitions)
            ++counts_[partition.topic];
    }
    for (const auto& [topic, count] : counts_)
        group_.cluster.watch(topic);
}

void ClassicProtocol::assign(Assignor assignor, const std::vector<Subscriber>& members) {
    const GroupAssignment assignment = assign_partitions(assignor, members, counts_);
    std::size_t withheld_count = 0;
    for (const auto& [topic, count] : counts_)
        withheld_count += count;
    for (const auto& [member_id, partitions] : assignment)
        withheld_count -= partitions.size();
    // The members that revoke partitions start the second rebalance, unless they are static and
    // restart just now.
    if (withheld_count > 0) follow_up_at_ = group_.now() + group_.config.session_timeout;
    sync(assignor, assignment);
}

void ClassicProtocol::sync(Assignor assignor, const GroupAssignment& assignment) {
    protocol::SyncGroupRequest request{.group_id = group_.config.group_id,
                                       .generation_id = state_.generation,
                                       .member_id = state_.member_id,
                                       .group_instance_id = group_.config.instance_id,
                                       .protocol_type = "consumer",
                                       .protocol_name = std::string(protocol_name(assignor))};
    for (const auto& [member_id, partitions] : assignment)
        request.assignments.push_back({member_id, encode_assignment(partitions)});
    group_.link.send(std::move(request),
                     {.timeout = group_.request_timeout},
                     gate_.wrap([this](const auto& response) { synced(response); }));
}

void ClassicProtocol::synced(const Expected<protocol::SyncGroupResponse, ClientError>& response) {
    if (const auto result = group_.link.check(response); !result) return finish(result);
    auto partitions = decode_assignment(response->assignment);
    if (!partitions) {
        return finish(Unexpected{ClientError{
            .cause = Cause::corrupt,
            .detail = "the assignment from the group's leader: " + partitions.error().text()}});
    }
    // A static member that restarts with other topics receives its old assignment.
    const auto foreign_count = std::erase_if(*partitions, [this](const TopicPartition& partition) {
        return !topics_.contains(partition.topic);
    });
    state_.target = assigned_ = std::move(*partitions);
    assigned_generation_ = state_.generation;
    state_.needs_join = foreign_count > 0 || !std::ranges::includes(state_.target, state_.owned);
    if (foreign_count > 0) not_before_ = group_.now() + slow_retry_interval;
    heartbeat_at_ = group_.now() + group_.config.heartbeat_interval;
    group_.link.confirm();
    finish({});
}

// --- session ------------------------------------------------------------------------------------

void ClassicProtocol::heartbeat() {
    is_waiting_ = true;
    group_.link.send(
        protocol::HeartbeatRequest{.group_id = group_.config.group_id,
                                   .generation_id = state_.generation,
                                   .member_id = state_.member_id,
                                   .group_instance_id = group_.config.instance_id},
        {.timeout = group_.short_timeout()},
        gate_.wrap([this](const Expected<protocol::HeartbeatResponse, ClientError>& response) {
            const auto result = group_.link.check(response);
            if (result) group_.link.confirm();
            if (result || result.error().code == WireError::rebalance_in_progress)
                heartbeat_at_ = group_.now() + group_.config.heartbeat_interval;
            finish(result);
        }));
}

void ClassicProtocol::leave() {
    if (state_.member_id.empty() || group_.config.instance_id.has_value()) {
        not_before_ = group_.finish_leaving({});
        return;
    }
    is_waiting_ = true;
    is_id_unknown_ = true;
    protocol::LeaveGroupRequest request{.group_id = group_.config.group_id,
                                        .member_id = state_.member_id};
    request.members.push_back({.member_id = state_.member_id});
    group_.link.send(
        std::move(request),
        {.timeout = group_.short_timeout()},
        gate_.wrap([this](const Expected<protocol::LeaveGroupResponse, ClientError>& response) {
            not_before_ = group_.finish_leaving(group_.link.check(response));
            finish({});
        }));
}

}  // namespace glasslog::client
