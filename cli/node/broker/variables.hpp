#pragma once

// Settings in variables of the environment, as the container images of Kafka take them.

#include <map>
#include <optional>
#include <string>

namespace glasslog::cli {

using Variables = std::map<std::string, std::string>;

// `glasslog container` sets this variable to 1 when it has reported on all others.
inline constexpr const char* container_mark = "GLASSLOG_CONTAINER";

Variables all_variables();

// Returns "num.partitions" for KAFKA_NUM_PARTITIONS and KAFKA_CFG_NUM_PARTITIONS, and nothing for a
// name with another prefix. One underscore stands for '.', two for '_' and three for '-'.
std::optional<std::string> key_of_variable(std::string_view name);

}  // namespace glasslog::cli
