#pragma once

// PartitionLog stores the records of one partition on disk, in Kafka's file formats. It belongs to
// one reactor. The caller assigns offsets; batches are stored byte for byte.
//
// In a tiered log, the records of [log_start, local_start) are only in the store, and the log keeps
// their leader epochs. Otherwise the two offsets are equal.
//
// log_start <= synced_end <= log_end. `append` advances log_end immediately. When its callback
// runs, the batches are written, and survive a crash of the process. When the callback of a later
// `sync` runs, they also survive a power loss. Operations are executed in the order of the calls;
// during a roll or a truncation they wait.
//
// After a failed append or sync, every later call returns the same error. Callbacks are called
// exactly once while the log exists, and never inside the call.

#include "core/base/bytes.hpp"
#include "core/base/ids.hpp"
#include "core/base/payload.hpp"
#include "core/base/time.hpp"
#include "core/base/uuid.hpp"
#include "core/config/settings/logs.hpp"
#include "core/config/settings/topics.hpp"
#include "core/log/batch_facts.hpp"
#include "core/log/epoch_cache.hpp"
#include "core/log/expiry.hpp"
#include "core/log/producer_state.hpp"
#include "core/runtime/disk.hpp"
#include "core/runtime/runtime.hpp"
#include "core/storage/compaction/policy.hpp"
#include "core/storage/compaction/rule.hpp"
#include "core/storage/recovery/recovery.hpp"
#include "core/storage/retention.hpp"
#include "core/storage/segment/segment.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace glasslog::storage {

// The memory for the newest batches of all logs of a reactor. While it is used up, no tail grows.
struct TailBudget {
    std::size_t bytes_max = 64 << 20;
    std::size_t used_bytes = 0;
};

struct LogConfig {
    std::uint64_t segment_bytes = settings::segment_bytes.default_value;
    Duration segment_time = Duration::milliseconds(settings::segment_ms.default_value);
    Duration segment_jitter;  // segment.jitter.ms: each segment draws from [0, this)
    IndexLimits indexes;
    RetentionPolicy retention;  // local.retention.* if the log is tiered
    bool is_tiered = false;
    Duration file_delete_delay =
        Duration::milliseconds(settings::file_delete_delay_ms.default_value);
    Duration producer_expiration = settings::producer_id_expiration.default_value;
    std::size_t producer_count_max = 20'000;
    std::size_t tail_bytes_max = 1 << 20;      // limits the newest batches that stay in memory
    std::size_t tail_batch_count_max = 4096;   // limits their number
    std::size_t waiting_bytes_max = 64 << 20;  // appends that wait behind a roll
    std::size_t cached_index_count_max = 4;    // indexes of sealed segments
    bool saves_epochs_at_once = false;         // also while an epoch has no records
    // sync() also makes the synced end durable in the seal, which takes a second sync. Otherwise
    // damage to the last records can pass for a torn write after a power loss.
    bool syncs_seal = false;
    std::shared_ptr<TailBudget> tail_budget = std::make_shared<TailBudget>();  // cannot be changed
};

// All but the default values are planted mistakes, for the simulator.
struct StorageRules {
    RecoveryRule recovery = RecoveryRule::cut_torn_tail;
    log::DuplicateRule duplicates = log::DuplicateRule::answer_again;

    enum class Sync : std::uint8_t {
        before_answer,     // sync() completes when the data is on the disk
        answer_unwritten,  // sync() completes at once, so a power loss loses acknowledged records
        ignore_failure,    // a failed sync counts as success, as Linux reports it for a retry
    } sync = Sync::before_answer;

    CompactionRule compaction = CompactionRule::correct;
    IntegrityRule integrity = IntegrityRule::checks;
};

struct Loaded {
    Offset log_start;
    Offset log_end;
    RecoveryReport recovery;
};

// `batches` has the batches that `facts` describes, in the same order, with final offsets and
// checksums. The first one begins at or after log_end. kept_bytes is the size of the buffer that
// `batches` is a part of, because the tail cache keeps the whole buffer in memory; 0 if the buffer
// has nothing else.
struct AppendRequest {
    Bytes batches;
    std::span<const log::BatchFacts> facts;  // used during the call only
    std::size_t kept_bytes = 0;
    Bytes header = {};  // replaces that of a single batch, so that its records need no copy
};

struct ReadRequest {
    Offset from;  // the first batch returned contains it or comes after it
    Offset upto;  // only batches that end at or below it
    std::size_t max_bytes = 0;
    bool min_one_batch = false;  // the first batch, even if it is larger than max_bytes
};

// Has whole batches of one segment. A header can be a part of its own. It is empty if no batch in
// [from, upto) fits.
struct ReadResult {
    Payload batches;
    Offset first = no_offset;  // base offset of the first batch
    Offset next = no_offset;   // after the last batch; `from` when empty
};

