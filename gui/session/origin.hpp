#pragma once

// The lines that the window adds to a scenario: `branch`, with its `heal` steps, and `change`. The
// debugger does not link the simulator, so this file reads and writes that much of their grammar,
// and treats all other lines as text.

#include "core/base/time.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::gui {

// One step of the scenario language that a user has added. label: of a fault that can be healed.
struct Act {
    Instant time;
    std::string step;
    std::string label;

    // Returns the label of the fault that this step heals; empty for any other step.
    std::string healed_label() const;
};

// Returns the step that heals the fault with this label.
std::string heal_step(const std::string& label);

// `step` may end with "as LABEL".
Act act_of(Instant time, const std::string& step);

// How a branch was made. A run that was opened has no parent. from: the time of the first act that
// the parent does not have. continues: it replaces its parent on the timeline.
struct Origin {
    std::optional<std::size_t> parent;
    Instant from;
    std::string scenario;  // without the acts
    std::vector<Act> acts;
    bool continues = false;
};

// The `branch` lines of a scenario become its acts.
Origin origin_of(const std::string& scenario);

// The scenario with a `branch` line for each act.
std::string scenario_text(const Origin& origin);

// Returns the scenario with a change, such as "p1 acks=all", in place of the offer that it has
// taken. Its other changes belong to the exercise itself, and stay.
std::string with_change(const std::string& scenario, const std::string& change);

// Returns a scenario as the simulator prints it, with this seed instead of its own.
std::string with_seed(std::string scenario, std::uint64_t seed);

}  // namespace glasslog::gui
