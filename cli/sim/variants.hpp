#pragma once

// The variants of a scenario that the options `--set KEY=A,B` of `glasslog sim run` ask for.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "sim/language/scenario.hpp"

#include <string>
#include <vector>

namespace glasslog::cli {

struct ScenarioVariant {
    sim::Settings settings;  // one value for each option, under the key as it was given
    sim::Scenario scenario;
};

// Returns every combination of the values, with those of the last option changing fastest. Without
// options, that is the scenario itself.
Expected<std::vector<ScenarioVariant>, InputError> variants_of(
    const sim::Scenario& scenario, const std::vector<std::string>& options);

}  // namespace glasslog::cli
