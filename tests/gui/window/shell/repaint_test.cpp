// Painting only what has changed.

#include "gui/controls/shapes.hpp"
#include "gui/scene/drawing/changes.hpp"
#include "gui/window/paint/paint_cache.hpp"
#include "gui/window/paint/painter.hpp"

#include <QPainter>
#include <QRawFont>
#include <gtest/gtest.h>

namespace glasslog::gui {
namespace {

constexpr Size tiles_size{1200, 800};

// A row of 150 squares, a card that stands still, and 30 tiles above it.
Scene scene_with_tiles(double row_shift, double tile_shift) {
    Scene scene(tiles_size, Color::ground);
    for (int i = 0; i < 150; ++i)
        scene.rectangle({20 + i * 7 + row_shift, 10, 5, 20}, Look::solid(Color::key_1));
    draw_card(scene, {20, 60, 1160, 700});
    for (int i = 0; i < 30; ++i) {
        const Box box{50 + i % 6 * 190 + tile_shift, 90 + i / 6 * 130 + tile_shift / 3, 48, 34};
        scene.text(box, "Ágy", draw_tile(scene, box, Color::key_0, TileStyle::solid));
    }
    return scene;
}

double changed_share(const Scene& before, const Scene& after) {
    double area = 0;
    for (const Box& box : changed_boxes(before, after))
        area += box.width * box.height;
    return area / (tiles_size.width * tiles_size.height);
}

void paint_region(QImage& image, const Scene& scene, const QRegion& region) {
    PaintCache cache;
    QPainter painter(&image);
    painter.setClipRegion(region);
    paint(painter, scene, Theme::light, region, cache);
}

TEST(RepaintTest, AnUnchangedSceneNeedsNoPaint) {
    EXPECT_TRUE(changed_boxes(scene_with_tiles(0, 0), scene_with_tiles(0, 0)).empty());
}

TEST(RepaintTest, ThirtyMovingTilesChangeLittleMoreThanTheirOwnArea) {
    EXPECT_LT(changed_share(scene_with_tiles(0, 0), scene_with_tiles(0, 4.3)), 0.12);
}

TEST(RepaintTest, ALongGlidingRowDoesNotChangeWhatFollowsIt) {
    EXPECT_LT(changed_share(scene_with_tiles(0, 0), scene_with_tiles(1.5, 0)), 0.04);
}

TEST(RepaintTest, PaintingTheChangesGivesTheSamePictureAsPaintingAll) {
    const Scene before = scene_with_tiles(0, 0);
    const Scene after = scene_with_tiles(1.5, 4.3);
    QImage whole(int(tiles_size.width), int(tiles_size.height), QImage::Format_RGB32);
    QImage patched = whole.copy();
    QRegion damage;
    for (const Box& box : changed_boxes(before, after))
        damage += rect_of(box).toAlignedRect();

    paint_region(whole, after, whole.rect());
    paint_region(patched, before, whole.rect());
    paint_region(patched, after, damage);

    EXPECT_TRUE(patched == whole);
}

TEST(RepaintTest, SpritesAndHiddenPartsDoNotChangeThePicture) {
    const Scene scene = scene_with_tiles(1.5, 4.3);
    for (const double pixel_ratio : {1.0, 1.25, 2.0}) {
        QImage drawn(QSize(1200, 800) * pixel_ratio, QImage::Format_RGB32);
        drawn.setDevicePixelRatio(pixel_ratio);
        drawn.fill(Qt::red);
        QImage copied = drawn.copy();

        {
            QPainter painter(&drawn);
            paint(painter, scene, Theme::light);
        }
        paint_region(copied, scene, QRect(0, 0, 1200, 800));

        // An edge may be off by a quarter of a pixel.
        int different_count = 0;
        for (int y = 0; y < drawn.height(); ++y) {
            for (int x = 0; x < drawn.width(); ++x)
                different_count +=
                    std::abs(qBlue(drawn.pixel(x, y)) - qBlue(copied.pixel(x, y))) > 64;
        }
        EXPECT_EQ(different_count, 0) << pixel_ratio;
    }
}

TEST(RepaintTest, ATextIsNoWiderThanTheLayoutExpects) {
    const Letters letters{.pixels = 64, .weight = Weight::bold};
    const std::string text = "“100%” … 'lost'";  // These signs are wider in Inter 4.1.
    PaintCache cache;

    const QGlyphRun run = cache.glyphs(text, letters).front();

    const QPointF last = run.rawFont().advancesForGlyphIndexes(run.glyphIndexes()).back();
    EXPECT_NEAR(run.positions().back().x() + last.x(), letters.width(text), 5);
}

}  // namespace
}  // namespace glasslog::gui
