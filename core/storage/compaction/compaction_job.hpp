#pragma once

// Compaction removes the records whose key has a later record. CompactionJob is one pass of it, as
// a disk job that pauses. It writes only `.cleaned` files; PartitionLog::Cleaner
// (partition_log/cleaner.hpp) plans the pass, and swaps them in.
//
//   log start         dirty.start            dirty.end
//       |---- clean ------|------- dirty --------|---- young, undecided or active ----|
//                         |-------- map -------->|    notes the last offset of each key
//       |---------------- copy ----------------->|    keeps what BatchFilter selects
//
//   map ----------------------> copy ----------------------> over
//   | ^                         |  ^
//   v |                         v  |
//   survey                      cleaned
//   reads ahead from the        a group of segments has become one,
//   first transactional         which the caller swaps in (swap.hpp)
//   batch, for the markers
//
// Safety: a consumer that reads the log from its start ends with the same value for each key as if
// nothing had been removed, also after a crash, a truncation or an election. A replica that copies
// the log gets the same epochs, producers and transactions. These rules ensure it:
//
// 1. A record replaces an older one only if it is durable and committed
//    (Cleaner::durable_segments, readable_end), and if its transaction has committed
//    (TransactionSurvey::decided_end, BatchFilter::map).
// 2. A tombstone outlasts the older values of its key by delete.retention.ms, and a marker the
//    records of its transaction (BatchFilter::select_records, select_marker).
// 3. The headers that carry an epoch, a producer's sequence or the end of a segment stay
//    (BatchFilter::filter).
// 4. The new segment is synced before an old one is touched, and recovery completes or undoes a
//    swap (CompactionJob::sync_and_close, swap.cpp).
// 5. No read and no other change of the files overlaps a swap (Cleaner::read, is_busy).
//
// A reader that lags by more than delete.retention.ms can miss a tombstone or a marker, as in
// Kafka.
//
// Sources: KIP-58, KIP-98, KIP-534; docs/explanation/compaction.md.
//
// step() returns Finished at each pause. The caller keeps the files of `slots` open, and calls
// step() again after resume().

#include "core/storage/compaction/batch_filter.hpp"
#include "core/storage/compaction/plan.hpp"
#include "core/storage/integrity/batch_check.hpp"
#include "core/storage/integrity/damage.hpp"
#include "core/storage/job.hpp"
#include "core/storage/names.hpp"
#include "core/storage/segment/batch_scan.hpp"

#include <array>
#include <deque>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace glasslog::storage {

// A new segment, and the old ones that it replaces.
struct CleanedSegment {
    Segment segment;
    SegmentClaim claim;
    std::vector<Offset> bases;
    Offset end;  // where the last old segment ends
    std::uint64_t bytes_before = 0;
    std::int64_t removed_count = 0;                  // records
    std::vector<std::pair<Offset, Offset>> removed;  // the first closed ranges of their offsets
};

class CompactionJob {
public:
    enum class Pause : std::uint8_t {
        slice,    // slice_bytes are processed
        cleaned,  // the files of cleaned() are complete and synced
        over,
        corrupt,  // see complaint()
    };

    static constexpr std::array slots{FileSlot(0), FileSlot(1)};

    explicit CompactionJob(CompactionPlan plan);
    CompactionJob(const CompactionJob&) = delete;
    CompactionJob& operator=(const CompactionJob&) = delete;

    Step step(const Completion& completion);
    void resume();

    // Valid after step() has returned Finished without an error.
    Pause pause() const { return *pause_; }

    // The bytes that were read and written since resume().
    std::uint64_t io_bytes() const { return io_bytes_; }

    // Set while `.cleaned` files may exist.
    const std::optional<CleanedSegment>& cleaned() const { return cleaned_; }

    const std::string& complaint() const { return complaint_; }

    // Set if the complaint is about a file, and not about the records that a producer has sent.
    const std::optional<Damage>& damage() const { return damage_; }

    // True if the pass ends at a transaction whose marker it must not read yet.
    bool is_blocked() const { return is_blocked_; }

    const BatchFilter& filter() const { return filter_; }

    const CompactionPlan& plan() const { return plan_; }

private:
    enum class Phase : std::uint8_t { map, survey, copy };

    // A position in the segments of the plan.
    struct Place {
        std::size_t segment = 0;
        std::uint64_t position = 0;
    };

    void advance();
    void open_segment();
    void index_read();
    void reject_damaged(std::uint64_t position, const std::string& reason);
    void move_to(Place place);
    void segment_ended();
    void map(const ScannedBatch& batch);
    void end_survey();
    void end_map();
    void begin_group();
    void copy(const ScannedBatch& batch);
    void note_removed(std::span<const Offset> offsets);
    void write_batches();
    void end_group();
    void write_index(SegmentFile kind, Bytes entries);
    void create(SegmentFile kind);
    void sync_and_close();
    void reject(std::uint64_t position, const std::string& reason);

    const CompactionPlan plan_;
    BatchFilter filter_;
    Phase phase_ = Phase::map;
    std::optional<Pause> pause_;  // begins when the queue is empty
    std::deque<DiskOp> queue_;
    bool is_reading_ = false;
    std::uint64_t io_bytes_ = 0;
    std::uint64_t scanned_bytes_ = 0;
    std::uint64_t slice_start_ = 0;  // scanned and decoded bytes at resume()
    std::string complaint_;

    Place place_;  // where the scanner began
    std::optional<BatchScanner> scanner_;
    BatchCheck check_{no_offset};
    Job index_reader_;  // loads the offset index of a compacted segment before the scanner begins
    std::shared_ptr<std::vector<std::uint8_t>> index_bytes_;
    std::optional<OffsetIndex> index_;
    std::optional<Damage> damage_;

    std::optional<TransactionSurvey> survey_;  // in its phase
    std::optional<Place> survey_start_;
    bool is_blocked_ = false;

    std::optional<CleanedSegment> cleaned_;
    std::size_t group_end_ = 0;   // the segment after the group
    std::size_t group_last_ = 0;  // its last segment that has batches
    std::optional<SegmentIndexes> indexes_;
    std::vector<std::uint8_t> batches_;  // waiting to be written
};

}  // namespace glasslog::storage
