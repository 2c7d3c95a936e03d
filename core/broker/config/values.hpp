#pragma once

// Values that mean the same in several settings of a node.

#include <string>
#include <string_view>

namespace glasslog::broker {

// The name of a listener or of a security protocol as Kafka compares, stores and sends it: in upper
// case.
std::string normal_name(std::string_view text);

// Returns InputError::where for one setting: "FILE: KEY", or only the key if `file` is empty.
std::string place_of_key(const std::string& file, const std::string& key);

}  // namespace glasslog::broker
