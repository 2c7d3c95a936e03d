#pragma once

// The stages of the generator, in their order. Each adds to what the earlier ones have drawn. Only
// this folder and its tests include this header.

#include "sim/fuzz/plan.hpp"
#include "sim/language/scenario.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace glasslog::sim::fuzz {

void draw_cluster(const Plan& plan, Dice& dice, Scenario& scenario);
void draw_server_settings(const Plan& plan, Dice& dice, Scenario& scenario);
void draw_topics(const Plan& plan, Dice& dice, Scenario& scenario);
void draw_loads(const Plan& plan, Dice& dice, Scenario& scenario);
void draw_security(const Plan& plan, Dice& dice, Scenario& scenario);
void draw_steps(const Plan& plan, Dice& dice, Scenario& scenario);
void draw_faults(const Plan& plan, Dice& dice, Scenario& scenario);
void draw_frozen_faults(const Plan& plan, Dice& dice, Scenario& scenario);

// Returns steps that do the same to the topic many times. Their times count from 0.
std::vector<Branch> draw_routine(const Plan& plan,
                                 Dice& dice,
                                 const Scenario& setup,
                                 const TopicSpec& topic);

// Returns a few steps and faults that only matter together, or nothing if none fit the features.
// Their times count from 0.
std::vector<Branch> draw_coincidence(const Plan& plan,
                                     Dice& dice,
                                     const Scenario& setup,
                                     const TopicSpec& topic);

// Returns the roles of the servers that hold the state which the step changes, each as often as it
// matters. The list can be empty.
std::vector<std::string> holders_of(const Scenario& scenario, const Step& step);

// --- what steps need to add to a running cluster

// Returns the first name that is free: "p1", "p2", ….
std::string unused_name(const Scenario& setup, std::string_view prefix);

TopicSpec draw_topic(const Plan& plan, Dice& dice, const Scenario& setup);

// Returns a producer or a consumer of the topic, or a further member of a group that reads it.
LoadSpec draw_added_load(const Plan& plan,
                         Dice& dice,
                         const Scenario& setup,
                         const std::string& topic);

LoadSpec draw_added_consumer(const Plan& plan,
                             Dice& dice,
                             const Scenario& setup,
                             const std::string& topic);

// Returns the load with other options. It still fits its topic and its group.
LoadSpec draw_again(const Plan& plan, Dice& dice, const Scenario& setup, LoadSpec load);

}  // namespace glasslog::sim::fuzz
