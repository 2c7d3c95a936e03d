#pragma once

// A swap replaces segments by a cleaned one, so that a crash leaves either the old segments or the
// new one. A disk can reorder the changes of a directory, so each step ends with a sync of it.
//
//   step                                   after a crash, recovery
//   1. write and sync N.*.cleaned          removes them
//   2. rename them to N.*.swap             removes them if a .cleaned file is left, or does 3
//   3. remove the old segments             removes those that begin below the end of N.log.swap
//   4. rename N.log.swap to N.log          continues with 3 or 5
//   5. rename the indexes                  renames them
//
// The names and the rules of recovery are those of Kafka, so each broker can complete a swap of the
// other. See docs/explanation/compaction.md, "The swap".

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

// Returns a path such as "data/orders-0/00000000000000000042.log.cleaned".
std::string cleaned_path(const std::string& directory, Offset base, SegmentFile kind);

// `bases` are the base offsets of the old segments, ascending. The `.cleaned` files are named after
// the first one, and must be synced.
std::vector<DiskOp> swap_operations(const std::string& directory, std::span<const Offset> bases);

// Removes the `.cleaned` files of one segment.
std::vector<DiskOp> discard_operations(const std::string& directory, Offset base);

// Completes or undoes the swaps that `entries`, the listing of the directory, shows. Afterwards
// there is no `.swap` file. Fails if a `.log.swap` has an invalid batch.
Job recover_swaps(const std::string& directory, std::span<const runtime::DirectoryEntry> entries);

}  // namespace glasslog::storage
