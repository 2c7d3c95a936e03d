#pragma once

// MetadataLog: the files of a quorum node: log segments, quorum-state and snapshots in the
// directory __cluster_metadata-0. It recovers the state from which the machine starts (Opened), and
// executes the machine's writes. docs/explanation/raft.md.
//
// The log start is the end of a snapshot. The records between the beginning of its segment and that
// offset stay readable: they can repair other nodes, and replace a damaged snapshot.

#include "core/base/internal_topics.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "core/raft/driver/quorum_files.hpp"
#include "core/raft/driver/snapshot_store.hpp"
#include "core/raft/machine/state.hpp"
#include "core/raft/options.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"
#include "core/storage/log_directory.hpp"
#include "core/storage/partition_log/partition_log.hpp"

#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace glasslog::raft {

inline constexpr PartitionIndex log_partition{0};

struct MetadataLogOptions {
    storage::Shutdown shutdown = storage::Shutdown::unclean;
    bool is_new = true;      // create the directory
    bool is_foreign = true;  // see storage::OpenLog
    ReplicaKey self;
    VotersAt configured;                    // the voters until a snapshot or the log sets others
    std::size_t tail_bytes_max = 4U << 20;  // size of the newest batches kept in memory
};

class MetadataLog {
public:
    MetadataLog(const runtime::Runtime& runtime,
                storage::LogDirectory& directory,
                MetadataLogOptions options);

    // The first call. Called once. If synced records are missing, the only voter fails; any other
    // node stalls, and needs a call of resume_open() or give_up().
    void open(runtime::IoDone<Opened> done);

    // While the opening is stalled, what give_up() would lose.
    const std::optional<Loss>& stall() const { return stall_; }

    // Called after a successful repair().
    void resume_open();

    // Notes the loss durably, and sets the records from the damage on aside.
    void give_up();

    // Notes only `tail` as the loss, because no later record can have been committed.
    void give_up_behind(LogTail tail);

    // The newest voters that this node has known, even if their record is damaged.
    const VotersAt& known_voters() const;

    bool is_alone() const;

    const QuorumMemory& memory() const { return files_.memory(); }

    // `notify` is called when the opening stalls, and when the log or a snapshot is found damaged.
    void on_damage(UniqueFunction<void()> notify) { damaged_ = std::move(notify); }

    // See storage::PartitionLog. While the log is incomplete, all writes and read() wait.
    const std::optional<storage::Damage>& damage() const { return log_.damage(); }

    bool is_incomplete() const { return log_.is_incomplete(); }

    void repair(storage::BatchSource source, runtime::IoDone<void> done);
    void scrub(Offset from, std::size_t bytes_max, runtime::IoDone<storage::Scrubbed> done);

    void recheck_small_files() { files_.recheck(); }

    // Takes the next step towards deleting the damaged segment. Returns the offset that a snapshot
    // must reach for the step after it.
    std::optional<Offset> outgrow_damage();

    // Removes the sum of a damaged snapshot from quorum-memory. Its replacement can have the same
    // name, and would look damaged after a crash.
    void forget_damaged_snapshot(runtime::IoDone<void> done);

    // These two also cover the records below the log start, and those of an incomplete log.
    bool has_record(Offset offset) const;
    void read_for_repair(Offset from,
                         std::size_t bytes_max,
                         runtime::IoDone<storage::ReadResult> done);

    // Called once, after the first failed write. Later writes are ignored.
    void on_failure(UniqueFunction<void(IoError)> report) { failed_ = std::move(report); }

    // Writes are executed in the order of the calls, and are durable when a later sync() completes.
    void append(Bytes batch);
    void truncate(Offset end);
    void save(const QuorumState& state, const VotersAt& voters);

    // Notes the loss with which the inquiry of `state` ends.
    void save_debt(LogTail debt, const State& state);

    // Brings quorum-memory up to date. Called in every step, before its save() and its sync().
    void remember(const State& state, bool will_save);

    // Completes when all earlier writes are durable. Returns the end of the durable records. If the
    // log is truncated during the sync, the result is at most the offset of the truncation. One
    // call at a time.
    void sync(UniqueFunction<void(Offset)> done);

    // Replaces the log by an empty one that begins at the end of the snapshot. Completes when
    // durable.
    void restart_at(SnapshotId snapshot, runtime::IoDone<void> done);

    // Deletes segments and snapshots below `start`.
    void advance_start(Offset start, Offset high_watermark);

