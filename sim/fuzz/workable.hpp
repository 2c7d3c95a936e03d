#pragma once

// The relations between settings that an operator must keep, such as a heartbeat well within its
// session. Without them a correct cluster refuses a topic or never settles, and the failure of such
// a run says nothing about the broker.

#include "sim/language/scenario.hpp"

#include <cstdint>
#include <string>

namespace glasslog::sim::fuzz {

// Returns the lower values with which the settings of the cluster keep their relations.
Settings corrections_for(const Scenario& setup);

// True if the session of a broker lasts until it has found the successor of a silent controller.
// Otherwise the successor fences all brokers, and the last member of an ISR can be one that is
// away.
bool outlasts_failover(const Scenario& setup);

// True if a leader that receives nothing is fenced before it removes its followers from the ISR.
bool outlasts_session(const Scenario& setup);

// True if the controller would let a topic with the settings `before` have those of `topic`.
bool is_accepted(const Scenario& setup, const TopicSpec& topic, const Settings& before = {});

// True if the present servers, topics and loads keep all relations.
bool is_workable(const Scenario& setup);

// True if the scenario is workable at its start, and after each of its branches.
bool stays_workable(const Scenario& scenario);

// Sets the key, or replaces its value.
void put(Settings& settings, const std::string& key, const std::string& value);

}  // namespace glasslog::sim::fuzz
