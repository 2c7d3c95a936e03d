#pragma once

// What makes two failing runs count as the same failure.

#include "sim/run/run.hpp"

namespace glasslog::sim {

// The first thing that has gone wrong in a run.
struct Failure {
    std::string name;  // the property, or what was expected; the same for every seed
    std::string text;
    std::optional<Instant> at;  // when a property was violated
    Affected affected = {};
};

// Returns nothing if the scenario holds. A property that the scenario names comes before all
// others. For a group such as replication-sound, the name is that of the property in it.
std::optional<Failure> first_failure(const RunReport& report);

// Returns the failure of a run that has ended its process. `output` is what the process has written
// to standard error, and `status` is a text such as "killed by signal 6 (Aborted)".
Failure abort_failure(std::string_view output, const std::string& status);

}  // namespace glasslog::sim
