#pragma once

// A value that somebody wrote keeps Kafka's meaning. Where nobody wrote one, a node chooses what
// loses no acknowledged record and admits no stranger, unless it has glasslog.defaults=kafka.

#include <map>
#include <string>

namespace glasslog::config {

// `file` is the node's server.properties.
bool has_safe_defaults(const std::map<std::string, std::string>& file);

}  // namespace glasslog::config
