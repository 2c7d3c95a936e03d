#include "gui/stage/layout/story/shelf.hpp"

#include <algorithm>

namespace glasslog::gui::staging::story {
namespace {

constexpr double lane_height = 29;
constexpr double bracket_height = 11;

void fill_slots(Shelf& shelf, const StageModel& model, const LogAnnotation& annotation) {
    const StageLog& log = *shelf.row.log;
    for (const Tile& tile : log.tiles)
        shelf.slots[tile.offset] = {{tile.content},
                                    RecordId{log.partition, tile.offset, tile.epoch},
                                    tile.state,
                                    model.is_news(tile.stored)};
    for (const auto& [offset, marked] : annotation.tiles) {
        Chip& chip = shelf.slots[offset].chip;
        chip.mark = marked.mark;
        if (marked.content.is_known) chip.content = marked.content;
    }
}

// A lost record keeps its place until another takes it. Then a remark names it, if there is room.
void add_losses(Shelf& shelf, const Script& script) {
    const TileMark gone{.form = TileMark::Form::faded, .frame = Tone::harm};
    std::vector<Offset> missing;
    std::vector<Offset> reused;
    std::vector<std::string> keys;
    for (const LostRecord& lost : shelf.row.partition->lost) {
        const auto [slot, is_free] =
            shelf.slots.try_emplace(lost.id.offset, Slot{{lost.content, gone}, lost.id});
        if (is_free) missing.push_back(lost.id.offset);
        if (!slot->second.is_new || slot->second.state != TileState::readable) continue;
        reused.push_back(lost.id.offset);
        keys.push_back(
            excerpt_of(lost.content.key.empty() ? lost.content.value : lost.content.key));
    }
    const auto add = [&](const std::vector<Offset>& offsets, const Phrase& text) {
        if (offsets.empty()) return;
        shelf.notes.push_back(
            {Note::Kind::remark,
             {std::ranges::min(offsets), std::ranges::max(offsets) + 1, {text, Tone::harm}}});
    };
    const bool is_heir = script.has_replicas() && shelf.row.log->is_new_leader &&
                         shelf.broker->node.returned == Instant();
    if (shelf.notes.empty()) add(reused, phrase("in place of %1", join(keys, ", ")));
    add(missing,
        is_heir ? plural("%1 never arrived", "%1 never arrived", missing.size())
                : plural("%1 was lost", "%1 were lost", missing.size()));
}

// A doomed record is lost only if it was confirmed. Returns true if the shelf has such a record.
bool frame_lost_tiles(Shelf& shelf) {
    bool has_losses = false;
    for (const LostRecord& lost : shelf.row.partition->lost) {
        const auto found = shelf.slots.find(lost.id.offset);
        if (found == shelf.slots.end()) continue;
        Slot& slot = found->second;
        if (slot.state != TileState::doomed || slot.record != lost.id) continue;
        slot.chip.mark.frame = Tone::harm;
        has_losses = true;
    }
    return has_losses;
}

// A broker reports its empty logs only when it starts. Until then, the model has the old ones.
void mark_old_disk(Shelf& shelf) {
    const StageNode& node = shelf.broker->node;
    if (!node.has_new_disk || node.is_up() || node.returned != Instant()) return;
    for (auto& [offset, slot] : shelf.slots)
        slot.chip.mark = {.form = TileMark::Form::faded, .frame = Tone::harm};
    shelf.notes.push_back(
        {Note::Kind::remark,
         {shelf.start, shelf.end, {phrase("gone with the old disk"), Tone::harm}}});
}

void add_remarks(Shelf& shelf, const Script& script) {
    const auto add = [&](Note::Kind kind, const auto& applies, const auto& caption_of) {
        std::vector<Offset> offsets;
        for (const auto& [offset, slot] : shelf.slots) {
            if (applies(slot)) offsets.push_back(offset);
        }
        if (!offsets.empty())
            shelf.notes.push_back(
                {kind, {offsets.front(), offsets.back() + 1, caption_of(offsets.size())}});
    };
    add(
        Note::Kind::remark,
        [](const Slot& slot) { return slot.state == TileState::doomed; },
        [has_losses = frame_lost_tiles(shelf)](std::size_t count) {
            if (!has_losses) return Caption{phrase("never confirmed here"), Tone::muted};
            return Caption{plural("%1 existed only here", "%1 existed only here", count),
                           Tone::harm};
        });
    if (!shelf.broker->node.is_up() || shelf.is_thin) return;
    const bool is_leader = shelf.row.log->role == ReplicaRole::leader;
    add(
        Note::Kind::aside,
        [](const Slot& slot) { return slot.state == TileState::unreadable; },
        [](std::size_t) { return Caption{phrase("not readable yet"), Tone::warning}; });
    add(
        Note::Kind::aside,
        [](const Slot& slot) {
            return slot.is_new && slot.state == TileState::readable &&
                   slot.chip.mark.form != TileMark::Form::faded;
        },
        [&](std::size_t count) {
            return Caption{is_leader || !script.has_replicas()
                               ? plural("%1 new record", "%1 new records", count)
                               : plural("%1 new copy", "%1 new copies", count),
                           Tone::accent};
        });
}

void sketch_labels(Shelf& shelf, const Script& script, double width) {
    const RowPlan& row = shelf.row;
    const bool is_alone = script.model.brokers.size() == 1;
    const int pixels = is_alone ? 19 : shelf.is_thin ? 15 : 16;
    const Sketcher sketcher = script.sketcher(is_alone ? 17 : 15);
    const Letters strong{shelf.is_thin ? Color::text_soft : Color::text,
                         pixels,
                         shelf.is_thin ? Weight::medium : Weight::bold};
    std::vector<Scene> parts;
    const auto add = [&](const std::string& text, const Letters& letters) {
        parts.push_back(sketcher.caption({text, letters}, {}, width));
    };
    const bool is_whole = row.topic->partitions.size() == 1;
    if (is_whole) add(script.tr("topic"), {Color::text_soft, pixels});
    if (is_whole || script.model.topics.size() > 1) add(script.name_of(row.topic->name), strong);
    if (!is_whole) add(script.tr("Partition %1", row.partition->name.partition), strong);
    parts.push_back(sketcher.caption(role_caption(script, *shelf.broker, row), width));
    shelf.label_above = flow(parts, width, 5);
    shelf.label_beside = shelf.is_thin ? shelf.label_above : flow(parts, 0);
}

// Gives each note the highest lane in which it touches no other.
class Lanes {
public:
    Lanes(const Shelf& shelf, const ShelfStyle& style, ShelfFit& fit) : style_(style), fit_(fit) {
        after_tiles_ =
            x_of(shelf.slots.empty() ? shelf.start : shelf.slots.rbegin()->first + 1) + 8;
        for (const Note& note : shelf.notes) {
            if (note.kind == Note::Kind::boundary) poles_.push_back(x_of(note.span.first) - 3);
        }
    }

