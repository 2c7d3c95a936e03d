#pragma once

// The settings of server.properties that `glasslog storage` needs: node id, directories and
// controller quorum.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/ids.hpp"
#include "core/base/uuid.hpp"
#include "core/broker/config/config.hpp"
#include "core/metadata/image/releases.hpp"
#include "core/protocol/messages/quorum/control_records.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::cli {

struct StorageConfig {
    NodeId node{1};
    bool is_controller = true;           // by process.roles; true without that key
    std::vector<std::string> data;       // log.dirs in their order, without the metadata directory
    std::string metadata;                // metadata.log.dir, or the first of log.dirs
    bool has_configured_voters = false;  // controller.quorum.voters
    std::string controller_listener;     // the first of controller.listener.names; may be empty
    // The address of this controller, from advertised.listeners or listeners. "localhost" if the
    // host is empty.
    std::optional<protocol::VotersRecord::Endpoint> controller_endpoint = {};

    // Returns all directories, beginning with the metadata directory.
    std::vector<std::string> directories() const;
};

// Refuses a file that the node would refuse. where: its name, for errors.
Expected<StorageConfig, InputError> storage_config_from(const broker::Properties& properties,
                                                        const std::string& where);

// Parses "id@host:port:directory-id,…" of --initial-controllers. listener: the name of the
// endpoints.
Expected<protocol::VotersRecord, InputError> parse_initial_controllers(std::string_view text,
                                                                       const std::string& listener);

// Parses "group.version=1" of --feature; each name can be given once.
Expected<metadata::FeatureLevels, InputError> parse_features(
    const std::vector<std::string>& features);

}  // namespace glasslog::cli
