#include "gui/stage/layout/drawing/parts.hpp"

#include <algorithm>

namespace glasslog::gui::staging {
namespace {

void draw_group_title(const Canvas& canvas, const GroupPlan& frame) {
    const Translator& tr = canvas.tr;
    const StageGroup& group = *frame.group;
    const bool is_tight = frame.title_height < 36;
    Box line{frame.box.x + (is_tight ? 12 : 16),
             frame.box.y + (is_tight ? 1 : 4),
             frame.box.width - (is_tight ? 18 : 26),
             0};
    line.height = frame.box.y + frame.title_height - line.y - 1;
    const double y = line.center().y;
    if (group.name.empty()) {
        draw_fitting(canvas.scene, {line.x, y}, {tr("without a group")}, type::soft, line.width);
        return;
    }
    const std::size_t first_tool = canvas.surface.controls.size();
    line = canvas.add_settings({Part::Kind::group, group.name}, line);
    if (canvas.is_workshop() && frame.add_consumer.empty()) {
        const double size = std::min(canvas.touch_size(), line.height);
        line.width -= size;
        add_button(canvas.surface,
                   canvas.doing({.id = "add-consumer/" + group.name,
                                 .box = {line.right(), y - size / 2, size, size},
                                 .name = tr("Add a consumer to %1", canvas.name_of(group.name)),
                                 .corner = 8},
                                gestures::AddConsumer{group.name}),
                   {ButtonStyle::link, Icon::plus, ""});
    }
    std::string state;
    if (group.is_rebalancing) state = tr("rebalancing");
    if (group.consumers.empty()) state = tr("no consumer");
    const Letters letters{group.is_rebalancing ? Color::warning : Color::text_soft,
                          14,
                          Weight::semibold};
    const double taken = state.empty() ? 0 : std::min(letters.width(state) + 8, line.width - 68);
    const TextRun name{canvas.name_of(group.name), {Color::text, is_tight ? 15 : 17, Weight::bold}};
    const double end =
        draw_kind_and_name(canvas.scene, {line.x, y}, tr("group"), name, line.width - taken - 2);
    draw_fitting(canvas.scene, {end + 7, y + 1}, {state}, letters, line.right() - end - 7);
    canvas.surface.add(canvas.selecting({.id = "group/" + group.name,
                                         .box = line.adjusted(-6, 0, 0, 0),
                                         .name = tr("Group %1", name.text),
                                         .value = state},
                                        {Subject::Kind::group, {}, group.name}));
    canvas.reverse_controls(first_tool);
}

void draw_group(const Canvas& canvas, const GroupPlan& frame) {
    const StageGroup& group = *frame.group;
    const double corner = frame.title_height < 36 ? 13 : 18;
    if (frame.title_height > 0) {
        const std::size_t first = canvas.drawn_count();
        Look look = Look::solid(Color::area, corner);
        if (group.is_rebalancing)
            look = {Color::warning_bar, 1.5, Dash::dashed, Fill::solid, Color::area, corner};
        if (canvas.view.selected == Subject{Subject::Kind::group, {}, group.name})
            look = Look::framed(Color::accent, 2.5, Color::area, corner);
        canvas.scene.rectangle(frame.box, look);
        draw_group_title(canvas, frame);
        canvas.fade_in(first, "group/" + group.name);
    }
    if (canvas.is_highlighted("group:" + group.name))
        draw_highlight_ring(canvas.scene, frame.box, frame.title_height > 0 ? corner : 14);
    for (const ConsumerPlan& card : frame.consumers)
        draw_consumer(canvas, group, card);
    canvas.add_fold("group/" + group.name, frame.more);
    canvas.add_ghost({"add-consumer/" + group.name,
                      frame.add_consumer,
                      canvas.tr("Add a consumer to %1", canvas.name_of(group.name)),
                      canvas.tr("consumer"),
                      Icon::reader,
                      canvas.tr("The consumers of a group share its partitions.")},
                     gestures::AddConsumer{group.name});
}

}  // namespace

void draw_groups(const Canvas& canvas) {
    const Translator& tr = canvas.tr;
    const Plan& plan = canvas.plan;
    canvas.add_heading("consumers", plan.consumers_heading, tr("CONSUMERS"));
    for (const GroupPlan& frame : plan.groups)
        draw_group(canvas, frame);
    canvas.add_fold("groups", plan.more_groups);
    if (plan.add_group.empty()) return;
    if (!canvas.is_workshop()) {
        canvas.scene.rectangle(plan.add_group, Look::solid(Color::area, 18));
        return canvas.draw_invitation(plan.add_group,
                                      Icon::reader,
                                      {tr("No consumer yet"), type::name},
                                      tr("A program that reads from this cluster appears here."));
    }
    const StageTopic* const topic = chosen_topic(canvas.model, canvas.view);
    const std::string hint = tr("Nobody reads the records yet. Add a group of consumers.");
    canvas.add_ghost(
        {"add-group", plan.add_group, tr("Add a group"), tr("group"), Icon::reader, hint},
        gestures::AddGroup{topic != nullptr ? topic->name : std::string()});
}

}  // namespace glasslog::gui::staging
