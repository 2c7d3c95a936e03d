#include "gui/stage/layout/drawing/parts.hpp"

#include <algorithm>

namespace glasslog::gui::staging {
namespace {

constexpr std::size_t markers_max = 8;  // in one row
constexpr double pennant_width = 14;
constexpr double pennant_height = 18;
constexpr double flag_padding = 16;

// From the longest label of a bookmark to none.
enum class FlagWording : std::uint8_t { sentence, name, short_name, none };

Letters flag_letters(const Density& density) {
    const bool is_large = density.style != RowStyle::beside && density.tile_pixels > 17;
    return {Color::on_accent, is_large ? 16 : 14, Weight::semibold, Align::centre};
}

std::string bookmark_id(const RowPlan& row, const Bookmark& bookmark) {
    return "bookmark/" + bookmark.group + "/" + row.partition->name.text();
}

Subject subject_of(const RowPlan& row, const Bookmark& bookmark) {
    return {Subject::Kind::bookmark, {row.partition->name, {}, {}}, bookmark.group};
}

bool is_dragged(const StageView& view, const RowPlan& row, const Bookmark& bookmark) {
    return view.dragged_bookmark && view.dragged_bookmark->to.group == bookmark.group &&
           view.dragged_bookmark->to.partition == row.partition->name;
}

// Above the tiles, a label hides offsets. So it is shown only where it is needed.
bool wants_label(const Canvas& canvas, const RowPlan& row, const Marker& marker) {
    const std::string id = bookmark_id(row, *marker.bookmark);
    const Surface& surface = canvas.surface;

    return canvas.plan.density.style == RowStyle::shelf || row.flag_line.height > pennant_height ||
           row.partition->bookmarks.size() > 1 || double(marker.offset.value()) < row.first - 0.5 ||
           surface.focused == id || surface.hovered == id || surface.hovered == id + "/flag" ||
           canvas.view.selected == subject_of(row, *marker.bookmark);
}

std::string label_of_marker(const Canvas& canvas,
                            const RowPlan& row,
                            const Marker& marker,
                            FlagWording wording) {
    const Translator& tr = canvas.tr;
    if (wording == FlagWording::none) return {};
    const bool is_sentence = wording == FlagWording::sentence;
    if (is_dragged(canvas.view, row, *marker.bookmark))
        return is_sentence ? tr("read from %1", marker.offset)
                           : std::to_string(marker.offset.value());
    if (!wants_label(canvas, row, marker)) return {};
    const std::string name = flag_letters(canvas.plan.density)
                                 .elide(canvas.name_of_group(marker.bookmark->group),
                                        wording == FlagWording::short_name ? 52 : 130);
    if (double(marker.offset.value()) < row.first - 0.5)
        return "‹ " + (is_sentence ? tr("%1 is at %2", name, marker.offset) : name);
    if (is_sentence && !row.flag_line.empty()) return tr("bookmark: %1", name);
    return is_sentence && canvas.plan.density.style == RowStyle::shelf ? tr("%1 is here", name)
                                                                       : name;
}

// Puts the flags into the line, each as near to its pole as the others allow. Returns false if they
// do not fit.
bool line_up(std::vector<Marker>& markers, Box line, const Letters& letters) {
    double left = line.x;
    for (Marker& marker : markers) {
        const bool is_pennant = marker.label.empty();
        const double width =
            is_pennant ? pennant_width : letters.width(marker.label) + flag_padding;
        double x = marker.x - (is_pennant ? width / 2 : 1.5);
        // A flag that would reach over the next pole flies to the left of its own.
        const bool is_crowded = &marker != &markers.back() && (&marker + 1)->x < x + width + 4;
        if (!is_pennant && is_crowded && marker.x - width >= left) x = marker.x + 1.5 - width;
        marker.flag = {std::max(x, left), line.y, width, line.height};
        left = marker.flag.right() + 2;
    }
    double right = line.right();
    for (auto marker = markers.rbegin(); marker != markers.rend(); ++marker) {
        marker->flag.x = std::min(marker->flag.x, right - marker->flag.width);
        right = marker->flag.x - 2;
    }
    return right + 2 >= line.x - 0.01;
}

// `straight` is the x at which the first flag would stand straight on its pole.
Box line_of_flags(const Canvas& canvas, const RowPlan& row, double straight, double left) {
    const RowStyle style = canvas.plan.density.style;
    if (style == RowStyle::story) return row.flag_line;
    const double right = row.box.right() - 2;
    if (style != RowStyle::shelf) {
        const double height = style != RowStyle::beside      ? 24
                              : row.strip.y - row.box.y > 24 ? 22
                                                             : 18;
        return {left, row.strip.y - 1 - height, right - left, height};
    }
    // A flag may come close to the title of a shelf. Where that is still in its way, it hangs below
    // the tiles, unless the user needs the offsets or the label there.
    if (straight >= left - 7) left = std::min(left, straight);
    if (straight < left && canvas.view.tools == Tools::playful && row.partition->lost.empty() &&
        std::ranges::count(row.log->tiles, TileState::doomed, &Tile::state) == 0)
        return {straight, row.strip.bottom() + 3, right - straight, 22};
    return {left, row.strip.y - 36, right - left, 24};
}

// Bookmarks at one place share the height of their pole.
void place_grips(std::vector<Marker>& markers, const RowPlan& row, double width) {
    for (auto first = markers.begin(); first != markers.end();) {
        const auto last = std::find_if(first, markers.end(), [&](const Marker& one) {
            return one.x > first->x + width;
        });
        const double height = row.strip.height / double(last - first);
        for (double y = row.strip.y; first != last; ++first, y += height)
            first->grip = {first->x - width / 2, y, width, height};
    }
}

void add_dragging(const Canvas& canvas,
                  const RowPlan& row,
                  const Marker& marker,
                  Control& control) {
    const gestures::Seek seek{marker.bookmark->group, row.partition->name, marker.bookmark->offset};
    const Offset start = row.log->start;
    const Offset end = std::max(readable_end(*row.log), start);
    control.step = [apply = canvas.actions.apply, seek, start, end](int by) {
        const Offset to = std::clamp(seek.offset + by, start, end);
        if (to != seek.offset) apply(gestures::Seek{seek.group, seek.partition, to});
    };
    // The hand takes the bookmark where it is drawn, and the group's own progress does not move it.
    const Offset drawn = std::max(seek.offset, Offset(std::llround(row.first)));
    control.drag = [apply = canvas.actions.apply,
                    &dragged = canvas.view.dragged_bookmark,
                    seek,
                    drawn,
                    start,
                    end,
                    pitch = row.pitch](const Drag& drag) {
        const std::int64_t by = std::llround((drag.to.x - drag.from.x) / pitch);
        const bool is_held =
            dragged && dragged->to.group == seek.group && dragged->to.partition == seek.partition;
        if (!is_held && by == 0) return;
        if (!is_held) dragged = DraggedBookmark{drawn, seek};
        dragged->to.offset = std::clamp(dragged->from + by, start, end);
        if (!drag.is_done) return;
        const gestures::Seek wanted = dragged->to;
        dragged.reset();
        if (wanted.offset != seek.offset) apply(wanted);
    };
}

void add_marker_controls(const Canvas& canvas, const RowPlan& row, const Marker& marker) {
    const Bookmark& bookmark = *marker.bookmark;
    const PartitionName& partition = row.partition->name;
    Control control = canvas.selecting({.id = bookmark_id(row, bookmark),
                                        .box = marker.grip,
                                        .name = canvas.tr("Bookmark of %1 in partition %2",
                                                          canvas.name_of_group(bookmark.group),
                                                          partition.partition),
                                        .value = canvas.tr("offset %1", marker.offset),
                                        .corner = 6},
                                       subject_of(row, bookmark));
    std::string refusal;
    if (is_for_building(canvas.view.tools)) {
        refusal = canvas.refusal_of(gestures::Seek{bookmark.group, partition, row.log->start});
        if (refusal.empty()) control.role = Role::slider;
        if (refusal.empty()) add_dragging(canvas, row, marker, control);
    }
    canvas.surface.add(control);
    if (marker.flag.empty()) return;
    // If the bookmark cannot move, its flag says why, and its pole still selects it.
    control.id += "/flag";
    control.box = marker.flag;
    control.refusal = refusal;
    control.is_tab_stop = !refusal.empty();
    canvas.surface.add(std::move(control));
}

// A flag that others have pushed aside is joined to its pole by a line above the tiles.
void draw_pole(Scene& scene, const RowPlan& row, const Marker& marker) {
    const Look look = Look::solid(Color::accent, 1.5);
    const Box flag = marker.flag;
    if (!flag.empty() && flag.y > row.strip.bottom()) {
        scene.rectangle({marker.x - 1.5, row.strip.y - 1, 3, flag.center().y - row.strip.y}, look);
        return;
    }
    double top = flag.empty() ? row.strip.y - 1 : flag.bottom() - 6;
    const double foot =
        flag.empty() ? marker.x : std::clamp(marker.x, flag.x + 1.5, flag.right() - 1.5);
    if (std::abs(foot - marker.x) > 0.5) {
        const double y = std::min(flag.bottom() + 3, row.strip.y - 4);
        scene.rectangle({foot - 1.5, top, 3, y + 3 - top}, look);
        scene.rectangle({std::min(foot, marker.x) - 1.5, y, std::abs(foot - marker.x) + 3, 3},
                        look);
        top = y;
    }
    scene.rectangle({marker.x - 1.5, top, 3, row.strip.bottom() + 2 - top}, look);
}

void draw_flag(Scene& scene, const RowPlan& row, const Marker& marker, const Letters& letters) {
    const Box flag = marker.flag;
    if (flag.empty()) {
        const Point top(marker.x, row.strip.y - 2);
        scene.polygon({top + Point(-5, 0), top + Point(5, 0), top + Point(0, 8)},
                      Look::solid(Color::accent));
        return;
    }
    if (!marker.label.empty()) {
        scene.rectangle(flag, Look::solid(Color::accent, 6));
        draw_text(scene, flag.center(), marker.label, letters);
        return;
    }
    const Point tip(flag.center().x, flag.bottom() + 1);
    scene.polygon({tip + Point(-6.5, -17),
                   tip + Point(6.5, -17),
                   tip + Point(6.5, -5.5),
                   tip,
                   tip + Point(-6.5, -5.5)},
                  Look::solid(Color::accent));
}

// After the newest tile there are no offsets, so there the only pennant of a row has its name.
void draw_name_of_pennant(const Canvas& canvas, const RowPlan& row, const Marker& marker) {
    const std::vector<Tile>& tiles = row.log->tiles;
    if (!marker.label.empty() || marker.flag.empty() || row.partition->bookmarks.size() > 1) return;
    if (tiles.empty() || !row.partition->lost.empty() ||
        marker.x < row.place_of(double(tiles.back().offset.value())).right())
        return;
    const Point at(marker.flag.right() + 4, marker.flag.bottom() - 10);
    draw_fitting(canvas.scene,
                 at,
                 {canvas.name_of_group(marker.bookmark->group)},
                 {Color::accent, 14, Weight::semibold},
                 row.box.right() - 4 - at.x);
}

}  // namespace

Offset readable_end(const StageLog& log) {
    const auto tile = std::ranges::find(log.tiles, TileState::unreadable, &Tile::state);
    return tile == log.tiles.end() ? log.end : tile->offset;
}

std::vector<Marker> place_markers(const Canvas& canvas, const RowPlan& row, double labels_left) {
    std::vector<Marker> markers;
    if (!row.is_main) return markers;
    for (const Bookmark& bookmark : row.partition->bookmarks) {
        if (markers.size() == markers_max) break;
        const Offset offset = is_dragged(canvas.view, row, bookmark)
                                  ? canvas.view.dragged_bookmark->to.offset
                                  : bookmark.offset;
        const double place =
            canvas.surface.easing.of(bookmark_id(row, bookmark), double(offset.value()));
        const double x = row.place_of(std::clamp(place, row.first, row.first + row.place_count)).x;
        markers.push_back({&bookmark, offset, x - (row.pitch - row.tile_width) / 2});
    }
    std::ranges::stable_sort(markers, {}, &Marker::x);
    const RowStyle style = canvas.plan.density.style;
    place_grips(markers, row, style == RowStyle::thin ? 10 : canvas.plan.is_upright ? 24 : 16);
    if (style == RowStyle::thin) return markers;
    // Two groups at one offset each keep a pole of their own.
    for (std::size_t i = 1; i < markers.size(); ++i) {
        if (markers[i].x != markers[i - 1].x) continue;
        markers[i - 1].x -= 2.5;
        markers[i].x += 2.5;
    }
    std::ranges::stable_sort(markers, {}, &Marker::x);

    if (markers.empty()) return markers;

    const Box line = line_of_flags(canvas, row, markers.front().x - 1.5, labels_left);
    using enum FlagWording;
    for (const FlagWording wording : {sentence, name, short_name, none}) {
        for (Marker& marker : markers)
            marker.label = label_of_marker(canvas, row, marker, wording);
        if (!line_up(markers, line, flag_letters(canvas.plan.density))) continue;
        const auto is_pushed_aside = [](const Marker& one) {
            return one.x < one.flag.x || one.x > one.flag.right();
        };
        if (style != RowStyle::story || wording != sentence ||
            std::ranges::none_of(markers, is_pushed_aside))
            return markers;
    }
    for (Marker& marker : markers)
        marker.flag = {};
    return markers;
}

Box beside_grips(Box tile, const std::vector<Marker>& markers) {
    for (const Marker& marker : markers) {
        const Box grip = marker.grip;
        if (grip.right() <= tile.x || grip.x >= tile.right()) continue;
        tile = marker.x < tile.center().x ? tile.adjusted(grip.right() - tile.x, 0, 0, 0)
                                          : tile.adjusted(0, 0, grip.x - tile.right(), 0);
    }
    return tile;
}

void draw_poles(Scene& scene, const RowPlan& row, const std::vector<Marker>& markers) {
    const std::size_t first = scene.drawables().size();
    for (const Marker& marker : markers)
        draw_pole(scene, row, marker);
    if (row.growth < 1) scene.fade(first, row.growth * row.growth);
}

void draw_markers(const Canvas& canvas, const RowPlan& row, const std::vector<Marker>& markers) {
    Scene& scene = canvas.scene;
    const std::size_t first = canvas.drawn_count();
    for (const Marker& marker : markers) {
        draw_flag(scene, row, marker, flag_letters(canvas.plan.density));
        draw_name_of_pennant(canvas, row, marker);
        if (canvas.view.selected == subject_of(row, *marker.bookmark))
            draw_selection_ring(scene, (marker.flag.empty() ? marker.grip : marker.flag).grown(1));
        add_marker_controls(canvas, row, marker);
    }
    if (row.growth < 1) scene.fade(first, row.growth * row.growth);
}

}  // namespace glasslog::gui::staging
