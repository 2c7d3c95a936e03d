#pragma once

// Points, boxes and lines of a picture, in pixels at scale 1. y grows downwards.

#include <cmath>
#include <vector>

namespace glasslog::gui {

// A position, or the distance between two.
struct Point {
    constexpr Point() = default;

    constexpr Point(double x_given, double y_given) : x(x_given), y(y_given) {}

    friend Point operator+(Point a, Point b) { return {a.x + b.x, a.y + b.y}; }

    friend Point operator-(Point a, Point b) { return {a.x - b.x, a.y - b.y}; }

    friend Point operator*(Point a, double factor) { return {a.x * factor, a.y * factor}; }

    friend Point operator/(Point a, double divisor) { return {a.x / divisor, a.y / divisor}; }

    Point& operator+=(Point other) { return *this = *this + other; }

    friend bool operator==(Point, Point) = default;

    double x = 0;
    double y = 0;
};

// The extent of a picture.
struct Size {
    double width = 0;
    double height = 0;

    friend bool operator==(Size, Size) = default;
};

using Polygon = std::vector<Point>;

// A rectangle: its upper left corner, and its size.
struct Box {
    double x = 0;
    double y = 0;
    double width = 0;
    double height = 0;

    static Box around(Point center, Size size);
    static Box around(const Polygon& points);

    double left() const { return x; }

    double top() const { return y; }

    double right() const { return x + width; }

    double bottom() const { return y + height; }

    Point center() const { return {x + width / 2, y + height / 2}; }

    Point top_left() const { return {x, y}; }

    Point top_right() const { return {right(), y}; }

    Point bottom_left() const { return {x, bottom()}; }

    Point bottom_right() const { return {right(), bottom()}; }

    Size size() const { return {width, height}; }

    bool empty() const { return width <= 0 || height <= 0; }

    // Moves each edge to the right, or down.
    Box adjusted(double dx_left, double dy_top, double dx_right, double dy_bottom) const;

    Box grown(double by) const { return adjusted(-by, -by, by, by); }

    Box translated(Point by) const { return {x + by.x, y + by.y, width, height}; }

    Box translated(double dx, double dy) const { return translated({dx, dy}); }

    void translate(double dx, double dy) { *this = translated(dx, dy); }

    Box united(const Box& other) const;
    bool contains(Point point) const;
    bool intersects(const Box& other) const;

    friend bool operator==(const Box&, const Box&) = default;
};

// A straight line between two points.
struct Line {
    Point from;
    Point to;

    double dy() const { return to.y - from.y; }

    double length() const { return std::hypot(to.x - from.x, dy()); }

    // Returns `from` for the part 0, and `to` for the part 1.
    Point at(double part) const { return from + (to - from) * part; }

    Point center() const { return at(0.5); }

    double distance_to(Point point) const;
    bool crosses(const Line& other) const;
};

// A cubic Bézier curve.
struct Curve {
    Point from;
    Point from_handle;
    Point to_handle;
    Point to;

    // Returns the curve that leaves and arrives horizontally.
    static Curve across(Point from, Point to);

    // Returns the curve that leaves and arrives vertically.
    static Curve down(Point from, Point to);

    // Returns `from` for the part 0, and `to` for the part 1.
    Point at(double part) const;
};

// The hexagon has a corner at the left and one at the right.
Polygon hexagon(Box box);

// The box with its corners cut off.
Polygon octagon(Box box);

// Returns a triangle with its tip at `tip`, and its base 10 pixels below.
Polygon pointer(Point tip);

}  // namespace glasslog::gui
