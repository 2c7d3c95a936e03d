#pragma once

// Which gestures a real cluster allows, and the reasons for the others.

#include "gui/stage/model/gesture.hpp"
#include "gui/window/sources/node_switches.hpp"

#include <map>
#include <optional>
#include <string>

namespace glasslog::gui {

// AddTopic takes the first of these that is free.
inline constexpr const char* live_topic_names[] = {
    "orders", "payments", "deliveries", "reviews", "refunds", "invoices", "alerts", "visits"};

// A card from which the user sends.
struct OwnProducer {
    std::string topic;
    Acks acks = Acks::all;
};

using OwnProducers = std::map<std::string, OwnProducer>;

// What a refusal depends on. With `is_temporary`, the window has started the cluster.
struct LiveFacts {
    const StageModel& model;
    const NodeSwitches& switches;
    const OwnProducers& producers;
    bool is_temporary = false;
    std::size_t unsettled_count = 0;
};

std::optional<Phrase> live_refusal(const Gesture& gesture, const LiveFacts& facts);

// Returns a question if the gesture changes the cluster for good. It must have no refusal.
std::optional<Phrase> live_question(const Gesture& gesture, const LiveFacts& facts);

// These return null if the model has no such thing.
const StageTopic* live_topic(const StageModel& model, const std::string& name);
const StageNode* live_server(const StageModel& model, const std::string& name);

int running_broker_count(const StageModel& model);

}  // namespace glasslog::gui
