#pragma once

// Checks of values that a type and bounds cannot express. Each is a config::Check: it returns an
// error message for an invalid value.

#include <optional>
#include <string>
#include <string_view>

namespace glasslog::config {

// Accepts any number but 0, for a time that is infinite if it is negative.
std::optional<std::string> zero_complaint(std::string_view key, std::string_view value);

// Accepts "*" or a list of PARTITION:BROKER.
std::optional<std::string> throttled_replicas_complaint(std::string_view key,
                                                        std::string_view value);

// Accepts a list of SELECTOR=PATTERN (KIP-714).
std::optional<std::string> client_match_complaint(std::string_view key, std::string_view value);

// Accepts earliest, latest, or what parse_reset_duration() accepts.
std::optional<std::string> offset_reset_complaint(std::string_view key, std::string_view value);

}  // namespace glasslog::config
