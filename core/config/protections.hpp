#pragma once

// Broker settings with which Kafka protects a cluster, and which Glasslog does not implement. They
// are rejected, because an operator would rely on them.

#include "core/config/setting.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace glasslog::config {

// The declaration of such a setting.
struct Protection {
    const char* key;
    Type type = Type::class_name;
    Text default_value = nullptr;
    Scope scope = Scope::read_only;
    const char* consequence;  // if the setting were ignored
    const char* alternative;
};

std::span<const Protection> unsupported_protections();

// Returns the protection with this key, also with the prefix of a listener, or null.
const Protection* find_protection(std::string_view key);

// The counts of max.connections.per.ip.overrides, by ip_address_text().
using ConnectionOverrides = std::map<std::string, std::int32_t>;

// Empty if an entry is not ADDRESS:COUNT.
std::optional<ConnectionOverrides> parse_connection_overrides(std::string_view value);

// An error message if the value enables such a protection, or has overrides that would not apply.
// The default value and an empty one are accepted.
std::optional<std::string> protection_complaint(const std::string& key, std::string_view value);

// An error message if the value of `key` has a placeholder of config.providers (KIP-297). The
// placeholder itself would become the value, and so perhaps a secret that everybody can guess.
std::optional<std::string> placeholder_complaint(const std::map<std::string, std::string>& file,
                                                 const std::string& key);

// An error message for a broker setting that Kafka changes at run time, and Glasslog reads only
// from its file. An operator who closes a listener or disables a mechanism must not be led to rely
// on it.
std::optional<std::string> dynamic_complaint(std::string_view key);

}  // namespace glasslog::config
