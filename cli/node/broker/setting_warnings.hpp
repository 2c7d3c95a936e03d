#pragma once

// Warnings about settings that a node accepts, but does not apply.

#include "core/broker/config/config.hpp"
#include "core/metadata/driver/publisher.hpp"

#include <string>
#include <vector>

namespace glasslog::cli {

// Returns the warnings about the configuration file and the options.
std::vector<std::string> static_setting_warnings(const broker::Config& config);

// Logs a warning for such settings in the metadata, once for each name.
metadata::MetadataFeed dynamic_setting_watch(runtime::Trace& sink);

}  // namespace glasslog::cli
