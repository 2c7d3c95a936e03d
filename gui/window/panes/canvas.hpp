#pragma once

// A pane that paints a Scene. Its objects can be used by mouse, keyboard and screen reader.

#include "gui/model/inspection.hpp"
#include "gui/window/panes/pane.hpp"

#include <functional>

namespace glasslog::gui {

// Up and Down move to the next object, Enter presses it. Positions are those of the scene.
class Canvas final : public Pane {
public:
    using Layout = std::function<Scene(Size size)>;

    Canvas(Host& host, Layout layout);

    void refresh() override;

    const Scene& scene() const { return scene_; }

    // Selects the object, or does what a button, a choice, a stop or a branch stands for.
    void press(const std::string& id);

    // Gives the object the keyboard focus.
    void focus_on(const std::string& id);

    const std::string& focused() const { return focused_; }

    // The title is never empty.
    Inspection describe(const std::string& id) const;

    // Returns a rectangle in the coordinates of the widget.
    QRect place_of(const std::string& id) const;

    // All are optional. on_drag: for each move with the left button down. on_stroke: at its end;
    // meanwhile the line is drawn. on_pan: like on_drag, but it gets the distance, and a click
    // still selects. on_click: returns true if it has handled a click. zoom: makes the picture
    // larger than those of the other panes.
    std::function<void(Point at)> on_drag;
    std::function<void(const Line& stroke)> on_stroke;
    std::function<void(Point by)> on_pan;
    std::function<bool(Point at)> on_click;
    std::function<void(int steps, Point at)> on_wheel;
    std::function<double(Size size)> zoom;

protected:
    bool event(QEvent* event) override;
    void paintEvent(QPaintEvent* event) override;
    void resizeEvent(QResizeEvent* event) override;
    void keyPressEvent(QKeyEvent* event) override;
    void mousePressEvent(QMouseEvent* event) override;
    void mouseMoveEvent(QMouseEvent* event) override;
    void mouseReleaseEvent(QMouseEvent* event) override;
    void mouseDoubleClickEvent(QMouseEvent* event) override;
    void contextMenuEvent(QContextMenuEvent* event) override;
    void wheelEvent(QWheelEvent* event) override;

private:
    Point scene_point(QPointF at) const { return Point(at.x(), at.y()) / scale_; }

    Host& host_;
    Layout layout_;
    Scene scene_;
    double scale_ = 1;
    Theme theme_ = Theme::light;
    std::string focused_;
    std::optional<Line> stroke_;
    bool has_panned_ = false;  // since the button went down
};

// Makes the objects of every Canvas visible to screen readers. Can be called more than once.
void install_canvas_access();

}  // namespace glasslog::gui
