#pragma once

// A member's side of the classic group protocol: JoinGroup, SyncGroup, Heartbeat and LeaveGroup,
// one request at a time. Sources: KIP-62, 345, 394, 429, 814.

#include "core/client/group/assignors.hpp"
#include "core/client/group/membership.hpp"
#include "core/protocol/messages/groups/describe_groups.hpp"
#include "core/protocol/messages/groups/join_group.hpp"
#include "core/protocol/messages/groups/sync_group.hpp"

#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace glasslog::client {

class ClassicProtocol {
public:
    explicit ClassicProtocol(Membership& membership);

    void advance(Joining joining);

    // Stops waiting for a rebalance, so that the connection is free for commits and LeaveGroup.
    void cancel_join();

    // Prepares the next join of a removed member.
    void reset();

private:
    void notice_metadata();
    void join();
    void joined(const Expected<protocol::JoinGroupResponse, ClientError>& response);
    void lead(const protocol::JoinGroupResponse& response, Assignor assignor);
    void resume_leading(Assignor assignor);
    void adopt_counts(const protocol::DescribeGroupsResponse::Group& group, Assignor assignor);
    void assign(Assignor assignor, const std::vector<Subscriber>& members);
    void sync(Assignor assignor, const GroupAssignment& assignment);
    void synced(const Expected<protocol::SyncGroupResponse, ClientError>& response);
    void heartbeat();
    void leave();
    void finish(const Expected<void, ClientError>& result);
    std::size_t partition_count(const std::string& topic);

    Membership& group_;
    MemberState& state_;
    bool is_cooperative_;
    bool is_waiting_ = false;  // a request is in flight
    bool is_id_unknown_ = false;
    bool is_id_given_first_ = false;  // a coordinator has answered MEMBER_ID_REQUIRED
    std::int64_t join_patience_ = 1;  // JoinGroup waits for this many request timeouts
    Instant not_before_;
    Instant heartbeat_at_ = Instant::never();
    std::uint64_t metadata_version_ = 0;
    std::set<std::string> topics_;

    // The last response to SyncGroup, which sticky assignors try to keep.
    PartitionSet assigned_;
    std::int32_t assigned_generation_ = -1;

    // These are set only on the leader of the group.
    PartitionCounts counts_;  // the counts that the assignment is based on
    Instant follow_up_at_ = Instant::never();

    runtime::Gate gate_;
};

}  // namespace glasslog::client
