#pragma once

// What the inspector, tool tips and screen readers report about a selected object.

#include "gui/model/run.hpp"

#include <string>
#include <vector>

namespace glasslog::gui {

// A name with its value. event: that gave it this value, if the trace has it.
struct Fact {
    std::string name;
    std::string value;
    trace::EventId event = trace::no_event;
};

// The title is empty for an unknown id. event: the latest change of the object that matters most.
struct Inspection {
    std::string title;
    std::vector<Fact> facts;
    trace::EventId event = trace::no_event;

    // Returns the facts in one line: "role: leader, epoch: 3".
    std::string summary() const;
};

// `id` is an id of objects.hpp, and `now` a snapshot of `run`.
Inspection inspect(const Run& run,
                   const trace::Snapshot& now,
                   const std::string& id,
                   Translator tr);

// True if the event changes the state of the object.
bool changes(const trace::Event& event, const std::string& id);

}  // namespace glasslog::gui
