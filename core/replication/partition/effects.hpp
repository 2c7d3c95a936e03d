#pragma once

// Effects are the output of the Partition machine (partition.hpp): what its driver must do after an
// event.

#include "core/protocol/errors.hpp"
#include "core/replication/partition/events.hpp"

#include <cstdint>
#include <optional>
#include <variant>
#include <vector>

namespace glasslog::replication {

// Append the batch of `token` to the log, its first record at base_offset.
struct Append {
    RequestToken token;
    Offset base_offset;
    LeaderEpoch leader_epoch;
};

// Remove the records at and above `end`. If restart_at is set, remove all records and let the empty
// log begin there. After a MovedToStore, it continues the history from the store.
struct Truncate {
    Offset end = no_offset;
    std::optional<Offset> restart_at;
};

struct IsrMember {
    NodeId node;
    BrokerEpoch epoch{-1};  // -1: unknown

    friend bool operator==(const IsrMember&, const IsrMember&) = default;
};

// Ask the controller for this ISR, until it answers. It accepts a change that is based on the
// current partition epoch, if all members may be in the ISR. Sources: KIP-497, KIP-841, KIP-903.
struct AlterIsr {
    LeaderEpoch leader_epoch;
    std::int32_t partition_epoch = 0;  // on which the change is based
    std::vector<IsrMember> isr;
};

// base_offset and log_start are -1 where Kafka returns -1. append_time is set only for a duplicate,
// to the timestamp of the stored batch.
struct ProduceReply {
    WireError error = WireError::none;
    Offset base_offset = no_offset;
    Offset log_start = no_offset;
    WallTime append_time;
    bool is_crowded = false;  // the partition has no place for a new producer of this tenant
};

// Without an error, the driver reads [offset, upto) and adds the records. If `diverging` is set,
// there are no records.
struct FetchReply {
    WireError error = WireError::none;
    Offset offset = no_offset;
    Offset upto = no_offset;
    Offset high_watermark = no_offset;
    Offset last_stable_offset = no_offset;
    Offset log_start = no_offset;
    std::optional<log::EpochEnd> diverging;
    std::uint64_t committed_bytes = 0;  // a later Watch counts from here
};

struct ListOffsetReply {
    WireError error = WireError::none;
    std::int64_t timestamp = -1;
    Offset offset = no_offset;
    LeaderEpoch leader_epoch = no_leader_epoch;
};

struct DeleteRecordsReply {
    WireError error = WireError::none;
    Offset low_watermark = no_offset;
};

struct EndOfEpochReply {
    WireError error = WireError::none;
    log::EpochEnd end;
};

// The guard is 0 if the transaction is open here, so that the coordinator need not be asked.
struct VerifyReply {
    WireError error = WireError::none;
    Guard guard = {};
};

using AnyReply = std::variant<ProduceReply,
                              FetchReply,
                              ListOffsetReply,
                              DeleteRecordsReply,
                              EndOfEpochReply,
                              VerifyReply>;

struct Reply {
    RequestToken token;
    AnyReply reply;
};

// The driver searches the log by timestamp, and sends a ListOffsetReply, which is empty if no
// record is found below `upto`.
struct ReplyByTime {
    RequestToken token;
    std::int64_t timestamp = 0;  // in ms since 1970; -3 asks for the largest one
    Offset upto;
};

// A waiting Fetch can read `bytes` more bytes, or must read again at once to return an error.
struct Notify {
    RequestToken token;
    std::uint64_t bytes = 0;
    bool must_read_again = false;
};

struct WakeAt {
    Timer timer = Timer::timeout;
    Instant when;
};

// The driver executes the effects in the order of these fields.
struct Effects {
    std::optional<Truncate> truncate;
    std::optional<log::EpochStart> assign_epoch;
    std::optional<Append> append;
    bool append_replicated = false;  // the batches of the Replicated event
    bool sync = false;               // all records appended so far
    std::optional<Offset> advance_log_start;
    std::optional<AlterIsr> alter_isr;
    std::vector<Reply> reply;
    std::optional<ReplyByTime> reply_by_time;
    std::vector<Notify> notify;
    std::vector<WakeAt> wake_at;  // replaces the same timer
    // The remaining fields need no action; they say what the step has changed.
    std::optional<Offset> high_watermark_moved;
    std::optional<NodeId> follows;  // the new leader; this node if it leads
    bool is_isr_changed = false;
    bool is_stable_end_changed = false;  // other than by following the high watermark
    bool has_begun_copy = false;         // a follower with an empty log has fetched
};

}  // namespace glasslog::replication
