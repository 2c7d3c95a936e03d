#pragma once

// The timestamps of ListOffsets that name a place in the log, and not a time.

#include <cstdint>

namespace glasslog::protocol {

inline constexpr std::int64_t latest_timestamp = -1;
inline constexpr std::int64_t earliest_timestamp = -2;
inline constexpr std::int64_t max_timestamp = -3;                      // KIP-734
inline constexpr std::int64_t earliest_local_timestamp = -4;           // KIP-405
inline constexpr std::int64_t latest_tiered_timestamp = -5;            // KIP-1005
inline constexpr std::int64_t earliest_pending_upload_timestamp = -6;  // KIP-1023

}  // namespace glasslog::protocol
