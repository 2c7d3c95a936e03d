#pragma once

// The widget of one Panel. It paints what has changed in the scene, scrolls it, holds its field and
// its editors, and passes the pointer to its controls.

#include "gui/app/frame.hpp"
#include "gui/window/shell/view/scrolling.hpp"

#include <QWidget>

#include <map>
#include <optional>

namespace glasslog::gui {

class Editor;
class Field;
class Screens;

class PanelView final : public QWidget {
public:
    PanelView(Screens& screens, std::string id);

    const std::string& id() const { return id_; }

    Screens& screens() const { return screens_; }

    // Takes over its panel from the current frame.
    void show_panel();

    // Scrolls to the focused control, which must be in this panel, and takes Qt's focus.
    void show_focus();

    // These are valid until the next frame. An unknown id gives null.
    const std::vector<Control>& controls() const;
    const Control* control(const std::string& id) const;

    // Returns a rectangle in the coordinates of the widget.
    QRect place_of(const Box& box) const;

    // Returns the field or the editor that shows a control, or null if it is only painted.
    QWidget* widget_of(const std::string& control_id) const;

    // Returns the control under the pointer, if there is one, and gives the pointer its shape.
    const Control* follow_pointer();

    bool can_scroll() const { return scrolling_.offset_max() > 0; }

    // Returns false if the key does not scroll.
    bool scroll_by_key(int key);

protected:
    bool event(QEvent* event) override;
    void paintEvent(QPaintEvent* event) override;
    void mousePressEvent(QMouseEvent* event) override;
    void mouseMoveEvent(QMouseEvent* event) override;
    void mouseReleaseEvent(QMouseEvent* event) override;
    void wheelEvent(QWheelEvent* event) override;
    void leaveEvent(QEvent* event) override;

private:
    // What the pointer does while it is down.
    struct Hold {
        enum class Kind : std::uint8_t { press, drag, bar, swipe };

        Kind kind = Kind::press;
        std::string id = {};  // the control on which it went down; it may be empty
        QPointF from;
        int offset = 0;  // the scroll position at that time
        bool has_moved = false;
        double last_step = 0;  // how far the last move of a swipe has scrolled
    };

    void repaint_changes(const Scene& scene);
    void show_text_boxes();
    void report_drag(const Hold& hold, QPointF to, bool is_done);
    void set_pointer(std::optional<QPointF> at);
    Point scene_point(QPointF at, int offset) const;
    const Control* control_under(QPointF at, double radius = 0) const;
    bool is_bar_active() const;
    std::string tool_tip_of(const Control& control) const;

    Screens& screens_;
    std::string id_;
    Scene scene_;  // as it is on the screen
    double scale_ = 1;
    Theme theme_ = Theme::light;
    Scrolling scrolling_;
    Field* field_ = nullptr;
    std::map<std::string, Editor*> editors_;
    std::optional<QPointF> pointer_;
    std::optional<Hold> hold_;
};

}  // namespace glasslog::gui
