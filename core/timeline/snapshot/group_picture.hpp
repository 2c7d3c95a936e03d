#pragma once

// A consumer group in a snapshot, as its coordinator reports it. Partitions are named by their
// text, "orders-0".

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/trace/kinds/group.hpp"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::trace {

// Groups beyond this number are not in a snapshot.
inline constexpr std::size_t pictured_groups_max = 256;

// The maximum number of removed members of a group in a snapshot. The oldest are dropped.
inline constexpr std::size_t removed_members_max = 16;

// A current member. client: its client id.
struct MemberPicture {
    std::string client;
    std::vector<std::string> partitions;

    friend bool operator==(const MemberPicture&, const MemberPicture&) = default;
};

// A member that has left, or was expelled.
struct RemovalPicture {
    std::string member;
    std::string client;

    friend bool operator==(const RemovalPicture&, const RemovalPicture&) = default;
};

// A commit that the coordinator refused. error: a WireError.
struct RefusalPicture {
    std::string client;
    std::int16_t error = 0;

    friend bool operator==(const RefusalPicture&, const RefusalPicture&) = default;
};

// The records that the applications of a group have processed. Only simulated ones report them.
struct ProcessingPicture {
    std::map<std::string, Offset> upto;  // exclusive
    std::int64_t count = 0;
    std::int64_t repeated = 0;  // processed below `upto`
    std::int64_t skipped = 0;   // passed over by `upto`

    friend bool operator==(const ProcessingPicture&, const ProcessingPicture&) = default;
};

// A record in a share group. state: as in share_changed. member, lock_end: of an acquired one.
struct QueuedPicture {
    Word<ShareState> state;
    std::int16_t deliveries = 0;
    std::string member;
    Instant lock_end;

    friend bool operator==(const QueuedPicture&, const QueuedPicture&) = default;
};

// A queue has the delivered records from so many before its start to so many after it.
inline constexpr std::int64_t queued_before_count = 8;
inline constexpr std::int64_t queued_after_count = 32;

// One partition of a share group, as its latest leader has it.
struct QueuePicture {
    NodeId leader = no_node;
    LeaderEpoch leader_epoch = no_leader_epoch;
    Offset first = no_offset;  // the start when the group began
    Offset start = no_offset;
    std::map<Offset, QueuedPicture> records;

    friend bool operator==(const QueuePicture&, const QueuePicture&) = default;
};

// `protocol` and `state` are those of the last group_changed, or empty if the trace began after it.
struct GroupPicture {
    NodeId coordinator = no_node;
    std::set<NodeId> former_coordinators;
    Word<GroupProtocol> protocol;
    Word<GroupState> state;
    std::int32_t generation = 0;
    std::map<std::string, MemberPicture> members;  // by member id
    std::deque<RemovalPicture> removed;
    std::map<std::string, Offset> committed;
    std::optional<RefusalPicture> refusal;  // the last one
    ProcessingPicture processing;
    std::map<std::string, QueuePicture> queues;  // a share group's, by partition

    friend bool operator==(const GroupPicture&, const GroupPicture&) = default;
};

}  // namespace glasslog::trace
