#pragma once

// Broker settings with which Kafka protects a cluster, and which Glasslog does not implement. They
// are rejected, because an operator would rely on them.

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace glasslog::metadata {

struct Protection {
    std::string_view key;
    std::string_view consequence;  // if the setting were ignored
    std::string_view alternative;
};

std::span<const Protection> unsupported_protections();

// The counts of max.connections.per.ip.overrides, by ip_address_text().
using ConnectionOverrides = std::map<std::string, std::int32_t>;

// Empty if an entry is not ADDRESS:COUNT.
std::optional<ConnectionOverrides> parse_connection_overrides(std::string_view value);

// An error message if the value enables such a protection, or has overrides that would not apply.
// The default value and an empty one are accepted.
std::optional<std::string> protection_complaint(const std::string& key, std::string_view value);

}  // namespace glasslog::metadata
