#pragma once

// The log of one partition on one node in a snapshot.

#include "core/base/ids.hpp"
#include "core/timeline/snapshot/record_picture.hpp"
#include "core/trace/event.hpp"

#include <algorithm>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::trace {

// A crash or a truncation has removed a lost batch. The first such batch is torn if a part of it
// was found on disk.
enum class BatchFate : std::uint8_t { present, lost, torn };

struct BatchPicture {
    Offset base;
    Offset last;  // inclusive
    LeaderEpoch leader_epoch;
    std::int64_t bytes = 0;
    std::int32_t records = 0;
    bool is_control = false;
    BatchFate fate = BatchFate::present;
    EventId event;  // batch_appended, or the event that removed it

    friend bool operator==(const BatchPicture&, const BatchPicture&) = default;
};

struct PartitionName {
    std::string topic;
    PartitionIndex partition;

    std::string text() const;  // "orders-0"

    friend auto operator<=>(const PartitionName&, const PartitionName&) = default;
};

enum class LogState : std::uint8_t {
    open,
    recovering,
    closed,     // its node stopped or crashed; the page cache is intact
    uncertain,  // its node lost power
};

const char* name(LogState state);

// The maximum number of batches in a ReplicaPicture. The oldest are removed.
inline constexpr std::size_t recent_batches_max = 128;

// One partition on one node. Ends are exclusive. `recent` holds the newest batches of the log,
// `lost` the batches that the last crash or truncation removed; new batches reuse their offsets.
struct ReplicaPicture {
    NodeId node = no_node;
    PartitionName name;
    LogState state = LogState::open;
    Offset log_start;
    Offset local_start{0};  // the records below it are only in the store; can be below log_start
    Offset log_end;
    Offset high_watermark;
    bool is_high_watermark_known = true;  // false: opened with records, and not reported since
    Offset synced;                        // records below it are durable
    NodeId leader = no_node;
    LeaderEpoch leader_epoch = no_leader_epoch;
    std::vector<NodeId> isr;  // as last reported by this node when it was leader, in isr_epoch
    LeaderEpoch isr_epoch = no_leader_epoch;
    std::int32_t segments = 1;
    bool is_unsure = false;        // after a power loss: records above `synced` may be lost
    std::optional<Offset> cut_at;  // by the last recovery
    std::int64_t cut_bytes = 0;
    std::int64_t acked_lost = 0;  // acknowledged records among the lost ones
    std::deque<BatchPicture> recent;
    std::deque<BatchPicture> lost;
    EventId log_end_event;  // the last change of log_end
    EventId high_watermark_event;
    EventId synced_event;
    std::vector<TransactionalPicture> transactional;  // ascending; also those being appended
    std::vector<GapPicture> gaps;                     // ascending, and not adjacent
    std::optional<Offset> held_at;  // the last stable offset, if it is below the high watermark
    EventId held_event;
    std::string directory;    // empty: its broker has one log directory
    bool is_offline = false;  // its log directory has failed
    EventId directory_event;

    // Removes the transactional batches from `end` on, and reopens the transactions whose marker
    // is among them.
    void cut_transactional(Offset end);

    Offset last_stable() const {
        return std::min(held_at.value_or(high_watermark), high_watermark);
    }

    // Null if the record is not known to be transactional.
    const TransactionalPicture* transactional_at(Offset offset) const;

    // A transaction is open until its marker is written.
    Outcome outcome_of(const TransactionalPicture& batch) const {
        return batch.marker < log_end ? batch.outcome : Outcome::open;
    }

    // True if compaction has removed all records from `first` to `last`, inclusive.
    bool is_removed(Offset first, Offset last) const;

    friend bool operator==(const ReplicaPicture&, const ReplicaPicture&) = default;
};

// A segment in the store of tiered storage, with the records of [base, upto).
struct CopyPicture {
    Offset base;
    Offset upto;
    std::int64_t bytes = 0;
    EventId event;  // segment_copied

    friend bool operator==(const CopyPicture&, const CopyPicture&) = default;
};

// The maximum number of copies of one partition in a snapshot. The oldest two are joined.
inline constexpr std::size_t pictured_copies_max = 256;

}  // namespace glasslog::trace
