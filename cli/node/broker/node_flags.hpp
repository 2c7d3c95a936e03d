#pragma once

// The options that configure a node, for `glasslog broker` and `glasslog doctor`.

#include "cli/common/options.hpp"
#include "core/broker/config/config.hpp"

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

    // Where the settings are, for errors.
    std::string where() const { return config_file.empty() ? "command line" : config_file; }
};

void add_node_flags(options::App& command, NodeFlags& flags);

// Options override the configuration file, which overrides the defaults. In ZooKeeper mode without
// an id, node_id is no_node: see broker_id.hpp.
Expected<broker::Config, InputError> config_of(const NodeFlags& flags);
Expected<broker::Config, InputError> config_of(broker::Properties properties,
                                               const std::string& where);

// True if the texts differ in at most three characters, apart from case and separators.
bool is_misspelling(std::string typed, std::string_view key);

// A misspelled protection is as absent as one that is not implemented, so it is rejected.
Expected<void, InputError> check_misspelled_protections(const broker::Properties& properties,
                                                        const std::string& where);

// Rejects settings that would let a node run as another node or cluster than the intended one: a
// line is missing or misspelled. where: the file name, for errors.
Expected<void, InputError> check_identity(const broker::Properties& properties,
                                          const std::string& where);

// One message for each setting that neither Kafka nor Glasslog has.
std::vector<std::string> unknown_setting_warnings(const broker::Config& config);

}  // namespace glasslog::cli
