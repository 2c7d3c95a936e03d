#pragma once

// Shows the screens to assistive technology: each panel has a child for each of its controls.

#include <QWidget>

namespace glasslog::gui {

class PanelView;

// Call it before the first panel exists. It can be called more than once.
void install_panel_access();

// Lets a screen reader know that the focus has moved to a control of this panel.
void report_focus(PanelView& view);

// Lets a screen reader know if the name, the value or the state of the focused control has changed.
void report_changes_of_focused(PanelView& view);

// An invisible notification, which a screen reader says whenever its text changes.
class Announcer final : public QWidget {
public:
    explicit Announcer(QWidget* parent);

    void say(const QString& text);
};

}  // namespace glasslog::gui
