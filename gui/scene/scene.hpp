#pragma once

// A picture as a list of plain drawables with ids. Layout functions create it; the window, exports,
// hit tests of the mouse, screen readers and tests use it. Positions are not stored anywhere else.

#include "gui/scene/drawing/geometry.hpp"
#include "gui/scene/drawing/letters.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::gui {

// Curves and paths have round ends and corners.
enum class Shape : std::uint8_t { rectangle, ellipse, polygon, line, text, curve, path };

// The coordinates of a path, and the width of its line, are in a square with sides of this length
// around the origin.
inline constexpr double path_units = 24;

// Only rectangles can be hatched.
enum class Fill : std::uint8_t { none, solid, hatched };

enum class Dash : std::uint8_t { solid, dashed, dotted };

// The outline and the fill of a shape.
struct Look {
    Color line = Color::none;
    double width = 1;
    Dash dash = Dash::solid;
    Fill fill = Fill::none;
    Color color = Color::none;  // fills or hatches the shape
    double corner = 0;

    static Look stroke(Color color, double width = 1, Dash dash = Dash::solid) {
        return {.line = color, .width = width, .dash = dash};
    }

    static Look solid(Color color, double corner = 0) {
        return {.width = 0, .fill = Fill::solid, .color = color, .corner = corner};
    }

    // Returns a look that is filled and has an outline.
    static Look framed(Color line, double width, Color color, double corner = 0) {
        return {line, width, Dash::solid, Fill::solid, color, corner};
    }

    friend bool operator==(const Look&, const Look&) = default;
};

// `id` says what it represents (gui/model/objects.hpp), and several drawables may share one. A
// decoration has no id.
struct Drawable {
    Shape shape = Shape::rectangle;
    std::string id;
    Box box;         // bounds every shape; the ends of a line are in `points`
    Polygon points;  // polygon, line, and the four points of a curve
    Look look;
    std::string text;  // for a path, its outline
    Letters letters;
    double opacity = 1;

    friend bool operator==(const Drawable&, const Drawable&) = default;
};

// The drawables of a picture, the lowest first.
class Scene {
public:
    explicit Scene(Size size = {}, Color background = Color::paper)
        : size_(size), background_(background) {}

    void rectangle(Box box, const Look& look, const std::string& id = {});
    void ellipse(Box box, const Look& look, const std::string& id = {});
    void polygon(Polygon points, const Look& look, const std::string& id = {});
    void line(Point from, Point to, const Look& look, const std::string& id = {});

    void curve(const Curve& curve, const Look& look, const std::string& id = {});

    // Scales an outline to a square. It is written as in SVG, with the commands M, L, H, V, C and Z
    // in upper or lower case, each with its letter.
    void path(Box square, std::string_view outline, const Look& look, const std::string& id = {});

    // Multiplies the opacity of the drawables from the index `first` on.
    void fade(std::size_t first, double opacity);

    // Text that does not fit into the box is elided at the right when it is painted.
    void text(Box box, const std::string& text, const Letters& letters, const std::string& id = {});

    // One line, its left middle at `at`; returns its right middle.
    Point text_at(Point at, const std::string& text, const Letters& letters);

    // Wraps the text in the width of the box, from its top. Returns the y below the last line.
    double paragraph(Box box, const std::string& text, const Letters& letters);

    // An X, reaching `radius` from the center.
    void cross(Point center, double radius);

    // Draws a ring around each object that has one of these ids.
    void highlight(const std::vector<std::string>& ids);

    // Draws another scene on top of this one, with its origin at `at`.
    void add(Scene scene, Point at = {});

    Size size() const { return size_; }

    void resize(Size size) { size_ = size; }

    Color background() const { return background_; }

    const std::vector<Drawable>& drawables() const { return drawables_; }

    // The id of the topmost drawable at that point that has one, or empty. Lines count within 6
    // pixels.
    std::string hit(Point point) const;

    // Returns hit(), or else the nearest object within `radius`, because a finger is not exact.
    std::string hit_near(Point point, double radius) const;

    // The ids of the lines that `stroke` crosses, each once.
    std::vector<std::string> crossed_by(const Line& stroke) const;

    // The ids of all objects, each once, in the order of drawing.
    std::vector<std::string> ids() const;

    // The box around all drawables with that id.
    std::optional<Box> box_of(const std::string& id) const;

    // All texts, one in each line.
    std::string words() const;

    friend bool operator==(const Scene&, const Scene&) = default;

private:
    Size size_;
    Color background_;
    std::vector<Drawable> drawables_;
};

}  // namespace glasslog::gui
