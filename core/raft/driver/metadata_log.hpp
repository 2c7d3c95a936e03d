#pragma once

// MetadataLog: the files of a quorum node: log segments, quorum-state and snapshots in the
// directory __cluster_metadata-0. It recovers the state from which the machine starts (Opened), and
// executes the machine's writes. docs/explanation/raft.md.

#include "core/protocol/batch/record_batch.hpp"
#include "core/raft/driver/snapshot_store.hpp"
#include "core/raft/options.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"
#include "core/storage/atomic_file.hpp"
#include "core/storage/job.hpp"
#include "core/storage/log_directory.hpp"
#include "core/storage/partition_log/partition_log.hpp"

#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace glasslog::raft {

inline constexpr std::string_view log_topic = "__cluster_metadata";
inline constexpr PartitionIndex log_partition{0};

struct MetadataLogOptions {
    storage::Shutdown shutdown = storage::Shutdown::unclean;
    bool is_new = true;                     // create the directory
    VotersAt configured;                    // the voters until a snapshot or the log sets others
    std::size_t tail_bytes_max = 4U << 20;  // size of the newest batches kept in memory
};

class MetadataLog {
public:
    MetadataLog(const runtime::Runtime& runtime,
                storage::LogDirectory& directory,
                MetadataLogOptions options);

    // The first call. Called once.
    void open(runtime::IoDone<Opened> done);

    // Called once, after the first failed write. Later writes are ignored.
    void on_failure(UniqueFunction<void(IoError)> report) { failed_ = std::move(report); }

    // Writes are executed in the order of the calls, and are durable when a later sync() completes.
    void append(Bytes batch);
    void truncate(Offset end);
    void save(const QuorumState& state, const VotersAt& voters);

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
    IoError damage(Offset batch) const;

    Offset log_start() const { return log_.log_start(); }

    // Can be called before open() has completed; the callback of open() is then dropped.
    void close(runtime::IoDone<void> done);

private:
    void list_snapshots();
    void load_newest();
    void read_quorum_state();
    void take_quorum_state(ByteView text);
    std::optional<IoError> check_alone() const;
    void open_log();
    void opened(Expected<storage::Loaded, IoError> loaded);
    void scan(Offset from);
    bool take_voters(const protocol::BatchView& batch);
    void finish_open();
    void fail_open(IoError error);
    void fail(IoError error);
    void check_round();

    const runtime::Runtime& runtime_;
    storage::LogDirectory& directory_;
    MetadataLogOptions options_;
    std::string path_;
    storage::PartitionLog log_;
    std::string quorum_path_;
    storage::AtomicFile quorum_file_;
    SnapshotStore snapshots_;
    storage::JobRunner reader_;

    runtime::IoDone<Opened> opening_;
    Opened found_;
    std::vector<NodeId> known_;  // nodes of the quorum, as named in quorum-state
    UniqueFunction<void(IoError)> failed_;
    bool is_open_ = false;
    bool is_closing_ = false;
    bool has_failed_ = false;

    // The current sync: of the log, and of quorum-state up to the save number `saves`.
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
    std::uint64_t saves_done_ = 0;

    runtime::Gate gate_;
    runtime::Gate open_gate_;  // for the callbacks of open()
};

}  // namespace glasslog::raft
