#pragma once

// Measures: the times that the `measure` lines of a scenario have taken in many runs. All functions
// read reports in the format of sim::report_json().

#include "cli/common/json.hpp"
#include "core/base/time.hpp"
#include "sim/language/scenario.hpp"

#include <map>
#include <string>
#include <vector>

namespace glasslog::cli {

class Measures {
public:
    void add(const Json& report);

    // Returns the percentiles of each measure, and if asked its plot.
    std::string text(bool is_plotted) const;

    // Returns a line for each measure that has ended in no run.
    std::string inconclusive_text() const;

private:
    struct Times {
        std::vector<Duration> ended;
        std::size_t open_count = 0;  // runs in which it has begun, but not ended
        std::size_t unbegun_count = 0;
    };

    std::map<std::string, Times> times_;  // by name
};

// The table of `sim run --csv` has a row for each run. `report` is null if the run has aborted.
std::string csv_head(const sim::Settings& variant, const std::vector<sim::Measure>& measures);
std::string csv_row(const sim::Settings& variant,
                    std::size_t measure_count,
                    std::uint64_t seed,
                    const Json& report);

}  // namespace glasslog::cli
