#pragma once

// Opens the directory of a partition, as a disk job. Afterwards every batch of the log is complete,
// there are no gaps between the offsets of segments, and all data is durable.
// docs/explanation/storage.md, "Recovery".
//
// After a clean shutdown only the last segment's index and the batches after the newest producer
// snapshot are read. Otherwise the last segment, and every segment from the recovery point on, is
// scanned: at the first batch that is incomplete, has a wrong checksum or a wrong offset, the file
// is truncated and later segments are deleted. Then indexes, producer state and epochs are rebuilt,
// and the log is synced.

#include "core/base/errors.hpp"
#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/log/epoch_cache.hpp"
#include "core/log/producer_state.hpp"
#include "core/storage/job.hpp"
#include "core/storage/segment/segment.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::storage {

// All but the first value are planted mistakes, for the simulator.
enum class RecoveryRule : std::uint8_t {
    cut_torn_tail,
    keep_torn_tail,  // bytes after the last complete batch stay, and new batches follow them
    trust_length,    // checksums are not verified, so a batch with a lost middle stays
};

enum class Shutdown : std::uint8_t { clean, unclean };

struct OpenLog {
    Shutdown shutdown = Shutdown::unclean;  // clean: .kafka_cleanshutdown existed
    Offset recovery_point{0};               // from the checkpoint, or 0
    Offset log_start{0};                    // from the checkpoint, or 0
    std::size_t producer_count_max = 20'000;
    bool is_compacted = false;  // cleanup.policy: Kafka can have removed the ends of segments
    Offset clean_end{0};        // from cleaner-offset-checkpoint, or 0
    bool is_tiered = false;     // the log start can be below the first segment
};

// What a log needs from the records of [log_start, end), which are only in the store.
struct History {
    Offset log_start;
    Offset end;
    log::EpochCache epochs;
    std::vector<log::ProducerSnapshot> producers;  // at `end`
};

// The result of recovery, for the log message, the trace and the tests.
struct RecoveryReport {
    std::uint64_t scanned_bytes = 0;
    std::uint32_t scanned_segment_count = 0;
    std::uint64_t cut_bytes = 0;  // removed from the end of the truncated segment
    std::uint32_t dropped_segment_count = 0;
    std::uint32_t rebuilt_index_count = 0;
    std::string reason;  // why it was truncated; empty when it was not

    friend bool operator==(const RecoveryReport&, const RecoveryReport&) = default;
};

// The parts of an opened log. The last segment is the active one; its file remains open in
// `active_slot`.
struct RecoveredLog {
    std::vector<Segment> segments;  // at least one
    std::unique_ptr<SegmentIndexes> active;
    bool is_new = false;     // the names of its files are not durable yet
    log::EpochCache epochs;  // from the first segment on, which may begin below log_start
    log::ProducerState producers;
    Offset log_start;
    Offset log_end;
    Offset snapshot_end;  // covered by the newest producer snapshot
    RecoveryReport report;
};

inline constexpr FileSlot active_slot{0};

struct RecoveryPlan {
    std::string directory;
    OpenLog open;
    IndexLimits limits;
    RecoveryRule rule = RecoveryRule::cut_torn_tail;
    std::optional<Offset> cut_at;      // truncation: treats the first batch that reaches it as torn
    std::optional<Offset> restart_at;  // deletes everything; the empty log begins here
    std::optional<History> history = {};  // with restart_at: of the records below it
};

// The job sets `result` when it finishes without an error.
Job recover_log(RecoveryPlan plan, std::shared_ptr<RecoveredLog> result);

}  // namespace glasslog::storage
