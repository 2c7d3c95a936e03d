#pragma once

// What an operator reads about settings: their documentation, and warnings about keys that are
// misspelled, misplaced or without effect.

#include "core/config/catalogue.hpp"

namespace glasslog::config {

// Returns whole sentences on what the setting does in Glasslog. DescribeConfigs sends them.
std::string documentation(const Definition& definition);

// Returns the key that was probably meant in a topic or in server.properties, or "" if no other key
// is similar.
std::string nearest_key(Resource resource, const std::string& key);

// Returns true if a key of server.properties, with or without the prefix of a listener, changes
// what the node does.
bool has_effect(std::string_view key);

// Returns true if the setting can change while the cluster runs, and the change then applies.
bool applies_at_run_time(const Definition& definition);

// Returns a warning if a key that is given to a broker exists only for topics.
std::optional<std::string> topic_setting_warning(std::string_view key);

// Returns a warning if a running cluster stores this setting, but does not apply it.
std::optional<std::string> dynamic_setting_warning(Resource resource, std::string_view key);

}  // namespace glasslog::config
