#pragma once

// The detectors of `glasslog sim run --check-determinism`. Each runs a scenario in circumstances
// that must not matter, and compares its events with those of a plain run.
// docs/explanation/simulation.md describes them.

#include "cli/common/exit_code.hpp"
#include "core/base/errors.hpp"
#include "sim/language/scenario.hpp"

#include <functional>
#include <string>
#include <vector>

namespace glasslog::cli {

enum class Detected : std::uint8_t { nothing, leak, unavailable };

struct Detection {
    std::string detector;
    std::string about;  // what it varies
    Detected result = Detected::nothing;
    std::uint64_t event = 0;  // the id of the first event that a leak may affect
    std::string text;         // where the leak is, or why the detector is unavailable
};

// Runs the scenario with its own seed, only in other processes. `other_builds` are programs with
// equal extensions. `report` is called after each detector. Fails if the plain run leaves no
// trace. Guests are real processes that depend on their surroundings, so a scenario with guests is
// only repeated, and cannot be compared with other builds.
Expected<void, IoError> check_for_leaks(const sim::Scenario& scenario,
                                        const std::vector<std::string>& other_builds,
                                        const std::function<void(const Detection&)>& report);

// Prints a line for each detector of check_for_leaks(). A detector that cannot run is no success.
ExitCode report_leaks(const sim::Scenario& scenario,
                      const std::vector<std::string>& other_builds,
                      bool is_json);

}  // namespace glasslog::cli
