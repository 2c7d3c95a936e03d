#pragma once

// The panes that consist of Qt's widgets for text and buttons.

#include "gui/window/panes/pane.hpp"

namespace glasslog::gui {

// The facts about the selected object, and why it is in this state.
Pane* make_inspector_pane(Host& host);

// The fields and bytes of the selected message. The simulator runs again to get them.
Pane* make_message_pane(Host& host);

// A button for each fault.
Pane* make_fault_pane(Host& host);

// The sentences, faults and elections so far, as a list for screen readers.
Pane* make_narration_pane(Host& host);

// Topics, records and groups of a running cluster (gui/window/browser).
Pane* make_browser_pane(Host& host);

}  // namespace glasslog::gui
