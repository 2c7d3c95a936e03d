#pragma once

// Draws a whole scenario from a seed: the cluster, its settings, topics and loads, the steps of an
// operator, and faults. The scenario names no property, because all that apply are checked. Most
// scenarios are strict, so that nothing may be lost. Decision 0036 has the reasons for the design.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "sim/fuzz/feature.hpp"
#include "sim/language/scenario.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace glasslog::sim::fuzz {

// Within one build, equal recipes give equal scenarios.
struct Recipe {
    std::uint64_t seed = 1;
    std::vector<Feature> foci = {};  // the scenario has one of these features; empty: any
    std::string mistake = {};        // a name from sim/mistakes, to test the search itself

    // If this is set, its guests and topics join the scenario, which then has brokers and no
    // security.
    std::shared_ptr<const Scenario> guests = {};
};

// Returns the scenario as the parser reads it from its own text, so that a file with this text
// repeats the run. An error is a bug of the generator, the printer or the parser.
Expected<Scenario, InputError> generate(const Recipe& recipe);

}  // namespace glasslog::sim::fuzz
