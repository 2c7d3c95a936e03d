#pragma once

// UncompactedLog: all committed batches of a partition, as if none were ever removed. Each is read
// from the disk of the first replica whose high watermark passes it.

#include "sim/properties/log_files.hpp"

#include <map>
#include <span>
#include <string>
#include <vector>

namespace glasslog::sim {

struct CommittedBatch : FileBatch {
    Instant committed_at;
    Offset marker = no_offset;  // the marker that has ended its transaction
    bool is_aborted = false;

    // True for the records that a read_committed consumer can receive.
    bool counts() const { return !facts.is_control && !is_aborted && !is_open(); }

    bool is_open() const {
        return facts.is_transactional && !facts.is_control && marker == no_offset;
    }
};

class UncompactedLog {
public:
    // Adds the batches from end() up to `high_watermark`.
    void read(const DiskImage& disk,
              const std::string& directory,
              Offset high_watermark,
              Instant now);

    // Called when committed records are lost, and a leader uses their offsets again.
    void cut_to(Offset end);

    Offset end() const {
        return batches_.empty() ? Offset(0) : batches_.back().facts.last_offset + 1;
    }

    std::span<const CommittedBatch> batches() const { return batches_; }

    // The batch that contains `offset`, or the first one after it, and all later ones.
    std::span<const CommittedBatch> from(Offset offset) const;

    // The last record of each key, by key_hash, among the batches that count.
    std::map<std::uint64_t, FileRecord> latest() const;

private:
    void add(FileBatch batch, Instant now);

    std::vector<CommittedBatch> batches_;
    std::map<ProducerId, std::size_t> open_;  // the index of the first batch of each transaction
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

    // The committed batches from the first segment to `end`.
    std::span<const CommittedBatch> committed() const;

    // True if a tombstone or marker in this batch can have reached its delete horizon.
    bool is_expired(const CommittedBatch& batch) const;
};

// The wall clock of a node without skew, in milliseconds.
std::int64_t wall_ms(Instant at);

}  // namespace glasslog::sim