struct RecordPosition {
    Offset offset;
    WallTime timestamp;
    LeaderEpoch leader_epoch = no_leader_epoch;

    friend bool operator==(const RecordPosition&, const RecordPosition&) = default;
};

// Returns the first record of a batch at or after `from` whose timestamp is `timestamp` or later.
std::optional<RecordPosition> find_record(ByteView bytes, Offset from, WallTime timestamp);

struct RetentionResult {
    RetentionVerdict verdict;
    Offset log_start;  // after it
};

// The paths of a move to another log directory.
struct MovePlan {
    std::string future;   // the copy, while it is made; the folder must exist, and be empty
    std::string target;   // the log after the move
    std::string deleted;  // the original after the move
    Uuid topic_id;

    // Counts the copied bytes, and returns when to ask again, or a time up to now to go on. It may
    // be empty. The last pass does not wait, because it holds up the appends.
    std::function<Instant(std::size_t bytes)> throttle = {};
};

class PartitionLog {
public:
    // `directory` is an existing path, such as "data/orders-0".
    PartitionLog(const runtime::Runtime& runtime,
                 std::string directory,
                 LogConfig config,
                 StorageRules rules = {});
    ~PartitionLog();
    PartitionLog(const PartitionLog&) = delete;
    PartitionLog& operator=(const PartitionLog&) = delete;

    // Replaces the directory of the constructor. It must be called before open().
    void set_directory(std::string directory);

    // Recovers the log (recovery/recovery.hpp). It must be called once, before all that follows.
    void open(OpenLog how, runtime::IoDone<Loaded> done);

    // Begins a new segment first if the batches do not fit into the active one. Errors:
    // IoCode::full if too many appends wait for a new segment; then the log is unchanged, and later
    // appends can succeed.
    void append(const AppendRequest& request, runtime::IoDone<void> done);

    // Reads from memory, without a system call. Returns nothing if a disk read is necessary.
    std::optional<ReadResult> read_cached(const ReadRequest& request) const;

    // Fails with IoCode::not_found if `from` is outside [local_start, log_end].
    void read(const ReadRequest& request, runtime::IoDone<ReadResult> done);

    // Finds the aborted transactions whose records a read of [from, upto) can return. The read must
    // begin in the same task, or compaction can remove their markers in between.
    log::AbortedSearch find_aborted(const ReadRequest& request) const;

    // Makes everything that was appended before durable, and returns the offset after it.
    void sync(runtime::IoDone<Offset> done);

    // Finds the first record, at or after log_start, with a timestamp >= `timestamp`.
    void offset_for_timestamp(WallTime timestamp,
                              runtime::IoDone<std::optional<RecordPosition>> done);

    // Finds the first record, at or after log_start, with the largest timestamp. The result is
    // empty if no record has a timestamp. After DeleteRecords, this can read the whole segment that
    // contains log_start.
    void offset_of_max_timestamp(runtime::IoDone<std::optional<RecordPosition>> done);

    // Removes the records at and above `end`, durably. If `end` is inside a batch, the whole batch
    // is removed, so log_end can be below `end` afterwards. Epochs and producers are rebuilt from
    // the remaining records before `done` runs.
    void truncate_to(Offset end, runtime::IoDone<void> done);

    // A later truncate_to() or restart_at() that goes back below this offset sets aside what it
    // removes (integrity/set_aside.hpp).
    void set_committed_end(Offset end);

    // Removes all records, durably. The empty log begins at `start`.
    void restart_at(Offset start, runtime::IoDone<void> done);

    // Works like restart_at(), for a tiered log. The empty local log continues `history`.
    void restart_after(History history, runtime::IoDone<void> done);

    // Declares that the store has the records of [local_start, end), so retention may delete their
    // segments. A truncation revokes this, because other records may take these offsets.
    void set_copied_end(Offset end);

    // Advances the log start to `start` <= log_end; never moves it back. Called for DeleteRecords,
    // and on a follower whose leader has a higher log start. The next apply_retention() deletes the
    // files. The caller writes log-start-offset-checkpoint.
    void advance_log_start(Offset start);

    // Records that `epoch` begins at `start`.
    void assign_epoch(LeaderEpoch epoch, Offset start);

    // Begins a new segment, unless the active one is empty.
    void roll(runtime::IoDone<void> done);

    // Deletes the segments that judge_retention() selects: renames their files to `.deleted`, and
    // removes them after file_delete_delay. If all segments are selected, begins a new one first.
    void apply_retention(WallTime now,
                         Offset high_watermark,
                         runtime::IoDone<RetentionResult> done);

    // Removes the files of deleted segments without waiting for file_delete_delay.
    void remove_deleted_files();

