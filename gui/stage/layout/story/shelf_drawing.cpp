#include "gui/model/objects.hpp"
#include "gui/stage/layout/drawing/parts.hpp"
#include "gui/stage/layout/story/shelf.hpp"

#include <algorithm>

namespace glasslog::gui::staging::story {
namespace {

class ShelfPainter {
public:
    ShelfPainter(const Canvas& canvas,
                 const Shelf& shelf,
                 const ShelfStyle& style,
                 const RowPlan& row)
        : canvas_(canvas),
          scene_(canvas.scene),
          shelf_(shelf),
          style_(style),
          row_(row),
          fit_(shelf, style),
          markers_(place_markers(canvas, row, row.flag_line.x)),
          path_(shelf.broker->node.name + "/" + row.log->partition.text() + "/") {}

    void draw() const;

private:
    void draw_well_and_label() const;
    void draw_free_places() const;
    void draw_direction() const;
    void draw_slot(Offset offset, const Slot& slot) const;
    void draw_offset(Offset offset, const Slot& slot, Box place) const;
    void add_control(Offset offset, const Slot& slot, Box place) const;
    void draw_bracket(const Note& note, Box text) const;

    double offsets_y() const {
        return row_.strip.y - (style_.is_tight ? 10 : 14) -
               (shelf_.has_badges ? badge_overhang - 3 : 0);
    }

