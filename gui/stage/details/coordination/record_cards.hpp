#pragma once

// Producers and brokers as cards, which the pictures of KRaft and of ZooKeeper have in common.

#include "gui/stage/model/coordination.hpp"
#include "gui/stage/pace/facts/facts.hpp"

namespace glasslog::gui::pace {

// Returns an empty name for a node that is not on the stage.
std::string card_name(const Facts& facts, NodeId node);

// Returns the card with the role and the records of the broker's longest log.
NodeCard card_with_records(const StageModel& model, const StageBroker& broker);

// Adds the producers, with a link to each broker that leads a partition of their topics.
void add_producer_cards(const Facts& facts, const StageModel& model, Coordination& picture);

// Links each running node of the cards with each other one.
void link_peers(const Facts& facts, const std::vector<NodeCard>& cards, Coordination& picture);

}  // namespace glasslog::gui::pace
