#pragma once

// TLS and SASL of `glasslog zookeeper`, from ZooKeeper's keys: docs/how-to/run-zookeeper.md.

#include "core/os/security/sasl_server.hpp"
#include "core/os/security/tls_context.hpp"
#include "core/zookeeper/server/config.hpp"

#include <memory>
#include <optional>

namespace glasslog::cli {

struct ZooKeeperSecurity {
    std::optional<os::TlsContext> tls;     // if there is a secureClientPort
    std::unique_ptr<os::SaslServer> sasl;  // if the JAAS file has a section for the server
};

// Reads the stores and the JAAS file, and completes config.member.authentication, which then refers
// to the result. Rejects settings that ask for protection that Glasslog lacks. where: zoo.cfg.
Expected<ZooKeeperSecurity, InputError> load_security(zookeeper::Config& config,
                                                      const std::string& where);

}  // namespace glasslog::cli
