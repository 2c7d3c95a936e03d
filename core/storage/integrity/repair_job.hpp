#pragma once

// RepairJob writes a copy of a damaged segment, in which the batches of another replica stand in
// for the bad ones. It is a disk job that pauses when it needs such batches.
//
// Replicas store a batch byte for byte, and an offset and a leader epoch identify it. So the
// replacement has the size of the lost batch, and the job continues in its own file right behind
// it. It never searches for the next intact batch, where a record could pose as one.
//
// If no replica has a batch, the rest of the file is copied as it is. The repairs so far are then
// kept, and others can fetch them. Suppose that A has damage at 10 and 30, and B at 20. A gets 10
// from B, then B gets 20 from A, and then A gets 30.

#include "core/storage/integrity/batch_check.hpp"
#include "core/storage/job.hpp"
#include "core/storage/segment/batch_scan.hpp"

#include <deque>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::storage {

struct RepairPlan {
    std::string path;  // names the segment
    std::string copy_path;
    Offset base;
    Offset end;  // the batches below it must exist
    // Says what becomes of the bytes after these batches.
    enum class Rest : std::uint8_t { dropped, left_to_caller, repaired } rest = Rest::dropped;
    std::optional<std::uint64_t> size_bytes;    // if the seal knows it
    std::optional<std::uint64_t> bad_position;  // recovery has refused the batch there
    bool is_compacted = false;
    log::EpochCache epochs;
    std::optional<OffsetIndex> index;
};

class RepairJob {
public:
    static constexpr FileSlot original_slot{0};
    static constexpr FileSlot copy_slot{1};

    explicit RepairJob(RepairPlan plan);

    // Returns Finished at each pause, and at the end. The caller keeps both files open meanwhile.
    Step step(const Completion& completion);

    // Has a value during a pause. The caller then calls offer() until it succeeds, or give_up().
    std::optional<Offset> wanted() const;

    // Returns false if these are not the lost batches.
    bool offer(Bytes batches);
    void give_up();

    // True if the copy is better than the original.
    bool has_improved() const;

    // True if the original has no fault after all.
    bool is_intact() const;

    // True if the rest of the original must be appended to the copy.
    bool has_rest() const {
        return has_given_up_ || plan_.rest == RepairPlan::Rest::left_to_caller;
    }

    // True if no batch was given up.
    bool is_complete() const { return !has_given_up_; }

    // The copy has this many bytes.
    std::uint64_t position() const { return position_; }

    // The first offset after these bytes.
    Offset next() const { return check_.next(); }

private:
    enum class Phase : std::uint8_t { begin, opening, scanning, inspecting, waiting, over };

    void advance();
    void scan();
    bool patch();
    bool resembles_suspect(const protocol::BatchView& batch) const;
    Witnesses witnesses() const;
    void keep(ByteView batch);
    void write_kept();
    void end();

    RepairPlan plan_;
    Phase phase_ = Phase::begin;
    std::deque<DiskOp> queue_;
    bool is_reading_ = false;
    std::uint64_t original_bytes_ = 0;
    std::uint64_t position_ = 0;
    std::optional<BatchScanner> scanner_;
    BatchCheck check_;
    Bytes suspect_;  // the first bytes at position_, which are no valid batch
    Bytes offered_;
    std::vector<std::uint8_t> kept_;  // waiting to be written
    bool has_patched_ = false;
    bool is_guessing_ = false;  // only the size of the whole segment can confirm a replacement
    bool has_given_up_ = false;
};

}  // namespace glasslog::storage
