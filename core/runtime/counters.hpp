#pragma once

// What the parts of a node count for its metrics. core/broker/metrics/prometheus.cpp names and
// describes each.

#include "core/base/time.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>

namespace glasslog::runtime {

enum class Counter : std::uint8_t {
    remote_copy_bytes,
    remote_fetch_bytes,
    remote_task_errors,
    remote_fetch_errors,
    unlisted_segments,
    compacted_bytes,
    committed_transactions,
    aborted_transactions,
    expired_transactions,
    acquired_records,
    accepted_records,
    released_records,
    archived_records,
};

inline constexpr std::size_t counter_count =
    static_cast<std::size_t>(Counter::archived_records) + 1;

// A total since the start, and when it grew last.
struct Tally {
    std::int64_t total = 0;
    std::optional<Instant> last_at;

    void add(Instant now, std::int64_t amount = 1) {
        total += amount;
        last_at = now;
    }

    void add(const Tally& more) {
        total += more.total;
        if (more.last_at > last_at) last_at = more.last_at;
    }
};

}  // namespace glasslog::runtime
