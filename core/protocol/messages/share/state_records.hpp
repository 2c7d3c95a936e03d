#pragma once

// Delivery state in __share_group_state (KIP-932). The layout of keys and values:
// offset_records.hpp.

#include "core/protocol/codec/walk.hpp"

namespace glasslog::protocol {

// One partition that a share group reads.
struct ShareSnapshotKey {
    static constexpr std::string_view message_name = "ShareSnapshotKey";
    static constexpr MessageKind kind = MessageKind::data;
    static constexpr std::int16_t key = 0;
    static constexpr VersionRange versions{0, 0};
    static constexpr Version flexible_from = never_flexible;

    std::string group_id;
    Uuid topic_id;
    PartitionIndex partition;

    static void walk(auto& self, auto& w) {
        w.field("group_id", self.group_id);
        w.field("topic_id", self.topic_id);
        w.field("partition", self.partition);
    }

    friend bool operator==(const ShareSnapshotKey&, const ShareSnapshotKey&) = default;
};

// Its whole state, which replaces all earlier records.
struct ShareSnapshotValue {
    static constexpr std::string_view message_name = "ShareSnapshotValue";
    static constexpr MessageKind kind = MessageKind::data;
    static constexpr std::int16_t key = 0;
    static constexpr VersionRange versions{0, 0};
    static constexpr Version flexible_from{0};

    struct StateBatch {
        Offset first_offset;
        Offset last_offset;
        std::int8_t delivery_state = 0;
        std::int16_t delivery_count = 0;

        static void walk(auto& self, auto& w) {
            w.field("first_offset", self.first_offset);
            w.field("last_offset", self.last_offset);
            w.field("delivery_state", self.delivery_state);
            w.field("delivery_count", self.delivery_count);
        }

        friend bool operator==(const StateBatch&, const StateBatch&) = default;
    };

    std::int32_t snapshot_epoch = 0;
    std::int32_t state_epoch = 0;
    LeaderEpoch leader_epoch;
    Offset start_offset;
    std::int32_t delivery_complete_count = -1;
    std::int64_t create_timestamp = 0;
    std::int64_t write_timestamp = 0;
    std::vector<StateBatch> state_batches;

    static void walk(auto& self, auto& w) {
        w.field("snapshot_epoch", self.snapshot_epoch);
        w.field("state_epoch", self.state_epoch);
        w.field("leader_epoch", self.leader_epoch);
        w.field("start_offset", self.start_offset);
        w.field("delivery_complete_count", self.delivery_complete_count, tagged(0, -1));
        w.field("create_timestamp", self.create_timestamp);
        w.field("write_timestamp", self.write_timestamp);
        w.array("state_batches", self.state_batches);
    }

    friend bool operator==(const ShareSnapshotValue&, const ShareSnapshotValue&) = default;
};

// This key has the same fields as that of the snapshot.
struct ShareUpdateKey {
    static constexpr std::string_view message_name = "ShareUpdateKey";
    static constexpr MessageKind kind = MessageKind::data;
    static constexpr std::int16_t key = 1;
    static constexpr VersionRange versions{0, 0};
    static constexpr Version flexible_from = never_flexible;

    std::string group_id;
    Uuid topic_id;
    PartitionIndex partition;

    static void walk(auto& self, auto& w) {
        w.field("group_id", self.group_id);
        w.field("topic_id", self.topic_id);
        w.field("partition", self.partition);
    }

    friend bool operator==(const ShareUpdateKey&, const ShareUpdateKey&) = default;
};

// A change to the snapshot with this epoch.
struct ShareUpdateValue {
    static constexpr std::string_view message_name = "ShareUpdateValue";
    static constexpr MessageKind kind = MessageKind::data;
    static constexpr std::int16_t key = 1;
    static constexpr VersionRange versions{0, 0};
    static constexpr Version flexible_from{0};

    struct StateBatch {
        Offset first_offset;
        Offset last_offset;
        std::int8_t delivery_state = 0;
        std::int16_t delivery_count = 0;

        static void walk(auto& self, auto& w) {
            w.field("first_offset", self.first_offset);
            w.field("last_offset", self.last_offset);
            w.field("delivery_state", self.delivery_state);
            w.field("delivery_count", self.delivery_count);
        }

        friend bool operator==(const StateBatch&, const StateBatch&) = default;
    };

    std::int32_t snapshot_epoch = 0;
    LeaderEpoch leader_epoch;
    Offset start_offset;
    std::int32_t delivery_complete_count = -1;
    std::vector<StateBatch> state_batches;

    static void walk(auto& self, auto& w) {
        w.field("snapshot_epoch", self.snapshot_epoch);
        w.field("leader_epoch", self.leader_epoch);
        w.field("start_offset", self.start_offset);
        w.field("delivery_complete_count", self.delivery_complete_count, tagged(0, -1));
        w.array("state_batches", self.state_batches);
    }

    friend bool operator==(const ShareUpdateValue&, const ShareUpdateValue&) = default;
};

}  // namespace glasslog::protocol
