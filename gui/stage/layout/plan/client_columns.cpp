#include "gui/stage/layout/plan/columns.hpp"

#include <algorithm>
#include <map>
#include <numeric>

namespace glasslog::gui::staging {
namespace {

constexpr double abreast_gap = 10;
constexpr double abreast_width_max = 220;
constexpr double queue_row_height = 36;

// Returns the box of one of `count` cards that stand side by side in the middle of a column.
Box box_abreast(Box column, std::size_t index, std::size_t count) {
    const double pitch = std::min((column.width + abreast_gap) / double(count), abreast_width_max);
    const double left = column.center().x - (pitch * double(count) - abreast_gap) / 2;
    return {std::round(left + double(index) * pitch), column.y, std::floor(pitch - abreast_gap), 0};
}

const StageProducer* open_producer(const StageModel& model, const StageView& view) {
    if (!is_for_building(view.tools)) return nullptr;
    const bool is_real = view.tools == Tools::real;
    const StageProducer* first = nullptr;
    for (const StageProducer& producer : model.producers) {
        if (producer.node.is_guest) continue;
        if (producer.node.name == (is_real ? own_producer : view.open_producer)) return &producer;
        if (first == nullptr) first = &producer;
    }
    return is_real ? nullptr : first;
}

// In a healthy workshop a record waits only for a moment, and its card must not twitch for that.
bool shows_queue(const StageProducer& producer, const StageModel& model, const StageView& view) {
    if (producer.queued.empty()) return false;
    return view.tools != Tools::workshop || producer.queued.size() > 2 ||
           std::ranges::any_of(model.brokers, [&](const StageBroker& broker) {
               return !broker.node.is_up() || is_cut(model, producer.node.id, broker.node.id);
           });
}

ProducerPlan sized_producer(const StageProducer& producer,
                            ProducerStyle style,
                            const StageModel& model,
                            const StageView& view) {
    ProducerPlan card{&producer, style};
    if (style != ProducerStyle::line) {
        if (producer.lost_count > 0) card.lost_height = 44;
        if (!is_for_building(view.tools) && shows_queue(producer, model, view))
            card.queue_height = queue_row_height;
    }
    const bool has_options = view.tools == Tools::workshop;
    const auto set = [&](double height, double port) {
        card.box.height = height + card.lost_height + card.queue_height;
        card.body_height = height;
        card.port = port;
    };
    if (style == ProducerStyle::form) set(has_options ? 340 : 246, 164);
    if (style == ProducerStyle::short_form) set(has_options ? 220 : 158, 85);
    if (style == ProducerStyle::card) set(72, 36);
    if (style == ProducerStyle::line) set(36, 18);
    return card;
}

void make_room_for_labels(ProducerPlan& card) {
    card.box.height += field_labels_height;
    card.body_height += field_labels_height;
    card.port += field_labels_height;
}

double height_of(const std::vector<ProducerPlan>& cards, double gap) {
    double sum = -gap;
    for (const ProducerPlan& card : cards)
        sum += card.box.height + gap;
    return sum;
}

// Waiting records must not move the button Send under the user's hand. So they get only the room
// that the cards leave, and none above the form. The status of each card still counts them.
void add_queues_from_form_on(std::vector<ProducerPlan>& cards,
                             const StageModel& model,
                             const StageView& view,
                             double spare) {
    const auto form = std::ranges::find_if(cards, &ProducerPlan::has_form);
    for (auto card = form == cards.end() ? cards.begin() : form; card != cards.end(); ++card) {
        if (card->style == ProducerStyle::line || spare < queue_row_height) continue;
        if (!shows_queue(*card->producer, model, view)) continue;
        card->queue_height = queue_row_height;
        card->box.height += queue_row_height;
        spare -= queue_row_height;
    }
}

// Lists the producers in the largest styles that fit, and returns the gap between them.
double size_producers(Plan& plan, const StageModel& model, const StageView& view, Box column) {
    struct Styles {
        ProducerStyle open;
        ProducerStyle others;
        double gap;
    };

    using enum ProducerStyle;
    constexpr Styles ladder[] = {{form, card, 12},
                                 {form, line, 6},
                                 {short_form, card, 12},
                                 {short_form, line, 6}};
    const StageProducer* const open = open_producer(model, view);
    double gap = 0;
    for (const Styles& styles : ladder) {
        if (styles.open == form && plan.is_upright) continue;
        gap = styles.gap;
        plan.producers.clear();
        for (const StageProducer& producer : model.producers) {
            const ProducerStyle style = &producer == open ? styles.open : styles.others;
            plan.producers.push_back(sized_producer(producer, style, model, view));
            if (style == short_form && plan.is_upright) make_room_for_labels(plan.producers.back());
        }
        if (plan.has_producers_abreast || height_of(plan.producers, gap) <= column.height) break;
    }
    return gap;
}

struct GroupMeasures {
    ConsumerStyle style;
    double card;
    double gap;  // between cards
    double title;
    double inset;
    double group_gap;
    bool has_ghost = false;
};

// From the largest to the smallest.
constexpr GroupMeasures group_measures[] = {
    {ConsumerStyle::card, 72, 0, 0, 0, 12},
    {ConsumerStyle::full, 88, 12, 44, 14, 12, true},
    {ConsumerStyle::full, 88, 8, 40, 10, 8},
    {ConsumerStyle::compact, 54, 8, 44, 12, 10, true},
    {ConsumerStyle::compact, 46, 6, 42, 10, 8, true},
    {ConsumerStyle::compact, 46, 4, 32, 6, 6},
    {ConsumerStyle::line, 28, 3, 27, 4, 4},
};

// Places the groups from the top of the column, with at most `shown_max` consumers in each.
double place_groups(Plan& plan,
                    const StageView& view,
                    const GroupMeasures& measures,
                    Box column,
                    std::size_t shown_max) {
    double end = column.y - measures.group_gap;
    for (GroupPlan& frame : plan.groups) {
        const std::vector<StageConsumer>& consumers = frame.group->consumers;
        frame = {frame.group,
                 {column.x, end + measures.group_gap, column.width, 0},
                 measures.title};
        double y = frame.box.y + measures.title;
        const auto take = [&](double height) {
            const Box box{column.x + measures.inset, y, column.width - 2 * measures.inset, height};
            y += height + measures.gap;
            return box;
        };
        const bool is_folding = consumers.size() > shown_max;
        const std::size_t shown =
            is_folding && !view.is_unfolded ? shown_max - 1 : consumers.size();
        for (std::size_t i = 0; i < shown; ++i)
            frame.consumers.push_back({&consumers[i], take(measures.card)});
        if (is_folding) frame.more = {take(fold_height), consumers.size() - shown};
        if (measures.has_ghost && view.tools == Tools::workshop && !frame.group->name.empty())
            frame.add_consumer = take(plan.is_upright ? 40 : ghost_height);
        end = std::max(y - measures.gap + measures.inset, frame.box.y + measures.title);
        frame.box.height = end - frame.box.y;
    }
    return std::max(end, column.y);
}

// Shows fewer consumers of each group, and then fewer groups, until the column holds them.
double fold_groups(Plan& plan, const StageView& view, Box column) {
    const GroupMeasures& measures = *std::prev(std::end(group_measures));
    const StageView folded{.tools = view.tools};
    std::size_t shown_max = 16;
    while (place_groups(plan, folded, measures, column, shown_max) > column.bottom() &&
           shown_max > 2)
        --shown_max;
    std::size_t hidden_count = 0;
    const bool is_folding =
        plan.groups.size() > 1 && plan.groups.back().box.bottom() > column.bottom();
    while (is_folding && !view.is_unfolded && plan.groups.size() > 1 &&
           plan.groups.back().box.bottom() + fold_height + 4 > column.bottom()) {
        plan.groups.pop_back();
        ++hidden_count;
    }
    const double end = place_groups(plan, view, measures, column, shown_max);
    if (!is_folding) return end;
    plan.more_groups = {{column.x, end + 4, column.width, fold_height}, hidden_count};
    return plan.more_groups.box.bottom();
}

double fit_groups(Plan& plan, const StageModel& model, const StageView& view, Box column) {
    const bool is_plain = has_plain_consumers(model, view);
    for (const GroupMeasures& measures : group_measures) {
        if (measures.title == 0 && !is_plain) continue;
        plan.consumer_style = measures.style;
        const double end = place_groups(plan, view, measures, column, SIZE_MAX);
        if (end <= column.bottom() || plan.groups.empty()) return end;
    }
    return fold_groups(plan, view, column);
}

void move_group(GroupPlan& frame, double by) {
    for (Box* box : {&frame.box, &frame.add_consumer, &frame.more.box})
        box->y += by;
    for (ConsumerPlan& card : frame.consumers)
        card.box.y += by;
}

// Shares the spare height out among the frames. Their ghost buttons fill it or sink to its bottom.
void stretch_groups(Plan& plan, double spare) {
    const double share = std::floor(spare / double(plan.groups.size()));
    double taken = 0;
    for (GroupPlan& frame : plan.groups) {
        move_group(frame, taken);
        const double more = &frame == &plan.groups.back() ? spare - taken : share;
        Box& ghost = frame.add_consumer;
        if (ghost.empty() && more >= ghost_height + 14 && !frame.group->name.empty()) {
            ghost = {frame.box.x + 10,
                     frame.box.bottom() - 10 - ghost_height,
                     frame.box.width - 20,
                     ghost_height};
        } else if (!ghost.empty() && frame.consumers.size() < 2 &&
                   ghost.height + more >= inviting_height) {
            ghost = ghost.adjusted(0, -more, 0, 0);
        }
        ghost.y += more;
        frame.box.height += more;
        taken += more;
    }
}

// Returns the mean y of the wires of a topic.
double level_of(const Plan& plan, const std::string& topic, double otherwise) {
    std::vector<double> ports;
    for (const BrokerPlan& card : plan.brokers) {
        for (const RowPlan& row : card.rows) {
            if (row.is_main && row.topic->name == topic)
                ports.push_back(port_of(row, plan.density));
        }
    }
    if (ports.empty()) return otherwise;
    return std::accumulate(ports.begin(), ports.end(), 0.0) / double(ports.size());
}

}  // namespace

void grant(std::vector<Wish>& wishes, Box column) {
    struct Run {
        std::size_t count = 1;
        double top = 0;
        double height = 0;
    };

    double total = 0;
    for (const Wish& wish : wishes)
        total += wish.height;
    const double gap = std::min((column.height - total) / double(wishes.size()), 16.0);
    std::ranges::stable_sort(wishes, {}, [](const Wish& one) { return one.top + one.height / 2; });
    std::vector<Run> runs;
    const auto kept_inside = [&](double top, double height) {
        return std::max(column.y, std::min(top, column.bottom() + gap - height));
    };
    for (const Wish& wish : wishes) {
        Run run{1, kept_inside(wish.top, wish.height + gap), wish.height + gap};
        for (; !runs.empty() && runs.back().top + runs.back().height > run.top; runs.pop_back()) {
            const Run& above = runs.back();
            const double height = above.height + run.height;
            const double top =
                (above.top * double(above.count) + (run.top - above.height) * double(run.count)) /
                double(above.count + run.count);
            run = {above.count + run.count, kept_inside(top, height), height};
        }
        runs.push_back(run);
    }
    auto wish = wishes.begin();
    for (Run run : runs) {
        for (; run.count > 0; --run.count, ++wish) {
            wish->top = std::round(run.top);
            run.top += wish->height + gap;
        }
    }
}

bool has_plain_consumers(const StageModel& model, const StageView& view) {
    return !is_for_building(view.tools) &&
           std::ranges::all_of(model.groups,
                               [](const StageGroup& group) { return group.consumers.size() == 1; });
}

double plan_producers(Plan& plan, const StageModel& model, const StageView& view, Box column) {
    const bool has_ghost = view.tools == Tools::workshop && !plan.is_upright && !view.is_cutting;
    const double ghost_room = has_ghost ? ghost_height + 12 : 0;
    column.height -= ghost_room;
    const double gap = size_producers(plan, model, view, column);
    std::vector<ProducerPlan>& cards = plan.producers;
    // Programs come and go on a real cluster, and must not move the form under the user's hand.
    if (view.tools == Tools::real) std::ranges::stable_partition(cards, &ProducerPlan::has_form);
    const double height = height_of(cards, gap);
    const bool is_folding =
        !plan.has_producers_abreast && cards.size() > 2 && height > column.height;
    if (is_for_building(view.tools) && !is_folding)
        add_queues_from_form_on(cards, model, view, column.height + ghost_room - height);
    // Without its ghost, the button that adds a producer stands in the heading.
    const bool is_ghost_displaced = height_of(cards, gap) > std::max(height, column.height);
    while (is_folding && !view.is_unfolded && cards.size() > 1 &&
           height_of(cards, gap) + gap + fold_height > column.height)
        cards.erase(cards.end() - (cards.back().has_form() ? 2 : 1));
    double end = column.y;
    for (std::size_t i = 0; i < cards.size(); ++i) {
        Box box{column.x, i == 0 ? end : end + gap, column.width, 0};
        if (plan.has_producers_abreast) box = box_abreast(column, i, cards.size());
        cards[i].box = {box.x, box.y, box.width, cards[i].box.height};
        end = std::max(end, cards[i].box.bottom());
    }
    if (is_folding) {
        plan.more_producers = {{column.x, end + gap, column.width, fold_height},
                               model.producers.size() - cards.size()};
        end = plan.more_producers.box.bottom();
    }
    if (cards.empty() && is_for_building(view.tools)) {
        plan.add_producer = {column.x, end, column.width, inviting_height + 28};
    } else if (has_ghost && !is_ghost_displaced) {
        plan.add_producer = {column.x, end + 12, column.width, ghost_height};
    }
    return plan.add_producer.empty() ? end : plan.add_producer.bottom();
}

double plan_groups(Plan& plan, const StageModel& model, const StageView& view, Box column) {
    for (const StageGroup& group : model.groups)
        plan.groups.push_back({&group});
    if (plan.has_consumers_abreast) {
        plan.consumer_style = ConsumerStyle::card;
        for (std::size_t i = 0; i < plan.groups.size(); ++i) {
            GroupPlan& frame = plan.groups[i];
            frame.box = box_abreast(column, i, plan.groups.size()).adjusted(0, 0, 0, 72);
            frame.consumers = {{&frame.group->consumers.front(), frame.box}};
        }
        return column.y + 72;
    }
    if (model.groups.empty() && is_for_building(view.tools)) {
        const double height = plan.is_upright ? inviting_height + 28 : column.height;
        plan.add_group = {column.x, column.y, column.width, height};
        return plan.add_group.bottom();
    }
    if (view.tools != Tools::workshop) return fit_groups(plan, model, view, column);

    const double ghost = plan.is_upright ? 40 : 34;
    const Box groups = column.adjusted(0, 0, 0, -ghost - 10);
    double end = fit_groups(plan, model, view, groups);
    if (!plan.is_upright && end < groups.bottom() && plan.more_groups.box.empty()) {
        stretch_groups(plan, groups.bottom() - end);
        end = groups.bottom();
    }
    plan.add_group = {column.x, end + 10, column.width, ghost};
    return plan.add_group.bottom();
}

// A consumer without partitions keeps its place.
void untangle_consumers(Plan& plan) {
    std::map<PartitionName, double> levels;
    for (const BrokerPlan& card : plan.brokers) {
        for (const RowPlan& row : card.rows) {
            if (row.is_main) levels[row.partition->name] = row.box.y;
        }
    }
    for (GroupPlan& frame : plan.groups) {
        std::vector<ConsumerPlan*> places;
        std::multimap<double, const StageConsumer*> readers;
        for (ConsumerPlan& card : frame.consumers) {
            const std::vector<PartitionName>& partitions = card.consumer->partitions;
            if (partitions.empty()) continue;
            double sum = 0;
            for (const PartitionName& partition : partitions)
                sum += levels[partition];
            places.push_back(&card);
            readers.emplace(sum / double(partitions.size()), card.consumer);
        }
        auto place = places.begin();
        for (const auto& [level, consumer] : readers)
            (*place++)->consumer = consumer;
    }
}

void align_clients(Plan& plan, Box producers, Box groups) {
    const double middle = producers.center().y;
    std::vector<Wish> wishes;
    if (!plan.producers.empty() && plan.more_producers.box.empty() &&
        plan.producers.back().box.bottom() <= producers.bottom()) {
        for (const ProducerPlan& card : plan.producers) {
            const double level = level_of(plan, card.producer->topic, middle);
            wishes.push_back({wishes.size(), level - card.port, card.box.height});
        }
        grant(wishes, producers);
        for (const Wish& wish : wishes) {
            ProducerPlan& card = plan.producers[wish.index];
            card.box.y = wish.top;
            // A card that had to give way a little keeps its straight wire.
            const double port = level_of(plan, card.producer->topic, middle) - wish.top;
            if (std::abs(port - card.port) < 16) card.port = port;
        }
    }
    if (plan.groups.empty() || !plan.more_groups.box.empty()) return;
    if (plan.groups.back().box.bottom() > groups.bottom()) return;
    wishes.clear();
    for (const GroupPlan& frame : plan.groups) {
        const double level = level_of(plan, frame.group->topic, middle);
        wishes.push_back({wishes.size(), level - frame.box.height / 2, frame.box.height});
    }
    grant(wishes, groups);
    for (const Wish& wish : wishes)
        move_group(plan.groups[wish.index], wish.top - plan.groups[wish.index].box.y);
}

}  // namespace glasslog::gui::staging
