#pragma once

// UncompactedLog: all committed batches of a partition, as if none were ever removed. Each is read
// from the disk of the leader when its high watermark passes it.

#include "sim/history/promises.hpp"
#include "sim/properties/log_files.hpp"

#include <map>
#include <set>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace glasslog::sim {

struct CommittedBatch : FileBatch {
    Instant committed_at;
    Instant appended_at;        // by a leader
    Offset marker = no_offset;  // the marker that has ended its transaction
    bool is_aborted = false;
    Offset transaction_start = no_offset;  // in a marker: the first record that it decides

    // The leader may have forgotten the previous batch of its producer, and then accepts any
    // sequence number (KIP-360).
    bool is_unrecognized = false;

    // True for the records that a read_committed consumer can receive.
    bool counts() const { return !facts.is_control && !is_aborted && !is_open(); }

    // The highest age that a broker with a correct clock can assume: it counts from the append, or
    // after a recovery from the timestamp.
    std::int64_t age_ms(Instant now) const;

    bool is_open() const {
        return facts.is_transactional && !facts.is_control && marker == no_offset;
    }
};

// The circumstances under which batches are committed.
struct CommitTime {
    Instant now;
    std::int64_t producer_expiration_ms = INT64_MAX;
};

class UncompactedLog {
public:
    // The log writes what it learns about each offset into `fate`. Its batches have their `bytes`
    // only with `keeps_bytes`.
    UncompactedLog(PartitionFate& fate, bool keeps_bytes)
        : fate_(fate), keeps_bytes_(keeps_bytes), has_lost_batches_(!fate.losses.empty()) {}

    // Adds the batches from end() up to `high_watermark`.
    void read(const DiskImage& disk,
              const std::string& directory,
              Offset high_watermark,
              const CommitTime& time);

    // A leader has appended a batch, which may be committed much later.
    void see_append(Offset base, LeaderEpoch epoch, Instant now) { appends_[{base, epoch}] = now; }

    // A replica may serve the open batch at `base`, although its commit marker is not committed.
    void see_early_commit(Offset base) { early_commits_.insert(base); }

    bool is_committed_early(const CommittedBatch& batch) const {
        return batch.is_open() && early_commits_.contains(batch.facts.base_offset);
    }

    // Adds the next committed batch.
    void add(FileBatch batch, const CommitTime& time);

    // Called when committed records are lost, and a leader uses their offsets again.
    void cut_to(Offset end);

    Offset end() const {
        return batches_.empty() ? Offset(0) : batches_.back().facts.last_offset + 1;
    }

    std::span<const CommittedBatch> batches() const { return batches_; }

    // The batch that contains `offset`, or the first one after it, and all later ones.
    std::span<const CommittedBatch> from(Offset offset) const;

    // The last record of each key, by key_hash, among the batches that count.
    const std::map<std::uint64_t, FileRecord>& latest() const { return latest_; }

    // True if a batch was committed before its own timestamp.
    bool has_future_timestamps() const { return has_future_timestamps_; }

private:
    bool add_from(FileSegment& segment, Offset high_watermark, const CommitTime& time);
    bool may_have_forgotten(ProducerId producer, const CommitTime& time) const;
    void end_transaction(const log::BatchFacts& marker);
    void count_keys(const CommittedBatch& batch);
    OffsetFacts& facts_at(Offset offset);

    PartitionFate& fate_;
    bool keeps_bytes_;
    bool has_lost_batches_;  // also those of a deleted topic with this name
    bool has_future_timestamps_ = false;
    std::vector<CommittedBatch> batches_;
    std::map<std::pair<Offset, LeaderEpoch>, Instant> appends_;  // also of lost batches
    std::map<std::uint64_t, FileRecord> latest_;
    std::set<Offset> early_commits_;
    std::map<ProducerId, std::size_t> open_;  // the index of the first batch of each transaction
    std::map<ProducerId, std::size_t> last_;  // that of its last batch, since the last loss
    Offset last_segment_ = no_offset;         // where end() probably is
    std::uint64_t next_position_ = 0;
};

// The files of one replica, and what they are compared with.
struct ReplicaFiles {
    const UncompactedLog& log;
    std::vector<FileSegment> segments;  // at least one
    Offset end;                         // below it, the replica has committed batches only
    Offset compacted_end;               // no replica has compacted from here on
    Instant now;
    std::int64_t delete_retention_ms = 0;
    Offset log_start{0};  // the highest of all replicas

    // The committed batches from the first segment to `end`.
    std::span<const CommittedBatch> committed() const;

    // True if a tombstone or marker in this batch can have reached its delete horizon.
    bool is_expired(const CommittedBatch& batch) const;
};

// The wall clock of a node without skew, in milliseconds.
std::int64_t wall_ms(Instant at);

}  // namespace glasslog::sim
