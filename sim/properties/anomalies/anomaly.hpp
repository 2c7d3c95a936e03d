#pragma once

// The anomalies of a Kafka history, with Jepsen's names. sim/specification/anomalies.hpp defines
// them.

#include "sim/history/operation.hpp"
#include "sim/specification/anomalies.hpp"

#include <functional>
#include <string>
#include <vector>

namespace glasslog::sim::jepsen {

enum class AnomalyKind : std::uint8_t {
    lost_write,
    aborted_read,
    precommitted_read,
    duplicate,
    inconsistent_offsets,
    unseen,
    never_sent,  // Jepsen has no name for this: its checker fails
    int_poll_skip,
    int_nonmonotonic_poll,
    int_send_skip,
    int_nonmonotonic_send,
    poll_skip,
    nonmonotonic_poll,
    nonmonotonic_send,
    g0,
    g0_process,
    g0_realtime,
    g1c,
    g1c_process,
    g1c_realtime,
};

const Property& property_of(AnomalyKind kind);

// "lost-write", "G1a", …
std::string name_of(AnomalyKind kind);

// A cycle consists of operations, and has no key, value or offset.
constexpr bool is_cycle(AnomalyKind kind) {
    return kind >= AnomalyKind::g0;
}

struct Anomaly {
    AnomalyKind kind = AnomalyKind::lost_write;
    Key key = 0;
    Value value = 0;
    Value other = 0;  // the previous value of the process, or the second one at the offset
    std::int64_t offset = -1;
    std::int64_t other_offset = -1;  // where `other` is, or the second copy of a duplicate
    Process process = -1;  // the one that has polled, or else sent, the value; -1: unknown
    std::vector<std::int64_t> operations;  // indexes of completions; a cycle has them in order
};

// How keys and values are printed.
struct Names {
    std::function<std::string(Key)> key = [](Key number) {
        return "key " + std::to_string(number);
    };
    std::function<std::string(Value)> value = [](Value number) { return std::to_string(number); };
};

// One sentence, without the name of the anomaly.
std::string describe(const Anomaly& anomaly, const Names& names = {});

}  // namespace glasslog::sim::jepsen
