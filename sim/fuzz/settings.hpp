#pragma once

// Draws the settings that a `set` step changes. Only this folder includes this header.

#include "sim/fuzz/plan.hpp"
#include "sim/language/scenario.hpp"

namespace glasslog::sim::fuzz {

// These return a few settings, or none. The cluster accepts them, and keeps their relations.
Settings draw_topic_change(const Plan& plan, Dice& dice, const Scenario& setup, TopicSpec topic);
SetBrokerStep draw_broker_change(const Plan& plan, Dice& dice, const Scenario& setup);

// Returns a setting of a group as key=value. The controller may refuse it.
std::string draw_group_setting(const Plan& plan, Dice& dice);

// True if the brokers begin with glasslog.durable.acks.
bool has_durable_acks(const Scenario& scenario);

}  // namespace glasslog::sim::fuzz
