#include "core/storage/compaction/swap.hpp"

#include "core/storage/segment/batch_scan.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <deque>
#include <optional>
#include <utility>

namespace glasslog::storage {

namespace {

constexpr FileSlot swap_slot{1};
constexpr std::array index_kinds{
    SegmentFile::offset_index, SegmentFile::time_index, SegmentFile::txn_index};

std::string path_of(const std::string& directory, SegmentFileName name, std::string_view ending) {
    return fmt::format("{}/{}{}", directory, segment_file_name(name.base, name.kind), ending);
}

std::optional<SegmentFileName> parse_with(std::string_view name, std::string_view ending) {
    if (!name.ends_with(ending)) return std::nullopt;
    return parse_segment_file_name(name.substr(0, name.size() - ending.size()));
}

// Adds the steps after the commit of a swap. The `.log.swap` is the only sign that the old segments
// are obsolete, so it keeps its name until their removal is durable. Otherwise a crash could leave
// the new segment 0 to 19 beside the old one that begins at 10. The indexes get their names after
// the log, because recovery removes them as old ones while the `.log.swap` exists. The properties
// `log-intact` and `indexes-agree` check the outcome after each crash.
void finish_swap(std::vector<DiskOp>& operations,
                 const std::string& directory,
                 std::span<const Offset> bases) {
    for (const Offset base : bases) {
        operations.emplace_back(
            RemovePath{path_of(directory, {base, SegmentFile::log}, ""), IfMissing::go_on});
        for (const SegmentFile kind : index_kinds)
            operations.emplace_back(
                RemovePath{path_of(directory, {base, kind}, ""), IfMissing::go_on});
        if (base != bases.front())
            operations.emplace_back(
                RemovePath{path_of(directory, {base, SegmentFile::snapshot}, ""),
                           IfMissing::go_on});
    }
    operations.emplace_back(SyncDirectory{directory});
    const SegmentFileName log{bases.front(), SegmentFile::log};
    operations.emplace_back(
        RenamePath{path_of(directory, log, swap_suffix), path_of(directory, log, "")});
    operations.emplace_back(SyncDirectory{directory});
    for (const SegmentFile kind : index_kinds) {
        operations.emplace_back(RenamePath{path_of(directory, {log.base, kind}, swap_suffix),
                                           path_of(directory, {log.base, kind}, ""),
                                           IfMissing::go_on});
    }
    operations.emplace_back(SyncDirectory{directory});
}

class SwapRecovery {
public:
    SwapRecovery(std::string directory, std::span<const runtime::DirectoryEntry> entries);

    Step operator()(const Completion& completion);

private:
    struct Committed {
        Offset base;
        std::uint64_t size_bytes = 0;
    };

    void sort_swap_file(const runtime::DirectoryEntry& entry, Offset first_cleaned);
    std::optional<IoError> scan();

