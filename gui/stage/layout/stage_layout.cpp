#include "gui/stage/layout/stage_layout.hpp"

#include "gui/stage/layout/coordination/coordination.hpp"
#include "gui/stage/layout/drawing/parts.hpp"
#include "gui/stage/layout/story/story.hpp"
#include "gui/stage/layout/story/ties.hpp"

#include <algorithm>

namespace glasslog::gui {

double lay_out_stage(Surface& surface,
                     Box room,
                     const StageModel& model,
                     StageView& view,
                     const StageActions& actions) {
    // In a narrower room, cards would have negative widths.
    constexpr double width_min = 240;
    room.width = std::max(room.width, width_min);
    if (model.draws(StageDetail::failover) && view.tools == Tools::none)
        return staging::lay_out_failover_chart(surface, room);
    if (model.coordination)
        return staging::lay_out_coordination(surface, room, model, view, actions);

    if (staging::story::can_show(model, view))
        return staging::story::lay_out(surface, room, model, view, actions);

    staging::Plan plan = staging::make_plan(room, model, view, surface.tr);
    settle(plan, model, view, surface.easing);

    staging::Canvas canvas(surface, plan, model, view, actions);
    canvas.chosen_for_cutting = node_for_cutting(canvas);
    const std::size_t first_control = surface.controls.size();
    draw_producers(canvas);
    draw_topic_bar(canvas);
    draw_brokers(canvas);
    draw_groups(canvas);
    draw_quorum(canvas);
    draw_wires(canvas);
    draw_links(canvas, first_control);
    staging::story::draw_wire_captions(canvas, first_control);
    draw_flights(canvas);
    return plan.bottom;
}

}  // namespace glasslog::gui
