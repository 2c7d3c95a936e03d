#include "gui/stage/layout/story/story.hpp"

#include "gui/stage/layout/drawing/parts.hpp"
#include "gui/stage/layout/story/ties.hpp"
#include "gui/stage/layout/story/wing.hpp"

#include <algorithm>

namespace glasslog::gui::staging::story {
namespace {

constexpr double wide_room_min = 900;

// How much of the width the wings take, and what it costs to squeeze them so.
struct Spacing {
    double wing = 0;
    double wing_with_trays = 0;
    double gap = 0;
    double middle_share_max = 0;
    double cost = 0;
};

constexpr Spacing spacings[] = {{240, 240, 56, 0.58, 0},
                                {208, 240, 46, 0.8, 20},
                                {184, 208, 34, 1, 50},
                                {240, 330, 56, 0.58, 16},
                                {208, 400, 44, 0.58, 30}};

bool has_cut_between_brokers(const StageModel& model) {
    return std::ranges::any_of(model.cuts, [&](const CutLink& cut) {
        return std::ranges::count_if(model.brokers, [&](const StageBroker& one) {
                   return one.node.id == cut.one || one.node.id == cut.other;
               }) == 2;
    });
}

// The cards of a lesson, and where they stand.
class Arrangement {
public:
    Arrangement(const Script& script, Box room)
        : script_(script),
          left_(script, Board::Column::producers),
          right_(script, Board::Column::consumers) {
        plan.room = room;
        plan.is_upright = room.width < wide_room_min;
        plan.bottom = std::max(plan.is_upright ? place_upright() : place_across(), room.bottom());
    }

    void glide(Easing& easing);
    void draw(const Canvas& canvas) const;

    Plan plan;

private:
    struct Columns {
        Box left;
        Box middle;
        Box right;
    };

    Columns columns_of(const Spacing& spacing) const;

    // These return the y below all cards.
    double place_across();
    double place_upright();

