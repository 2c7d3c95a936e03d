#pragma once

// Committed offsets in __consumer_offsets. The key of a log record is an int16 type (`key` below),
// then the fields of a Key; its value is an int16 version, then the fields of a Value. A null value
// deletes the key. Timestamps: milliseconds since 1970 UTC.

#include "core/protocol/codec/walk.hpp"

namespace glasslog::protocol {

// Early versions of Kafka wrote this key, which has the fields of OffsetCommitKey.
struct LegacyOffsetCommitKey {
    static constexpr std::string_view message_name = "LegacyOffsetCommitKey";
    static constexpr MessageKind kind = MessageKind::data;
    static constexpr std::int16_t key = 0;
    static constexpr VersionRange versions{0, 0};
    static constexpr Version flexible_from = never_flexible;

    std::string group;
    std::string topic;
    PartitionIndex partition;

    static void walk(auto& self, auto& w) {
        w.field("group", self.group);
        w.field("topic", self.topic);
        w.field("partition", self.partition);
    }

    friend bool operator==(const LegacyOffsetCommitKey&, const LegacyOffsetCommitKey&) = default;
};

// This has the fields of version 0 of OffsetCommitValue.
struct LegacyOffsetCommitValue {
    static constexpr std::string_view message_name = "LegacyOffsetCommitValue";
    static constexpr MessageKind kind = MessageKind::data;
    static constexpr std::int16_t key = 0;
    static constexpr VersionRange versions{0, 0};
    static constexpr Version flexible_from = never_flexible;

    Offset offset;
    std::string metadata;
    std::int64_t commit_timestamp = 0;

    static void walk(auto& self, auto& w) {
        w.field("offset", self.offset);
        w.field("metadata", self.metadata);
        w.field("commit_timestamp", self.commit_timestamp);
    }

    friend bool operator==(const LegacyOffsetCommitValue&,
                           const LegacyOffsetCommitValue&) = default;
};

// One partition that a group reads.
struct OffsetCommitKey {
    static constexpr std::string_view message_name = "OffsetCommitKey";
    static constexpr MessageKind kind = MessageKind::data;
    static constexpr std::int16_t key = 1;
    static constexpr VersionRange versions{0, 0};
    static constexpr Version flexible_from = never_flexible;

    std::string group;
    std::string topic;
    PartitionIndex partition;

    static void walk(auto& self, auto& w) {
        w.field("group", self.group);
        w.field("topic", self.topic);
        w.field("partition", self.partition);
    }

    friend bool operator==(const OffsetCommitKey&, const OffsetCommitKey&) = default;
};

// offset: the next record to read. Version 1 is for commits with a retention time of their own.
struct OffsetCommitValue {
    static constexpr std::string_view message_name = "OffsetCommitValue";
    static constexpr MessageKind kind = MessageKind::data;
    static constexpr std::int16_t key = 1;
    static constexpr VersionRange versions{0, 4};
    static constexpr Version flexible_from{4};

    Offset offset;
    LeaderEpoch leader_epoch{-1};
    std::string metadata;
    std::int64_t commit_timestamp = 0;
    std::int64_t expire_timestamp = -1;
    Uuid topic_id;

    static void walk(auto& self, auto& w) {
        w.field("offset", self.offset);
        w.field("leader_epoch", self.leader_epoch, since(3));
        w.field("metadata", self.metadata);
        w.field("commit_timestamp", self.commit_timestamp);
        w.field("expire_timestamp", self.expire_timestamp, since(1) | until(1));
        w.field("topic_id", self.topic_id, tagged(0) | since(4));
    }

    friend bool operator==(const OffsetCommitValue&, const OffsetCommitValue&) = default;
};

}  // namespace glasslog::protocol
