#pragma once

// Broker settings with which Kafka protects a cluster, and which Glasslog does not implement. They
// are rejected, because an operator would rely on them.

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

// An error message if the value enables such a protection, or a limit for the connections of one
// listener (listener.name.NAME.max.connections). The default value and an empty one are accepted.
std::optional<std::string> protection_complaint(const std::string& key, std::string_view value);

}  // namespace glasslog::metadata
