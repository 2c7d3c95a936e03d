#pragma once

// Everything that a node needs for TLS and logins, from its settings and their files.

#include "core/metadata/driver/publisher.hpp"
#include "core/os/settings/dialing.hpp"
#include "core/os/settings/tls_settings.hpp"

namespace glasslog::cli {

struct NodeSecurity {
    os::NodeTls tls;
    os::Dialing to_brokers;
    os::Dialing to_controllers;
};

// Completes config.security, and replaces the secrets in config.properties by "[hidden]". Blocks.
// where: for errors.
Expected<NodeSecurity, InputError> read_node_security(broker::Config& config,
                                                      const std::string& where);

// Implements --require-logins: rejects a listener that others can reach and use without a login,
// unless glasslog.anonymous.listeners names it.
Expected<void, InputError> check_requires_logins(const broker::Config& config,
                                                 const std::string& where);

// Reads the stores again when a dynamic setting of TLS is set for this node.
metadata::MetadataFeed certificate_watch(os::NodeTls tls, NodeId node, runtime::Trace& sink);

// Warns, once each, if the metadata has ACLs that this node ignores, or if other brokers would
// reject the SCRAM login of this one.
metadata::MetadataFeed security_warnings(const broker::Config& config,
                                         const NodeSecurity& security,
                                         runtime::Trace& sink);

}  // namespace glasslog::cli
