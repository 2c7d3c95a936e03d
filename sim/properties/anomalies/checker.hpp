#pragma once

// Checker: judges a history by the rules of Jepsen's Kafka workload (docs/reference/histories.md).
// It reads each operation once and does not keep it. Its memory is about 100 bytes for each
// completed operation and each value, and 20 for each polled record.

#include "core/base/expected.hpp"
#include "sim/properties/anomalies/anomaly.hpp"

#include <map>
#include <memory>
#include <string>

namespace glasslog::sim::jepsen {

struct CheckerOptions {
    // Also orders transactions by their writes. Kafka does not isolate writes, so all cycles are
    // then allowed, and only counted.
    bool infers_write_order = false;

    // Counts operations, sent records and polled records together.
    std::uint32_t entry_count_max = 100'000'000;
};

// Figures that never make a history invalid.
struct Statistics {
    std::int64_t operation_count = 0;    // completed ones
    std::int64_t known_value_count = 0;  // values that an ok operation has sent or polled

    // For how long, at least, a newer record had existed when a poll began.
    Duration worst_realtime_lag;

    // Records that one process with a subscription has received again.
    std::int64_t repeated_poll_count = 0;

    // The acknowledged values that no poll had returned, after each second in which it changed.
    std::map<std::int64_t, std::int64_t> unseen_by_second;

    // Transactions with an unknown outcome, by their error; at most 100 errors.
    std::map<std::string, std::int64_t> unknown_outcomes;
};

// All anomalies of one kind.
struct Tally {
    std::int64_t count = 0;
    bool is_allowed = false;  // Kafka does not rule them out
    Anomaly first;
};

struct Judgement {
    std::map<AnomalyKind, Tally> tallies;
    Statistics statistics;

    bool is_valid() const;
};

// Receives comparisons that would have shown an anomaly of this kind and process.
using ComparisonCounter = std::function<void(AnomalyKind, Process, std::int64_t count)>;

class Checker {
public:
    explicit Checker(CheckerOptions options = {});
    ~Checker();

    // Adds the next entry; their indexes count from 0. An error means that this is not a history: a
    // process has two operations at once, or a value is sent twice. Also at entry_count_max.
    Expected<void, std::string> add(const Operation& operation);

    // Adds an entry that has an index of its own.
    Expected<void, std::string> add(const Operation& operation, std::int64_t index);

    // Called once. An operation without a completion counts as info. Both are optional.
    Expected<Judgement, std::string> finish(
        const std::function<void(const Anomaly&, bool is_allowed)>& on_anomaly = {},
        const ComparisonCounter& on_compared = {});

private:
    class Reader;

    std::unique_ptr<Reader> reader_;
};

}  // namespace glasslog::sim::jepsen
