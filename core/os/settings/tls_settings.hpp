#pragma once

// Kafka's settings ssl.*, of a node and of a client. A setting whose protection Glasslog lacks is
// rejected (decision 0023). All functions read key stores, which blocks.

#include "core/broker/config/config.hpp"
#include "core/os/security/tls_context.hpp"

#include <map>
#include <memory>

namespace glasslog::os {

// The names of the listeners at which this node connects to brokers and controllers.
std::vector<std::string> dialed_listeners(const broker::Config& config);

// The contexts of a node. Copies share them, and any thread can use them.
class NodeTls {
public:
    using Contexts = std::map<std::string, std::shared_ptr<RenewableTls>>;  // by listener

    // A setting with the prefix listener.name.NAME. replaces the one without. where: for errors.
    static Expected<NodeTls, InputError> read(const broker::Config& config,
                                              const std::string& where);

    // Returns why renew() would fail with these dynamic settings of this broker, or nothing if it
    // would succeed.
    std::optional<std::string> complaint(const metadata::ConfigValues& dynamic) const;

    // Reads all stores again, for new connections. On an error nothing changes.
    Expected<void, InputError> renew(const metadata::ConfigValues& dynamic) const;

    // Only listeners with TLS have an entry.
    const Contexts& listening() const { return listening_; }

    const Contexts& dialing() const { return dialing_; }

private:
    Expected<NodeTls, InputError> read_again(const metadata::ConfigValues& dynamic) const;

    std::shared_ptr<const broker::Config> config_;  // with the passwords of the stores
    Contexts listening_;
    Contexts dialing_;
};

// Makes the TLS context of a client from its settings. `where` names their file in errors.
Expected<TlsContext, InputError> read_client_tls(const broker::Properties& settings,
                                                 const std::string& where);

}  // namespace glasslog::os