    std::string directory_;
    std::vector<Offset> bases_;        // the base offsets of the `.log` files
    std::deque<Committed> committed_;  // `.log.swap` files, ascending
    std::deque<DiskOp> queue_;
    std::optional<BatchScanner> scanner_;  // reads committed_.front()
    Offset end_;                           // where its batches so far end
    bool is_reading_ = false;
};

SwapRecovery::SwapRecovery(std::string directory, std::span<const runtime::DirectoryEntry> entries)
    : directory_(std::move(directory)) {
    Offset first_cleaned(INT64_MAX);
    for (const runtime::DirectoryEntry& entry : entries) {
        if (const auto cleaned = parse_with(entry.name, cleaned_suffix))
            first_cleaned = std::min(first_cleaned, cleaned->base);
        const auto name = parse_segment_file_name(entry.name);
        if (name && name->kind == SegmentFile::log) bases_.push_back(name->base);
    }
    // The logs come first, because what happens to an index depends on them.
    for (const bool wants_logs : {true, false}) {
        for (const runtime::DirectoryEntry& entry : entries) {
            if (entry.is_directory || !entry.name.ends_with(swap_suffix)) continue;
            if (entry.name.ends_with(".log.swap") == wants_logs)
                sort_swap_file(entry, first_cleaned);
        }
    }
    // Only the `.cleaned` files show that a swap is not committed, and recovery removes them next.
    // So its `.swap` files must be gone durably, or a second crash would make it look committed.
    queue_.emplace_back(SyncDirectory{directory_});
}

void SwapRecovery::sort_swap_file(const runtime::DirectoryEntry& entry, Offset first_cleaned) {
    const std::string path = directory_ + "/" + entry.name;
    const auto name = parse_with(entry.name, swap_suffix);
    // A `.cleaned` file at or below this base means that the renames were interrupted. No old
    // segment has been touched then, so the swap is undone. Otherwise it must be completed, because
    // old segments may be gone. An index is renamed here only if its log already has been.
    if (!name || name->base >= first_cleaned) {
        queue_.emplace_back(RemovePath{path, IfMissing::go_on});
    } else if (name->kind == SegmentFile::log) {
        committed_.push_back({name->base, entry.size});
    } else if (std::ranges::count(committed_, name->base, &Committed::base) == 0) {
        queue_.emplace_back(RenamePath{path, path_of(directory_, *name, ""), IfMissing::go_on});
    }
}

Step SwapRecovery::operator()(const Completion& completion) {
    if (completion.error) {
        // Recovery takes not_found for an optional file that is missing.
        IoError error = *completion.error;
        if (error.code == IoCode::not_found) error.code = IoCode::failed;
        return Finished{std::move(error)};
    }
    if (is_reading_) scanner_->feed(completion.bytes.view());
    while (queue_.empty()) {
        if (committed_.empty()) return Finished{};
        if (auto error = scan()) return Finished{std::move(error)};
    }
    DiskOp operation = std::move(queue_.front());
    queue_.pop_front();
    is_reading_ = std::holds_alternative<ReadFile>(operation);
    return operation;
}

// The new segment replaces those that begin below its end. It keeps the last batch of its group
// (BatchFilter::filter), so these are all old segments that have batches, and no others. The
// property `compaction-keeps-latest` checks it.
std::optional<IoError> SwapRecovery::scan() {
    const Committed swap = committed_.front();
    const auto path = [&] {
        return path_of(directory_, {swap.base, SegmentFile::log}, swap_suffix);
    };
    if (!scanner_) {
        scanner_.emplace(0, swap.size_bytes, CheckCrc::yes);
        end_ = swap.base;
        queue_.emplace_back(OpenFile{swap_slot, path()});
        return std::nullopt;
    }
    const ScanResult result = scanner_->next();
    if (const auto* batch = std::get_if<ScannedBatch>(&result)) {
        end_ = batch->facts.last_offset + 1;
    } else if (const auto* wants = std::get_if<WantsBytes>(&result)) {
        queue_.emplace_back(ReadFile{swap_slot, wants->position, wants->max_bytes});
    } else if (const auto* broken = std::get_if<BrokenBatch>(&result)) {
        return IoError{.code = IoCode::failed,
                       .subject = path(),
                       .detail = fmt::format("{} at position {}: a compacted segment is corrupt; "
                                             "restore the partition from a backup or another "
                                             "replica",
                                             broken->reason,
                                             broken->position)};
    } else {
        std::vector<Offset> replaced{swap.base};
        for (const Offset base : bases_) {
            if (base > swap.base && base < end_) replaced.push_back(base);
        }
        std::vector<DiskOp> operations{CloseFile{swap_slot}};
        finish_swap(operations, directory_, replaced);
        std::ranges::move(operations, std::back_inserter(queue_));
        committed_.pop_front();
        scanner_.reset();
    }
    return std::nullopt;
}

}  // namespace

std::string cleaned_path(const std::string& directory, Offset base, SegmentFile kind) {
    return path_of(directory, {base, kind}, cleaned_suffix);
}

// The swap is committed when no `.cleaned` file is left. The first sync makes all `.cleaned` names
// durable, so that no `.swap` file can appear without its companions. The second one commits: if an
// old segment were removed before it, a crash could undo the swap and leave neither version of the
// records. The property `compaction-keeps-latest` checks it.
std::vector<DiskOp> swap_operations(const std::string& directory, std::span<const Offset> bases) {
    std::vector<DiskOp> operations{SyncDirectory{directory}};
    const auto rename = [&](SegmentFile kind) {
        const SegmentFileName name{bases.front(), kind};
        operations.emplace_back(
            RenamePath{path_of(directory, name, cleaned_suffix),
                       path_of(directory, name, swap_suffix),
                       kind == SegmentFile::txn_index ? IfMissing::go_on : IfMissing::fail});
    };
    for (const SegmentFile kind : index_kinds)
        rename(kind);
    rename(SegmentFile::log);
    operations.emplace_back(SyncDirectory{directory});
    finish_swap(operations, directory, bases);
    return operations;
}

std::vector<DiskOp> discard_operations(const std::string& directory, Offset base) {
    std::vector<DiskOp> operations;
    operations.emplace_back(
        RemovePath{cleaned_path(directory, base, SegmentFile::log), IfMissing::go_on});
    for (const SegmentFile kind : index_kinds)
        operations.emplace_back(RemovePath{cleaned_path(directory, base, kind), IfMissing::go_on});
    return operations;
}

Job recover_swaps(const std::string& directory, std::span<const runtime::DirectoryEntry> entries) {
    return SwapRecovery(directory, entries);
}

}  // namespace glasslog::storage