    const Script& script_;
    Wing left_;
    Wing right_;
    std::optional<Middle> middle_;
    std::vector<PlacedBoard> boards_;
};

// A wing without cards gives its width to the brokers.
Arrangement::Columns Arrangement::columns_of(const Spacing& spacing) const {
    const Box area = plan.room.adjusted(22, 9, -22, -13);
    const auto width_of = [&](const Wing& wing) {
        return wing.empty() ? 0 : wing.has_trays() ? spacing.wing_with_trays : spacing.wing;
    };
    // The room for cut links is kept free between replicas, so that a cut moves nothing.
    const bool may_have_links =
        plan.links_width > 0 || (script_.has_one_log_each() && spacing.cost == 0);
    const double left_gap =
        std::max(left_.empty() ? 0 : spacing.gap, left_.gap_min()) + (may_have_links ? 40 : 0);
    const double right_gap = right_.empty() ? 0 : std::max(spacing.gap, right_.gap_min());
    const double rest = area.width - width_of(left_) - left_gap - right_gap - width_of(right_);
    const double width = std::floor(std::min(rest, area.width * spacing.middle_share_max));
    const Box left{std::round(area.x + (rest - width) / 2), area.y, width_of(left_), area.height};
    const Box middle{left.right() + left_gap, area.y, width, area.height};
    return {left, middle, {middle.right() + right_gap, area.y, width_of(right_), area.height}};
}

double Arrangement::place_across() {
    if (has_cut_between_brokers(script_.model)) plan.links_width = 60;
    Columns best;
    double least_cost = 1e9;
    for (const Spacing& spacing : spacings) {
        const Columns columns = columns_of(spacing);
        if (columns.middle.width < 320 || spacing.cost >= least_cost) continue;
        Middle middle(script_, columns.middle.size());
        const double cost = spacing.cost + middle.cost() + left_.fit(columns.left.size()) +
                            right_.fit(columns.right.size());
        if (cost >= least_cost) continue;
        middle_ = std::move(middle);
        best = columns;
        least_cost = cost;
    }
    if (!middle_) return place_upright();
    left_.fit(best.left.size());
    right_.fit(best.right.size());
    const double brokers_end = middle_->place(plan, boards_, best.middle);
    const double left_end = left_.place(plan, boards_, best.left);
    return std::max({brokers_end, left_end, right_.place(plan, boards_, best.right)}) + 4;
}

// Wires run down in the gutters at both sides.
double Arrangement::place_upright() {
    plan.is_upright = true;
    plan.links_width = 0;
    const double gutter = script_.model.cuts.empty() ? 24 : 36;
    const double width = std::floor(std::min(plan.room.width - 2 * gutter, 720.0));
    Box next{std::round(plan.room.center().x - width / 2), plan.room.y + 10, width, 0};
    for (Wing* wing : {&left_, &right_})
        wing->fit_upright(width);
    middle_.emplace(script_,
                    Size{width, std::max(420.0, 150.0 * double(script_.model.brokers.size()))});
    next.y = left_.place(plan, boards_, next) + 10;
    next.y = middle_->place(plan, boards_, next) + 16;
    return right_.place(plan, boards_, next) + 10;
}

// In a room of another size, everything is in place at once.
void Arrangement::glide(Easing& easing) {
    const std::string prefix = fmt::format("story/{}/{}/", int(plan.room.width), int(plan.room.y));
    const auto ease = [&](const std::string& name, double& value) {
        value = easing.of(prefix + name, value);
    };
    const auto move = [&](const std::string& name, Box& box) {
        ease(name + "/x", box.x);
        ease(name + "/y", box.y);
    };
    const auto reshape = [&](const std::string& name, Box& box) {
        move(name, box);
        ease(name + "/width", box.width);
        ease(name + "/height", box.height);
    };
    for (ProducerPlan& card : plan.producers)
        move(card.producer->node.name, card.box);
    for (GroupPlan& frame : plan.groups) {
        if (!frame.group->name.empty()) move("group/" + frame.group->name, frame.box);
        for (ConsumerPlan& card : frame.consumers)
            move(card.consumer->node.name, card.box);
    }
    for (PlacedBoard& board : boards_)
        move("board/" + board.board->id, board.box);
    for (BrokerPlan& card : plan.brokers) {
        reshape(card.broker->node.name, card.box);
        for (RowPlan& row : card.rows) {
            const std::string name = card.broker->node.name + "/" + row.partition->name.text();
            reshape(name, row.box);
            reshape(name + "/strip", row.strip);
            move(name + "/flags", row.flag_line);
            ease(name + "/tile", row.tile_width);
            ease(name + "/pitch", row.pitch);
            plan.copy_lane = std::max(plan.copy_lane, row.place_near(row.log->end).center().x);
        }
    }
}

void Arrangement::draw(const Canvas& canvas) const {
    const std::size_t first_control = canvas.surface.controls.size();
    left_.draw(canvas);
    middle_->draw(canvas);
    right_.draw(canvas);
    draw_quorum(canvas);
    draw_wires(canvas);
    for (const PlacedBoard& board : boards_)
        draw_board(canvas, board);
    draw_links(canvas, first_control);
    draw_wire_captions(canvas, first_control);
    draw_flights(canvas);
}

}  // namespace

bool can_show(const StageModel& model, const StageView& view) {
    if (view.tools != Tools::none || model.brokers.empty()) return false;
    if (view.layer == Layer::protocol && model.details.empty()) return false;
    std::size_t logs = 0;
    for (const StageBroker& broker : model.brokers)
        logs += broker.logs.size();
    std::size_t consumers = 0;
    for (const StageGroup& group : model.groups)
        consumers += std::max<std::size_t>(group.consumers.size(), 1);
    const std::size_t brokers = model.brokers.size();
    return brokers <= 4 && logs <= std::max<std::size_t>(3 * brokers, 6) &&
           model.producers.size() <= 5 && consumers <= 5;
}

double lay_out(Surface& surface,
               Box room,
               const StageModel& model,
               StageView& view,
               const StageActions& actions) {
    const Script script{model, view, surface.tr};
    Arrangement arrangement(script, room);
    arrangement.glide(surface.easing);
    arrangement.draw(Canvas(surface, arrangement.plan, model, view, actions));
    return arrangement.plan.bottom;
}

}  // namespace glasslog::gui::staging::story
