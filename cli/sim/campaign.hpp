#pragma once

// Runs many seeds of one scenario in forked processes. If a seed aborts its process, that is
// reported as a finding, and the other seeds still run.

#include "cli/common/exit_code.hpp"
#include "sim/language/scenario.hpp"
#include "sim/run/seed_range.hpp"
#include "sim/specification/property_result.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>

namespace glasslog::cli {

using Counts = std::map<std::string, std::uint64_t>;

// Returns a line for each fault without an effect, and for each `sometimes` mark that no seed has
// reached.
std::string inconclusive_text(const Counts& effects, const Counts& marks);

enum class Output : std::uint8_t {
    text,
    full_text,  // also lists every property
    json,
    csv,  // with the summary on standard error
};

// What only the campaign of a scenario has.
struct Experiment {
    sim::Settings variant = {};  // the values of --set
    std::size_t measure_count = 0;
    bool is_plotted = false;
};

// Runs one seed in a forked process, and returns its report in the format of sim::report_json().
using RunSeed = std::function<std::string(std::uint64_t seed)>;

// Runs every seed. Prints a summary, or one line per seed, to standard output; progress goes to
// standard error if it is a terminal. Returns the worst outcome of all seeds; false_green if a
// requested fault, a `chaos` line, a measure or a named property was tested in no seed.
ExitCode run_campaign(const RunSeed& run,
                      sim::SeedRange seeds,
                      int jobs,
                      Output output,
                      const Experiment& experiment = {});

}  // namespace glasslog::cli
