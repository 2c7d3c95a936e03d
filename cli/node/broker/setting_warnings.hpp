#pragma once

// Warnings about settings that a node accepts but does not apply, or that are weaker than its
// defaults.

#include "core/broker/config/config.hpp"
#include "core/metadata/driver/publisher.hpp"

#include <string>
#include <vector>

namespace glasslog::cli {

// Returns the warnings about the configuration file and the options. A temporary node deletes its
// data, so nothing is too weak for it.
std::vector<std::string> static_setting_warnings(const broker::Config& config, bool is_temporary);

// Logs a warning for such settings in the metadata, once for each name.
metadata::MetadataFeed dynamic_setting_watch(runtime::Trace& sink);

}  // namespace glasslog::cli
