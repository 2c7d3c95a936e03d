#pragma once

// Recovery opens the directory of a partition, in whatever state a crash has left it. It is a disk
// job (job.hpp): a state machine that asks for one operation at a time, so that tests can crash it
// between any two. A truncation runs the same job, and treats the first removed batch as torn.
//
//   list --> seal --> epochs --> aborted --> snapshot --> each segment --> finish --> done
//    ^        |                                 ^              |
//    +--------+                                 +--------------+
//    after completing the                       the last segment is not as
//    swaps of compaction                        a clean shutdown leaves it
//
// The seal (integrity/seal.hpp) says which files must exist. The next three states read
// leader-epoch-checkpoint, the .txnindex files and a producer snapshot. Each segment is then
// treated in one of four ways:
//
//   sealed   It is below the recovery point, and its files have the sizes that the seal knows.
//   rebuild  It is below the recovery point, but is scanned for an index or for producers.
//   tail     It is the last one after a clean shutdown; the batches after the snapshot are read.
//   recover  It may be torn, so it is scanned, and cut at the first bad batch above the synced end.
//
// A compacted log whose recovery point may be lost is recovered twice (finish_or_repeat).
//
// Safety: the opened log is a prefix of what was appended, without a hole, and has every record
// whose sync had completed. Its epochs, producers and indexes describe exactly these records. A
// crash during recovery, or right after it, changes nothing about this. These rules ensure it:
//
// 1. Everything that may be unsynced is verified, as the disk has it (make_plan, scan_opened).
// 2. Nothing after the first bad batch or hole is kept (scan_broke, has_hole).
// 3. Segments are deleted newest first, each durably (drop_segments_from).
// 4. Nothing is cut that was synced. A bad batch there is damage, at which recovery stops without
//    changing the rest (judge_break).
// 5. Snapshots and epochs of records that are gone are neither used nor kept (next_snapshot,
//    accept, remove_snapshots).
// 6. What is kept is synced before the log is used (scan_ended, finish_log). A start does that for
//    all logs at once, so an intact one needs no sync of its own (OpenLog::is_synced).
// 7. A log that is emptied saves its new start before it deletes anything (mark_restart).
//
// Rule 1 relies on the recovery point, which PartitionLog advances only over durable segments
// (partition_log/state.hpp).
//
// Damage in a file that follows from the batches is repaired on the way. See
// docs/explanation/storage.md, "Recovery", and docs/explanation/damage.md.

#include "core/base/errors.hpp"
#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/log/epoch_cache.hpp"
#include "core/log/producer_state.hpp"
#include "core/storage/integrity/damage.hpp"
#include "core/storage/integrity/seal.hpp"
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
    bool is_start_exact = false;            // a clean shutdown has saved it
    std::size_t producer_count_max = 20'000;
    bool is_compacted = false;  // cleanup.policy: Kafka can have removed the ends of segments
    Offset clean_end{0};        // from cleaner-offset-checkpoint, or 0
    bool is_tiered = false;     // the log start can be below the first segment
    Uuid topic_id = {};         // goes into the seal
    // Another node has this log, too. Then a bad batch above the synced end is not cut at once if
    // intact ones follow it (DamageExtent::perhaps_torn).
    bool has_replicas = false;
    // No log of this data directory has a seal, so a missing one is no damage.
    bool is_foreign = true;
    // Set if the whole folder may be lost. It is then made again, and the log is incomplete until
    // it has the records below this offset.
    std::optional<Offset> former_end = {};
    // The whole folder was synced after its last change. If the log is intact, recovery then leaves
    // its epoch file and its seal as far behind as a running log may, and waits for no sync.
    bool is_synced = false;
};

// Holds what a log needs from the records of [log_start, end), which are only in the store.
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
    std::string reason;                 // why it was truncated; empty when it was not
    bool was_unsealed = false;          // the log has records, but had no seal
    bool has_torn_seal = false;         // a power loss explains that
    bool has_other_epoch_file = false;  // than the seal knows; a crash explains that

    friend bool operator==(const RecoveryReport&, const RecoveryReport&) = default;
};

// A damaged file that recovery has replaced or removed.
struct Finding {
    std::string path;
    std::string reason;
    bool is_rebuilt = true;  // otherwise the log goes on without it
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
    Offset snapshot_end;                   // covered by the newest producer snapshot
    std::optional<Offset> unsaved_epochs;  // leader-epoch-checkpoint is behind from here on
    RecoveryReport report;

    DecodedSeal seal;
    bool has_seal_file = false;
    std::vector<Finding> findings;
    std::vector<Damage> damages;             // by segment; the last one can have stopped recovery
    Offset damaged_segment_end = no_offset;  // then this is the base of the next segment, if any
    std::vector<std::pair<std::string, std::uint64_t>> set_aside;  // new files, with their bytes
    bool has_asides = false;                                       // from before
};

inline constexpr FileSlot active_slot{0};

struct RecoveryPlan {
    std::string directory;
    OpenLog open;
    IndexLimits limits;
    RecoveryRule rule = RecoveryRule::cut_torn_tail;
    std::optional<Offset> cut_at;         // the first batch that reaches this offset counts as torn
    std::optional<Offset> restart_at;     // deletes everything; the empty log begins here
    std::optional<History> history = {};  // with restart_at: describes the records below it

    WallTime now = {};
    bool checks_integrity = true;
    std::optional<DecodedSeal> seal = {};  // set if the log is open already
    Offset written_end{0};                 // that log has written the records below it
    bool sets_aside = false;               // what cut_at or restart_at removes
    bool abandons = false;                 // the cut can be at damage before cut_at
    // The segment and position of a batch that only the next one has shown to be bad.
    std::optional<std::pair<Offset, std::uint64_t>> distrusted = {};
};

// The job sets `result` when it finishes without an error. It fails only after an error of the
// disk.
Job recover_log(RecoveryPlan plan, std::shared_ptr<RecoveredLog> result);

}  // namespace glasslog::storage
