#pragma once

// Consumer groups, share groups and streams groups. kind.hpp explains the declarations.

#include "core/trace/kinds/kind.hpp"

namespace glasslog::trace {

enum class GroupProtocol : std::uint8_t { classic, consumer, share, streams };

constexpr auto spellings(GroupProtocol) {
    return std::array{"classic", "consumer", "share", "streams"};
}

// These are Kafka's states of groups, for all protocols.
enum class GroupState : std::uint8_t {
    empty,
    preparing_rebalance,
    completing_rebalance,
    assigning,
    reconciling,
    not_ready,
    stable,
    dead
};

constexpr auto spellings(GroupState) {
    return std::array{"Empty",
                      "PreparingRebalance",
                      "CompletingRebalance",
                      "Assigning",
                      "Reconciling",
                      "NotReady",
                      "Stable",
                      "Dead"};
}

// The order is that of the numbers in __share_group_state.
enum class ShareState : std::uint8_t { available, acquired, acknowledged, archiving, archived };

constexpr auto spellings(ShareState) {
    return std::array{tr_later("available"),
                      tr_later("acquired"),
                      tr_later("acknowledged"),
                      tr_later("archiving"),
                      tr_later("archived")};
}

enum class AssignmentChange : std::uint8_t { assigned, revoked, lost, standby };

constexpr auto spellings(AssignmentChange) {
    return std::array{tr_later("assigned"),
                      tr_later("revoked"),
                      tr_later("lost"),
                      tr_later("standby")};
}

enum class WorkStep : std::uint8_t {
    received,
    processed,
    accepted,
    released,
    rejected,
    unconfirmed
};

constexpr auto spellings(WorkStep) {
    return std::array{tr_later("received"),
                      tr_later("processed"),
                      tr_later("accepted"),
                      tr_later("released"),
                      tr_later("rejected"),
                      tr_later("unconfirmed")};
}

// This follows the name of a standby task in MemberAssigned::partitions.
inline constexpr std::string_view standby_suffix = " (standby)";

}  // namespace glasslog::trace

namespace glasslog::trace::kinds {

struct GroupChanged {
    static constexpr KindFacts kind{200, "group_changed", Level::state};
    static constexpr auto about =
        "A group has a new state or generation. A deleted group is `Dead`. In protocols other "
        "than `classic`, `generation` is the group epoch.";

    std::string group;
    Word<GroupProtocol> protocol;
    Word<GroupState> state;
    std::int32_t generation = 0;
    std::int32_t members = 0;
    std::string reason;

    Sentence sentence() const {
        return Sentence::plural(
            "group {group} is {state}, generation {generation}, {members} member",
            "group {group} is {state}, generation {generation}, {members} members",
            members);
    }

    static void walk(auto& self, auto& w) {
        w.field("group", self.group);
        w.field("protocol", self.protocol);
        w.field("state", self.state);
        w.field("generation", self.generation);
        w.field("members", self.members);
        w.field("reason", self.reason);
    }
};

struct GroupLoaded {
    static constexpr KindFacts kind{201, "group_loaded", Level::state};
    static constexpr auto about =
        "The node has become the coordinator of a group. The events that follow describe the "
        "group as the log has it, and replace what was reported before.";

    std::string group;

    Sentence sentence() const { return tr_later("becomes the coordinator of group {group}"); }

    static void walk(auto& self, auto& w) { w.field("group", self.group); }
};

struct MemberJoined {
    static constexpr KindFacts kind{202, "member_joined", Level::state};
    static constexpr auto about = "A member has joined. `client` is its client id.";

    std::string group;
    std::string member;
    std::string client;

    Sentence sentence() const { return tr_later("{client} joins group {group} as {member}"); }

    static void walk(auto& self, auto& w) {
        w.field("group", self.group);
        w.field("member", self.member);
        w.field("client", self.client);
    }
};

struct MemberAssigned {
    static constexpr KindFacts kind{203, "member_assigned", Level::state};
    static constexpr auto about =
        "These are all partitions of a member. In protocols other than `classic`, `generation` "
        "is the member epoch. A task of a streams group has the name of its first input, as in "
        "`orders-0,orders-1 (standby)`.";

    std::string group;
    std::string member;
    std::int32_t generation = 0;
    PartitionList partitions;

    Sentence sentence() const {
        return tr_later("group {group} assigns [{partitions}] to {member}");
    }

    static void walk(auto& self, auto& w) {
        w.field("group", self.group);
        w.field("member", self.member);
        w.field("generation", self.generation);
        w.field("partitions", self.partitions);
    }
};

struct MemberRemoved {
    static constexpr KindFacts kind{204, "member_removed", Level::state};
    static constexpr auto about = "A member has left, or was expelled.";

    std::string group;
    std::string member;
    std::string reason;

    Sentence sentence() const { return tr_later("group {group} removes {member}: {reason}"); }

    static void walk(auto& self, auto& w) {
        w.field("group", self.group);
        w.field("member", self.member);
        w.field("reason", self.reason);
    }
};

struct OffsetCommitted {
    static constexpr KindFacts kind{205, "offset_committed", Level::state};
    static constexpr auto about =
        "The coordinator has appended a commit, which a fail-over can still lose. `member` is "
        "empty for an admin client and after `group_loaded`. `offset` is -1 if it was deleted.";

    std::string group;
    std::string member;
    std::int32_t generation = 0;
    std::string topic;
    PartitionIndex partition;
    Offset offset;

    Sentence sentence() const {
        return tr_later("{topic}-{partition} group {group} commits offset {offset}");
    }

