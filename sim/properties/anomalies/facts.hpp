#pragma once

// Facts: what the Checker keeps of a history, and the anomalies that follow from them.

#include "sim/properties/anomalies/checker.hpp"

#include <cstdint>
#include <vector>

namespace glasslog::sim::jepsen {

// An index in Facts::completions or Facts::versions.
using Id = std::uint32_t;

inline constexpr Id no_id = UINT32_MAX;

struct Completion {
    std::int64_t index = 0;  // in the history
    Process process = 0;
    Type type = Type::ok;
    bool has_subscription = false;
    Id previous = no_id;     // the previous completion of its process
    Id completed_count = 0;  // operations that had completed at its invocation
};

// One value of one key.
struct Version {
    Key key = 0;
    Value value = 0;
    std::int64_t sent_offset = -1;
    std::int64_t polled_offset = -1;  // the latest one
    Id writer = no_id;
    bool is_read = false;  // by an operation that is ok
};

struct Placement {
    Key key = 0;
    std::int64_t offset = 0;
    Id version = 0;

    friend auto operator<=>(const Placement&, const Placement&) = default;
};

struct Reading {
    Id version = 0;
    Id reader = 0;
};

// Two values of a key that follow each other in one operation, or in two operations of a process.
struct Succession {
    Id earlier = 0;
    Id later = 0;
    Id completion = 0;  // with the later one
    bool is_send = false;
    bool is_internal = false;
};

struct Facts {
    std::vector<Completion> completions;
    std::vector<Version> versions;
    std::vector<Placement> placements;  // by polls of any outcome; may repeat
    std::vector<Reading> readings;
    std::vector<Succession> successions;
};

void find_anomalies(Facts facts,
                    const CheckerOptions& options,
                    const ComparisonCounter& on_compared,
                    const std::function<void(const Anomaly&)>& report);

}  // namespace glasslog::sim::jepsen
