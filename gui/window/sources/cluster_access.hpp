#pragma once

// How the window reaches a running cluster, and what it advises when that fails.

#include "core/base/text/phrase.hpp"
#include "core/client/cluster.hpp"
#include "core/os/os_node.hpp"
#include "core/os/settings/dialing.hpp"
#include "gui/window/sources/cluster_lock.hpp"

#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

namespace glasslog::gui {

// The window only looks with the first client id, so those connections are never shown. The records
// that the user sends have the second one, and come from a client with the name `user_name`.
inline constexpr const char* watching_client_id = "glasslog-gui";
inline constexpr const char* sending_client_id = "glasslog-gui-producer";
inline constexpr const char* user_name = tr_later("you");

// The addresses that the user gave, with TLS and a login if they are needed. It also remembers
// every broker that was seen since, so that new connections do not depend on one of them. Copies
// share that list, also between threads.
class ClusterAccess {
public:
    // There must be at least one address.
    explicit ClusterAccess(std::vector<runtime::Endpoint> addresses, os::Dialing dialing = {})
        : given_(std::move(addresses)), dialing_(std::move(dialing)) {}

    void learn(const std::map<NodeId, runtime::Endpoint>& brokers) const;

    // The brokers that were running last come first.
    client::ClusterConfig config(const char* client_id = watching_client_id) const;

    const os::Dialing& dialing() const { return dialing_; }

    // Returns the given addresses, separated by commas.
    std::string text() const;

    ClusterLock lock;

private:
    struct Known {
        std::mutex mutex;
        std::vector<runtime::Endpoint> brokers;
    };

    std::vector<runtime::Endpoint> given_;
    os::Dialing dialing_;
    std::shared_ptr<Known> known_ = std::make_shared<Known>();
};

// `addresses` lists "host:port", or ":port" for this machine, with commas. `settings_file` is what
// --command-config names, or empty.
Expected<ClusterAccess, InputError> read_cluster_access(const std::string& addresses,
                                                        const std::string& settings_file = {});

// One reactor, whose connections use the TLS and the login of a ClusterAccess.
class ClientReactor {
public:
    explicit ClientReactor(const ClusterAccess& access)
        : node_({.reactors = 1, .worker_threads = 1}),
          transport_(node_.runtimes().front(), access.dialing()) {}

    os::OsNode& node() { return node_; }

    runtime::Runtime runtime() { return node_.runtimes().front().with(transport_); }

private:
    os::OsNode node_;
    os::DialingTransport transport_;
};

bool lacks_permission(const client::ClientError& error);

// Returns two sentences: the cause, and what to do.
Phrase cause_and_advice(const client::ClientError& error);

}  // namespace glasslog::gui
