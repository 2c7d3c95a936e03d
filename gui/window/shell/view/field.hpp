#pragma once

// The line of text that lies over a field while it has the focus. The scene has its frame.

#include "gui/controls/control.hpp"

#include <QLineEdit>

namespace glasslog::gui {

class PanelView;

class Field final : public QLineEdit {
public:
    // It begins with its whole text selected, so that typing replaces it.
    Field(PanelView& view, const Control& control);

    const std::string& id() const { return id_; }

    // Takes over the place, the look and the text of its control.
    void show_control(const Control& control);

private:
    PanelView& view_;
    std::string id_;
};

}  // namespace glasslog::gui
