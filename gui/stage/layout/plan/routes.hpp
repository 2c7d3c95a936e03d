#pragma once

// The ways between the boxes of a plan. Wires are drawn along them, and tiles fly along them.

#include "gui/stage/layout/plan/plan.hpp"

#include <optional>
#include <vector>

namespace glasslog::gui::staging {

// Curves of which each begins at the end of the one before it. There is at least one.
struct Route {
    std::vector<Curve> curves;

    // Returns the point after this part of the length.
    Point at(double part) const;

    Route reversed() const;

    // Continues the route to a point, leaving its present end sideways or downwards.
    void extend_to(Point point);
};

// Where the wires and links of a node attach.
struct Anchor {
    enum class Kind : std::uint8_t { producer, broker, voter, consumer };

    Kind kind = Kind::broker;
    const StageNode* node = nullptr;
    Box box;
    double y = 0;
};

// Lists the nodes that have a place on the stage.
std::vector<Anchor> anchors_of(const Plan& plan);

// Returns null for a node without a place.
const Anchor* find_anchor(const std::vector<Anchor>& anchors, NodeId node);

// Returns the way from a producer or a consumer to a log.
Route route_to_log(const Plan& plan,
                   const Anchor& client,
                   const BrokerPlan& card,
                   const RowPlan& row);

// Returns the way between two nodes. It passes no card.
Route route_between(const Plan& plan, const Anchor& from, const Anchor& to);

}  // namespace glasslog::gui::staging
