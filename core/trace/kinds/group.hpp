#pragma once

// Consumer groups. Coordinators emit the kinds from 200 on, and simulated applications those from
// 220 on.

#include "core/base/ids.hpp"
#include "core/trace/kinds/kind.hpp"

#include <cstdint>
#include <string>

namespace glasslog::trace::kinds {

// protocol: "classic", "consumer", "share" or "streams". state: Kafka's name; "Dead" when the group
// is deleted. generation: in the consumer protocol, the group epoch.
struct GroupChanged {
    static constexpr KindFacts kind{200, "group_changed", Level::state};

    std::string group;
    std::string protocol;
    std::string state;
    std::int32_t generation = 0;
    std::int32_t members = 0;
    std::string reason;

    static void walk(auto& self, auto& w) {
        w.field("group", self.group);
        w.field("protocol", self.protocol);
        w.field("state", self.state);
        w.field("generation", self.generation);
        w.field("members", self.members);
        w.field("reason", self.reason);
    }
};

// This node has become the coordinator. The events that follow describe the group, its members and
// its offsets as the log has them, and replace what was reported before.
struct GroupLoaded {
    static constexpr KindFacts kind{201, "group_loaded", Level::state};

    std::string group;

    static void walk(auto& self, auto& w) { w.field("group", self.group); }
};

// client: its client id.
struct MemberJoined {
    static constexpr KindFacts kind{202, "member_joined", Level::state};

    std::string group;
    std::string member;
    std::string client;

    static void walk(auto& self, auto& w) {
        w.field("group", self.group);
        w.field("member", self.member);
        w.field("client", self.client);
    }
};

// All partitions of a member: "orders-0,orders-1". generation: in the consumer protocol, the member
// epoch. A task of a streams group has the name of its first input: "orders-0,orders-1 (standby)".
struct MemberAssigned {
    static constexpr KindFacts kind{203, "member_assigned", Level::state};

    std::string group;
    std::string member;
    std::int32_t generation = 0;
    std::string partitions;

    static void walk(auto& self, auto& w) {
        w.field("group", self.group);
        w.field("member", self.member);
        w.field("generation", self.generation);
        w.field("partitions", self.partitions);
    }
};

// The member has left, or was expelled.
struct MemberRemoved {
    static constexpr KindFacts kind{204, "member_removed", Level::state};

    std::string group;
    std::string member;
    std::string reason;

    static void walk(auto& self, auto& w) {
        w.field("group", self.group);
        w.field("member", self.member);
        w.field("reason", self.reason);
    }
};

// Emitted at the append, so a fail-over can still lose the commit. member: empty after
// group_loaded, and for an admin client. offset: -1 if it was deleted.
struct OffsetCommitted {
    static constexpr KindFacts kind{205, "offset_committed", Level::state};

    std::string group;
    std::string member;
    std::int32_t generation = 0;
    std::string topic;
    PartitionIndex partition;
    Offset offset;

    static void walk(auto& self, auto& w) {
        w.field("group", self.group);
        w.field("member", self.member);
        w.field("generation", self.generation);
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("offset", self.offset);
    }
};

// generation: of the request. error: a WireError.
struct CommitRefused {
    static constexpr KindFacts kind{206, "commit_refused", Level::state};

    std::string group;
    std::string member;
    std::int32_t generation = 0;
    std::int16_t error = 0;

    static void walk(auto& self, auto& w) {
        w.field("group", self.group);
        w.field("member", self.member);
        w.field("generation", self.generation);
        w.field("error", self.error);
    }
};

// The leader of a partition has read its state for a share group. The events that follow replace
// all earlier ones.
struct ShareLoaded {
    static constexpr KindFacts kind{207, "share_loaded", Level::state};

    std::string group;
    std::string topic;
    PartitionIndex partition;
    LeaderEpoch leader_epoch;
    Offset start;

    static void walk(auto& self, auto& w) {
        w.field("group", self.group);
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("leader_epoch", self.leader_epoch);
        w.field("start", self.start);
    }
};

// The records [first, last] have a new state: "available", "acquired", "acknowledged",
// "archiving" or "archived". member: that has acquired or acknowledged them; may be empty. lock_ms:
// of acquired records. start: the start offset after the step.
struct ShareChanged {
    static constexpr KindFacts kind{208, "share_changed", Level::state};

    std::string group;
    std::string topic;
    PartitionIndex partition;
    Offset first;
    Offset last;
    std::string state;
    std::int16_t deliveries = 0;
    std::string member;
    std::int64_t lock_ms = 0;
    Offset start;

    static void walk(auto& self, auto& w) {
        w.field("group", self.group);
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("first", self.first);
        w.field("last", self.last);
        w.field("state", self.state);
        w.field("deliveries", self.deliveries);
        w.field("member", self.member);
        w.field("lock_ms", self.lock_ms);
        w.field("start", self.start);
    }
};

// The rebalance listener was called. change: "assigned", "revoked" or "lost". partitions: only
// those that change. member: the id that the consumer has at this moment. A member of a streams
// group also reports "standby", with the inputs of all its standby tasks.
struct PartitionsChanged {
    static constexpr KindFacts kind{220, "partitions_changed", Level::state};

    std::string group;
    std::string member;
    std::string change;
    std::string partitions;

    static void walk(auto& self, auto& w) {
        w.field("group", self.group);
        w.field("member", self.member);
        w.field("change", self.change);
        w.field("partitions", self.partitions);
    }
};

// The first record that a poll returned after the partition was assigned.
struct ReadingResumed {
    static constexpr KindFacts kind{221, "reading_resumed", Level::state};

    std::string group;
    std::string topic;
    PartitionIndex partition;
    Offset offset;

    static void walk(auto& self, auto& w) {
        w.field("group", self.group);
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("offset", self.offset);
    }
};

// The application has completed its work on a record.
struct RecordProcessed {
    static constexpr KindFacts kind{222, "record_processed", Level::state};

    std::string group;
    std::string topic;
    PartitionIndex partition;
    Offset offset;

    static void walk(auto& self, auto& w) {
        w.field("group", self.group);
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("offset", self.offset);
    }
};

// The result of a commit. error: 0, a WireError, or -1 if there was no response.
struct CommitAnswered {
    static constexpr KindFacts kind{223, "commit_answered", Level::state};

    std::string group;
    std::string topic;
    PartitionIndex partition;
    Offset offset;
    std::int16_t error = 0;

    static void walk(auto& self, auto& w) {
        w.field("group", self.group);
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("offset", self.offset);
        w.field("error", self.error);
    }
};

}  // namespace glasslog::trace::kinds
