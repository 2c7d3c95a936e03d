#pragma once

// Keeps the fonts, outlines, shaped texts and sprites that one frame has needed for the next ones.

#include "gui/scene/drawing/letters.hpp"

#include <QFont>
#include <QGlyphRun>
#include <QImage>
#include <QPainterPath>

#include <array>
#include <functional>
#include <map>
#include <string>
#include <unordered_map>

namespace glasslog::gui {

// A reference is valid until the next call of the same function.
class PaintCache {
public:
    const QFont& font(const Letters& letters);
    const QPainterPath& path(const std::string& outline);

    // The origin is the left end of the baseline. Versions of Inter differ in some widths, so the
    // glyphs move closer if they would be wider than Letters has promised to the layout.
    const QList<QGlyphRun>& glyphs(const std::string& text, const Letters& letters);

    // A sprite is the image of a small shape. The key has all numbers that determine its pixels.
    using SpriteKey = std::array<std::int32_t, 10>;
    const QImage& sprite(const SpriteKey& key, const std::function<QImage()>& make);

private:
    std::map<SpriteKey, QImage> sprites_;
    std::map<int, QFont> fonts_;
    std::unordered_map<std::string, QPainterPath> paths_;
    std::unordered_map<std::string, QList<QGlyphRun>> texts_;
};

}  // namespace glasslog::gui
