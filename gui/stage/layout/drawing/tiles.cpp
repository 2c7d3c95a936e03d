#include "gui/stage/layout/drawing/parts.hpp"

#include <algorithm>
#include <set>

namespace glasslog::gui::staging {
namespace {

// Returns the box around both, where an empty box counts as nothing.
Box joined(Box one, Box other) {
    return one.empty() ? other : one.united(other);
}

// A log with doomed records was the leader's, and keeps that look until it is cut back.
TileStyle style_of(const StageLog& log) {
    const bool has_led = !log.tiles.empty() && log.tiles.back().state == TileState::doomed;
    return log.role == ReplicaRole::leader || has_led ? TileStyle::solid : TileStyle::outlined;
}

// Draws the tiles of one log, and the note after them.
class TileRow {
public:
    TileRow(const Canvas& canvas, const BrokerPlan& card, const RowPlan& row, double labels_left)
        : canvas_(canvas),
          scene_(canvas.scene),
          tr_(canvas.tr),
          density_(canvas.plan.density),
          broker_(card.broker->node),
          row_(row),
          log_(*row.log),
          annotation_(annotation_of(canvas.model, broker_.id, log_.partition)),
          markers_(place_markers(canvas, row, labels_left)),
          face_{canvas.model.cast.icon_of(row.topic->name),
                style_of(log_),
                row.strip.height < 34 ? std::min(density_.tile_pixels, 15) : density_.tile_pixels},
          path_(broker_.name + "/" + log_.partition.text() + "/"),
          end_x_(row.strip.x + row.indent) {}

    void draw();

private:
    // Returns 1 for a place within the strip, and less for one that glides over an end of it.
    double visible_part(Offset offset) const;
    Box clipped_place(Offset offset, double part) const;

    void draw_marked(Box place, Chip chip) const;
    void draw_annotation();
    void draw_one(const Tile& tile);
    void draw_missing(const LostRecord& lost);
    void draw_offset(Offset offset, Box place, bool is_arriving) const;
    void add_tile_control(Control control, const RecordId& record);
    void draw_stub() const;
    void draw_losses() const;
    void draw_remark() const;
    void draw_earlier_losses(Box box, int pixels) const;
    void draw_unreadable_remark(Box box, const Letters& letters) const;
    void draw_copy_remark(const Flight& copy, Box box, const Letters& letters) const;
    void draw_empty_hint() const;

    Box note_box() const;

    const Canvas& canvas_;
    Scene& scene_;
    const Translator& tr_;
    const Density& density_;
    const StageNode& broker_;
    const RowPlan& row_;
    const StageLog& log_;
    const LogAnnotation& annotation_;
    std::vector<Marker> markers_;
    TileFace face_;
    std::string path_;

