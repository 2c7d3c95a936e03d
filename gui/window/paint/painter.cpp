#include "gui/window/paint/painter.hpp"

#include "gui/scene/drawing/changes.hpp"
#include "gui/scene/drawing/strokes.hpp"
#include "gui/window/paint/paint_cache.hpp"

#include <QPainter>
#include <QPainterPath>
#include <QRegion>

#include <cmath>

namespace glasslog::gui {
namespace {

QPointF point_of(Point point) {
    return {point.x, point.y};
}

// A vector file needs characters and shapes. A screen is faster with shaped glyphs and sprites.
enum class Medium : std::uint8_t { file, screen };

// Sprites are made for positions and sizes in steps of a quarter of a pixel.
constexpr int sprite_steps = 4;
constexpr double sprite_pixels_max = 128 * 96;

// A shape with a larger area, in the units of a scene, is clipped to the parts that can be seen.
constexpr double small_area_max = 80 * 80;

bool is_large(const Drawable& drawable) {
    return drawable.box.width * drawable.box.height > small_area_max;
}

bool is_opaque_rectangle(const Drawable& drawable) {
    return drawable.shape == Shape::rectangle && drawable.look.fill == Fill::solid &&
           drawable.opacity >= 1;
}

// Returns pixels that such a rectangle covers completely: all but its edges and corners.
QRegion covered_by(const Drawable& rectangle, const QTransform& to_widget) {
    const QRectF inner = rect_of(rectangle.box.grown(-rectangle.look.width));
    const auto within = [&](double x, double y) {
        const QRectF part = inner.adjusted(x, y, -x, -y);
        if (part.isEmpty()) return QRect();
        return to_widget.mapRect(part).toAlignedRect().adjusted(2, 2, -2, -2);
    };
    return QRegion(within(rectangle.look.corner, 0)) + within(0, rectangle.look.corner);
}

void use_look(QPainter& painter, const Drawable& drawable, Theme theme) {
    const Look& look = drawable.look;
    QPen pen(color_of(look.line, theme), look.width, Qt::SolidLine, Qt::FlatCap, Qt::MiterJoin);
    if (drawable.shape == Shape::curve || drawable.shape == Shape::path) {
        pen.setCapStyle(Qt::RoundCap);
        pen.setJoinStyle(Qt::RoundJoin);
    }
    if (look.dash == Dash::dashed) pen.setDashPattern({4, 3});
    if (look.dash == Dash::dotted) pen.setDashPattern({1, 2});
    painter.setPen(look.line == Color::none ? QPen(Qt::NoPen) : pen);
    painter.setBrush(look.fill == Fill::solid ? QBrush(color_of(look.color, theme)) : QBrush());
}

// Paints the drawables of one scene.
class ScenePainter {
public:
    ScenePainter(QPainter& painter, Theme theme, PaintCache& cache, Medium medium)
        : painter_(painter), theme_(theme), cache_(cache), medium_(medium) {}

    ~ScenePainter() { painter_.setOpacity(1); }

    void paint_background(const Scene& scene) {
        const Box all{0, 0, scene.size().width, scene.size().height};
        painter_.fillRect(rect_of(all.grown(1)), color_of(scene.background(), theme_));
    }

    void paint(const Drawable& drawable) {
        painter_.setOpacity(drawable.opacity);
        if (drawable.shape == Shape::text) return paint_text(drawable);
        if (drawable.look.fill == Fill::hatched) paint_hatch(drawable);
        if (drawable.look.fill == Fill::solid || drawable.look.line != Color::none)
            paint_shape(drawable);
    }

private:
    void paint_shape(const Drawable& drawable);
    bool paint_sprite(const Drawable& rectangle);
    void paint_path(const Drawable& drawable);
    void paint_hatch(const Drawable& drawable);
    void paint_text(const Drawable& drawable);

