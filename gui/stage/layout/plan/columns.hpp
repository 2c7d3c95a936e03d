#pragma once

// Plans the columns of the stage. Each function takes the largest style that fits into the height
// of its column, folds what does not fit even in the smallest, and returns the y below its boxes.

#include "gui/stage/layout/plan/plan.hpp"

namespace glasslog::gui::staging {

inline constexpr double ghost_height = 36;

// A ghost button of at least this height also has a picture and a hint.
inline constexpr double inviting_height = 120;

inline constexpr double fold_height = 28;

// Lists the brokers with the logs that the layer shows, without any boxes.
std::vector<BrokerPlan> list_brokers(const StageModel& model, Layer layer);

double plan_brokers(Plan& plan, const StageModel& model, const StageView& view, Box column);
double plan_producers(Plan& plan, const StageModel& model, const StageView& view, Box column);
double plan_groups(Plan& plan, const StageModel& model, const StageView& view, Box column);

// True if each group has one consumer and nothing can be added, so that groups need no frames.
bool has_plain_consumers(const StageModel& model, const StageView& view);

// Exchanges the places of the consumers of each group, so that their wires cross less.
void untangle_consumers(Plan& plan);

// A card, and the y at which its top would give it straight wires.
struct Wish {
    std::size_t index = 0;
    double top = 0;
    double height = 0;
};

// Grants the wishes as well as possible: cards that would overlap share their mean displacement.
void grant(std::vector<Wish>& wishes, Box column);

// Moves each client to the height of its logs, as far as the others and its column allow.
void align_clients(Plan& plan, Box producers, Box groups);

// Returns the y at which wires meet a log.
double port_of(const RowPlan& row, const Density& density);

// Returns the place of the tiles of a log.
Box strip_of(const RowPlan& row, const Density& density);

}  // namespace glasslog::gui::staging