    // What has been drawn so far.
    double end_x_;
    Box doomed_;
    Box lost_;  // a part of doomed_
    Box missing_;
    Box selected_;
    Box unreadable_;
    std::optional<std::size_t> tab_stop_;  // an index into the controls
};

double TileRow::visible_part(Offset offset) const {
    const double place = double(offset.value()) - row_.first;
    const double part = std::min({place + 1, row_.place_count - place, 1.0});
    return part > 0.98 ? 1 : std::max(part, 0.0);
}

// A tile that glides over an end of the strip gets narrower, so that it covers no label.
Box TileRow::clipped_place(Offset offset, double part) const {
    if (part == 1) return row_.place_of(double(offset.value()));
    const Box place = row_.place_near(offset);
    const bool is_left = double(offset.value()) < row_.first;
    const double width = std::max(row_.tile_width - (1 - part) * row_.pitch, 2.0);
    return {is_left ? place.x : place.right() - width, place.y, width, place.height};
}

void TileRow::draw_offset(Offset offset, Box place, bool is_arriving) const {
    if (density_.style == RowStyle::thin ||
        (density_.style == RowStyle::beside && !row_.is_large()))
        return;
    const int pixels = density_.tile_pixels > 17 ? 16 : 14;
    Letters letters{Color::text_soft, pixels, Weight::medium, Align::centre};
    if (is_arriving) letters = {Color::accent, pixels, Weight::bold, Align::centre};
    Point at(place.center().x, place.y - (pixels - 4));
    if (density_.style == RowStyle::shelf) at.y = place.bottom() + pixels - 2;
    std::string text = std::to_string(offset.value());
    if (text.size() > 3 && letters.width(text) > row_.pitch - 8)
        text = "…" + text.substr(text.size() - 2);
    const Box box = Box::around(at, {letters.width(text), 14});
    const auto covers = [&](const Marker& marker) { return marker.flag.intersects(box); };
    if (std::ranges::any_of(markers_, covers)) return;
    const std::size_t first = canvas_.drawn_count();
    draw_text(scene_, at, text, letters);
    if (density_.style == RowStyle::beside && row_.growth < 1)
        scene_.fade(first, row_.growth * row_.growth);
}

// The newest tile is the tab stop of the log, unless another one is selected or has the focus.
void TileRow::add_tile_control(Control control, const RecordId& record) {
    const Box place = control.box;
    control.box = beside_grips(place, markers_);
    control.corner = 8;
    control.is_tab_stop = false;
    std::vector<Control>& controls = canvas_.surface.controls;
    if (canvas_.surface.add(canvas_.selecting(std::move(control), {Subject::Kind::record, record}))
            .is_on)
        selected_ = place;
    const auto is_held = [&](const Control& one) {
        return one.is_on || one.id == canvas_.surface.focused;
    };
    if (!tab_stop_ || !is_held(controls[*tab_stop_])) tab_stop_ = controls.size() - 1;
}

// Only a shelf has room for badges above its tiles.
void TileRow::draw_marked(Box place, Chip chip) const {
    if (density_.style != RowStyle::shelf && chip.mark.form != TileMark::Form::control)
        chip.mark.badge = {};
    canvas_.sketcher.draw_chip(scene_, place, chip, face_);
}

// Draws the marked tiles in the gaps of the log, such as the markers of transactions.
void TileRow::draw_annotation() {
    for (const auto& [offset, marked] : annotation_.tiles) {
        if (offset >= log_.end || visible_part(offset) < 1 ||
            std::ranges::count(log_.tiles, offset, &Tile::offset) > 0)
            continue;
        const Box place = row_.place_of(double(offset.value()));
        draw_marked(place, {marked.content, marked.mark});
        draw_offset(offset, place, false);
        end_x_ = std::max(end_x_, place.right());
    }
}

void TileRow::draw_one(const Tile& tile) {
    const double part = visible_part(tile.offset);
    if (part < 0.2) return;
    const std::size_t first = canvas_.drawn_count();
    const Box place = clipped_place(tile.offset, part);
    const double corner = std::min(8.0, place.height * 0.3);
    const bool is_arriving = tile.state == TileState::arriving;
    if (is_arriving) {
        const Color color = face_.icon ? Color::edge_strong : Color::accent;
        scene_.rectangle(
            place.grown(-0.5),
            {color, 1.5, Dash::dashed, face_.icon ? Fill::none : Fill::solid, Color::card, corner});
    } else {
        const auto marked = annotation_.tiles.find(tile.offset);
        draw_marked(
            place,
            {tile.content, marked == annotation_.tiles.end() ? TileMark() : marked->second.mark});
    }
    if (tile.state == TileState::unreadable && row_.is_large()) {
        scene_.rectangle(
            place,
            {.line = Color::text, .width = 1.6, .dash = Dash::dashed, .corner = corner});
        unreadable_ = joined(unreadable_, place);
    }
    if (tile.state == TileState::doomed) doomed_ = joined(doomed_, place);
    const bool is_loss = is_lost(tile, row_);
    if (is_loss) lost_ = joined(lost_, place);
    const bool is_dimmed = !broker_.is_up() && !is_loss;
    if (is_dimmed || part < 1) scene_.fade(first, part * (is_dimmed ? 0.5 : 1));
    end_x_ = place.right();
    if (part < 1) return;
    // On a shelf, the label of doomed records takes the place of their offsets.
    const bool has_offset =
        is_arriving ? !face_.icon
                    : density_.style != RowStyle::shelf || tile.state != TileState::doomed;
    if (has_offset) draw_offset(tile.offset, place, is_arriving);
    if (is_arriving) return;
    const std::string state = is_loss                               ? tr_("existed only here")
                              : tile.state == TileState::doomed     ? tr_("never confirmed here")
                              : tile.state == TileState::unreadable ? tr_("not readable yet")
                                                                    : std::string();
    add_tile_control({.id = "tile/" + path_ + std::to_string(tile.offset.value()),
                      .box = place,
                      .name = tr_("Record %1: %2", tile.offset, words_of(tile.content, tr_)),
                      .value = state},
                     {log_.partition, tile.offset, tile.epoch});
}

void TileRow::draw_missing(const LostRecord& lost) {
    if (visible_part(lost.id.offset) < 1) return;
    const Box place = row_.place_of(double(lost.id.offset.value()));
    const double corner = std::min(8.0, place.height * 0.3);
    scene_.rectangle(place,
                     {Color::harm, 1.6, Dash::dashed, Fill::solid, Color::harm_pale, corner});
    draw_text(
        scene_,
        place.center(),
        "?",
        {Color::harm, face_.pixels + (face_.pixels > 14 ? 3 : 0), Weight::semibold, Align::centre});
    missing_ = joined(missing_, place);
    end_x_ = std::max(end_x_, place.right());
    add_tile_control({.id = "missing/" + path_ + std::to_string(lost.id.offset.value()),
                      .box = place,
                      .name = tr_("Lost record: %1", words_of(lost.content, tr_)),
                      .value = tr_("never arrived")},
                     lost.id);
}

// Says how many older records are at the left of the visible ones.
void TileRow::draw_stub() const {
    const std::int64_t count =
        std::min<std::int64_t>(std::llround(row_.first), log_.end.value()) - log_.start.value();
    if (count <= 0 || row_.indent < 24) return;
    const Box box{row_.strip.x - 3, row_.strip.y, row_.indent - 3, row_.strip.height};
    draw_fitting(scene_,
                 box.center(),
                 {"+" + std::to_string(count), "…"},
                 type::label.centred(),
                 box.width + 3);
}

// A note follows the last tile and the bookmarks.
Box TileRow::note_box() const {
    const Box& strip = row_.strip;
    double x = end_x_;
    for (const Marker& marker : markers_)
        x = std::max(x, marker.x - 3);
    if (x > strip.x || !markers_.empty())
        x += strip.right() - x > 150 ? 14 : doomed_.empty() ? 7 : 11;
    const Box line{x, strip.y, strip.right() - x, strip.height};
    if (density_.style != RowStyle::beside || !row_.is_large() || strip.height >= 34) return line;
    // Beside low tiles, a second line fits only if no flag is in the way.
    const Box high{x, row_.box.y + 5, line.width, row_.box.height - 8};
    const auto is_in_the_way = [&](const Marker& marker) { return marker.flag.right() + 10 > x; };
    return std::ranges::any_of(markers_, is_in_the_way) ? line : high;
}

void TileRow::draw_losses() const {
    const Box places = doomed_.empty() ? missing_ : doomed_;
    if (!lost_.empty()) {
        const double margin = density_.style == RowStyle::thin ? 1 : 2.5;
        draw_frame(scene_, lost_.grown(margin), Color::harm, 2.5, 6 + margin);
    }
    std::string text = doomed_.empty() ? tr_("never arrived") : tr_("existed only here");
    std::string brief = doomed_.empty() ? tr_("lost") : tr_("only here");
    Letters letters{Color::harm, 14, Weight::bold};
    if (!doomed_.empty() && lost_.empty()) {
        text = tr_("never confirmed here");
        brief = tr_("unconfirmed");
        letters = {Color::text_soft, 14, Weight::medium};
    }
    if (density_.style == RowStyle::shelf) {
        draw_fitting(scene_,
                     {places.center().x, places.bottom() + 14},
                     {text, brief},
                     letters.centred(),
                     places.width + 20);
        return;
    }
    draw_note(scene_, note_box(), {text, brief}, letters);
}

void TileRow::draw_unreadable_remark(Box box, const Letters& letters) const {
    std::string reason = tr_("not readable yet");
    if (canvas_.view.layer != Layer::records && log_.lacking.empty())
        reason = tr_("not readable yet: the leader is checking");
    if (canvas_.view.layer != Layer::records && log_.lacking.size() == 1)
        reason = tr_("not readable yet: %1 has no copy", canvas_.name_of(log_.lacking.front()));
    if (canvas_.view.layer != Layer::records && log_.lacking.size() > 1)
        reason = tr_("not readable yet: %1 copies are missing", log_.lacking.size());
    draw_note(scene_,
              box,
              {reason,
               tr_("not readable yet"),
               tr_("not yet readable"),
               tr_.in_context("record", "not ready")},
              letters);
}

// The copy arrives along this row. Its caption stands beyond its lane, or leaves before it comes.
void TileRow::draw_copy_remark(const Flight& copy, Box box, const Letters& letters) const {
    const std::string source = canvas_.name_of(copy.from);
    const auto draw_in = [&](Box room) {
        return !draw_note(scene_,
                          room,
                          {tr_("fetched from %1", source), tr_("from %1", source)},
                          letters)
                    .empty();
    };
    const bool is_clear = canvas_.surface.easing.is_reduced;
    const double lane = std::max(canvas_.plan.copy_lane + row_.tile_width / 2 + 4 - box.x, 0.0);
    if (!is_clear && lane < box.width && draw_in(box.adjusted(lane, 0, 0, 0))) return;
    if (is_clear || copy.progress < 0.75) draw_in(box);
}

void TileRow::draw_empty_hint() const {
    const bool is_first = canvas_.is_workshop() && aimed_partition(canvas_) == log_.partition;
    Box box = row_.strip.adjusted(markers_.empty() ? 0 : 8, 0, 0, 0);
    const Letters letters{Color::text_soft, std::clamp(face_.pixels - 3, 14, 17)};
    if (!is_first) {
        if (density_.style == RowStyle::beside) box.y = row_.box.center().y - box.height / 2;
        draw_note(scene_, box, {tr_("no records yet")}, letters);
        return;
    }
    const Box place = row_.place_of(row_.first);
    scene_.rectangle(place, {Color::accent, 1.5, Dash::dashed, Fill::solid, Color::card, 8});
    draw_offset(log_.end, place, true);
    box = row_.strip.adjusted(place.width + 14, 0, 0, 0);
    draw_note(scene_,
              box,
              {tr_("Press Send, and your record lands here."), tr_("lands here")},
              letters);
}

// The tiles beside this badge are other records, which a bare count would seem to mean.
void TileRow::draw_earlier_losses(Box box, int pixels) const {
    const std::vector<LostRecord>& lost = row_.partition->lost;
    const std::string words = tr_("%1 lost earlier", lost.size());
    const Box text =
        draw_note(scene_, box.adjusted(6, 0, -6, 0), {words}, {Color::harm, pixels, Weight::bold});
    if (text.empty()) return;
    const Box frame =
        Box::around(text.center(), {text.width + 10, std::min(text.height + 6, box.height)});
    draw_frame(scene_, frame, Color::harm, 2, 7);
    canvas_.surface.add(canvas_.selecting({.id = "losses/" + log_.partition.text(),
                                           .box = frame.adjusted(10, 0, 0, 0),
                                           .name = words},
                                          {Subject::Kind::record, lost.back().id}));
}

// A row has room for one remark, so the most important one wins.
void TileRow::draw_remark() const {
    const Letters letters{Color::text_soft, density_.tile_pixels > 17 ? 16 : 14, Weight::medium};
    const Box box = note_box();
    const std::int64_t newer = log_.end.value() - std::llround(row_.first) - row_.place_count;
    // The newest tiles are underlined then, so any other remark would be read as their caption.
    const bool has_caption = density_.style == RowStyle::beside && !annotation_.spans.empty() &&
                             annotation_.spans.back().end == log_.end;
    const auto copy = std::ranges::find_if(canvas_.model.flights, [&](const Flight& flight) {
        return flight.kind == FlightKind::replicate && flight.to == broker_.id &&
               flight.record.partition == log_.partition;
    });
    const RecordId* const followed = canvas_.selected_record();
    if (newer > 0 && row_.is_large() && followed != nullptr &&
        followed->partition == log_.partition &&
        double(followed->offset.value()) <= row_.first + 0.5) {
        draw_note(scene_, box, {tr_("%1 newer", newer) + " ›", "›"}, letters);
    } else if (!unreadable_.empty() && broker_.is_up()) {
        draw_unreadable_remark(box, letters);
    } else if (row_.is_main && !row_.partition->lost.empty() && !has_caption) {
        draw_earlier_losses(box, letters.pixels);
    } else if (!broker_.is_up() && !row_.is_main && density_.style == RowStyle::beside) {
        draw_note(scene_, box, {tr_("offline copy"), tr_("offline")}, letters);
    } else if (log_.is_new_copy && density_.style == RowStyle::beside) {
        draw_note(scene_, box, {tr_("copying")}, letters);
    } else if (!log_.is_in_sync && density_.style == RowStyle::beside) {
        draw_note(scene_, box, {tr_("out of sync"), tr_("behind")}, letters.in(Color::warning));
    } else if (copy != canvas_.model.flights.end()) {
        draw_copy_remark(*copy, box, letters);
    } else if (end_x_ == row_.strip.x + row_.indent && log_.end > log_.start) {
        draw_note(scene_, box, {"‹ " + tr_("ends at offset %1", log_.end - 1), "‹"}, letters);
    } else if (log_.tiles.empty() && log_.end == log_.start && row_.is_large()) {
        draw_empty_hint();
    } else if (has_caption) {
        const Caption& newest = annotation_.spans.back().caption;
        draw_note(scene_,
                  box,
                  {canvas_.model.cast.text_of(newest.text, tr_)},
                  letters.in(color_of(newest.tone)));
    }
}

void TileRow::draw() {
    draw_stub();
    draw_spans(canvas_, row_, annotation_);
    draw_poles(scene_, row_, markers_);
    for (const Tile& tile : log_.tiles)
        draw_one(tile);
    draw_annotation();
    if (row_.is_main) {
        // An offset that the new leader has used again shows its new record.
        const Offset free =
            log_.tiles.empty() ? log_.end : std::max(log_.end, log_.tiles.back().offset + 1);
        std::set<Offset> drawn;
        for (const LostRecord& lost : row_.partition->lost) {
            if (lost.id.offset >= free && drawn.insert(lost.id.offset).second) draw_missing(lost);
        }
    }
    if (tab_stop_) canvas_.surface.controls[*tab_stop_].is_tab_stop = true;
    if (!doomed_.empty() || !missing_.empty()) {
        draw_losses();
    } else {
        draw_remark();
    }
    if (!selected_.empty()) draw_selection_ring(scene_, selected_);
    draw_markers(canvas_, row_, markers_);
}

}  // namespace

bool is_lost(const Tile& tile, const RowPlan& row) {
    const RecordId id{row.partition->name, tile.offset, tile.epoch};
    return tile.state == TileState::doomed &&
           std::ranges::count(row.partition->lost, id, &LostRecord::id) > 0;
}

void draw_tiles(const Canvas& canvas,
                const BrokerPlan& card,
                const RowPlan& row,
                double labels_left) {
    TileRow(canvas, card, row, labels_left).draw();
}

}  // namespace glasslog::gui::staging
