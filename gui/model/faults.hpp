#pragma once

// The menu of faults that a user can inject into a simulation. It chooses faults of the catalogue
// and values for them. Their spelling, their needs and their endings come from the catalogue.

#include "core/base/expected.hpp"
#include "core/timeline/snapshot/snapshot.hpp"
#include "gui/model/text/language.hpp"
#include "sim/faults/fault_kind.hpp"

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::gui {

// One entry of the menu.
struct Fault {
    const char* name;  // identifies the window's command
    const char* label;
    const sim::FaultKind& kind;
    sim::FaultArgument value = {};   // for the first parameter of the kind
    bool is_against_others = false;  // the second node is all other nodes

    bool needs_link() const { return kind.has_two_nodes() && !is_against_others; }

    // A lasting fault stays until it is healed. A pause has an entry of its own that ends it.
    bool is_lasting() const {
        return kind.ends_by == sim::FaultEnding::healing && kind.part != sim::FaultPart::process;
    }

    // Returns the step of the scenario language. It ignores the nodes that the fault does not need.
    std::string step(const std::string& node = {}, const std::string& peer = {}) const;
};

std::span<const Fault> faults();

// The step for the object `selected`, or the reason why the fault does not apply to it now.
Expected<std::string, std::string> step_of(const Fault& fault,
                                           const trace::Snapshot& now,
                                           const std::string& selected,
                                           Translator tr);

// Describes the beginning or the end of a fault. English has the words of the scenario, "crash b1",
// and other languages have a sentence. An operator's command stays as it was typed.
std::string fault_text(const trace::kinds::FaultInjected& fault, Translator tr);

// True for the step of a lasting fault.
bool is_lasting(std::string_view step);

// Steps that change a setting of the selected producer or topic, as suggestions; empty for other
// objects.
std::vector<std::string> setting_steps(const trace::Snapshot& now, const std::string& selected);

}  // namespace glasslog::gui
