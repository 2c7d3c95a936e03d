#pragma once

// What commands do with the znodes of a cluster in ZooKeeper mode. `session` is connected.

#include "cli/admin/zk/session.hpp"

namespace glasslog::cli::zk {

// Returns the addresses of the registered brokers, for --bootstrap-server. It prefers their
// listeners without TLS and SASL, and is empty if no broker is registered.
Result<std::string> find_brokers(Session& session);

// Stores the credential of a user of SCRAM, and notifies the brokers.
Result<void> store_credential(Session& session,
                              const runtime::Credentials& user,
                              std::int32_t iterations);

}  // namespace glasslog::cli::zk
