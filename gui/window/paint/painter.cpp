#include "gui/window/paint/painter.hpp"

#include "gui/scene/drawing/changes.hpp"
#include "gui/scene/drawing/strokes.hpp"
#include "gui/window/paint/paint_cache.hpp"

#include <QPainter>
#include <QPainterPath>
#include <QRegion>

namespace glasslog::gui {
namespace {

QPointF point_of(Point point) {
    return {point.x, point.y};
}

// A vector file needs the characters of a text, whereas a screen is faster with shaped glyphs.
enum class Lettering : std::uint8_t { characters, glyphs };

// Paints the drawables of one scene.
class ScenePainter {
public:
    ScenePainter(QPainter& painter, Theme theme, PaintCache& cache, Lettering lettering)
        : painter_(painter), theme_(theme), cache_(cache), lettering_(lettering) {}

    ~ScenePainter() { painter_.setOpacity(1); }

    void paint_background(const Scene& scene) {
        const Box all{0, 0, scene.size().width, scene.size().height};
        painter_.fillRect(rect_of(all.grown(1)), color_of(scene.background(), theme_));
        painter_.setRenderHint(QPainter::Antialiasing);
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
    void paint_path(const Drawable& drawable);
    void paint_hatch(const Drawable& drawable);
    void paint_text(const Drawable& drawable);

    QPainter& painter_;
    Theme theme_;
    PaintCache& cache_;
    Lettering lettering_;
};

void ScenePainter::paint_shape(const Drawable& drawable) {
    const Look& look = drawable.look;
    QPen pen(color_of(look.line, theme_), look.width, Qt::SolidLine, Qt::FlatCap, Qt::MiterJoin);
    if (drawable.shape == Shape::curve || drawable.shape == Shape::path) {
        pen.setCapStyle(Qt::RoundCap);
        pen.setJoinStyle(Qt::RoundJoin);
    }
    if (look.dash == Dash::dashed) pen.setDashPattern({4, 3});
    if (look.dash == Dash::dotted) pen.setDashPattern({1, 2});
    painter_.setPen(look.line == Color::none ? QPen(Qt::NoPen) : pen);
    painter_.setBrush(look.fill == Fill::solid ? QBrush(color_of(look.color, theme_)) : QBrush());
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
    if (lettering_ == Lettering::characters) {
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
    ScenePainter scene_painter(painter, theme, cache, Lettering::characters);
    scene_painter.paint_background(scene);
    for (const Drawable& drawable : scene.drawables())
        scene_painter.paint(drawable);
}

void paint(
    QPainter& painter, const Scene& scene, Theme theme, const QRegion& damage, PaintCache& cache) {
    const QTransform to_widget = painter.transform();
    ScenePainter scene_painter(painter, theme, cache, Lettering::glyphs);
    scene_painter.paint_background(scene);
    for (const Drawable& drawable : scene.drawables()) {
        if (damage.intersects(to_widget.mapRect(rect_of(reach_of(drawable))).toAlignedRect()))
            scene_painter.paint(drawable);
    }
}

}  // namespace glasslog::gui
