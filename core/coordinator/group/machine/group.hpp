#pragma once

// Group: the state of one group at its coordinator. Consumer, share and streams groups are in
// `stored`. A classic group is in `classic`, and only the result of each rebalance is stored. A
// group that has only offsets is an empty classic group.

#include "core/base/deadlines.hpp"
#include "core/coordinator/group/machine/stored_group.hpp"
#include "core/coordinator/group/machine/topology.hpp"

#include <set>
#include <string_view>

namespace glasslog::coordinator {

// Identifies a request, whose reply can come in a later step.
using Token = Strong<struct GroupTokenTag, std::uint64_t>;

// The protocol type of consumers. Kafka Connect and others use classic groups with their own types.
inline constexpr std::string_view consumer_protocol_type = "consumer";

// classic_rebalance.cpp shows the transitions.
enum class ClassicState : std::uint8_t { empty, preparing_rebalance, completing_rebalance, stable };

// The assignors of a member with its metadata for each, the preferred one first. No name repeats.
using Protocols = std::vector<protocol::ClassicMemberMetadata::Protocol>;

struct ClassicMember {
    std::optional<std::string> instance_id;  // is set for a static member (KIP-345)
    std::string client_id;
    std::string client_host;
    Duration session_timeout;
    Duration rebalance_timeout;
    Protocols protocols;
    Bytes assignment;     // from the last stable generation
    bool is_new = false;  // has not been in a generation yet

    // Returns no bytes if the member does not support this protocol.
    Bytes metadata_for(const std::optional<std::string>& name) const;
};

// The first rebalance waits while more members arrive, but not beyond `limit` (KIP-134).
struct InitialDelay {
    Instant limit;
    bool has_grown = false;
};

struct ClassicGroup {
    ClassicState state = ClassicState::empty;
    std::int32_t generation = 0;
    std::string protocol_type;
    std::optional<std::string> protocol_name;
    std::string leader;
    std::map<std::string, ClassicMember> members;
    std::set<std::string> pending;         // ids from MEMBER_ID_REQUIRED that have not joined yet
    std::map<std::string, Token> joining;  // members that wait for the response to JoinGroup
    std::map<std::string, Token> syncing;  // members that wait for the response to SyncGroup
    std::set<std::string> unsynced;        // have not sent SyncGroup in this generation
    std::optional<InitialDelay> initial_delay;

    // The functions below keep these three up to date.
    std::map<std::string, std::string> static_members;  // the member id of each instance id
    NameCounts supporters;                              // how many members support each protocol
    std::int64_t memory_bytes = 0;                      // an estimate

    void insert(const std::string& id, ClassicMember member);
    ClassicMember extract(const std::string& id);
    void add_pending(const std::string& id);

    // Returns false if the id is not pending.
    bool remove_pending(const std::string& id);

    // Returns the longest timeout of any member.
    Duration rebalance_timeout() const;

    // Each member votes for the first of its protocols that all members support.
    std::optional<std::string> elect_protocol() const;
};

enum class TimerKind : std::uint8_t {
    session,         // a member or pending id must send its next heartbeat
    rebalance,       // a member of a consumer or streams group must revoke, join or sync
    join,            // all members of a classic group must have sent JoinGroup
    sync,            // all members of a classic group must have sent SyncGroup
    retention,       // the group is searched for expired offsets
    deleted_topics,  // the group is searched for offsets of deleted topics
};

struct TimerKey {
    TimerKind kind = TimerKind::session;
    std::string member = {};

    friend auto operator<=>(const TimerKey&, const TimerKey&) = default;
};

// A group as ListGroups and traces show it, with Kafka's names.
struct GroupSummary {
    std::string_view type;
    std::string_view state;
    std::int32_t generation = 0;
    std::size_t member_count = 0;

    friend bool operator==(const GroupSummary&, const GroupSummary&) = default;
};

enum class GroupType : std::uint8_t { classic, consumer, share, streams };

// What the coordinator of a share group has only in memory.
struct ShareGroup {
    Instant work_at;      // the earliest time for the next ShareWork
    Instant busy_until;   // a handler has ShareWork, which other work must not overtake
    Instant hurry_until;  // members send heartbeats more often while they wait for new partitions
};

// The states of a member of a streams group in the log.
inline constexpr std::int8_t streams_member_stable = 1;
inline constexpr std::int8_t streams_member_revoking = 2;
inline constexpr std::int8_t streams_member_waiting = 3;

// How far a member has restored the state of its tasks, and how long their changelogs are.
struct TaskOffsets {
    std::vector<protocol::StreamsTaskOffset> positions;
    std::vector<protocol::StreamsTaskOffset> ends;
};

// What the coordinator of a streams group has only in memory.
struct StreamsGroup {
    ResolvedTopology topology;                        // for Group::topics_version
    Instant assign_at;                                // the end of the initial delay
    std::optional<std::int32_t> endpoints_epoch;      // nullopt after a change
    std::optional<std::string> shutdown_by;           // the member that has asked all to end
    std::map<std::string, TaskOffsets> task_offsets;  // by member
    Bytes description;              // a protocol::StreamsGroupTopologyDescriptionUpdateRequest
    Instant ask_description_at;     // the earliest time to ask a member for it
    std::int64_t memory_bytes = 0;  // an estimate for task_offsets and description
};

// Whose ACLs decide which topics the regular expression of a member matches.
struct Viewer {
    std::string principal;
    std::string host;

    friend auto operator<=>(const Viewer&, const Viewer&) = default;
};

// The connections with the last accepted and the last refused heartbeat of a member. Each is known
// by its Client::connected_at.
struct MemberConnections {
    Instant used = {};
    Instant refused = Instant::never();
    Instant refused_at = {};
};

struct Group {
    StoredGroup stored;
    ClassicGroup classic;  // empty in a group of another type
    ShareGroup share;
    StreamsGroup streams;
    Deadlines<TimerKey> timers;
    WallTime changed_at;                          // when the classic state last changed
    std::optional<Instant> assigned_at;           // when this coordinator last computed a target
    std::optional<std::uint64_t> topics_version;  // with which the subscriptions were resolved
    GroupSummary reported;                        // as the last trace event has shown it
    std::string tenant;                           // who pays; empty from a load until it grows

    // By member id, if there are ACLs. The log has no principals, so a member that was loaded from
    // it is missing until its next heartbeat.
    std::map<std::string, Viewer> viewers;

    std::map<std::string, MemberConnections> connections;  // by member id
    Instant loaded_at;  // zero if this coordinator has created the group

    bool is_consumer_group() const { return stored.epoch.has_value(); }

    GroupType type() const;
    bool has_members() const;

    bool is_blank() const { return memory_bytes() == 0; }

    std::int64_t memory_bytes() const { return stored.memory_bytes + classic.memory_bytes; }

    // Takes time proportional to the members of a consumer group.
    GroupSummary summary() const;
};

}  // namespace glasslog::coordinator
