#include "gui/stage/layout/plan/plan.hpp"

#include "gui/stage/layout/plan/columns.hpp"

#include <algorithm>

namespace glasslog::gui::staging {
namespace {

constexpr double building_width_min = 860;  // narrower rooms are upright
constexpr double watching_width_min = 780;
constexpr double brokers_width_max = 980;
constexpr double upright_width_max = 720;
constexpr double one_line_bar_width = 570;

// The widths across a wide stage, except that of the brokers, which get the rest.
struct Widths {
    double margin = 0;
    double producers = 0;
    double left_gap = 0;
    double right_gap = 0;
    double groups = 0;
};

struct Columns {
    Box producers;
    Box brokers;
    Box groups;
};

Columns columns_of(Box area, const Widths& widths) {
    const double rest = area.width - 2 * widths.margin - widths.producers - widths.left_gap -
                        widths.right_gap - widths.groups;
    const double middle = std::floor(std::min(rest, brokers_width_max));
    const auto column = [&](double x, double width) {
        return Box{std::round(x), area.y, std::round(width), area.height};
    };
    const Box left = column(area.x + widths.margin + (rest - middle) / 2, widths.producers);
    const Box brokers = column(left.right() + widths.left_gap, middle);
    return {left, brokers, column(brokers.right() + widths.right_gap, widths.groups)};
}

bool has_quorum(const StageModel& model, const StageView& view) {
    if (model.voters.empty()) return view.tools == Tools::workshop;
    if (is_for_building(view.tools) || view.layer == Layer::protocol) return true;
    return view.layer == Layer::replicas && model.brokers.size() > 1;
}

// Plans the box of the controllers from the top of `at`. `line` is the height of its options.
QuorumPlan plan_quorum(const StageModel& model, const StageView& view, Box at, double line) {
    QuorumPlan quorum;
    if (!has_quorum(model, view)) return quorum;
    const bool is_building = is_for_building(view.tools);
    // A link must show at which of several voters it ends.
    const bool has_links =
        view.is_cutting || std::ranges::any_of(model.voters, [&](const StageVoter& voter) {
            return std::ranges::count(model.cuts, voter.node.id, &CutLink::one) +
                       std::ranges::count(model.cuts, voter.node.id, &CutLink::other) >
                   0;
        });
    quorum.is_detailed =
        view.layer == Layer::protocol || (is_building && has_links && model.voters.size() > 1);
    if (is_building) quorum.heading = {at.x, at.y, at.width, line - 2};
    quorum.box = {at.x, at.y + quorum.heading.height, at.width, 0};
    const Box inner = quorum.box.adjusted(10, 0, -10, 0);
    double y = quorum.box.y + (is_building ? 8 : quorum.is_detailed ? 76 : 68);
    if (view.tools == Tools::workshop) {
        quorum.options = {inner.x, y, inner.width, line};
        y += line + (quorum.is_detailed ? 8 : 5);
    }
    const std::size_t count = model.voters.size();
    const std::size_t abreast = quorum.is_detailed ? 1 : std::clamp<std::size_t>(count, 1, 3);
    const double width = inner.width / double(abreast);
    const double height = quorum.is_detailed ? 46 : is_building ? line - 2 : 0;
    const double pitch = quorum.is_detailed ? height + 4 : height;
    for (std::size_t i = 0; i < count; ++i) {
        if (i > 0 && i % abreast == 0) y += pitch;
        quorum.voters.push_back(
            {&model.voters[i], {inner.x + double(i % abreast) * width, y, width, height}});
    }
    quorum.box.height = y + (count > 0 ? pitch : 0) + (is_building ? 6 : 10) - quorum.box.y;
    return quorum;
}

double topic_bar_height(double width, bool is_upright) {
    if (width >= one_line_bar_width) return is_upright ? 40 : 32;
    return is_upright ? 102 : 68;
}

void plan_for_building(Plan& plan, const StageModel& model, const StageView& view) {
    const double part = std::clamp((plan.room.width - 1000) / 366, 0.0, 1.3);
    const double lack = std::max(1000 - plan.room.width, 0.0) / (1000 - building_width_min);
    const double gap_min = view.is_cutting ? 70 - 20 * lack : 0;
    const auto [left, middle, right] = columns_of(plan.room.adjusted(0, 58, 0, -18),
                                                  {16 + 8 * part - 6 * lack,
                                                   246 + 22 * part - 26 * lack,
                                                   std::max(50 + 58 * part - 18 * lack, gap_min),
                                                   std::max(42 + 36 * part - 12 * lack, gap_min),
                                                   226 + 38 * part - 4 * lack});
    const double top = plan.room.y + 16;
    plan.producers_heading = {left.x, top, left.width, 32};
    plan.consumers_heading = {right.x + 12, top, right.width - 12, 32};
    plan.topic_bar = {middle.x, top, middle.width, topic_bar_height(middle.width, false)};

    const double quorum_height = plan_quorum(model, view, {0, 0, left.width, 0}, 32).box.bottom();
    const double producers_end =
        plan_producers(plan, model, view, left.adjusted(0, 0, 0, -quorum_height - 6));
    const double quorum_top = std::max(left.bottom() - quorum_height, producers_end + 6);
    plan.quorum = plan_quorum(model, view, {left.x, quorum_top, left.width, 0}, 32);
    const double brokers_end =
        plan_brokers(plan, model, view, middle.adjusted(0, plan.topic_bar.height - 32, 0, 0));
    const double groups_end = plan_groups(plan, model, view, right);
    plan.bottom = std::max({quorum_top + quorum_height, brokers_end, groups_end}) + 18;
}

// Returns the width of a plain card that has room for the name of this node.
double plain_width(const StageModel& model, const StageNode& node, const Translator& tr) {
    return std::min(75 + type::name.width(model.cast.name_of(node.name, tr)), 216.0);
}

Widths widths_for_watching(double width,
                           const StageModel& model,
                           const StageView& view,
                           const Translator& tr) {
    const double part = std::clamp((width - 950) / 416, 0.0, 1.2);
    const double lack = std::max(950 - width, 0.0) / 4;
    Widths widths{21 + 7 * part,
                  152 + 100 * part,
                  90 - lack,
                  86 - 22 * part - lack,
                  168 + 22 * part};
    for (const StageProducer& producer : model.producers)
        widths.producers = std::max(widths.producers, plain_width(model, producer.node, tr));
    if (!has_plain_consumers(model, view) || view.layer == Layer::protocol) {
        widths.groups = 224;
        return widths;
    }
    for (const StageGroup& group : model.groups)
        widths.groups = std::max(widths.groups, plain_width(model, group.consumers[0].node, tr));
    return widths;
}

void plan_for_watching(Plan& plan,
                       const StageModel& model,
                       const StageView& view,
                       const Translator& tr) {
    const bool has_headings = view.tools == Tools::playful;
    const double margin = has_headings ? 24 : 18;
    const auto [left, middle, right] =
        columns_of(plan.room.adjusted(0, has_headings ? 50 : margin, 0, -margin),
                   widths_for_watching(plan.room.width, model, view, tr));
    if (has_headings) {
        plan.producers_heading = {left.x, left.y - 38, left.width, 32};
        plan.brokers_heading = {middle.x, left.y - 38, middle.width, 32};
        plan.consumers_heading = {right.x, left.y - 38, right.width, 32};
    }
    plan.quorum = plan_quorum(model, view, right.translated(0, 12), 32);
    const double taken = plan.quorum.box.empty() ? 0 : plan.quorum.box.height + 28;
    const Box groups = right.adjusted(0, taken, 0, 0);
    const double end = std::max({plan_brokers(plan, model, view, middle),
                                 plan_producers(plan, model, view, left),
                                 plan_groups(plan, model, view, groups)});
    align_clients(plan, left, groups);
    plan.bottom = end + margin;
}

// An upright stage scrolls, so this only decides how large its brokers are drawn, and when they
// fold.
double upright_brokers_height(const StageModel& model, bool is_compact) {
    constexpr std::size_t unfolded_max = 24;
    std::size_t partitions = 0;
    for (const StageTopic& topic : model.topics)
        partitions += topic.partitions.size();
    const auto brokers = double(model.brokers.size());
    return std::max({is_compact ? 520.0 : 420.0,
                     (is_compact ? 170 : 195) * brokers,
                     50 + 86 * brokers + 32 * double(std::min(partitions, unfolded_max))});
}

// Wires run down in the gutters at both sides, which are wider while they hold scissors.
void plan_upright(Plan& plan, const StageModel& model, const StageView& view) {
    constexpr double least_width_abreast = 150;
    const bool is_building = is_for_building(view.tools);
    const bool has_handles = view.is_cutting || !model.cuts.empty();
    const auto is_abreast = [&](std::size_t count) {
        return !is_building && !has_handles && model.brokers.size() == 1 &&
               double(count) * least_width_abreast <= std::min(plan.room.width, 720.0) - 34;
    };
    plan.has_producers_abreast = is_abreast(model.producers.size());
    plan.has_consumers_abreast =
        has_plain_consumers(model, view) && is_abreast(model.groups.size());
    const bool has_lanes = !plan.has_producers_abreast || !plan.has_consumers_abreast;
    const double gutter = has_handles ? 36 : has_lanes ? 28 : 12;
    const double width = std::min(plan.room.width - 2 * gutter, upright_width_max);
    double y = plan.room.y + (is_building ? 2 : 16);
    const auto next = [&](double height) {
        return Box{std::round(plan.room.center().x - width / 2), y, width, height};
    };

    if (is_building) plan.producers_heading = next(42);
    y += plan.producers_heading.height;
    y = plan_producers(plan, model, view, next(440)) + (plan.has_producers_abreast ? 52 : 14);
    if (is_building) {
        plan.topic_bar = next(view.is_cutting ? 52 : topic_bar_height(width, true));
        y = plan.topic_bar.bottom() + 12;
    }
    const double height = upright_brokers_height(model, is_building && width < 480);
    y = plan_brokers(plan, model, view, next(height)) + (plan.has_consumers_abreast ? 52 : 14);
    if (view.tools == Tools::workshop && model.groups.empty()) {
        // The button shares the line of the heading, so that a phone shows it without scrolling.
        const Box line = next(40).translated(0, -6);
        plan.consumers_heading = line.adjusted(0, 0, -width / 2, 0);
        plan.add_group = line.adjusted(width / 2, 0, 0, 0);
        y = line.bottom() + 14;
    } else {
        if (is_building) plan.consumers_heading = next(32);
        y += plan.consumers_heading.height;
        y = plan_groups(plan, model, view, next(760)) + 14;
    }
    plan.quorum = plan_quorum(model, view, next(0), 42);
    plan.bottom = plan.quorum.box.empty() ? y : plan.quorum.box.bottom() + 16;
}

}  // namespace

const StageTopic* chosen_topic(const StageModel& model, const StageView& view) {
    const auto found = std::ranges::find(model.topics, view.topic, &StageTopic::name);
    if (found != model.topics.end()) return &*found;
    return model.topics.empty() ? nullptr : &model.topics.front();
}

bool is_cut_one_way(const StageModel& model, NodeId from, NodeId to) {
    return std::ranges::any_of(model.cuts, [&](const CutLink& cut) {
        return cut.is_one_way && cut.one == from && cut.other == to;
    });
}

bool is_cut(const StageModel& model, NodeId one, NodeId other) {
    return std::ranges::any_of(model.cuts, [&](const CutLink& cut) {
        return (cut.one == one && cut.other == other) || (cut.one == other && cut.other == one);
    });
}

const NodeAnnotation& annotation_of(const StageModel& model, NodeId node) {
    static const NodeAnnotation none;
    const auto found = model.annotations.nodes.find(node);
    return found == model.annotations.nodes.end() ? none : found->second;
}

const LogAnnotation& annotation_of(const StageModel& model,
                                   NodeId broker,
                                   const PartitionName& partition) {
    static const LogAnnotation none;
    const auto found = model.annotations.logs.find({broker, partition});
    return found == model.annotations.logs.end() ? none : found->second;
}

Plan make_plan(Box room, const StageModel& model, const StageView& view, const Translator& tr) {
    Plan plan;
    plan.room = room;
    const bool is_building = is_for_building(view.tools);
    plan.is_upright = room.width < (is_building ? building_width_min : watching_width_min);
    if (plan.is_upright) {
        plan_upright(plan, model, view);
    } else if (is_building) {
        plan_for_building(plan, model, view);
    } else {
        plan_for_watching(plan, model, view, tr);
    }
    if (!plan.is_upright && plan.density.style != RowStyle::thin) untangle_consumers(plan);
    // A sum of fractions must not make the caller scroll by a hair.
    if (plan.bottom < room.bottom() + 0.5) plan.bottom = room.bottom();
    return plan;
}

}  // namespace glasslog::gui::staging
