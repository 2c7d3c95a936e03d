#include "gui/stage/layout/drawing/parts.hpp"

#include <algorithm>

namespace glasslog::gui::staging {
namespace {

constexpr Duration fast_work = Duration::milliseconds(20);
constexpr Duration slow_work = Duration::seconds(2);
constexpr Duration slow_work_min = Duration::milliseconds(500);

bool lacks_running_leader(const StageModel& model, const PartitionName& name) {
    const auto topic = std::ranges::find(model.topics, name.topic, &StageTopic::name);
    if (topic == model.topics.end()) return false;
    const auto partition = std::ranges::find(topic->partitions, name, &StagePartition::name);
    return partition != topic->partitions.end() &&
           std::ranges::none_of(model.brokers, [&](const StageBroker& broker) {
               return broker.node.id == partition->leader && broker.node.is_up();
           });
}

// Returns the partitions of the consumer that no broker can serve.
std::vector<PartitionName> awaited_by(const StageConsumer& consumer, const StageModel& model) {
    std::vector<PartitionName> awaited;
    for (const PartitionName& partition : consumer.partitions) {
        if (lacks_running_leader(model, partition)) awaited.push_back(partition);
    }
    return awaited;
}

// Draws the card of one consumer.
class ConsumerCard {
public:
    ConsumerCard(const Canvas& canvas, const StageGroup& group, const ConsumerPlan& card)
        : canvas_(canvas),
          scene_(canvas.scene),
          tr_(canvas.tr),
          group_(group),
          consumer_(*card.consumer),
          node_(consumer_.node),
          box_(card.box),
          awaited_(awaited_by(consumer_, canvas.model)) {}

    void draw() const;

private:
    bool is_reading() const { return node_.is_up() && !consumer_.partitions.empty(); }

    bool is_idle() const {
        return node_.is_up() && consumer_.is_member && consumer_.partitions.empty() &&
               !group_.is_rebalancing;
    }

    Color lag_color() const {
        if (consumer_.lag > 1) return Color::warning;
        return awaited_.empty() ? Color::good : Color::text_soft;
    }

    Icon icon() const;
    std::int64_t visible_lag() const;
    Box draw_own_name(Box line, int pixels) const;

    // These return the longest wording of what they draw.
    std::string draw_task(Point at, int pixels, double room) const;
    std::string draw_progress(Point at, int pixels, double room) const;

    Box draw_lag(Point right, int pixels) const;
    Box add_speed(Box line, bool has_room) const;
    void draw_last_line(Box line) const;

    void draw_plain() const;
    void draw_full() const;
    void draw_compact() const;
    void draw_line() const;

