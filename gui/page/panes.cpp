#include "gui/page/panes.hpp"

#include "gui/scene/map/map_layout.hpp"
#include "gui/scene/page_layout.hpp"
#include "gui/scene/space_time/space_time_layout.hpp"

#include <algorithm>

namespace glasslog::page {
namespace {

using gui::Scene;
using gui::Size;

constexpr double details_width_min = 420;
constexpr double compared_width = 480;  // on a phone, so that both runs are visible
constexpr double details_height_max = 1600;
constexpr double phone_width_max = 600;
constexpr Size diagram_size_min{340, 400};

// Returns a size with the proportions of `room` that is at least as large as `least`. Where there
// is plenty of room, it is smaller than the room, so that it is shown enlarged.
Size fitted(Size room, Size least) {
    constexpr double zoom_max = 1.3;
    const double needed = std::max(least.width / room.width, least.height / room.height);
    const double factor = std::max({needed, std::min(1.0, needed * zoom_max), 1 / zoom_max});
    return {room.width * factor, room.height * factor};
}

// The page is for students, so it leaves out Kafka's internal topics.
gui::View view_in(const gui::Session& session, Size size) {
    gui::View view = session.view(size);
    view.is_lesson = true;
    return view;
}

Scene layout_map(const gui::Session& session, Size room) {
    gui::View view = view_in(session, room);
    view.is_compact = room.height < gui::map_size_min(view).height;
    view.size = fitted(room, gui::map_size_min(view));
    view.moving = session.moving();
    return gui::layout_map(view);
}

double needed_height(const gui::View& view, const gui::Run& run, PaneHeights& heights) {
    if (heights.width != view.size.width) heights = {view.size.width, 0};
    const double needed = details_height(view, run);
    heights.details = std::clamp(needed, heights.details, details_height_max);
    return heights.details;
}

Scene layout_details(const gui::Session& session, Size room, PaneHeights& heights) {
    Size size = fitted(room, {details_width_min, 0});
    size.height =
        std::max(size.height, needed_height(view_in(session, size), session.run(), heights));
    return layout_details(view_in(session, size), session.run());
}

Scene layout_comparison(const gui::Session& session, Size room, PaneHeights& heights) {
    const bool is_stacked = room.width < phone_width_max;
    Size size = fitted(room, {is_stacked ? compared_width : 2 * details_width_min, 0});
    const double side_width = is_stacked ? size.width : size.width / 2;
    const gui::Comparison runs = session.comparison();
    double details = 0;
    for (const gui::Run* run : {&runs.left.run, &runs.right.run}) {
        gui::View view = view_in(session, {side_width, 0});
        view.now = run->at(view.time);
        details = needed_height(view, *run, heights);
    }
    size.height = std::max(size.height, gui::comparison_height(size.width, details));
    return layout_comparison(view_in(session, size), runs);
}

Scene layout_timeline(const gui::Session& session, Size room) {
    gui::TimeView view = session.time_view(room, room.width < phone_width_max ? 2 : 3);
    view.size.height = gui::time_height(view.rows.size());
    return layout_time(view);
}

}  // namespace

Scene layout_pane(const gui::Session& session, Pane pane, Size room, PaneHeights& heights) {
    room = {std::clamp(room.width, 100.0, 4000.0), std::clamp(room.height, 100.0, 4000.0)};
    switch (pane) {
        case Pane::map:
            return layout_map(session, room);
        case Pane::details:
            return layout_details(session, room, heights);
        case Pane::comparison:
            return layout_comparison(session, room, heights);
        case Pane::timeline:
            return layout_timeline(session, room);
        case Pane::diagram:
            return layout_space_time(session.diagram_view(fitted(room, diagram_size_min)));
    }
    return Scene();
}

}  // namespace glasslog::page