    const Canvas& canvas_;
    Scene& scene_;
    const Shelf& shelf_;
    const ShelfStyle& style_;
    const RowPlan& row_;
    ShelfFit fit_;
    std::vector<Marker> markers_;
    std::string path_;
};

void ShelfPainter::draw_well_and_label() const {
    const Scene& label = style_.has_labels_above ? shelf_.label_above : shelf_.label_beside;
    const Size size = label.size();
    Box well = row_.box;
    Point at(well.x + 12,
             std::min(row_.strip.center().y - size.height / 2, well.bottom() - size.height - 7));
    at.y = shelf_.is_thin ? row_.strip.center().y - size.height / 2 : std::max(at.y, well.y + 2);
    if (style_.has_labels_above && size.height > 0) {
        at = well.top_left() + Point(6, 0);
        well = well.adjusted(0, size.height + 6, 0, 0);
    }
    const bool is_highlighted =
        (row_.is_main || shelf_.is_thin) &&
        std::ranges::any_of(canvas_.view.highlights, [&](const std::string& id) {
            return partition_in(id) == row_.partition->name;
        });
    if (is_highlighted) {
        scene_.rectangle(well,
                         Look::framed(size.height > 0 && row_.is_main ? Color::accent : Color::none,
                                      2,
                                      Color::accent_pale,
                                      12));
    } else if (!shelf_.is_thin && size.height > 0) {
        scene_.rectangle(well, Look::solid(Color::well, 12));
    }
    if (size.height == 0) return;
    scene_.add(label, at);
    canvas_.surface.add(
        replica_control(canvas_, {shelf_.broker}, row_, {at.x, at.y, size.width, size.height}));
}

void ShelfPainter::draw_offset(Offset offset, const Slot& slot, Box place) const {
    const bool is_new = slot.is_new || slot.state == TileState::arriving;
    const Letters letters{is_new ? Color::accent : Color::text_soft,
                          style_.is_tight ? 14 : 16,
                          is_new ? Weight::bold : Weight::medium,
                          Align::centre};
    const Point at(place.center().x, offsets_y());
    const std::string text = std::to_string(offset.value());
    const Box box = Box::around(at, {letters.width(text), 14});
    if (std::ranges::none_of(markers_, [&](const Marker& one) { return one.flag.intersects(box); }))
        draw_fitting(scene_, at, {text}, letters, place.width);
}

void ShelfPainter::add_control(Offset offset, const Slot& slot, Box place) const {
    const Translator& tr = canvas_.tr;
    const Cast& cast = canvas_.model.cast;
    const auto& [content, mark] = slot.chip;
    const std::string id = "tile/" + path_ + std::to_string(offset.value());
    const std::string badge = cast.text_of(mark.badge.text, tr);
    const Content words{cast.word_of(content.key, tr),
                        cast.word_of(content.value, tr),
                        content.is_known};
    std::string name = tr("Record %1: %2",
                          offset,
                          mark.form == TileMark::Form::control ? badge : words_of(words, tr));
    if (mark.form == TileMark::Form::faded) name = tr("%1 (not here)", name);
    if (mark.form == TileMark::Form::struck) name = tr("%1 (struck out)", name);
    if (!slot.record) return describe(canvas_.surface, id, place, name);
    const auto newest = std::find_if(shelf_.slots.rbegin(),
                                     shelf_.slots.rend(),
                                     [](const auto& one) { return one.second.record.has_value(); });
    const Control control{.id = id,
                          .box = beside_grips(place, markers_),
                          .name = name,
                          .value = badge,
                          .corner = 8,
                          .is_tab_stop = offset == newest->first || canvas_.surface.focused == id};
    if (canvas_.surface.add(canvas_.selecting(control, {Subject::Kind::record, *slot.record}))
            .is_on)
        draw_selection_ring(scene_, place);
}

void ShelfPainter::draw_slot(Offset offset, const Slot& slot) const {
    const Box place = row_.place_of(double(offset.value()));
    const auto draw_dashes = [&](Color color) {
        scene_.rectangle(place, {.line = color, .width = 1.6, .dash = Dash::dashed, .corner = 8});
    };
    if (!shelf_.is_thin) draw_offset(offset, slot, place);
    if (slot.state == TileState::arriving) return draw_dashes(Color::accent);

    const bool is_doomed = slot.state == TileState::doomed;
    const bool is_solid = row_.log->role == ReplicaRole::leader || row_.log->is_stale_leader ||
                          is_doomed || row_.topic->replica_count == 1;
    const Chip& chip = slot.chip;
    const std::size_t first = canvas_.drawn_count();
    canvas_.sketcher.draw_chip(
        scene_,
        place,
        chip,
        {canvas_.model.cast.icon_of(row_.topic->name),
         is_solid ? TileStyle::solid : TileStyle::outlined,
         shelf_.is_thin ? type::pixels_min : canvas_.plan.density.tile_pixels});
    if (slot.state == TileState::unreadable && !chip.mark.frame) draw_dashes(Color::text);
    if (!shelf_.broker->node.is_up() && !chip.mark.frame) scene_.fade(first, 0.6);
    add_control(offset, slot, place);
}

void ShelfPainter::draw_bracket(const Note& note, Box text) const {
    const Color color = color_of(note.span.caption.tone);
    const double gap = row_.pitch - row_.tile_width;
    const auto x_of = [&](Offset offset) {
        return row_
            .place_of(std::clamp(double(offset.value()), row_.first, row_.first + row_.place_count))
            .x;
    };
    const double left = x_of(note.span.first);
    if (note.kind == Note::Kind::boundary) {
        const double top = row_.strip.y - 4;
        return scene_.rectangle({left - gap / 2 - 1.5, top, 3, text.bottom() - top},
                                Look::solid(color, 1.5));
    }
    const double right = x_of(note.span.end) - gap;
    const bool is_below = text.y > row_.strip.bottom();
    if (!is_below && fit_.below > 10) return;
    const double y = is_below ? text.y - 3 : row_.strip.bottom() + 3;
    const Look look = Look::solid(color, 1);
    scene_.rectangle({left + 1, y, right - left - 2, 2}, look);
    if (!is_below) return;
    for (const double x : {left + 1, right - 3})
        scene_.rectangle({x, y - 4, 2, 6}, look);
}

// The places of the records to come fade away to the right, because a log has no fixed end.
void ShelfPainter::draw_free_places() const {
    const Box strip = row_.strip;
    const Offset end =
        std::max(shelf_.slots.empty() ? row_.log->end : shelf_.slots.rbegin()->first + 1,
                 fit_.first);
    Box place = row_.place_of(double(end.value()));
    double taken = strip.x;
    if (shelf_.slots.empty() && fit_.stub == 0)
        taken = draw_note(scene_,
                          strip.adjusted(8, 0, 0, 0),
                          {canvas_.tr("no records")},
                          {Color::text_soft, 17})
                    .right();
    for (const Box& note : fit_.notes) {
        if (!note.empty() && note.y < strip.height) taken = strip.x + note.right();
    }
    if (canvas_.plan.brokers.size() == 1 && markers_.empty() && !shelf_.slots.empty())
        draw_fitting(scene_,
                     {place.x, offsets_y()},
                     {"‹ " + canvas_.tr("offset")},
                     type::soft,
                     strip.right() - place.x);
    for (double opacity = 0.5; place.right() <= strip.right() + 1; place.x += row_.pitch) {
        if (place.x < taken) continue;
        scene_.rectangle(place, Look::solid(Color::edge, 8));
        scene_.fade(canvas_.drawn_count() - 1, opacity);
        opacity = std::max(opacity * 0.75, 0.16);
    }
}

// On a single broker, a log with height to spare says in which direction it grows.
void ShelfPainter::draw_direction() const {
    if (canvas_.plan.brokers.size() > 1) return;
    const Box strip = row_.strip;
    const double y = row_.box.bottom() - 16;
    if (y - 6 < strip.bottom() + fit_.below || strip.width < 300) return;
    const Box oldest = draw_text(scene_, {strip.x, y}, canvas_.tr("arrived first"), type::note);
    const Box newest = draw_text(scene_,
                                 {strip.right() - 6, y},
                                 canvas_.tr("arrived last"),
                                 type::note.right_aligned());
    draw_wire(scene_,
              Curve::across({oldest.right() + 8, y}, {newest.x - 8, y}),
              Look::stroke(Color::wire, 1));
}

void ShelfPainter::draw() const {
    const Box strip = row_.strip;
    draw_well_and_label();
    draw_poles(scene_, row_, markers_);
    for (std::size_t i = 0; i < shelf_.notes.size(); ++i) {
        if (fit_.notes[i].empty()) continue;
        const Point at = strip.top_left() + fit_.notes[i].top_left();
        draw_bracket(shelf_.notes[i],
                     add_sketch(canvas_.surface,
                                "note/" + path_ + std::to_string(i),
                                shelf_.notes[i].text,
                                at));
    }
    if (const std::int64_t hidden = std::min(fit_.first, row_.log->end) - shelf_.start;
        fit_.stub > 0 && hidden > 0)
        draw_fitting(scene_,
                     row_.place_of(row_.first - 1).center(),
                     {"+" + std::to_string(hidden), "…"},
                     type::soft.centred(),
                     row_.tile_width);
    for (auto slot = shelf_.slots.lower_bound(fit_.first); slot != shelf_.slots.end(); ++slot)
        draw_slot(slot->first, slot->second);
    if (!shelf_.is_thin) draw_free_places();
    draw_direction();
    draw_markers(canvas_, row_, markers_);
}

}  // namespace

void draw_shelf(const Canvas& canvas,
                const Shelf& shelf,
                const ShelfStyle& style,
                const RowPlan& row) {
    ShelfPainter(canvas, shelf, style, row).draw();
}

}  // namespace glasslog::gui::staging::story
