#include "gui/window/paint/paint_cache.hpp"

#include "gui/window/paint/outline.hpp"
#include "gui/window/paint/painter.hpp"

#include <QTextLayout>

#include <algorithm>

namespace glasslog::gui {
namespace {

constexpr std::size_t cached_entries_max = 4'096;
constexpr std::size_t sprites_max = 1'536;  // about 25 MB at 1920x1080

// A full cache starts again, which costs a single slower frame.
template <typename Map, typename Make>
const auto& cached(Map& map,
                   const typename Map::key_type& key,
                   Make make,
                   std::size_t size_max = cached_entries_max) {
    if (const auto found = map.find(key); found != map.end()) return found->second;
    if (map.size() >= size_max) map.clear();
    return map.emplace(key, make()).first->second;
}

int font_key(const Letters& letters) {
    return letters.pixels * 4 + int(letters.weight);
}

QList<QGlyphRun> shaped(const std::string& text, const QFont& font, double width_max) {
    QTextLayout layout(shown(text), font);
    layout.beginLayout();
    QTextLine line = layout.createLine();
    if (!line.isValid()) return {};
    line.setNumColumns(int(layout.text().size()));
    layout.endLayout();
    const double squeeze = std::min(1.0, width_max / std::max(1.0, line.horizontalAdvance()));
    QList<QGlyphRun> runs = line.glyphRuns();
    for (QGlyphRun& run : runs) {
        QList<QPointF> positions = run.positions();
        for (QPointF& position : positions)
            position = {position.x() * squeeze, 0};
        run.setPositions(positions);
    }
    return runs;
}

}  // namespace

const QFont& PaintCache::font(const Letters& letters) {
    return cached(fonts_, font_key(letters), [&] {
        return font_of(letters.pixels, letters.weight);
    });
}

const QPainterPath& PaintCache::path(const std::string& outline) {
    return cached(paths_, outline, [&] { return path_of(outline); });
}

const QImage& PaintCache::sprite(const SpriteKey& key, const std::function<QImage()>& make) {
    return cached(sprites_, key, make, sprites_max);
}

const QList<QGlyphRun>& PaintCache::glyphs(const std::string& text, const Letters& letters) {
    return cached(texts_, std::to_string(font_key(letters)) + ' ' + text, [&] {
        return shaped(text, font(letters), letters.width(text) - letters.width(""));
    });
}

}  // namespace glasslog::gui
