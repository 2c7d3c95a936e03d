#include "gui/stage/layout/coordination/coordination.hpp"

#include "gui/stage/layout/coordination/parts.hpp"

#include <algorithm>

namespace glasslog::gui::staging {
namespace coordination {
namespace {

constexpr double abreast_width_min = 900;
constexpr double part_gap = 12;

// A part stands in the middle of its room, or at its top if it is higher.
Box centred_in(Box room, double height) {
    return {room.x, room.y + std::max(room.height - height, 0.0) / 2, room.width, height};
}

// These functions return the bottom of what they have drawn.
double draw_column(const Canvas& canvas,
                   const std::vector<NodeCard>& cards,
                   Box room,
                   Places& places) {
    const CardColumn column(canvas, cards, room.width);
    const Box box = centred_in(room, column.height_in(room.height));
    column.draw(box, places);
    return box.bottom();
}

double draw_kraft(const Canvas& canvas, Box room, Places& places) {
    const Coordination& picture = *canvas.model.coordination;
    const double lane = picture.controllers.size() > 1 ? peer_lane + 8 : frame_padding;
    const CardColumn controllers(canvas, picture.controllers, room.width - frame_padding - lane);
    const CardColumn unused(canvas, picture.unused, room.width);
    const double below = picture.unused.empty() ? 0 : part_gap + unused.height_in(0);
    const double fixed = frame_title_height + frame_padding + below;
    const Box all = centred_in(room, fixed + controllers.height_in(room.height - fixed));
    const Box frame = all.adjusted(0, 0, 0, -below);
    draw_titled_frame(canvas, frame, "KRaft", canvas.tr("Kafka's own controllers"));
    controllers.draw(frame.adjusted(frame_padding, frame_title_height, -lane, -frame_padding),
                     places);
    unused.draw(all.adjusted(0, frame.height + part_gap, 0, 0), places);
    return all.bottom();
}

double draw_coordinators(const Canvas& canvas, Box room, Places& places) {
    const Coordination& picture = *canvas.model.coordination;
    if (picture.ensemble.empty()) return draw_kraft(canvas, room, places);
    const Box box = centred_in(room, tree_height_in(picture, room.size()));
    draw_tree(canvas, box, places);
    return box.bottom();
}

bool has_linked_members(const Coordination& picture) {
    return !picture.ensemble.empty() &&
           std::ranges::count(picture.links, CardLink::Kind::peers, &CardLink::kind) > 0;
}

// The subject comes first, because a phone shows little more than that without scrolling.
double draw_upright(const Canvas& canvas, Box room, Places& places) {
    const Coordination& picture = *canvas.model.coordination;
    const bool has_lane = has_linked_members(picture) || canvas.view.is_cutting ||
                          std::ranges::any_of(picture.links, &CardLink::is_cut);
    room.height = 0;
    room.y = draw_coordinators(canvas, room, places) + part_gap;
    room.y = draw_column(canvas,
                         picture.members,
                         room.adjusted(0, 0, has_lane ? -peer_lane : 0, 0),
                         places) +
             part_gap;
    return draw_column(canvas, picture.clients, room, places);
}

// The widths of the columns and of the gaps after them. In a smaller room, all shrink alike.
struct Widths {
    double clients = 0;
    double first_gap = 0;
    double members = 0;
    double second_gap = 0;
    double coordinators = 0;
};

// Where there are only two columns, the cards grow with their tiles.
Widths widths_of(const Canvas& canvas) {
    const Coordination& picture = *canvas.model.coordination;
    const auto growing = [&](const std::vector<NodeCard>& cards, double most) {
        return canvas.surface.easing.of("stage/card-width",
                                        std::min(CardColumn::ample_width(canvas, cards), most));
    };
    if (picture.ensemble.empty()) {
        if (!picture.members.empty())
            return {picture.clients.empty() ? 0.0 : 200, 56, 300, 64, 690};
        return {220, 160, 0, 0, growing(picture.controllers, 800) + 2 * peer_lane};
    }
    if (!canvas.model.producers.empty() && !picture.clients.empty()) return {190, 44, 520, 80, 476};
    if (!picture.clients.empty()) return {340, 80, 300, 100, 490};
    if (canvas.model.draws(StageDetail::tokens)) return {0, peer_lane, 630, 120, 500};
    return {0, 0, growing(picture.members, 630), 130, 500};
}

double draw_abreast(const Canvas& canvas, Box room, Places& places) {
    const Coordination& picture = *canvas.model.coordination;
    const Widths widths = widths_of(canvas);
    const double total = widths.clients + widths.first_gap + widths.members + widths.second_gap +
                         widths.coordinators;
    const double unit = std::min(room.width / total, 1.0);
    room.x += (room.width - total * unit) / 2;
    const auto take = [&](double width, double gap) {
        const Box column{room.x, room.y, width * unit, room.height};
        room.x += (width + gap) * unit;
        return column;
    };
    const double clients =
        draw_column(canvas, picture.clients, take(widths.clients, widths.first_gap), places);
    const double members =
        draw_column(canvas, picture.members, take(widths.members, widths.second_gap), places);
    return std::max(
        {clients, members, draw_coordinators(canvas, take(widths.coordinators, 0), places)});
}

}  // namespace
}  // namespace coordination

double lay_out_coordination(Surface& surface,
                            Box room,
                            const StageModel& model,
                            StageView& view,
                            const StageActions& actions) {
    namespace parts = coordination;
    Plan plan;
    plan.room = room;
    plan.is_upright = room.width < parts::abreast_width_min;
    const Canvas canvas(surface, plan, model, view, actions);
    const double margin = plan.is_upright ? 12 : 28;
    const Box inner = room.adjusted(margin, parts::part_gap, -margin, -parts::part_gap);
    parts::Places places;
    const double bottom =
        (plan.is_upright ? parts::draw_upright : parts::draw_abreast)(canvas, inner, places);
    draw_connections(canvas, places);
    return bottom < room.bottom() ? room.bottom() : bottom + parts::part_gap;
}

}  // namespace glasslog::gui::staging
