#pragma once

// The catalogue of planted mistakes: known bugs that a simulation can switch on in the real code,
// to show that its checks find them. Scenarios and scripts plant one with `mistake NAME`.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "sim/mistakes/planted_rules.hpp"
#include "sim/specification/property.hpp"

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::sim {

// Returns a list for people, such as "scenario, direct raft".
std::string simulations_text(Simulations simulations);

struct Mistake {
    std::string_view name;         // also that of its exhibit, if it has one
    std::string_view about;        // one sentence of Markdown: what the code then does wrong
    std::string_view source = {};  // the report of the bug, or the proposal that corrected it
    Simulations planted_in = in_scenarios;
    void (*plant)(PlantedRules&) = nullptr;

    bool fits(Simulation simulation) const { return (planted_in & only(simulation)) != 0; }
};

// The mistakes in one part of the system.
struct MistakeGroup {
    std::string_view title;
    std::span<const Mistake> mistakes;
};

// Returns the whole catalogue, in the order of docs/reference/mistakes.md.
std::span<const MistakeGroup> mistake_groups();

// Returns the mistakes that can be planted in the simulation, in the order of the catalogue.
std::vector<const Mistake*> mistakes_of(Simulation simulation);

// Returns the mistake with this name, or nullptr.
const Mistake* mistake_named(std::string_view name);

// Finds a mistake that a user wants to plant in the simulation. Fails if the name is unknown, or if
// the mistake needs another simulation. `where` is the place of the name, for the error.
Expected<const Mistake*, InputError> find_mistake(std::string_view name,
                                                  Simulation simulation,
                                                  std::string_view where);

// Returns the rules with the named mistake, which must exist; or the correct rules for "".
PlantedRules rules_with(std::string_view name);

}  // namespace glasslog::sim
