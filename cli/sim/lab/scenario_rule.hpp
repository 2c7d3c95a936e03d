#pragma once

// The line `use election-rule FILE` of a scenario: the rule in a file of the laboratory decides the
// elections of a whole simulated cluster.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "sim/language/scenario.hpp"

#include <string>
#include <string_view>

namespace glasslog::cli {

inline constexpr std::string_view election_rule_word = "election-rule";

// Fails if the scenario has that line, and a cluster in which no rule can run.
Expected<void, InputError> check_fits_election_rule(const sim::Scenario& scenario,
                                                    const std::string& where);

// Compiles and loads the file, which runs its code in this process. Returns the extension for the
// line, whose `about` is a hash of the file.
Expected<sim::Extension, InputError> load_election_rule(const std::string& source);

}  // namespace glasslog::cli
