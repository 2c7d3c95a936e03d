#include "gui/scene/scene.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace glasslog::gui {
namespace {

constexpr double reach = 6;  // largest distance of a click from a line

Line line_of(const Drawable& drawable) {
    return {drawable.points.front(), drawable.points.back()};
}

bool contains(const Drawable& drawable, Point point) {
    if (drawable.shape == Shape::line) return line_of(drawable).distance_to(point) <= reach;
    return drawable.box.contains(point);
}

double distance(const Drawable& drawable, Point point) {
    if (drawable.shape == Shape::line) return line_of(drawable).distance_to(point);
    const Box& box = drawable.box;
    return std::hypot(std::max({box.left() - point.x, point.x - box.right(), 0.0}),
                      std::max({box.top() - point.y, point.y - box.bottom(), 0.0}));
}

}  // namespace

void Scene::rectangle(Box box, const Look& look, const std::string& id) {
    drawables_.push_back({Shape::rectangle, id, box, {}, look, {}, {}});
}

void Scene::ellipse(Box box, const Look& look, const std::string& id) {
    drawables_.push_back({Shape::ellipse, id, box, {}, look, {}, {}});
}

void Scene::polygon(Polygon points, const Look& look, const std::string& id) {
    const Box box = Box::around(points);
    drawables_.push_back({Shape::polygon, id, box, std::move(points), look, {}, {}});
}

void Scene::line(Point from, Point to, const Look& look, const std::string& id) {
    Polygon points{from, to};
    const Box box = Box::around(points);
    drawables_.push_back({Shape::line, id, box, std::move(points), look, {}, {}});
}

void Scene::curve(const Curve& curve, const Look& look, const std::string& id) {
    Polygon points{curve.from, curve.from_handle, curve.to_handle, curve.to};
    const Box box = Box::around(points);
    drawables_.push_back({Shape::curve, id, box, std::move(points), look, {}, {}});
}

void Scene::path(Box square, std::string_view outline, const Look& look, const std::string& id) {
    drawables_.push_back({Shape::path, id, square, {}, look, std::string(outline), {}});
}

void Scene::fade(std::size_t first, double opacity) {
    for (std::size_t i = first; i < drawables_.size(); ++i)
        drawables_[i].opacity *= opacity;
}

void Scene::text(Box box, const std::string& text, const Letters& letters, const std::string& id) {
    if (!text.empty()) drawables_.push_back({Shape::text, id, box, {}, {}, text, letters});
}

Point Scene::text_at(Point at, const std::string& text, const Letters& letters) {
    const double width = letters.width(text);
    this->text({at.x, at.y - 9, width, 18}, text, letters);
    return at + Point(width, 0);
}

double Scene::paragraph(Box box, const std::string& text, const Letters& letters) {
    box.height = letters.line_height();
    for (const std::string& line : letters.wrap(text, box.width)) {
        this->text(box, line, letters);
        box.y += box.height;
    }
    return box.y;
}

void Scene::cross(Point center, double r) {
    const Look look = Look::stroke(Color::trouble, 3);
    line(center + Point(-r, -r), center + Point(r, r), look);
    line(center + Point(-r, r), center + Point(r, -r), look);
}

void Scene::highlight(const std::vector<std::string>& ids) {
    std::vector<Box> boxes;
    for (const Drawable& drawable : drawables_) {
        if (std::ranges::count(ids, drawable.id) > 0) boxes.push_back(drawable.box);
    }
    Look ring = Look::stroke(Color::ring, 3);
    ring.corner = 7;
    for (const Box& box : boxes)
        rectangle(box.grown(box.height > 30 ? 5 : 3), ring);
}

void Scene::add(Scene scene, Point at) {
    for (Drawable& drawable : scene.drawables_) {
        drawable.box = drawable.box.translated(at);
        for (Point& point : drawable.points)
            point += at;
        drawables_.push_back(std::move(drawable));
    }
}

std::string Scene::hit(Point point) const {
    const auto found = std::find_if(drawables_.rbegin(), drawables_.rend(), [&](const Drawable& d) {
        return !d.id.empty() && contains(d, point);
    });
    return found == drawables_.rend() ? std::string() : found->id;
}

std::string Scene::hit_near(Point point, double radius) const {
    std::string nearest = hit(point);
    if (!nearest.empty()) return nearest;
    for (const Drawable& drawable : drawables_) {
        if (drawable.id.empty() || distance(drawable, point) > radius) continue;
        radius = distance(drawable, point);
        nearest = drawable.id;
    }
    return nearest;
}

std::vector<std::string> Scene::crossed_by(const Line& stroke) const {
    std::set<std::string> ids;
    for (const Drawable& drawable : drawables_) {
        const bool is_object = drawable.shape == Shape::line && !drawable.id.empty();
        if (is_object && stroke.crosses(line_of(drawable))) ids.insert(drawable.id);
    }
    return {ids.begin(), ids.end()};
}

std::vector<std::string> Scene::ids() const {
    std::set<std::string_view> seen{""};
    std::vector<std::string> ids;
    for (const Drawable& drawable : drawables_) {
        if (seen.insert(drawable.id).second) ids.push_back(drawable.id);
    }
    return ids;
}

std::optional<Box> Scene::box_of(const std::string& id) const {
    std::optional<Box> box;
    for (const Drawable& drawable : drawables_) {
        if (drawable.id == id) box = box.value_or(drawable.box).united(drawable.box);
    }
    return box;
}

std::string Scene::words() const {
    std::string words;
    for (const Drawable& drawable : drawables_) {
        if (drawable.shape == Shape::text) words += (words.empty() ? "" : "\n") + drawable.text;
    }
    return words;
}

}  // namespace glasslog::gui
