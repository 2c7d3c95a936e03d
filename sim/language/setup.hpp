#pragma once

// How steps change the set-up of a scenario: its brokers, topics, loads and settings. The parser
// and the run use the same rules. See docs/reference/scenario-workshop.md.

#include "core/base/internal_topics.hpp"
#include "core/base/text/wording.hpp"
#include "sim/language/scenario.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::sim {

// Says why the step does not fit the set-up, for example because it names a removed broker.
std::optional<Wording> setup_conflict(const Scenario& setup, const Step& step);

// Applies a step that has no conflict.
void change_setup(Scenario& setup, const Step& step);

// Applies only what the step adds: a broker, topic or load, partitions or replicas.
void extend_setup(Scenario& setup, const Step& step);

// Returns the set-up with everything that the blocks and branches of the scenario add.
Scenario with_additions(const Scenario& scenario);

// True if a node or a topic has or had this name, or if the simulator reserves it.
bool is_name_used(const Scenario& setup, const std::string& name);

// The words that stand for a node in a step, such as "controller".
const std::vector<std::string>& role_words();

// These return null for an unknown name.
const TopicSpec* find_topic(const Scenario& setup, const std::string& name);
const LoadSpec* find_load(const Scenario& setup, const std::string& name);

// True if the load waits for a `restart` step.
bool starts_later(const LoadSpec& load);

// Returns the group of a member or a worker, and an empty name for other loads.
std::string group_of_load(const LoadSpec& load);

// True for a member whose results come back to its topic, so that it never runs out of records.
bool feeds_itself(const Scenario& setup, const LoadSpec& load);

// Returns the loads that are removed by this step, or together with its topic or group.
std::vector<std::string> loads_removed_by(const Scenario& setup, const RemoveStep& step);

// Returns the brokers and controllers to which the step applies.
std::vector<std::string> servers_of(const Scenario& setup, const SetBrokerStep& step);

// True if the setting, such as node.id, determines how the simulator connects its servers. A `set`
// step cannot change it.
bool is_fixed_setting(const std::string& key);

// True if running brokers accept the setting of this step, so that they need no restart.
bool is_dynamic_setting(const SetBrokerStep& step, const std::string& key);

// Says why the brokers would refuse the session timeout of the load, if it is a member.
std::optional<Wording> session_conflict(const Scenario& setup, const LoadSpec& load);

}  // namespace glasslog::sim