    Box place(const Note& note);

private:
    double x_of(Offset offset) const {
        return fit_.stub +
               double(std::clamp<std::int64_t>(offset - fit_.first, 0, style_.place_count)) *
                   style_.pitch;
    }

    Box place_after_tiles(const Note& note);
    Box place_in_lane(const Note& note, double top);

    const ShelfStyle& style_;
    ShelfFit& fit_;
    double after_tiles_ = 0;
    std::vector<Box> taken_;
    std::vector<double> poles_;  // the x of each boundary
};

Box Lanes::place_after_tiles(const Note& note) {
    const Size size = note.text.size();
    const Box box{after_tiles_, (fit_.tile_height - size.height) / 2, size.width, size.height};
    if (box.right() > style_.strip_width || box.y < 0 || x_of(note.span.end) + 9 < box.x) return {};
    after_tiles_ = style_.strip_width;
    return box;
}

Box Lanes::place_in_lane(const Note& note, double top) {
    const Size size = note.text.size();
    const bool is_boundary = note.kind == Note::Kind::boundary;
    const double left = x_of(note.span.first);
    const double right = x_of(note.span.end) - style_.pitch + style_.tile.width;
    std::vector wishes{(left + right - size.width) / 2, left + 4, right - size.width - 4};
    if (is_boundary) wishes = {right - size.width - 4, left + 5};
    for (const double wish : wishes) {
        const Box box{std::max(std::min(wish, style_.strip_width - size.width), 0.0),
                      top + bracket_height,
                      size.width,
                      size.height};
        if (is_boundary && wish < 0) continue;
        const auto is_crossed = [&](double pole) {
            return pole > box.x - 5 && pole < box.right() + 3;
        };
        if (!is_boundary && wish != wishes.back() && std::ranges::any_of(poles_, is_crossed))
            continue;
        const Box all = is_boundary ? box : box.united({left, box.y, right - left, 1});
        if (std::ranges::any_of(taken_, [&](Box other) { return other.intersects(all.grown(1)); }))
            continue;
        taken_.insert(taken_.end(), {all, box.adjusted(-3, 0, 3, 0)});
        fit_.below = std::max(fit_.below, box.bottom() + 3 - fit_.tile_height);
        return box;
    }
    return {};
}

Box Lanes::place(const Note& note) {
    using enum Note::Kind;
    if (note.kind != boundary && x_of(note.span.first) >= x_of(note.span.end)) return {};
    Box box;
    if (note.kind == aside && fit_.below >= lane_height)
        box = place_in_lane(note, fit_.tile_height);
    if (note.kind == aside) return box.empty() ? place_after_tiles(note) : box;
    if (note.kind == remark && style_.is_tight) box = place_after_tiles(note);
    for (int lane = 0; lane < 4 && box.height == 0; ++lane)
        box = place_in_lane(note, fit_.tile_height + lane * lane_height);
    return box;
}

}  // namespace

Shelf::Shelf(const Script& script, const StageBroker& owner, const RowPlan& planned, double width)
    : broker(&owner),
      row(planned),
      is_thin(!planned.is_large() && !script.has_one_log_each()),
      start(planned.log->start),
      end(planned.log->end) {
    const Sketcher sketcher = script.sketcher(script.model.brokers.size() == 1 ? 17 : 16);
    const LogAnnotation& annotation =
        annotation_of(script.model, owner.node.id, row.log->partition);
    fill_slots(*this, script.model, annotation);
    for (const Span& span : annotation.spans)
        notes.push_back({Note::Kind::span, span});
    mark_old_disk(*this);
    if (row.is_main) add_losses(*this, script);
    for (const Boundary& boundary : annotation.boundaries)
        notes.push_back(
            {Note::Kind::boundary, {boundary.offset, boundary.offset, boundary.caption}});
    const bool tells_readable = script.has_replicas() && row.log->role == ReplicaRole::leader;
    for (auto& [offset, slot] : slots) {
        if (slot.state == TileState::unreadable && !tells_readable)
            slot.state = TileState::readable;
        start = std::min(start, offset);
        end = std::max(end, offset + 1);
        const TileMark mark = sketcher.mark_of(slot.chip);
        if (!mark.badge.empty() && mark.form != TileMark::Form::control) has_badges = true;
        if (!script.model.cast.icon_of(row.topic->name))
            tile_width_min = std::clamp(sketcher.width_of(slot.chip), tile_width_min, 150.0);
    }
    add_remarks(*this, script);
    for (Note& note : notes)
        note.text = sketcher.caption(note.span.caption, width);
    if (!script.has_one_log_each()) sketch_labels(*this, script, width);
}

ShelfFit::ShelfFit(const Shelf& shelf, const ShelfStyle& style) : first(shelf.start) {
    constexpr double flag_height = 24;
    if (shelf.end - shelf.start > style.place_count) {
        first = shelf.end - (style.place_count - 1);
        stub = style.pitch;
    }
    tile_height =
        shelf.is_thin ? std::max(std::round(style.tile.height * 0.66), 24.0) : style.tile.height;
    above = (shelf.is_thin    ? 2
             : style.is_tight ? 21
                              : 27) +
            (shelf.has_badges ? badge_overhang - 3 : 0);
    below = shelf.is_thin ? 2 : style.is_tight ? 7 : lane_height + 6;
    flag_line = {-12, 2 - above, style.strip_width + 20, 18};
    const std::size_t flags = shelf.row.is_main ? shelf.row.partition->bookmarks.size() : 0;
    if (flags > 1 || (flags == 1 && !style.is_tight && shelf.label_above.size().height > 0)) {
        flag_line = {-12, -2 - above - flag_height, flag_line.width, flag_height};
        above += flag_height + (style.is_tight ? 4 : 10);
    }
    Lanes lanes(shelf, style, *this);
    for (const Note& note : shelf.notes)
        notes.push_back(lanes.place(note));
    const double label =
        (style.has_labels_above ? shelf.label_above : shelf.label_beside).size().height;
    if (style.has_labels_above && label > 0) above += label + 6;
    below += std::max(label + 4 - height(), 0.0);
}

}  // namespace glasslog::gui::staging::story
