#pragma once

// SnapshotStore: the .checkpoint files in the directory of the metadata log. Writes snapshots of
// this node's state machine, stores snapshots fetched from the leader, and serves them to
// followers. A file gets its final name when it is complete and durable. Source: KIP-630;
// docs/explanation/raft.md.

#include "core/protocol/errors.hpp"
#include "core/raft/quorum_memory.hpp"
#include "core/raft/snapshot_file.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"
#include "core/storage/job.hpp"

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace glasslog::raft {

class SnapshotStore {
public:
    SnapshotStore(const runtime::Runtime& runtime,
                  std::string directory,
                  SnapshotLimits limits = {});

    // Returns the complete snapshots, sorted by end. Removes incomplete files of an earlier crash.
    void open(runtime::IoDone<std::vector<SnapshotId>> done);

    // Writes a snapshot of this node. Returns its size when it is durable under its final name.
    void write(SnapshotId id, const Snapshot& content, runtime::IoDone<std::int64_t> done);

    // Bytes of the leader's snapshot. receive() fails if they do not start at the end of the bytes
    // received before.
    struct Piece {
        SnapshotId id;
        std::int64_t position = 0;
        Bytes bytes;
    };

    void receive(Piece piece, runtime::IoDone<void> done);

    // Called after the last piece. Checks the whole file, and gives it its final name.
    void accept(SnapshotId id, runtime::IoDone<Snapshot> done);

    // Fails with IoCode::damaged if the file is missing, invalid, or not the one that was written.
    // This is reported, and the snapshot is damaged() until it is replaced or set aside.
    void load(SnapshotId id, runtime::IoDone<Snapshot> done);

    // Declares what an earlier process has written. Unless a newer snapshot has replaced it, it
    // counts as one of all(), even if its file is missing.
    void expect(const SnapshotSum& written);

    // Makes the bootstrap snapshot one of all(), even if its file is missing.
    void expect_bootstrap() { add(bootstrap_snapshot); }

    // Nothing if the newest snapshot is damaged, or was neither written nor loaded.
    std::optional<SnapshotSum> newest() const;

    const std::set<SnapshotId>& damaged() const { return damaged_; }

    // `notify` is called when damaged() grows.
    void on_damage(UniqueFunction<void()> notify) { notify_ = std::move(notify); }

    // Renames the damaged files, which then no longer count as snapshots.
    void set_damaged_aside(runtime::IoDone<void> done);

    // Bytes [position, position + bytes_max) of the file, fewer at its end. Errors:
    // snapshot_not_found, position_out_of_range. The whole file is checked before its first bytes
    // are served, and a damaged one counts as not found.
    struct Wanted {
        SnapshotId id;
        std::int64_t position = 0;
        std::size_t bytes_max = 0;
    };

    struct Range {
        protocol::WireError error = protocol::WireError::none;
        std::int64_t size = 0;  // bytes in the whole file
        Bytes bytes;
    };

    void serve(const Wanted& wanted, UniqueFunction<void(Range)> done);

    // Removes the snapshots that end below `end`.
    void remove_below(Offset end);

    // The complete snapshots, sorted by end.
    const std::vector<SnapshotId>& all() const { return all_; }

    std::string path_of(const SnapshotId& id,
                        SnapshotFileKind kind = SnapshotFileKind::whole) const;

private:
    struct Queued {
        storage::Job job;
        runtime::IoDone<void> done;
    };

    struct Content {
        Snapshot snapshot;
        storage::FileSum sum;
    };

    void run(storage::Job job, runtime::IoDone<void> done);
    void run_next();
    void read(std::string path, LeaderEpoch epoch, runtime::IoDone<Content> done);
    void rename_to_final(SnapshotSum file, runtime::IoDone<void> done);
    void serve_unchecked(const Wanted& wanted, UniqueFunction<void(Range)> done);
    IoError note_damage(SnapshotId id, const std::string& reason);
    void add(SnapshotId id);

    const runtime::Runtime& runtime_;
    std::string directory_;
    SnapshotLimits limits_;
    storage::JobRunner runner_;
    std::deque<Queued> queue_;  // the first is running
    std::vector<SnapshotId> all_;
    std::map<SnapshotId, storage::FileSum> sums_;
    std::set<SnapshotId> damaged_;
    UniqueFunction<void()> notify_;
    SnapshotId receiving_;
    std::int64_t received_bytes_ = 0;
    runtime::Gate gate_;
};

}  // namespace glasslog::raft
