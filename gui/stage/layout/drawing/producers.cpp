#include "gui/stage/layout/drawing/parts.hpp"

#include <algorithm>
#include <span>

namespace glasslog::gui::staging {
namespace {

// Draws the card of one producer.
class ProducerCard {
public:
    ProducerCard(const Canvas& canvas, const ProducerPlan& card)
        : canvas_(canvas),
          tr_(canvas.tr),
          card_(card),
          producer_(*card.producer),
          icon_(canvas.model.cast.icon_of(producer_.topic)) {}

    void draw() const;

private:
    void draw_head(Box head) const;
    std::string draw_status(Point at, int pixels, double room) const;
    void add_control(Box box, const std::string& status) const;
    void draw_lost(Box part) const;
    void draw_queue(Box part) const;

    const Canvas& canvas_;
    const Translator& tr_;
    const ProducerPlan& card_;
    const StageProducer& producer_;
    std::optional<Icon> icon_;  // its records show this in place of their key
};

std::string ProducerCard::draw_status(Point at, int pixels, double room) const {
    const auto draw_as = [&](Wordings wordings, Color color, Weight weight = Weight::regular) {
        draw_fitting(canvas_.scene, at, wordings, {color, pixels, weight}, room);
        return *wordings.begin();
    };
    const StageProducer& one = producer_;
    if (!one.node.is_up())
        return draw_as({canvas_.state_of(one.node)}, color_of_state(one.node), Weight::semibold);
    // Only trouble is more important than the count of its records.
    const Caption& status = annotation_of(canvas_.model, one.node.id).status;
    if (status.tone == Tone::harm) return canvas_.draw_status(at, status, pixels, room);
    const std::string waiting = tr_("%1 waiting", one.waiting_count);
    if (!is_for_building(canvas_.view.tools)) {
        if (!one.queued.empty()) return draw_as({waiting}, Color::warning, Weight::semibold);
        const std::int64_t sent = one.confirmed_count + one.waiting_count + one.failed_count;
        const std::string count = tr_("%1 sent", sent);
        draw_as({count, std::to_string(sent)}, Color::text_soft);
        return count;
    }
    const std::string confirmed = tr_("%1 confirmed", one.confirmed_count);
    if (one.waiting_count == 0 && one.failed_count == 0) {
        const std::string to_topic = confirmed + " · " + canvas_.name_of(one.topic);
        return draw_as({canvas_.model.topics.size() > 1 ? to_topic : confirmed, confirmed},
                       Color::text_soft);
    }
    const std::string rest = one.waiting_count > 0 ? waiting : tr_("%1 failed", one.failed_count);
    const std::string brief = "✓ " + std::to_string(one.confirmed_count) + " · " + rest;
    return draw_as({confirmed + " · " + rest, brief, rest}, Color::text_soft);
}

void ProducerCard::add_control(Box box, const std::string& status) const {
    const std::string& name = producer_.node.name;
    Control control{.box = box, .value = status, .corner = 14};
    if (canvas_.view.tools == Tools::playful) {
        control.id = "send/" + name;
        control.name = tr_("Send a record from %1", canvas_.name_of(name));
        const gestures::Send send{name, icon_ ? std::string() : Draft().key, {}};
        canvas_.surface.add(canvas_.doing(std::move(control), send));
    } else if (canvas_.is_workshop() && !card_.has_form() && !canvas_.view.is_cutting &&
               !producer_.node.is_guest) {
        control.id = "open/" + name;
        control.name = tr_("Open the form of %1", canvas_.name_of(name));
        control.press = [&open = canvas_.view.open_producer, name] { open = name; };
        canvas_.surface.add(std::move(control));
    } else {
        canvas_.add_node(producer_.node, box, status);
    }
}

void ProducerCard::draw_head(Box head) const {
    const bool is_line = card_.style == ProducerStyle::line;
    const bool has_badge = !is_line && canvas_.has_room_for_badge(producer_.node, head);
    const double radius = 19;
    const double name_y = head.y + (is_line ? 18 : card_.has_form() ? 24 : 25);
    const double x = head.x + (!has_badge ? 14 : 63);
    const Icon icon = canvas_.model.cast.icon_of(producer_.node.name).value_or(Icon::shop);
    if (has_badge) draw_badge(canvas_.scene, icon, {head.x + radius + 15, name_y + 11}, radius);

    const double half = is_line ? 18 : 20;
    Box line{x, name_y - half, head.right() - (canvas_.is_workshop() ? 14 : 6) - x, 2 * half};
    const double full_width = line.width;
    const std::size_t first_tool = canvas_.surface.controls.size();
    line = canvas_.add_node_switch(producer_.node, Anchor::Kind::producer, line);
    line = canvas_.add_node_tool(producer_.node, Part::Kind::producer, line);

    const Color color = producer_.node.is_up() ? Color::text : Color::text_soft;
    const Letters letters{color, is_line ? 15 : 18, Weight::bold};
    const Box name = draw_name(canvas_.scene,
                               {x, name_y},
                               canvas_.name_of(producer_.node.name),
                               letters,
                               line.width);
    const int pixels = is_for_building(canvas_.view.tools) ? 14 : 15;
    const std::string status =
        is_line ? draw_status({name.right() + 8, name_y}, 14, line.right() - name.right() - 10)
                : draw_status({x, name_y + pixels + 8}, pixels, full_width + 4);
    if (line.width < full_width) head.width = line.right() - head.x;
    add_control(head, status);
    canvas_.reverse_controls(first_tool);
}

void ProducerCard::draw_lost(Box part) const {
    Scene& scene = canvas_.scene;
    const std::vector<const LostRecord*> records = lost_by(canvas_.model, producer_.node.id);
    const std::string text = tr_(plural("%1 was lost", "%1 were lost", producer_.lost_count));
    const std::string brief = tr_("%1 lost", producer_.lost_count);
    const Size size{38, 24};
    const double inset = 5;
    const double gap = 4;
    const double room = part.width - 2 * inset + gap - 78;
    const std::size_t shown =
        std::min(records.size(), std::size_t(std::max(room, 0.0) / (size.width + gap)));
    Box frame{part.x,
              part.y + 2,
              double(shown) * (size.width + gap) - gap + 2 * inset,
              size.height + 2 * inset};
    Box tile{frame.x + inset, frame.center().y - size.height / 2, size.width, size.height};
    for (const LostRecord* lost : std::span(records).last(shown)) {
        canvas_.sketcher.draw_chip(scene, tile, {lost->content}, {icon_});
        const Control& control = canvas_.surface.add(
            canvas_.selecting({.id = fmt::format("lost/{}/{}/{}",
                                                 lost->id.partition.text(),
                                                 lost->id.offset,
                                                 lost->id.epoch),
                               .box = tile,
                               .name = tr_("Lost record: %1", words_of(lost->content, tr_)),
                               .corner = 8,
                               .is_tab_stop = lost == records.back()},
                              {Subject::Kind::record, lost->id}));
        if (control.is_on) draw_selection_ring(scene, tile);
        tile.x += size.width + gap;
    }
    if (shown > 0) draw_frame(scene, frame, Color::harm, 2.5, inset + 5);
    const Letters letters{Color::harm, 14, Weight::bold};
    const Point at(shown > 0 ? frame.right() + 8 : part.x, frame.center().y);
    draw_fitting(scene, at, {text, brief}, letters, part.right() + 8 - at.x);
}

void ProducerCard::draw_queue(Box part) const {
    Scene& scene = canvas_.scene;
    const Size size{icon_ ? 26.0 : 38.0, 24};
    const double pitch = size.width + 3;
    const std::vector<Content>& queued = producer_.queued;
    const Box box{part.x - 4, part.y - 4, part.width + 8, size.height + 8};
    scene.rectangle(box, Look::solid(Color::well, 9));
    const double room = part.width + 3 - 22;
    const bool is_full = double(queued.size()) * pitch > room;
    const std::size_t shown =
        is_full ? std::size_t(std::max(room - 32, 0.0) / pitch) : queued.size();
    draw_icon(scene, Icon::clock, {part.x + 9, box.center().y}, Color::warning, 19);
    Box tile{part.x + 22, part.y, size.width, size.height};
    for (const Content& content : std::span(queued).first(shown)) {
        canvas_.sketcher.draw_chip(scene, tile, {content}, {icon_});
        tile.x += pitch;
    }
    const std::int64_t count = producer_.queued_count();
    if (is_full)
        draw_fitting(scene,
                     {tile.x + 2, box.center().y},
                     {"+" + std::to_string(count - std::int64_t(shown)), "…"},
                     {Color::warning, 14, Weight::bold},
                     box.right() - tile.x - 2);
    const Control& control = canvas_.surface.add(
        canvas_.selecting({.id = "queue/" + producer_.node.name,
                           .box = box,
                           .name = tr_(plural("%1 record waits at %2",
                                              "%1 records wait at %2",
                                              count,
                                              canvas_.name_of(producer_.node.name)))},
                          {Subject::Kind::queued, {}, producer_.node.name}));
    if (control.is_on) draw_selection_ring(scene, box);
}

void ProducerCard::draw() const {
    const std::size_t first = canvas_.drawn_count();
    const Box box = card_.box;
    const std::string& name = producer_.node.name;
    // On the start screen, the first producer invites a click, and the others light up as they
    // send.
    const bool is_lit =
        canvas_.view.tools == Tools::playful &&
        (&producer_ == &canvas_.model.producers.front() ||
         std::ranges::count(canvas_.model.flights, producer_.node.id, &Flight::from) > 0);
    const std::string& hovered = canvas_.surface.hovered;
    const bool is_hovered = hovered == "send/" + name || hovered == "open/" + name;
    const bool is_line = card_.style == ProducerStyle::line;
    canvas_.draw_node_card(producer_.node,
                           box,
                           card_.has_form() || is_lit || is_hovered,
                           is_line ? 10 : 14);
    draw_head({box.x, box.y, box.width, is_line ? 36.0 : card_.has_form() ? 58.0 : 66.0});
    if (card_.has_form()) draw_form(canvas_, card_);

    const double inset = card_.has_form() ? 18 : 12;
    Box part{box.x + inset, box.y + card_.body_height, box.width - 2 * inset, 0};
    const auto draw_part = [&](double height, void (ProducerCard::*function)(Box) const) {
        part = {part.x, part.bottom(), part.width, height};
        // A part waits until its card has grown around it.
        if (height > 0 && part.bottom() <= box.bottom() + 6) (this->*function)(part);
    };
    draw_part(card_.lost_height, &ProducerCard::draw_lost);
    draw_part(card_.queue_height, &ProducerCard::draw_queue);
    canvas_.fade_in(first, name);
}

}  // namespace

std::vector<const LostRecord*> lost_by(const StageModel& model, NodeId producer) {
    std::vector<const LostRecord*> records;
    for (const StageTopic& topic : model.topics) {
        for (const StagePartition& partition : topic.partitions) {
            for (const LostRecord& lost : partition.lost)
                records.push_back(&lost);
        }
    }
    std::erase_if(records, [&](const LostRecord* lost) { return lost->producer != producer; });
    return records;
}

void draw_producers(const Canvas& canvas) {
    const Translator& tr = canvas.tr;
    const Plan& plan = canvas.plan;
    const StageTopic* const topic = chosen_topic(canvas.model, canvas.view);
    const gestures::AddProducer add{topic != nullptr ? topic->name : std::string()};
    canvas.add_heading("producers", plan.producers_heading, tr("PRODUCERS"));
    for (const ProducerPlan& card : plan.producers)
        ProducerCard(canvas, card).draw();
    canvas.add_fold("producers", plan.more_producers);
    if (!canvas.is_workshop()) {
        if (plan.add_producer.empty()) return;
        canvas.scene.rectangle(plan.add_producer, Look::solid(Color::area, 18));
        canvas.draw_invitation(plan.add_producer,
                               Icon::shop,
                               {tr("No producer yet"), type::name},
                               tr("A program that writes to this cluster appears here."));
    } else if (plan.add_producer.empty()) {
        const ButtonFace face{ButtonStyle::link, Icon::plus, tr("producer")};
        Box box = plan.producers_heading.adjusted(0, 0, 0, -2);
        box = box.adjusted(box.width - button_width(*face.text, face), 0, 0, 0);
        add_button(
            canvas.surface,
            canvas.doing({.id = "add-producer", .box = box, .name = tr("Add a producer")}, add),
            face);
    } else {
        canvas.add_ghost({"add-producer",
                          plan.add_producer,
                          tr("Add a producer"),
                          tr("producer"),
                          Icon::shop,
                          tr("A producer writes records to a topic.")},
                         add);
    }
}

}  // namespace glasslog::gui::staging
