#include "gui/stage/layout/drawing/parts.hpp"

#include <algorithm>

namespace glasslog::gui::staging {
namespace {

// Draws the name of the topic, between two arrows if there are other topics.
void add_topic_name(const Canvas& canvas, const StageTopic& topic, Box line) {
    const Translator& tr = canvas.tr;
    const std::vector<StageTopic>& topics = canvas.model.topics;
    const double arrow = topics.size() > 1 ? (canvas.plan.is_upright ? 34 : 24) : 0;
    const auto add_arrow = [&](double x, bool is_next) {
        const auto index = std::size_t(&topic - topics.data()) + (is_next ? 1 : topics.size() - 1);
        const std::string& name = topics[index % topics.size()].name;
        add_button(canvas.surface,
                   {.id = is_next ? "topic-next" : "topic-previous",
                    .box = {x, line.y + 1, arrow, line.height - 2},
                    .name = is_next ? tr("Next topic") : tr("Previous topic"),
                    .value = canvas.name_of(name),
                    .corner = 8,
                    .press = [&chosen = canvas.view.topic, name] { chosen = name; }},
                   {ButtonStyle::plain, is_next ? Icon::right : Icon::left, ""});
    };
    const double gap = arrow > 0 ? 6 : 0;
    const double x = line.x + arrow + gap;
    const double tool = canvas.is_workshop() ? canvas.touch_size() + 2 : 0;
    if (arrow > 0) add_arrow(line.x, false);
    const double end = draw_kind_and_name(canvas.scene,
                                          {x, line.center().y},
                                          tr("topic"),
                                          {canvas.name_of(topic.name), type::title},
                                          line.right() - tool - arrow - gap - x - 4) +
                       2;
    const Control& control =
        canvas.surface.add(canvas.selecting({.id = "topic/" + topic.name,
                                             .box = {x - 4, line.y, end - x + 6, line.height},
                                             .name = tr("Topic %1", canvas.name_of(topic.name))},
                                            {Subject::Kind::topic, {}, topic.name}));
    if (control.is_on) draw_frame(canvas.scene, control.box, Color::accent, 2, 9);
    if (arrow > 0) add_arrow(end + gap, true);
    canvas.add_settings({Part::Kind::topic, topic.name},
                        {end + gap + arrow + 2, line.y, tool, line.height});
}

template <typename Change>
Stepper stepper_of(const Canvas& canvas, const StageTopic& topic, int value) {
    return {.value = value,
            .lower_refusal = canvas.refusal_of(Change{topic.name, value - 1}),
            .higher_refusal = canvas.refusal_of(Change{topic.name, value + 1}),
            .set = [apply = canvas.actions.apply, name = topic.name](int count) {
                apply(Change{name, count});
            }};
}

// Adds the steppers, with their labels at the left or above. Returns their left end.
double add_steppers(const Canvas& canvas, const StageTopic& topic, Box line, bool is_alone) {
    Stepper steppers[] = {
        stepper_of<gestures::SetPartitions>(canvas, topic, int(topic.partitions.size())),
        stepper_of<gestures::SetReplicas>(canvas, topic, topic.replica_count)};
    steppers[0].id = "partitions";
    steppers[0].name = canvas.tr("partitions");
    steppers[1].id = "replicas";
    steppers[1].name = canvas.tr("replicas");
    const bool is_upright = canvas.plan.is_upright;
    const Size size = is_upright ? Size{108, 38} : stepper_size;
    const double labels = type::soft.width(steppers[0].name) + type::soft.width(steppers[1].name);
    const double width = labels + 2 * (size.width + 7) + 16;
    const bool has_labels_above = line.height > 50;
    const double left = is_alone ? line.x : line.right() - width;
    double x = left;
    for (const Stepper& stepper : steppers) {
        Box box{x, line.bottom() - size.height - 1, (line.width - 12) / 2, size.height};
        if (has_labels_above) {
            draw_fitting(canvas.scene, {x, line.y + 10}, {stepper.name}, type::note, box.width);
        } else {
            box.x =
                draw_text(canvas.scene, {x, box.center().y}, stepper.name, type::soft).right() + 7;
            box.width = size.width;
        }
        add_stepper(canvas.surface, box, stepper);
        x = box.right() + (has_labels_above ? 12 : 16);
    }
    return left;
}

}  // namespace

void draw_topic_bar(const Canvas& canvas) {
    const Box bar = canvas.plan.topic_bar;
    if (bar.empty()) return;
    if (canvas.view.is_cutting) return draw_cutting_hint(canvas);
    const Translator& tr = canvas.tr;
    const double height = canvas.plan.is_upright ? 40 : 32;
    const bool has_two_lines = bar.height > height + 20;
    const ButtonFace face{ButtonStyle::link, Icon::plus, tr("topic")};
    const double add_width = button_width(*face.text, face);
    Box line{bar.x, bar.y, bar.width - add_width + 2, height};
    const Box add{line.right() + 4, line.y, add_width, height};

    std::vector<Control>& controls = canvas.surface.controls;
    const auto first = std::ptrdiff_t(controls.size());
    if (const StageTopic* const topic = chosen_topic(canvas.model, canvas.view)) {
        if (has_two_lines) {
            add_steppers(canvas, *topic, bar.adjusted(0, height + 2, 0, 0), true);
        } else {
            line.width =
                add_steppers(canvas, *topic, line.adjusted(0, 0, -6, 0), false) - 8 - line.x;
        }
        const auto name = std::ptrdiff_t(controls.size());
        add_topic_name(canvas, *topic, line);
        std::rotate(controls.begin() + first, controls.begin() + name, controls.end());
    } else {
        draw_fitting(canvas.scene,
                     {line.x, line.center().y},
                     {tr("There is no topic yet.")},
                     type::soft,
                     line.width);
    }
    add_button(canvas.surface,
               canvas.doing({.id = "add-topic", .box = add, .name = tr("Add a topic")},
                            gestures::AddTopic{}),
               face);
}

}  // namespace glasslog::gui::staging
