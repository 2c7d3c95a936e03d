#pragma once

// SnapshotStore: the .checkpoint files in the directory of the metadata log. Writes snapshots of
// this node's state machine, stores snapshots fetched from the leader, and serves them to
// followers. A file gets its final name when it is complete and durable. Source: KIP-630;
// docs/explanation/raft.md.

#include "core/protocol/errors.hpp"
#include "core/raft/snapshot_file.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"
#include "core/storage/job.hpp"

#include <deque>
#include <memory>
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

    void load(SnapshotId id, runtime::IoDone<Snapshot> done);

    // Bytes [position, position + bytes_max) of the file, fewer at its end. Errors:
    // snapshot_not_found, position_out_of_range.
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

    void run(storage::Job job, runtime::IoDone<void> done);
    void run_next();
    void read(std::string path, LeaderEpoch epoch, runtime::IoDone<Snapshot> done);
    void rename_to_final(SnapshotId id, runtime::IoDone<void> done);
    void add(SnapshotId id);

    const runtime::Runtime& runtime_;
    std::string directory_;
    SnapshotLimits limits_;
    storage::JobRunner runner_;
    std::deque<Queued> queue_;  // the first is running
    std::vector<SnapshotId> all_;
    SnapshotId receiving_;
    std::int64_t received_bytes_ = 0;
    runtime::Gate gate_;
};

}  // namespace glasslog::raft
