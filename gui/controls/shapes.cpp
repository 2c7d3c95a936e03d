#include "gui/controls/shapes.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

constexpr double text_run_margin = 2;  // Letters::width() adds this much

void draw_translucent(Scene& scene, Box box, const Look& look, double opacity) {
    scene.rectangle(box, look);
    scene.fade(scene.drawables().size() - 1, opacity);
}

}  // namespace

double width_of(std::initializer_list<TextRun> runs) {
    double width = text_run_margin;
    for (const TextRun& run : runs)
        width += run.letters.width(run.text) - text_run_margin;
    return width;
}

Box draw_text(
    Scene& scene, Point at, const std::string& text, const Letters& letters, double room) {
    Box box = Box::around(at, {std::min(letters.width(text), room), letters.line_height()});
    if (letters.align == Align::left) box.x = at.x;
    if (letters.align == Align::right) box.x = at.x - box.width;
    scene.text(box, text, letters);
    return box;
}

double draw_runs(Scene& scene, Point at, std::initializer_list<TextRun> runs) {
    for (const TextRun& run : runs)
        at.x = draw_text(scene, at, run.text, run.letters).right() - text_run_margin;
    return at.x;
}

std::string first_fitting(std::initializer_list<std::string> texts,
                          const Letters& letters,
                          double room) {
    for (const std::string& text : texts) {
        if (letters.width(text) <= room) return text;
    }
    return *std::prev(texts.end());
}

// Three faint layers look like a blurred shadow, and are much cheaper to paint.
void draw_card(Scene& scene, Box box, Color edge, double edge_width, double corner) {
    for (const double spread : {5.0, 2.5, 0.5}) {
        const Box shadow = box.grown(spread).translated(0, 2 + spread / 2);
        draw_translucent(scene, shadow, Look::solid(Color::shadow, corner + spread), 0.016);
    }
    scene.rectangle(box, Look::framed(edge, edge_width, Color::card, corner));
}

void draw_badge(Scene& scene, Icon icon, Point center, double radius) {
    scene.ellipse(Box::around(center, {2 * radius, 2 * radius}), Look::solid(Color::accent_pale));
    draw_icon(scene, icon, center, Color::accent, path_units * radius / 19);
}

void draw_wire(Scene& scene, const Curve& curve, const Look& look, const std::string& id) {
    const Line last{curve.to_handle == curve.to ? curve.from : curve.to_handle, curve.to};
    const Point along = (last.to - last.from) / std::max(last.length(), 0.01);
    const Point across(-along.y, along.x);
    const double length = 7 + look.width * 1.5;
    const Point base = curve.to - along * length;
    scene.curve({curve.from, curve.from_handle, curve.to_handle - along * length, base}, look, id);
    scene.polygon({curve.to, base + across * (length * 0.55), base - across * (length * 0.55)},
                  Look::solid(look.line));
}

Color color_of_key(std::string_view key) {
    // The keys that the workshop suggests must all differ in colour, which no hash would ensure.
    constexpr std::string_view suggested[] = {"ana", "bia", "caio", "davi", "eva", "gil"};
    if (key.empty()) return Color::keyless;
    auto index = std::uint32_t(std::ranges::find(suggested, key) - std::begin(suggested));
    if (index == std::size(suggested)) {
        for (const char letter : key)
            index = index * 31 + static_cast<unsigned char>(letter);
    }
    return Color(std::uint32_t(Color::key_0) + index % std::size(suggested));
}

Letters draw_tile(Scene& scene, Box box, Color color, TileStyle style, int pixels) {
    const double corner = std::min(8.0, std::min(box.width, box.height) * 0.3);
    if (style == TileStyle::solid) {
        draw_translucent(scene, box.translated(0, 2), Look::solid(Color::shadow, corner), 0.16);
        scene.rectangle(box, Look::solid(color, corner));
        return {Color::on_key, pixels, Weight::bold, Align::centre};
    }
    Look outline = Look::stroke(color, 2);
    outline.corner = corner;
    draw_translucent(scene, box.grown(-1), Look::solid(color, corner), 0.22);
    scene.rectangle(box.grown(-1), outline);
    return {Color::text, pixels, Weight::medium, Align::centre};
}

}  // namespace glasslog::gui
