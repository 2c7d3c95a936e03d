#pragma once

// The commands of the menu "Class" that need the window.

#include "core/base/expected.hpp"

#include <QString>

#include <cstdint>
#include <optional>

namespace glasslog::gui {

class MainWindow;

// Gets the page from `glasslog sim course page`, and opens the classroom with it. The window keeps
// drawing meanwhile. port: see Classroom::open().
Expected<void, QString> open_class(MainWindow& window, std::optional<std::uint16_t> port = {});

// Shows the address and its QR code. Opens the class first, if it is closed.
void show_invitation(MainWindow& window);

// The teacher chooses the hand-in that everybody sees.
void show_hand_ins(MainWindow& window);

}  // namespace glasslog::gui