    // Selects whole batches of [from, upto): at least one, and about `bytes_max` bytes.
    struct Wanted {
        Offset from;
        Offset upto;
        std::size_t bytes_max = 0;
    };

    // Reads from memory; returns nothing if a disk read is necessary.
    std::optional<storage::ReadResult> read_cached(const Wanted& wanted) const;
    void read(const Wanted& wanted, runtime::IoDone<storage::ReadResult> done);

    SnapshotStore& snapshots() { return snapshots_; }

    const std::string& path() const { return path_; }

    // The error for a stored batch, at this offset, whose CRC is wrong.
    IoError wrong_crc(Offset batch) const;

    Offset log_start() const { return start_; }

    // Can be called before open() has completed; the callback of open() is then dropped.
    void close(runtime::IoDone<void> done);

private:
    // --- opening.cpp
    runtime::IoDone<void> then(void (MetadataLog::*next)());
    void list_folder();
    void judge_folder(const std::vector<runtime::DirectoryEntry>& entries);
    void create_folder();
    void list_snapshots();
    void load_snapshot(std::size_t count);
    void take_snapshot(SnapshotId id, Snapshot snapshot);
    void load_state();
    void open_log();
    void judge_recovery(const storage::RecoveryReport& report);
    void judge_log();
    bool is_needed(const storage::Damage& damage) const;
    void judge_damage(const storage::Damage& damage);
    void lack(LogTail had, const std::string& reason);
    void note_loss(LogTail had);
    void drop_lacking();
    void refuse(const std::string& reason, std::string_view remedy);
    void scan(Offset from);
    std::optional<std::string> take_batch(const protocol::BatchView& batch);
    void end_scan();
    void judge_remainder();
    void save_findings();
    std::optional<IoError> check_alone() const;
    void finish_open();
    void fail_open(IoError error);
    std::string forget_remedy() const;
    LogTail tail() const;

    LogTail unknown_tail() const { return {files_.memory().state.epoch, unknown_end}; }

    SnapshotId base() const { return found_.snapshot.value_or(SnapshotId{}); }

    // --- metadata_log.cpp
    bool is_blocked() const { return cut_ || is_rewriting_ || log_.is_incomplete(); }

    void when_complete(runtime::Task task);
    void run_waiting();
    void cut(Offset end);
    void trim();
    runtime::IoDone<void> count_save();
    runtime::IoDone<void> or_fail();
    void fail(IoError error);
    void check_round();

    const runtime::Runtime& runtime_;
    storage::LogDirectory& directory_;
    MetadataLogOptions options_;
    std::string path_;
    storage::PartitionLog log_;
    QuorumFiles files_;
    SnapshotStore snapshots_;

    runtime::IoDone<Opened> opening_;
    Opened found_;
    std::optional<Offset> first_segment_;
    bool has_seal_ = false;
    bool has_records_ = false;
    bool has_topic_id_ = false;  // the folder need not have a partition.metadata
    bool has_lost_folder_ = false;
    bool has_given_up_ = false;
    LeaderEpoch scanned_epoch_;
    Offset scanned_epoch_start_;
    std::optional<Offset> implausible_;  // the scan distrusts the records from here on
    std::optional<Loss> stall_;
    UniqueFunction<void()> damaged_;
    UniqueFunction<void(IoError)> failed_;
    bool is_open_ = false;
    bool has_loss_ = false;  // the machine has a Loss
    bool has_debt_ = false;  // that Loss is from an inquiry, so no damage was reported
    bool is_closing_ = false;
    bool has_failed_ = false;

    // The current sync: of the log, and of the small files up to the save number `saves`.
    struct Round {
        bool is_log_done = false;
        Offset upto;
        std::uint64_t saves = 0;
        UniqueFunction<void(Offset)> done;
    };

    std::optional<Round> round_;
    Offset requested_end_;            // the log end after all requested appends and truncations
    std::uint64_t change_count_ = 0;  // appends and truncations
    std::uint64_t synced_count_ = 0;  // those covered by a completed sync
    std::uint64_t saves_requested_ = 0;
    std::set<std::uint64_t> running_saves_;
    Offset start_{0};
    Offset durable_end_{0};
    Offset high_watermark_{0};
    std::optional<Offset> cut_;          // the running truncation
    std::deque<runtime::Task> waiting_;  // while is_blocked()
    std::uint64_t repair_count_ = 0;     // repairs that have ended
    bool is_rewriting_ = false;          // a repair is changing files

    runtime::Gate gate_;
    runtime::Gate open_gate_;  // for the callbacks of open()
};

}  // namespace glasslog::raft
