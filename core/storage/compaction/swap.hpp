#pragma once

// Replaces segments by a cleaned one, so that a crash leaves either the old segments or the new
// one. The names and the rules of recovery are those of Kafka, so each broker can complete a swap
// of the other. docs/explanation/compaction.md, "The swap".

#include "core/base/ids.hpp"
#include "core/storage/job.hpp"
#include "core/storage/names.hpp"

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::storage {

inline constexpr std::string_view cleaned_suffix = ".cleaned";
inline constexpr std::string_view swap_suffix = ".swap";

// "data/orders-0/00000000000000000042.log.cleaned".
std::string cleaned_path(const std::string& directory, Offset base, SegmentFile kind);

// bases: of the old segments, ascending. The `.cleaned` files have the first one, and are synced.
std::vector<DiskOp> swap_operations(const std::string& directory, std::span<const Offset> bases);

// Removes the `.cleaned` files of one segment.
std::vector<DiskOp> discard_operations(const std::string& directory, Offset base);

// For recovery: completes or undoes the swaps that `entries`, the listing of the directory, shows.
// Afterwards there is no `.swap` file. Fails if a `.log.swap` has an invalid batch.
Job recover_swaps(const std::string& directory, std::span<const runtime::DirectoryEntry> entries);

}  // namespace glasslog::storage