    static void walk(auto& self, auto& w) {
        w.field("group", self.group);
        w.field("member", self.member);
        w.field("generation", self.generation);
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("offset", self.offset);
    }
};

struct CommitRefused {
    static constexpr KindFacts kind{206, "commit_refused", Level::state};
    static constexpr auto about =
        "The coordinator has rejected a commit with Kafka's error code `error`. `generation` is "
        "that of the request.";

    std::string group;
    std::string member;
    std::int32_t generation = 0;
    std::int16_t error = 0;

    Sentence sentence() const {
        return tr_later("group {group} refuses a commit of {member}, error {error}");
    }

    static void walk(auto& self, auto& w) {
        w.field("group", self.group);
        w.field("member", self.member);
        w.field("generation", self.generation);
        w.field("error", self.error);
    }
};

struct ShareLoaded {
    static constexpr KindFacts kind{207, "share_loaded", Level::state};
    static constexpr auto about =
        "The leader of a partition has read its state for a share group. The events that follow "
        "replace all earlier ones.";

    std::string group;
    std::string topic;
    PartitionIndex partition;
    LeaderEpoch leader_epoch;
    Offset start;

    Sentence sentence() const {
        return tr_later("{topic}-{partition} share group {group} starts at {start}");
    }

    static void walk(auto& self, auto& w) {
        w.field("group", self.group);
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("leader_epoch", self.leader_epoch);
        w.field("start", self.start);
    }
};

struct ShareChanged {
    static constexpr KindFacts kind{208, "share_changed", Level::state};
    static constexpr auto about =
        "The records from `first` to `last`, inclusive, have a new state in a share group. "
        "`member` has acquired or acknowledged them, and holds acquired records for `lock_ms`. "
        "`start` is the start offset after the change.";

    std::string group;
    std::string topic;
    PartitionIndex partition;
    Offset first;
    Offset last;
    Word<ShareState> state;
    std::int16_t deliveries = 0;
    std::string member;
    std::int64_t lock_ms = 0;
    Offset start;

    Sentence sentence() const {
        return tr_later(
            "{topic}-{partition} records {first} to {last} are {state}, deliveries: {deliveries}");
    }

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

struct PartitionsChanged {
    static constexpr KindFacts kind{220, "partitions_changed", Level::state};
    static constexpr auto about =
        "The rebalance listener of an application was called with the `partitions` that change. "
        "`member` is the id that its consumer has at this moment. With `standby`, a member of a "
        "streams group reports the inputs of all its standby tasks.";

    std::string group;
    std::string member;
    Word<AssignmentChange> change;
    PartitionList partitions;

    Sentence sentence() const { return tr_later("partitions {change}: [{partitions}]"); }

    static void walk(auto& self, auto& w) {
        w.field("group", self.group);
        w.field("member", self.member);
        w.field("change", self.change);
        w.field("partitions", self.partitions);
    }
};

struct ReadingResumed {
    static constexpr KindFacts kind{221, "reading_resumed", Level::state};
    static constexpr auto about =
        "This is the first record that a poll has returned since the partition was assigned.";

    std::string group;
    std::string topic;
    PartitionIndex partition;
    Offset offset;

    Sentence sentence() const { return tr_later("{topic}-{partition} reading begins at {offset}"); }

    static void walk(auto& self, auto& w) {
        w.field("group", self.group);
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("offset", self.offset);
    }
};

struct RecordProcessed {
    static constexpr KindFacts kind{222, "record_processed", Level::state};
    static constexpr auto about = "An application has completed its work on a record.";

    std::string group;
    std::string topic;
    PartitionIndex partition;
    Offset offset;

    Sentence sentence() const { return tr_later("{topic}-{partition} record {offset} processed"); }

    static void walk(auto& self, auto& w) {
        w.field("group", self.group);
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("offset", self.offset);
    }
};

struct CommitAnswered {
    static constexpr KindFacts kind{223, "commit_answered", Level::state};
    static constexpr auto about =
        "An application has the result of its commit. `error` is 0, Kafka's error code, or -1 if "
        "there was no response.";

    std::string group;
    std::string topic;
    PartitionIndex partition;
    Offset offset;
    std::int16_t error = 0;

    Sentence sentence() const {
        return tr_later("{topic}-{partition} commit of offset {offset} ends, error {error}");
    }

    static void walk(auto& self, auto& w) {
        w.field("group", self.group);
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("offset", self.offset);
        w.field("error", self.error);
    }
};

struct WorkReported {
    static constexpr KindFacts kind{224, "work_reported", Level::state};
    static constexpr auto about =
        "A member of a share group has `received` or `processed` a record, or the leader has "
        "confirmed that it is `accepted`, `released` or `rejected`. If the acknowledgement "
        "fails, the record is `unconfirmed`.";

    std::string group;
    std::string topic;
    PartitionIndex partition;
    Offset offset;
    Word<WorkStep> what;
    std::int16_t deliveries = 0;

    Sentence sentence() const { return tr_later("{topic}-{partition} record {offset}: {what}"); }

    static void walk(auto& self, auto& w) {
        w.field("group", self.group);
        w.field("topic", self.topic);
        w.field("partition", self.partition);
        w.field("offset", self.offset);
        w.field("what", self.what);
        w.field("deliveries", self.deliveries);
    }
};

struct GroupKinds : KindList<GroupChanged,
                             GroupLoaded,
                             MemberJoined,
                             MemberAssigned,
                             MemberRemoved,
                             OffsetCommitted,
                             CommitRefused,
                             ShareLoaded,
                             ShareChanged,
                             PartitionsChanged,
                             ReadingResumed,
                             RecordProcessed,
                             CommitAnswered,
                             WorkReported> {
    static constexpr auto title = "Groups";
    static constexpr auto about =
        "Brokers emit the kinds below 220, and simulated applications the others.";
};

}  // namespace glasslog::trace::kinds
