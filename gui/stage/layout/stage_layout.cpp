#include "gui/stage/layout/stage_layout.hpp"

#include "gui/stage/layout/drawing/parts.hpp"

namespace glasslog::gui {

double lay_out_stage(Surface& surface,
                     Box room,
                     const StageModel& model,
                     StageView& view,
                     const StageActions& actions) {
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
    draw_flights(canvas);
    return plan.bottom;
}

}  // namespace glasslog::gui