    const Canvas& canvas_;
    Scene& scene_;
    const Translator& tr_;
    const StageGroup& group_;
    const StageConsumer& consumer_;
    const StageNode& node_;
    Box box_;
    std::vector<PartitionName> awaited_;
};

Icon ConsumerCard::icon() const {
    const Cast& cast = canvas_.model.cast;
    return cast.icon_of(node_.name).value_or(cast.icon_of(group_.name).value_or(Icon::reader));
}

// Counts the readable records after the bookmarks, so that the card agrees with the tiles.
std::int64_t ConsumerCard::visible_lag() const {
    std::int64_t lag = 0;
    std::size_t counted = 0;
    for (const BrokerPlan& card : canvas_.plan.brokers) {
        for (const RowPlan& row : card.rows) {
            const std::vector<Bookmark>& bookmarks = row.partition->bookmarks;
            const auto own = std::ranges::find(bookmarks, group_.name, &Bookmark::group);
            if (!row.is_main || own == bookmarks.end()) continue;
            const Offset next = std::max(own->offset, row.log->start);
            lag += std::max<std::int64_t>(readable_end(*row.log).value() - next.value(), 0);
            ++counted;
        }
    }
    return counted > 0 && counted >= consumer_.partitions.size() ? lag : consumer_.lag;
}

Box ConsumerCard::draw_own_name(Box line, int pixels) const {
    const Color color = node_.is_up() && !is_idle() ? Color::text : Color::text_soft;
    const std::string name = canvas_.name_of(node_.name);
    Letters letters{color, pixels, Weight::bold};
    // With one large step, names that differ only in their number get the same size.
    if (pixels <= 16 && letters.width(name) > line.width)
        letters.pixels = std::max(pixels - 2, type::pixels_min);
    return draw_name(scene_, {line.x, line.center().y}, name, letters, line.width);
}

std::string ConsumerCard::draw_task(Point at, int pixels, double room) const {
    const auto draw_as = [&](Wordings wordings, Color color, Weight weight = Weight::regular) {
        draw_fitting(scene_, at, wordings, {color, pixels, weight}, room);
        return *wordings.begin();
    };
    const std::vector<PartitionName>& partitions = consumer_.partitions;
    if (!node_.is_up())
        return draw_as({canvas_.state_of(node_)}, color_of_state(node_), Weight::semibold);
    const Caption& status = annotation_of(canvas_.model, node_.id).status;
    if (!status.empty() && awaited_.empty()) return canvas_.draw_status(at, status, pixels, room);
    if (is_idle())
        return draw_as({tr_("idle: no partition is left"), tr_("idle: no partition"), tr_("idle")},
                       Color::text_soft);
    if (partitions.empty() && consumer_.is_member)
        return draw_as({tr_("waits for partitions"), tr_("waits")}, Color::text_soft);
    if (partitions.empty())
        return draw_as({tr_("joins the group"), tr_("joins")}, Color::text_soft);
    if (!awaited_.empty()) {
        const std::string numbers = numbers_of_partitions(awaited_);
        return draw_as({awaited_.size() == 1 ? tr_("waits for partition %1", numbers)
                                             : tr_("waits for partitions %1", numbers),
                        tr_("waits for partitions"),
                        tr_("waits")},
                       Color::warning);
    }
    const std::string list = numbers_of_partitions(partitions);
    return draw_as({partitions.size() == 1 ? tr_("reads partition %1", list)
                                           : tr_("reads partitions %1", list),
                    tr_("reads %1", list),
                    tr_(plural("%1 partition", "%1 partitions", partitions.size()))},
                   Color::text_soft);
}

std::string ConsumerCard::draw_progress(Point at, int pixels, double room) const {
    const auto draw_as = [&](Wordings wordings, Color color, Weight weight = Weight::semibold) {
        draw_fitting(scene_, at, wordings, {color, pixels, weight}, room);
        return *wordings.begin();
    };
    const std::int64_t lag = visible_lag();
    if (!node_.is_up() && lag > 0) {
        const std::string state = canvas_.state_of(node_);
        const std::string behind = tr_("%1 behind", lag);
        return draw_as({state + " · " + behind, behind, state}, Color::warning);
    }
    if (!is_reading()) return draw_task(at, pixels, room);
    std::int64_t confirmed = 0;
    bool has_losses = false;
    for (const StageProducer& producer : canvas_.model.producers) {
        if (producer.topic != group_.topic) continue;
        confirmed += producer.confirmed_count;
        has_losses = has_losses || producer.lost_count > 0;
    }
    const std::int64_t count = consumer_.processed_count;
    if (has_losses && count < confirmed)
        return draw_as({tr_("read %1 of %2 records", count, confirmed),
                        tr_("read %1 of %2", count, confirmed)},
                       Color::text_soft,
                       Weight::regular);
    // The first layer has not explained yet what a partition is.
    if (lag == 0 && !awaited_.empty())
        return canvas_.view.layer == Layer::records ? draw_as({tr_("waits")}, Color::warning)
                                                    : draw_task(at, pixels, room);
    if (lag == 0) return draw_as({tr_("up to date"), tr_("lag %1", 0)}, Color::good);
    return draw_as({tr_("%1 behind", lag), tr_("lag %1", lag)}, Color::warning);
}

Box ConsumerCard::draw_lag(Point right, int pixels) const {
    if (consumer_.partitions.empty()) return Box::around(right, {});
    const Letters letters{lag_color(), pixels, Weight::bold, Align::right};
    return draw_fitting(scene_,
                        right,
                        {tr_("lag %1", consumer_.lag), std::to_string(consumer_.lag)},
                        letters,
                        70);
}

// Adds the button at the left end of the line, and returns the rest of the line.
Box ConsumerCard::add_speed(Box line, bool has_room) const {
    if (!canvas_.is_workshop() || node_.is_guest) return line;
    const bool is_slow = consumer_.work.value_or(fast_work) >= slow_work_min;
    const Color color = is_slow ? Color::warning : Color::text_soft;
    const Letters letters{color, 14, is_slow ? Weight::semibold : Weight::medium};
    const bool has_text = has_room && is_slow;
    const Box box{line.x,
                  line.y,
                  has_text ? letters.width(tr_("slow")) + 32 : line.height,
                  line.height};
    const Control& control = canvas_.surface.add(
        canvas_.doing({.id = "slow/" + node_.name,
                       .role = Role::toggle,
                       .box = box,
                       .name = tr_("Make %1 slow", canvas_.name_of(node_.name)),
                       .corner = 8,
                       .is_on = is_slow},
                      gestures::SetWork{node_.name, is_slow ? fast_work : slow_work}));
    const Box chip = Box::around(box.center(), {box.width, std::min(box.height, 22.0)});
    const bool is_hovered = canvas_.surface.hovered == control.id;
    if (has_room || is_slow || is_hovered)
        scene_.rectangle(chip,
                         Look::framed(is_slow ? Color::warning_bar : Color::none,
                                      1.3,
                                      is_hovered ? Color::accent_pale : Color::well,
                                      8));
    draw_icon(scene_,
              Icon::clock,
              has_text ? Point(chip.x + 13, chip.center().y) : chip.center(),
              color,
              16);
    if (has_text) draw_text(scene_, {chip.x + 24, chip.center().y}, tr_("slow"), letters);
    return line.adjusted(box.width + 8, 0, 0, 0);
}

void ConsumerCard::draw_last_line(Box line) const {
    const auto topic = std::ranges::find(canvas_.model.topics, group_.topic, &StageTopic::name);
    if (is_idle()) {
        if (!canvas_.is_workshop() || topic == canvas_.model.topics.end()) return;
        const ButtonFace face{.style = ButtonStyle::link, .pixels = 14};
        const std::string text = tr_("Add a partition");
        line = {line.x - 4, line.y, std::min(button_width(text, face), line.width), line.height};
        return add_button(
            canvas_.surface,
            canvas_.doing(
                {.id = "add-partition/" + node_.name, .box = line, .name = text, .corner = 8},
                gestures::SetPartitions{topic->name, int(topic->partitions.size()) + 1}),
            face);
    }
    line = add_speed(line, true);
    const Box lag = draw_lag({line.right(), line.center().y}, 15);
    const double right = std::min(lag.x - 8, line.right() - 50);
    const Box rail{line.x + 2, line.center().y - 3, right - line.x - 2, 6};
    // The bar never fills, so that a growing lag always moves it.
    const auto count = double(consumer_.lag);
    const double part = canvas_.surface.easing.of("lag/" + node_.name,
                                                  count <= 5 ? count / 7 : 1 - 10 / (7 * count));
    if (rail.width < 12) return;
    scene_.rectangle(rail, Look::solid(Color::edge, 3));
    if (part > 0.01)
        scene_.rectangle({rail.x, rail.y, std::max(rail.width * part, 6.0), rail.height},
                         Look::solid(consumer_.lag > 1 ? Color::warning_bar : Color::good, 3));
}

void ConsumerCard::draw_plain() const {
    const bool has_badge = canvas_.has_room_for_badge(node_, box_);
    const double x = box_.x + (has_badge ? 60 : 14);
    const double y = box_.y + 25;
    if (has_badge) draw_badge(scene_, icon(), {box_.x + 32, y + 11});
    draw_own_name({x, y - 12, box_.right() - 9 - x, 24}, 18);
    const std::string state = draw_progress({x, y + 23}, 15, box_.right() - 4 - x);
    canvas_.add_node(node_, box_, state);
}

void ConsumerCard::draw_full() const {
    const bool has_badge = box_.width >= 232;
    const double x = box_.x + (has_badge ? 55 : 14);
    if (has_badge) draw_badge(scene_, icon(), {box_.x + 30, box_.y + 30}, 17);
    const std::size_t first_tool = canvas_.surface.controls.size();
    const double height = canvas_.plan.is_upright ? 40 : 24;
    Box upper{x, box_.y + 21 - height / 2, box_.right() - 12 - x, height};
    const double room = upper.width + 4;
    upper = canvas_.add_node_switch(node_, Anchor::Kind::consumer, upper);
    upper = canvas_.add_node_tool(node_, Part::Kind::consumer, upper);
    draw_own_name(upper, 16);
    const std::string task = draw_task({x, box_.y + 42}, 14, room);
    canvas_.add_node(node_,
                     {box_.x, box_.y, upper.right() - box_.x, 53},
                     task + ", " + tr_("lag %1", consumer_.lag));
    canvas_.reverse_controls(first_tool);
    draw_last_line({box_.x + 12, box_.y + 54, box_.width - 24, 30});
}

void ConsumerCard::draw_compact() const {
    const std::size_t first_tool = canvas_.surface.controls.size();
    Box upper{box_.x + 12, box_.center().y - 21, box_.width - 20, 25};
    upper = canvas_.add_node_switch(node_, Anchor::Kind::consumer, upper);
    upper = canvas_.add_node_tool(node_, Part::Kind::consumer, upper);
    // The settings have the speed too, so its button gives way to the name.
    const double name_width = Letters{.pixels = type::pixels_min, .weight = Weight::bold}.width(
        canvas_.name_of(node_.name));
    if (canvas_.is_workshop() && upper.width - upper.height >= name_width) {
        upper.width -= upper.height;
        add_speed({upper.right(), upper.y, upper.height, upper.height}, false);
    }
    draw_own_name(upper, 15);
    const double y = box_.center().y + 12;
    const Box lag = draw_lag({box_.right() - 9, y}, 14);
    const std::string task = draw_task({upper.x, y}, 14, lag.x - 4 - upper.x);
    canvas_.add_node(node_,
                     {box_.x, box_.y, upper.right() - box_.x, box_.height - 1},
                     task + ", " + tr_("lag %1", consumer_.lag));
    canvas_.reverse_controls(first_tool);
}

void ConsumerCard::draw_line() const {
    const std::size_t first_tool = canvas_.surface.controls.size();
    Box line = box_.adjusted(10, 2, -5, -2);
    line = canvas_.add_node_switch(node_, Anchor::Kind::consumer, line);
    line = canvas_.add_node_tool(node_, Part::Kind::consumer, line);
    const Box name = draw_own_name(line.adjusted(0, 0, -26, 0), 14);
    const double room = line.right() - name.right() - 6;
    const std::string lag = tr_("lag %1", consumer_.lag);
    std::string state = lag;
    if (is_reading() && awaited_.empty()) {
        const Letters letters{lag_color(), 14, Weight::bold, Align::right};
        draw_fitting(scene_,
                     {line.right() - 2, line.center().y},
                     {lag, std::to_string(consumer_.lag)},
                     letters,
                     room);
    } else {
        state = draw_task({name.right() + 6, line.center().y}, 14, room);
    }
    canvas_.add_node(node_, {box_.x, box_.y, line.right() - box_.x, box_.height}, state);
    canvas_.reverse_controls(first_tool);
}

void ConsumerCard::draw() const {
    const std::size_t first = canvas_.drawn_count();
    const ConsumerStyle style = canvas_.plan.consumer_style;
    const double corner = box_.height < 60 ? 10 : 14;
    const bool is_marked = canvas_.view.selected == Subject{Subject::Kind::node, {}, node_.name};
    if (is_idle() && !is_marked && canvas_.view.highlights.empty()) {
        scene_.rectangle(box_, Look::framed(Color::edge_strong, 1, Color::well, corner));
    } else {
        canvas_.draw_node_card(node_, box_, false, corner);
    }
    if (style == ConsumerStyle::card) draw_plain();
    if (style == ConsumerStyle::full) draw_full();
    if (style == ConsumerStyle::compact) draw_compact();
    if (style == ConsumerStyle::line) draw_line();
    canvas_.fade_in(first, node_.name);
}

}  // namespace

std::string numbers_of_partitions(const std::vector<PartitionName>& partitions) {
    std::vector<std::string> numbers;
    for (const PartitionName& partition : partitions)
        numbers.push_back(std::to_string(partition.partition.value()));
    return join(numbers, ", ");
}

void draw_consumer(const Canvas& canvas, const StageGroup& group, const ConsumerPlan& card) {
    ConsumerCard(canvas, group, card).draw();
}

}  // namespace glasslog::gui::staging
