#include "core/storage/partition_log/remover.hpp"

#include "core/storage/names.hpp"
#include "core/storage/partition_log/state.hpp"
#include "core/trace/log.hpp"

#include <fmt/format.h>

namespace glasslog::storage {

void Remover::remove_after(Duration delay, std::span<const Offset> bases) {
    const Instant at = runtime_.clock.now() + delay;
    for (const Offset base : bases)
        removals_.push_back({at, base});
    arm();
}

void Remover::remove_now() {
    for (Removal& removal : removals_)
        removal.at = runtime_.clock.now();
    arm();
}

void PartitionLog::remove_deleted_files() {
    state_->remover_.remove_now();
}

void Remover::arm() {
    if (removals_.empty() || runner_.is_running()) return;
    timer_ = runtime_.executor.at(removals_.front().at, gate_.wrap([this] { remove_due(); }));
}

void Remover::remove_due() {
    std::vector<DiskOp> operations;
    const Instant now = runtime_.clock.now();
    while (!removals_.empty() && removals_.front().at <= now) {
        for (const SegmentFile kind : {SegmentFile::log,
                                       SegmentFile::offset_index,
                                       SegmentFile::time_index,
                                       SegmentFile::txn_index,
                                       SegmentFile::snapshot}) {
            operations.emplace_back(RemovePath{directory_ + "/" +
                                                   segment_file_name(removals_.front().base, kind) +
                                                   std::string(deleted_suffix),
                                               IfMissing::go_on});
        }
        removals_.pop_front();
    }
    runner_.run(run_in_order(std::move(operations)),
                [this](const Expected<void, IoError>& outcome) {
                    // Opening the log removes them.
                    if (!outcome)
                        trace::log(runtime_.trace,
                                   trace::LogLevel::warning,
                                   "storage",
                                   fmt::format("{}: cannot remove deleted files: {}",
                                               directory_,
                                               outcome.error().text()));
                    runtime_.executor.post(gate_.wrap([this] { arm(); }));
                });
}

}  // namespace glasslog::storage
