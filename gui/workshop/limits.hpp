#pragma once

// How large a cluster in the workshop can become, and how long it can run.

#include "core/base/time.hpp"

#include <cstddef>
#include <cstdint>

namespace glasslog::gui::workshop {

// These limit only what gestures add. A scenario may begin with more.
inline constexpr int brokers_max = 12;
inline constexpr int voters_max = 7;
inline constexpr int topics_max = 8;
inline constexpr int partitions_max = 48;  // in all topics together
inline constexpr int producers_max = 8;
inline constexpr int groups_max = 8;
inline constexpr int consumers_max = 16;  // in all groups together
inline constexpr int rate_per_second_max = 100;
inline constexpr Duration work_max = Duration::seconds(60);
inline constexpr std::size_t content_bytes_max = 64;  // the trace cuts longer keys and values

inline constexpr std::size_t gestures_max = 10'000;  // in one branch
inline constexpr std::size_t branches_max = 12;
inline constexpr std::size_t rewrites_max = 20;  // undo forgets older texts of a branch
inline constexpr std::size_t scenario_bytes_max = 4 << 20;

// The simulated disks are in memory, and the checkers remember each record. With three replicas and
// a group, a record takes about 2 kB. An hour with 20 records a second fits into a browser.
inline constexpr Duration run_max = Duration::seconds(24 * 3600);
inline constexpr std::int64_t records_max = 75'000;
inline constexpr std::uint64_t disk_bytes_max = 64 << 20;

}  // namespace glasslog::gui::workshop