    // Returns the dirty ratio in millionths, or nothing if compact() has nothing to do.
    std::optional<std::uint32_t> compaction_need(const CompactionRequest& request) const;

    // Runs one pass of compaction if it is due (docs/explanation/compaction.md). All other calls
    // are allowed meanwhile; a truncation, a move and close() end the pass early, without an error,
    // and apply_retention() deletes nothing. Only an error during a swap makes the log fail.
    void compact(const CompactionRequest& request, runtime::IoDone<void> done);

    // Ends the running pass in the same way. A swap that has begun is completed.
    void cancel_compaction();

    // Compaction has covered the records below this offset. It goes into cleaner-offset-checkpoint.
    Offset clean_end() const;

    // Its end can be too high for a log that was compacted before it was opened or copied.
    const log::Expiry& expiry() const;

    // True if a pass would keep the expired tombstones and markers for a follower.
    bool keeps_expired(const CompactionRequest& request) const;

    // True after a pass has failed, until the log is opened again.
    bool is_uncleanable() const;

    bool has_sealed_segment() const;

    // Called every producer.id.expiration.check.interval.ms.
    std::size_t expire_producers(WallTime now);

    // Called when recovery_point() was written to recovery-point-offset-checkpoint. The value
    // for the next checkpoint must be read after this call.
    void recovery_point_saved(Offset point);

    void set_config(const LogConfig& config);

    // Flushes and writes of the epochs run in the background, so no call returns their errors.
    // `report` gets the error by which the log fails, unless move() or close() returns it.
    void on_failure(UniqueFunction<void(IoError)> report);

    // Returns the damage that repair() would work on. A read that meets damage fails with
    // IoCode::damaged, and the log has reported it (integrity/report.hpp).
    const std::optional<Damage>& damage() const;

    // Counts the times that damage() has got a new value.
    std::uint64_t damage_count() const;

    // True if recovery, at the opening or in a truncation, has stopped at damage. The log then
    // shows only the records before it, and changes no file. All calls but reads, repair(),
    // abandon_damage(), restart_at() and close() fail with IoCode::damaged.
    bool is_incomplete() const;

    // `notify` is called in a later task when damage() gets a value, except by open().
    void on_damage(UniqueFunction<void()> notify);

    // Rewrites the damaged segment. It keeps the intact batches, asks `source` for the others, and
    // rebuilds the indexes. If the source fails, the progress so far is kept, and damage() remains.
    // An incomplete log is recovered again, so its end, epochs and producers change. Only one
    // repair can run at a time; a truncation or close() ends it early.
    void repair(BatchSource source, runtime::IoDone<void> done);

    // Gives up the records from the damage on, and sets their files aside. The log is intact
    // afterwards, but shorter. A log that compaction has changed gives up all its records.
    void abandon_damage(runtime::IoDone<void> done);

    // Verifies up to about `max_bytes` on the disk, from the offset `from` on, and the small files
    // of each segment that it begins. What it finds goes to damage().
    void scrub(Offset from, std::size_t max_bytes, runtime::IoDone<Scrubbed> done);

    // Copies the files while all other calls are served, except compaction, and then continues in
    // the copy (partition_log/mover.hpp). Only one move can run at a time. If the copy fails or is
    // cancelled, also by close(), the log stays where it is; only an error of a rename makes it
    // fail.
    void move(MovePlan plan, runtime::IoDone<void> done);

    // Has no effect on a move that is copying its last bytes.
    void cancel_move();

    // Returns how many bytes of batches the running move has copied.
    std::uint64_t moved_bytes() const;

    // Writes indexes, producer snapshot and epochs, and syncs all files. No call may follow.
    void close(runtime::IoDone<void> done);

    Offset log_start() const;
    Offset local_start() const;
    Offset log_end() const;

    // Records below it are durable.
    Offset synced_end() const;

    // Recovery need not scan the records below this offset. It goes into
    // recovery-point-offset-checkpoint.
    Offset recovery_point() const;

    // The segments below this offset are sealed, and all their files are durable. The recovery
    // point does not show that: it is the log end after a recovery, before the active segment has
    // its indexes.
    Offset flushed_end() const;

    const log::EpochCache& epochs() const;
    const log::ProducerState& producers() const;
    std::uint64_t size_bytes() const;
    std::vector<SegmentSummary> segments() const;

    // True if the segment with this base offset has a .txnindex.
    bool has_aborted(Offset base) const;

    const std::optional<IoError>& failure() const;
    const std::string& directory() const;
    const LogConfig& config() const;

private:
    class Cleaner;
    class Flusher;
    class Mover;
    class Repairer;
    class Search;
    class State;
    std::unique_ptr<State> state_;
};

}  // namespace glasslog::storage
