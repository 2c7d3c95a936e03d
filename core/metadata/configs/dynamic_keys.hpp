#pragma once

// The dynamic configuration of brokers can have more keys than the table of broker settings.

#include "core/metadata/configs/configs.hpp"

#include <string_view>

namespace glasslog::metadata {

// Like find_broker_config(), but also finds the rates of replication throttles (KIP-73), and the
// definition of KEY for listener.name.LISTENER.KEY (KIP-226).
const ConfigDefinition* find_dynamic_broker_config(std::string_view name);

// True for a password, key or JAAS entry, also with the prefix of a listener or a mechanism.
bool is_secret_setting(std::string_view name);

}  // namespace glasslog::metadata
