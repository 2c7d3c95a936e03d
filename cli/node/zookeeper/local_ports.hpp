#pragma once

// A new standalone server listens only on this machine, because every client may change its znodes.

#include "core/zookeeper/server/config.hpp"

namespace glasslog::cli {

// Binds the client ports that have no address to 127.0.0.1, unless this is a container or the
// server has Kafka's defaults. A file in dataDir keeps that choice, so a server whose directory is
// older than this rule goes on serving its remote clients. Returns lines for the log.
Expected<std::vector<std::string>, IoError> keep_ports_local(zookeeper::Config& config);

}  // namespace glasslog::cli
