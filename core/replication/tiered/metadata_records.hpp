#pragma once

// The records of __remote_log_metadata have the same bytes as in Kafka (KIP-405). The key is null.
// The value is three varints (1, the type, version 0), then a flexible message.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/replication/requests.hpp"

#include <variant>

namespace glasslog::replication {

// A segment passes through these states in this order; a failed copy skips `copied`.
enum class RemoteState : std::int8_t { copying = 0, copied = 1, deleting = 2, deleted = 3 };

// One attempt to copy a segment.
struct RemoteSegmentId {
    struct Partition {
        std::string name;
        Uuid id;
        PartitionIndex partition;

        static void walk(auto& self, auto& w) {
            w.field("name", self.name);
            w.field("id", self.id);
            w.field("partition", self.partition);
        }

        friend bool operator==(const Partition&, const Partition&) = default;
    };

    Partition partition;
    Uuid id;

    PartitionId partition_id() const { return {partition.id, partition.partition}; }

    static void walk(auto& self, auto& w) {
        w.field("topic_id_partition", self.partition);
        w.field("id", self.id);
    }

    friend bool operator==(const RemoteSegmentId&, const RemoteSegmentId&) = default;
};

// This record is written before the first object of a segment. Timestamps are in milliseconds since
// 1970 UTC.
struct RemoteSegment {
    static constexpr std::string_view message_name = "RemoteLogSegmentMetadataRecord";
    static constexpr protocol::MessageKind kind = protocol::MessageKind::data;
    static constexpr std::int16_t key = 0;
    static constexpr protocol::VersionRange versions{0, 0};
    static constexpr protocol::Version flexible_from{0};

    struct Epoch {
        LeaderEpoch epoch;
        Offset start;  // within the segment

        static void walk(auto& self, auto& w) {
            w.field("leader_epoch", self.epoch);
            w.field("offset", self.start);
        }

        friend bool operator==(const Epoch&, const Epoch&) = default;
    };

    RemoteSegmentId id;
    Offset base;
    Offset last;  // inclusive
    NodeId broker;
    std::int64_t max_timestamp = -1;
    std::int64_t event_timestamp = 0;
    std::vector<Epoch> epochs;
    std::int32_t size_bytes = 0;
    std::optional<Bytes> custom_metadata;
    RemoteState state = RemoteState::copying;
    bool has_no_txn_index = false;

    Offset end() const { return last + 1; }

    static void walk(auto& self, auto& w) {
        w.field("remote_log_segment_id", self.id);
        w.field("start_offset", self.base);
        w.field("end_offset", self.last);
        w.field("broker_id", self.broker);
        w.field("max_timestamp_ms", self.max_timestamp);
        w.field("event_timestamp_ms", self.event_timestamp);
        w.array("segment_leader_epochs", self.epochs);
        w.field("segment_size_in_bytes", self.size_bytes);
        w.field("custom_metadata", self.custom_metadata, protocol::nullable());
        w.field("remote_log_segment_state", self.state);
        w.field("txn_index_empty", self.has_no_txn_index, protocol::tagged(0));
    }

    friend bool operator==(const RemoteSegment&, const RemoteSegment&) = default;
};

// A segment has reached a later state.
struct RemoteSegmentUpdate {
    static constexpr std::string_view message_name = "RemoteLogSegmentMetadataUpdateRecord";
    static constexpr protocol::MessageKind kind = protocol::MessageKind::data;
    static constexpr std::int16_t key = 1;
    static constexpr protocol::VersionRange versions{0, 0};
    static constexpr protocol::Version flexible_from{0};

    RemoteSegmentId id;
    NodeId broker;
    std::int64_t event_timestamp = 0;
    std::optional<Bytes> custom_metadata;
    RemoteState state = RemoteState::copied;

    static void walk(auto& self, auto& w) {
        w.field("remote_log_segment_id", self.id);
        w.field("broker_id", self.broker);
        w.field("event_timestamp_ms", self.event_timestamp);
        w.field("custom_metadata", self.custom_metadata, protocol::nullable());
        w.field("remote_log_segment_state", self.state);
    }

    friend bool operator==(const RemoteSegmentUpdate&, const RemoteSegmentUpdate&) = default;
};

// The custom metadata of an update to `deleting` that has no effect if the copy has finished. Its
// writer cannot know whether another broker is about to finish it.
inline constexpr std::string_view only_if_copying = "abort";

using RemoteRecord = std::variant<RemoteSegment, RemoteSegmentUpdate>;

Bytes encode_remote_record(const RemoteRecord& record);

// Errors: malformed bytes, another type or version, a segment with impossible offsets or epochs.
Expected<RemoteRecord, DecodeError> decode_remote_record(ByteView value);

// Returns the partition of __remote_log_metadata that has the records of `partition`, as in Kafka.
PartitionIndex metadata_partition_of(const PartitionId& partition, std::size_t partition_count);

// Returns "orders-0-TOPICID".
std::string object_folder(const RemoteSegmentId::Partition& partition);

// Returns "orders-0-TOPICID/00000000000000000042-SEGMENTID" and the suffix, such as ".log".
std::string object_key(const RemoteSegmentId& id, Offset base, std::string_view suffix);

inline constexpr std::string_view epochs_suffix = ".leader_epoch_checkpoint";

// Returns the segments that have all their objects among the sorted names of a partition's folder.
// Only `id`, `base` and `has_no_txn_index` are set.
std::vector<RemoteSegment> stored_segments(const RemoteSegmentId::Partition& partition,
                                           const std::vector<std::string>& names);

}  // namespace glasslog::replication
