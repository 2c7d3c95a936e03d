// The aborted transactions of a log. All are in memory (Segment::aborted). The .txnindex of a
// segment is written when the segment is sealed or closed. Recovery reads it, and replaces it if it
// scans the segment.

#include "core/storage/atomic_file.hpp"
#include "core/storage/recovery/recovery_job.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::storage {

// Reads the files one after the other. An invalid one is rebuilt by a scan from its segment on.
Step RecoveryJob::load_aborted() {
    if (phase_ == Phase::aborted) {
        Found& found = found_[current_];
        auto entries = log::decode_transaction_index(*content_, found.base);
        const bool fits = entries && (entries->empty() || is_last() ||
                                      entries->back().last_offset < found_[current_ + 1].base);
        if (fits) {
            found.aborted = std::move(*entries);
        } else if (std::exchange(plan_.open.shutdown, Shutdown::unclean) == Shutdown::clean) {
            plan_.open.recovery_point = found.base;
        } else {
            plan_.open.recovery_point = std::min(plan_.open.recovery_point, found.base);
        }
        ++current_;
    }
    while (current_ < found_.size() && !found_[current_].has_txn_index)
        ++current_;
    if (current_ == found_.size()) return next_snapshot();
    return read_file(segment_file_name(found_[current_].base, SegmentFile::txn_index),
                     Phase::aborted);
}

// After the scan of a segment. finish_log() syncs the directory.
void RecoveryJob::write_aborted() {
    const Found& found = found_[current_];
    const std::string file = segment_path(found.base, SegmentFile::txn_index);
    if (segment_.aborted.empty()) {
        if (found.has_txn_index) queue_.emplace_back(RemovePath{file, IfMissing::go_on});
        return;
    }
    enqueue(write_atomically(file, log::encode_transaction_index(segment_.aborted), scratch_slot));
}

}  // namespace glasslog::storage