    QPainter& painter_;
    Theme theme_;
    PaintCache& cache_;
    Medium medium_;
};

void ScenePainter::paint_shape(const Drawable& drawable) {
    const Look& look = drawable.look;
    if (drawable.shape == Shape::rectangle && look.corner > 0 && paint_sprite(drawable)) return;
    use_look(painter_, drawable, theme_);
    QPolygonF points;
    for (const Point point : drawable.points)
        points << point_of(point);
    const QRectF box = rect_of(drawable.box);
    if (drawable.shape == Shape::ellipse) return painter_.drawEllipse(box);
    if (drawable.shape == Shape::polygon) return painter_.drawPolygon(points);
    if (drawable.shape == Shape::line) return painter_.drawLine(points.front(), points.back());
    if (drawable.shape == Shape::path) return paint_path(drawable);
    if (drawable.shape == Shape::curve) {
        QPainterPath curve(points[0]);
        curve.cubicTo(points[1], points[2], points[3]);
        return painter_.drawPath(curve);
    }
    if (look.corner > 0) return painter_.drawRoundedRect(box, look.corner, look.corner);
    painter_.drawRect(box);
}

// A frame has hundreds of small rounded rectangles, and few of them differ. Copying their images is
// several times faster than rasterizing them. Returns false if the rectangle is no sprite.
bool ScenePainter::paint_sprite(const Drawable& rectangle) {
    if (medium_ == Medium::file) return false;
    const Look& look = rectangle.look;
    const QTransform to_device = painter_.deviceTransform();
    const double scale = to_device.m11();
    const QRectF place = to_device.mapRect(rect_of(rectangle.box));
    if (place.width() * place.height() > sprite_pixels_max) return false;

    const auto steps = [](double pixels) { return int(std::lround(pixels * sprite_steps)); };
    const auto stepped = [&](double pixels) { return double(steps(pixels)) / sprite_steps; };
    const double margin = std::ceil(look.width * scale / 2) + 1;
    const QPointF origin(std::floor(place.x()) - margin, std::floor(place.y()) - margin);
    const QRectF box(stepped(place.x() - origin.x()),
                     stepped(place.y() - origin.y()),
                     stepped(place.width()),
                     stepped(place.height()));
    const double corner = stepped(look.corner * scale);
    const double width = stepped(look.width * scale);
    const int opacity = int(std::lround(rectangle.opacity * 255));
    const auto rgb = [this](Color color, bool is_used) {
        return is_used ? std::int32_t(rgb_of(color, theme_) & 0xFF'FF'FF) : -1;
    };
    const PaintCache::SpriteKey key{steps(box.x()),
                                    steps(box.y()),
                                    steps(box.width()),
                                    steps(box.height()),
                                    steps(corner),
                                    steps(width),
                                    int(look.dash),
                                    opacity,
                                    rgb(look.line, look.line != Color::none),
                                    rgb(look.color, look.fill == Fill::solid)};
    const QImage& image = cache_.sprite(key, [&] {
        QImage made(int(box.right() + box.x()) + 1,
                    int(box.bottom() + box.y()) + 1,
                    QImage::Format_ARGB32_Premultiplied);
        made.fill(Qt::transparent);
        Drawable scaled = rectangle;
        scaled.look.width = width;
        QPainter painter(&made);
        painter.setRenderHint(QPainter::Antialiasing);
        painter.setOpacity(opacity / 255.0);
        use_look(painter, scaled, theme_);
        painter.drawRoundedRect(box, corner, corner);
        return made;
    });

    // This transformation maps each pixel of the image to one of the device.
    const QTransform to_widget = painter_.transform();
    painter_.setTransform(to_device.inverted() * to_widget);
    painter_.setOpacity(1);
    painter_.drawImage(origin, image);
    painter_.setTransform(to_widget);
    return true;
}

void ScenePainter::paint_path(const Drawable& drawable) {
    const QTransform before = painter_.transform();
    painter_.translate(point_of(drawable.box.center()));
    painter_.scale(drawable.box.width / path_units, drawable.box.width / path_units);
    painter_.drawPath(cache_.path(drawable.text));
    painter_.setTransform(before);
}

void ScenePainter::paint_hatch(const Drawable& drawable) {
    QList<QLineF> lines;
    for (const Line& line : hatch_of(drawable))
        lines << QLineF(point_of(line.from), point_of(line.to));
    painter_.setPen(QPen(color_of(drawable.look.color, theme_), 1));
    painter_.drawLines(lines);
}

void ScenePainter::paint_text(const Drawable& drawable) {
    const Letters& letters = drawable.letters;
    const auto [text, origin] = placed(drawable);
    painter_.setPen(color_of(letters.color, theme_));
    if (medium_ == Medium::file) {
        painter_.setFont(cache_.font(letters));
        return painter_.drawText(point_of(origin), shown(text));
    }
    for (const QGlyphRun& run : cache_.glyphs(text, letters))
        painter_.drawGlyphRun(point_of(origin), run);
}

}  // namespace

QColor color_of(Color color, Theme theme) {
    return QColor::fromRgb(rgb_of(color, theme));
}

QFont font_of(int pixels, Weight weight) {
    constexpr QFont::Weight weights[] = {QFont::Normal,
                                         QFont::Medium,
                                         QFont::DemiBold,
                                         QFont::Bold};
    QFont font(
        QStringList{"Inter", "DejaVu Sans"});  // Inter lacks a few symbols of the layout Debug.
    font.setPixelSize(pixels);
    font.setWeight(weights[int(weight)]);
    font.setHintingPreference(QFont::PreferNoHinting);
    font.setKerning(false);
    font.setStyleStrategy(
        QFont::StyleStrategy(QFont::NoSubpixelAntialias | QFont::PreferNoShaping));
    return font;
}

void paint(QPainter& painter, const Scene& scene, Theme theme) {
    PaintCache cache;
    ScenePainter scene_painter(painter, theme, cache, Medium::file);
    scene_painter.paint_background(scene);
    painter.setRenderHint(QPainter::Antialiasing);
    for (const Drawable& drawable : scene.drawables())
        scene_painter.paint(drawable);
}

void paint(
    QPainter& painter, const Scene& scene, Theme theme, const QRegion& damage, PaintCache& cache) {
    const QTransform to_widget = painter.transform();

    // Most of a card hides its shadow and the ground, so the search goes from front to back.
    std::vector<std::pair<const Drawable*, QRegion>> seen;
    QRegion uncovered = damage;
    for (auto it = scene.drawables().rbegin(); it != scene.drawables().rend(); ++it) {
        const QRect reach = to_widget.mapRect(rect_of(reach_of(*it))).toAlignedRect();
        if (!uncovered.intersects(reach)) continue;
        seen.emplace_back(&*it, is_large(*it) ? uncovered & reach : QRegion());
        if (is_large(*it) && is_opaque_rectangle(*it)) uncovered -= covered_by(*it, to_widget);
    }

    ScenePainter scene_painter(painter, theme, cache, Medium::screen);
    const auto clipped_to = [&](const QRegion& region, const auto& paint_part) {
        painter.save();
        painter.resetTransform();
        painter.setClipRegion(region, Qt::IntersectClip);
        painter.setTransform(to_widget);
        paint_part();
        painter.restore();
    };
    clipped_to(uncovered, [&] { scene_painter.paint_background(scene); });
    painter.setRenderHint(QPainter::Antialiasing);
    for (auto it = seen.rbegin(); it != seen.rend(); ++it) {
        const Drawable& drawable = *it->first;
        if (!is_large(drawable))
            scene_painter.paint(drawable);
        else
            clipped_to(it->second, [&] { scene_painter.paint(drawable); });
    }
}

}  // namespace glasslog::gui
