#pragma once

// The options that configure a node, for `glasslog broker` and `glasslog doctor`.

#include "core/broker/config.hpp"
#include "core/cli/options.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace glasslog::cli {

struct NodeFlags {
    std::string config_file;
    std::string data;
    std::string listen;
    std::string metrics;
    std::int64_t reactors = 0;            // 0: from the configuration file
    std::vector<std::string> properties;  // key=value
};

void add_node_flags(options::App& verb, NodeFlags& flags);

// Options override the configuration file, which overrides the defaults.
Expected<broker::Config, InputError> config_of(const NodeFlags& flags);

// Fails if the data directory has foreign files, or was formatted for a cluster that the
// configuration does not name.
Expected<void, InputError> check_node_directory(const broker::Config& config);

// One message for each setting that neither Kafka nor Glasslog has.
std::vector<std::string> unknown_setting_warnings(const broker::Config& config);

}  // namespace glasslog::cli
