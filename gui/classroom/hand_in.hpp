#pragma once

// What a student may hand in. It is run on the teacher's machine and shown on the projector, so it
// can only contain steps that the buttons of the page can make.

#include "gui/session/branch.hpp"

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace glasslog::gui {

inline constexpr std::size_t hand_in_lines_max = 40;

// A run that the teacher shows to the class.
struct SharedRun {
    Origin origin;  // without a scenario if it is no simulation
    Instant end;
    std::set<std::string> nodes;     // their names
    std::set<std::string> settings;  // steps, see setting_steps()
};

SharedRun shared_run_of(const Branch& branch);

// A student's own version of a SharedRun: a branch, or the answer to an exercise.
struct HandIn {
    std::string base;  // the scenario_text() of the run that it came from
    Origin origin;     // without a parent; `from` is where it leaves that run
    std::string name;  // "3.201 s crash b1, 4.000 s restart b1", or "p1 acks=all"
    bool is_change = false;
};

// `lines` has all `branch` lines of the student's run, after a `change` line if the scenario offers
// it. Returns nothing if a line is not allowed, or if the student has added nothing.
std::optional<HandIn> read_hand_in(const SharedRun& run, const std::vector<std::string>& lines);

}  // namespace glasslog::gui
