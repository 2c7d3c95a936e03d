#pragma once

// The faults that a user can inject into a simulation, as steps of the scenario language.

#include "core/base/expected.hpp"
#include "core/timeline/snapshot/snapshot.hpp"
#include "gui/model/text/language.hpp"

#include <span>
#include <string>

namespace glasslog::gui {

// The selection that a fault needs.
enum class Needs : std::uint8_t {
    running_node,
    running_server,
    paused_node,
    ended_node,
    link,
    store
};

// In `step`, %1 and %2 are the names of nodes. A lasting fault stays until it is healed.
struct Fault {
    const char* name;
    const char* label;
    const char* step;
    Needs needs;
    bool is_lasting;
};

std::span<const Fault> faults();

// The step for the object `selected`, or the reason why the fault does not apply to it now.
Expected<std::string, std::string> step_of(const Fault& fault,
                                           const trace::Snapshot& now,
                                           const std::string& selected,
                                           Translator tr);

// True for the step of a lasting fault.
bool is_lasting(std::string_view step);

// Steps that change a setting of the selected producer or topic, as suggestions; empty for other
// objects.
std::vector<std::string> setting_steps(const trace::Snapshot& now, const std::string& selected);

}  // namespace glasslog::gui
