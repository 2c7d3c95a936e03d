#include "gui/scene/drawing/geometry.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

// The sign shows on which side of the line the point is.
double side_of(const Line& line, Point point) {
    const Point along = line.to - line.from;
    return along.x * (point.y - line.from.y) - along.y * (point.x - line.from.x);
}

}  // namespace

Box Box::around(Point center, Size size) {
    return {center.x - size.width / 2, center.y - size.height / 2, size.width, size.height};
}

Box Box::around(const Polygon& points) {
    Box box = around(points.front(), {});
    for (const Point point : points)
        box = box.united(around(point, {}));
    return box;
}

Box Box::adjusted(double dx_left, double dy_top, double dx_right, double dy_bottom) const {
    return {x + dx_left, y + dy_top, width + dx_right - dx_left, height + dy_bottom - dy_top};
}

Box Box::united(const Box& other) const {
    const Point begin(std::min(x, other.x), std::min(y, other.y));
    const Point end(std::max(right(), other.right()), std::max(bottom(), other.bottom()));
    return {begin.x, begin.y, end.x - begin.x, end.y - begin.y};
}

bool Box::contains(Point point) const {
    return point.x >= x && point.x <= right() && point.y >= y && point.y <= bottom();
}

bool Box::intersects(const Box& other) const {
    return x < other.right() && other.x < right() && y < other.bottom() && other.y < bottom();
}

double Line::distance_to(Point point) const {
    const Point along = to - from;
    const double square = along.x * along.x + along.y * along.y;
    const double product = (point.x - from.x) * along.x + (point.y - from.y) * along.y;
    return Line{point, at(square > 0 ? std::clamp(product / square, 0.0, 1.0) : 0)}.length();
}

bool Line::crosses(const Line& other) const {
    return side_of(*this, other.from) * side_of(*this, other.to) < 0 &&
           side_of(other, from) * side_of(other, to) < 0;
}

Curve Curve::across(Point from, Point to) {
    const double middle = (from.x + to.x) / 2;
    return {from, {middle, from.y}, {middle, to.y}, to};
}

Curve Curve::down(Point from, Point to) {
    const double middle = (from.y + to.y) / 2;
    return {from, {from.x, middle}, {to.x, middle}, to};
}

Point Curve::at(double part) const {
    const double rest = 1 - part;
    return from * (rest * rest * rest) + from_handle * (3 * rest * rest * part) +
           to_handle * (3 * rest * part * part) + to * (part * part * part);
}

Polygon hexagon(Box box) {
    const double inset = box.width * 0.235;
    return {{box.left(), box.center().y},
            {box.left() + inset, box.top()},
            {box.right() - inset, box.top()},
            {box.right(), box.center().y},
            {box.right() - inset, box.bottom()},
            {box.left() + inset, box.bottom()}};
}

Polygon octagon(Box box) {
    const double cut = std::min(box.width, box.height) * 0.293;
    return {box.top_left() + Point(0, cut),
            box.top_left() + Point(cut, 0),
            box.top_right() - Point(cut, 0),
            box.top_right() + Point(0, cut),
            box.bottom_right() - Point(0, cut),
            box.bottom_right() - Point(cut, 0),
            box.bottom_left() + Point(cut, 0),
            box.bottom_left() - Point(0, cut)};
}

Polygon pointer(Point tip) {
    return {tip, tip + Point(-6, 10), tip + Point(6, 10)};
}

}  // namespace glasslog::gui
