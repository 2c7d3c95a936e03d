#pragma once

// The disk of one node in a direct world: a log of batches and the quorum state. Reads return the
// newest content. Unsynced changes are in a list. A crash undoes the last changes of this list.
//
//   log  ......|=========|+++++++       durable_end: records below survive every crash
//        log_start   durable_end  log_end

#include "core/raft/machine/quorum.hpp"
#include "core/raft/types.hpp"
#include "sim/properties/logged_batch.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace glasslog::sim::kraft {

class NodeDisk {
public:
    // The number of changes made so far; a sync covers all changes up to a point.
    struct Point {
        std::uint64_t changes = 0;
        std::uint64_t saves = 0;
    };

    // How many of the unsynced changes survive a crash, oldest first.
    struct Kept {
        std::uint32_t changes = 0;
        std::uint32_t saves = 0;
    };

    void append(const LoggedBatch& batch);
    void truncate(Offset to);
    void save(const raft::QuorumState& quorum);
    void save_debt(const std::optional<raft::LogTail>& debt);

    // Makes all changes up to `point` durable.
    void sync(Point point);

    // Returns true if a change was lost.
    bool crash(Kept kept);

    // Removes the log below `end`, where a durable snapshot ends.
    void drop_below(Offset end);

    // Replaces the log by a snapshot that ends at `end`, which is durable at once. `chain` is the
    // hash of the log below `end`.
    void begin_at(Offset end, std::uint64_t chain);

    std::span<const LoggedBatch> log() const { return log_; }

    Offset log_start() const { return log_start_; }

    Offset log_end() const { return log_.empty() ? log_start_ : log_.back().end; }

    Offset durable_end() const;

    std::uint64_t last_chain() const { return log_.empty() ? start_chain_ : log_.back().chain; }

    const raft::QuorumState& durable_quorum() const { return durable_.quorum; }

    const std::optional<raft::LogTail>& durable_debt() const { return durable_.debt; }

    bool has_debt() const { return newest().debt.has_value(); }

    Point point() const { return point_; }

    std::size_t unsynced_changes() const { return changes_.size(); }

    std::size_t unsynced_saves() const { return saves_.size(); }

private:
    // An append of the batch at `at`, or a truncation to `at` that removed batches.
    struct Change {
        std::uint64_t number = 0;
        Offset at;
        bool is_cut = false;
        std::vector<LoggedBatch> removed;
    };

    struct Save {
        std::uint64_t number = 0;
        raft::QuorumState quorum;
        std::optional<raft::LogTail> debt;
    };

    const Save& newest() const { return saves_.empty() ? durable_ : saves_.back(); }

    void undo(Change& change);
    void cut(Offset to);

    std::vector<LoggedBatch> log_;  // includes the unsynced changes
    Offset log_start_{0};
    std::uint64_t start_chain_ = 0;
    std::vector<Change> changes_;  // those that no sync covers yet
    std::vector<Save> saves_;      // likewise, for the quorum state
    Save durable_;
    Point point_;
};

}  // namespace glasslog::sim::kraft
