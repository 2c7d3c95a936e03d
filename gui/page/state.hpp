#pragma once

// What the page shows as text and buttons, in the language of the user.

#include "gui/session/session.hpp"

#include <string>

namespace glasslog::page {

// With `is_loading`, the run has not yet reached the time to show. With `is_moving`, time passes,
// by playing or by following the teacher.
struct Activity {
    bool is_loading = false;
    bool is_moving = false;
    bool is_following = false;
    int discarded_count = 0;  // counts branches
};

// An object with these members, of which `clock` is the first; those that do not apply are null or
// empty.
//
//   clock      time and end of the axis (ns); text
//   speed      an index of gui::speeds
//   stop       number, count, text, suggestion, detail (the id of its log or group)
//   question   text, choices, prediction; after the reveal also right
//   offers     those of an exercise: text, and outcome once it was tried
//   verdict    at the end: text, is_bad, reason, and the id of the event to explain
//   selection  title, facts, causes, actions (label and step), refusal
//   heal       the steps that end the lasting faults of the user
//   text       the scenario with its acts; `acts` has only their lines
//   branches   their number
//
// It also has title, about, task, change, problem, can_undo, is_changed, is_finished, is_branching,
// has_map, has_diagram, has_details, and the members of Activity.
std::string state_json(gui::Session& session, Activity activity);

// Returns {"texts": {"English": "Portuguese", "FORM:English": "Portuguese", …}, "forms": […]}.
// `forms` has the plural form of each count below 200. From 100 on, the forms repeat.
std::string portuguese_json();

}  // namespace glasslog::page
