#include "gui/stage/layout/plan/routes.hpp"

#include "gui/stage/layout/plan/columns.hpp"

#include <algorithm>

namespace glasslog::gui::staging {
namespace {

constexpr double lane_distance = 16;  // from the cards of an upright stage

Curve straight(Point from, Point to) {
    const Line line{from, to};
    return {from, line.at(1.0 / 3), line.at(2.0 / 3), to};
}

double rough_length(const Curve& curve) {
    const Point middle = curve.at(0.5);
    return Line{curve.from, middle}.length() + Line{middle, curve.to}.length();
}

// Leaves sideways, runs up or down at `lane`, and arrives sideways, with round corners.
Route along_lane(Point from, Point to, double lane, double radius) {
    radius = std::min(radius, std::abs(to.y - from.y) / 2);
    const Point inwards(from.x > lane ? radius : -radius, 0);
    const Point onwards(0, to.y > from.y ? radius : -radius);
    const Point first(lane, from.y);
    const Point second(lane, to.y);
    const auto corner = [](Point at, Point in, Point out) {
        return Curve{at + in, at + in * 0.45, at + out * 0.45, at + out};
    };
    return {{straight(from, first + inwards),
             corner(first, inwards, onwards),
             straight(first + onwards, second - onwards),
             corner(second, onwards * -1, inwards),
             straight(second + inwards, to)}};
}

bool is_abreast(const Plan& plan, const Anchor& anchor) {
    return (anchor.kind == Anchor::Kind::producer && plan.has_producers_abreast) ||
           (anchor.kind == Anchor::Kind::consumer && plan.has_consumers_abreast);
}

Route straight_to_card(const Anchor& client, Box card) {
    const double x = client.box.center().x;
    if (client.box.y < card.y) return {{straight({x, client.box.bottom()}, {x, card.y - 2})}};
    return {{straight({x, client.box.y - 2}, {x, card.bottom()})}};
}

Point side_of(const Anchor& anchor, bool is_right) {
    return {is_right ? anchor.box.right() + 1 : anchor.box.x - 1, anchor.y};
}

// Joins two nodes of one column. A link that passes other cards lies further out than one between
// neighbours.
Route bracket_between(const Plan& plan, const Anchor& from, const Anchor& to) {
    const bool is_right = !plan.brokers.empty() && from.box.right() < plan.brokers.front().box.x;
    Point start = side_of(from, is_right);
    Point end = side_of(to, is_right);
    double width = 20;
    if (from.kind == Anchor::Kind::broker && to.kind == Anchor::Kind::broker) {
        const bool is_downwards = from.box.y < to.box.y;
        const Box upper = is_downwards ? from.box : to.box;
        const Box lower = is_downwards ? to.box : from.box;
        const bool is_far = lower.y - upper.bottom() > 32;
        const double inset = is_far ? 28 : 16;
        (is_downwards ? start : end).y = upper.bottom() - std::min(inset, upper.height / 2);
        (is_downwards ? end : start).y = lower.y + std::min(inset, lower.height / 2);
        const double left = plan.producers.empty() ? 0 : plan.producers.front().box.right();
        if (is_far) width = plan.links_width > 0 ? 44 : std::clamp(upper.x - left - 30, 26.0, 42.0);
    }
    const double lane = is_right ? start.x + width : std::min(start.x, end.x) - width;
    return along_lane(start, end, lane, 14);
}

// Joins a card to a part of a broker where they are nearest, so that most wires are straight and
// each has its own port.
Route shortest_across(const Plan& plan, const Anchor& from, Box part) {
    const bool is_left = from.box.x < part.x;
    const double reach = std::max(from.box.height / 2 - 26, 0.0);
    const Point end(is_left ? part.x - 2 : part.right() + 2,
                    std::clamp(from.y, part.y, part.bottom()));
    const Point start(side_of(from, is_left).x,
                      std::clamp(end.y, from.box.center().y - reach, from.box.center().y + reach));
    if (!is_left || plan.links_width == 0) return {{Curve::across(start, end)}};
    const Point bend = end - Point(plan.links_width, 0);
    return {{Curve::across(start, bend), straight(bend, end)}};
}

double upright_lane(const Plan& plan, bool is_right) {
    const Box column = plan.brokers.empty() ? plan.room.grown(-24) : plan.brokers.front().box;
    const double distance = std::min(lane_distance, column.x - plan.room.x - 4);
    return is_right ? column.right() + distance : column.x - distance;
}

}  // namespace

Point Route::at(double part) const {
    double rest = 0;
    for (const Curve& curve : curves)
        rest += rough_length(curve) * part;
    for (const Curve& curve : curves) {
        const double length = rough_length(curve);
        if (rest < length) return curve.at(rest / length);
        rest -= length;
    }
    return curves.back().to;
}

Route Route::reversed() const {
    Route back;
    for (auto curve = curves.rbegin(); curve != curves.rend(); ++curve)
        back.curves.push_back({curve->to, curve->to_handle, curve->from_handle, curve->from});
    return back;
}

void Route::extend_to(Point point) {
    const Curve last = curves.back();
    const bool is_vertical = std::abs(last.to.x - last.to_handle.x) < 0.01;
    curves.push_back(is_vertical ? Curve::down(last.to, point) : Curve::across(last.to, point));
}

std::vector<Anchor> anchors_of(const Plan& plan) {
    std::vector<Anchor> anchors;
    for (const ProducerPlan& card : plan.producers)
        anchors.push_back(
            {Anchor::Kind::producer, &card.producer->node, card.box, card.box.y + card.port});
    for (const BrokerPlan& card : plan.brokers) {
        anchors.push_back({Anchor::Kind::broker,
                           &card.broker->node,
                           card.box,
                           card.box.y + plan.density.header / 2});
    }
    const QuorumPlan& quorum = plan.quorum;
    for (std::size_t i = 0; i < quorum.voters.size(); ++i) {
        const VoterPlan& card = quorum.voters[i];
        const double part = double(i + 1) / double(quorum.voters.size() + 1);
        const double y =
            quorum.is_detailed ? card.box.center().y : quorum.box.y + quorum.box.height * part;
        anchors.push_back({Anchor::Kind::voter, &card.voter->node, quorum.box, y});
    }
    for (const GroupPlan& frame : plan.groups) {
        for (const ConsumerPlan& card : frame.consumers)
            anchors.push_back(
                {Anchor::Kind::consumer, &card.consumer->node, card.box, card.box.center().y});
    }
    return anchors;
}

const Anchor* find_anchor(const std::vector<Anchor>& anchors, NodeId node) {
    for (const Anchor& anchor : anchors) {
        if (anchor.node->id == node) return &anchor;
    }
    return nullptr;
}

Route route_to_log(const Plan& plan,
                   const Anchor& client,
                   const BrokerPlan& card,
                   const RowPlan& row) {
    if (is_abreast(plan, client)) return straight_to_card(client, card.box);
    if (plan.density.style == RowStyle::story && !plan.is_upright) {
        const double reach =
            plan.brokers.size() > 1 ? 4 : row.strip.height * (card.rows.size() > 1 ? 0.4 : 0.8);
        return shortest_across(
            plan,
            client,
            Box::around({card.box.center().x, row.strip.center().y}, {card.box.width, 2 * reach}));
    }
    const bool is_right = client.kind == Anchor::Kind::consumer;
    // Thin rows are too many for a wire each, so their broker has one for all.
    const bool is_shared = plan.density.style == RowStyle::thin;
    const Box box = is_shared || plan.density.style == RowStyle::story ? card.box : row.box;
    const Point end(is_right ? box.right() + 2 : box.x - 2,
                    is_shared ? box.center().y : port_of(row, plan.density));
    if (plan.is_upright)
        return along_lane(side_of(client, is_right), end, upright_lane(plan, is_right), 7);
    return {{Curve::across(side_of(client, !is_right), end)}};
}

Route route_between(const Plan& plan, const Anchor& from, const Anchor& to) {
    if (is_abreast(plan, from) && to.kind == Anchor::Kind::broker)
        return straight_to_card(from, to.box);
    if (is_abreast(plan, to) && from.kind == Anchor::Kind::broker)
        return straight_to_card(to, from.box).reversed();
    if (plan.is_upright) {
        const bool is_right =
            from.kind == Anchor::Kind::consumer || to.kind == Anchor::Kind::consumer;
        return along_lane(side_of(from, is_right),
                          side_of(to, is_right),
                          upright_lane(plan, is_right),
                          7);
    }
    const bool is_rightwards = from.box.right() < to.box.x;
    if (!is_rightwards && to.box.right() >= from.box.x) return bracket_between(plan, from, to);
    if (plan.density.style == RowStyle::story) {
        const auto side = [](Box card) {
            return card.adjusted(0, card.height / 5, 0, -card.height / 5);
        };
        if (to.kind == Anchor::Kind::broker) return shortest_across(plan, from, side(to.box));
        if (from.kind == Anchor::Kind::broker)
            return shortest_across(plan, to, side(from.box)).reversed();
    }
    return {{Curve::across(side_of(from, is_rightwards), side_of(to, !is_rightwards))}};
}

}  // namespace glasslog::gui::staging
