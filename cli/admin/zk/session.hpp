#pragma once

// The session of one `glasslog zk` command: blocking requests, and the messages for their errors.

#include "cli/common/exit_code.hpp"
#include "core/os/os_node.hpp"
#include "core/os/security/tls_transport.hpp"
#include "core/os/termination_handler.hpp"
#include "core/zookeeper/client/client.hpp"

#include <optional>
#include <string>
#include <vector>

namespace glasslog::cli::zk {

struct ConnectionFlags {
    std::string servers = "127.0.0.1:2181";
    std::int64_t timeout_ms = 5000;
    std::vector<std::string> digests;
    bool has_tls = false;
    std::optional<std::string> key_store;
    std::optional<std::string> trust_store;
    std::string store_password;
};

// `what` is empty if the command was interrupted.
struct Failure {
    std::string what;
    std::string advice;
    ExitCode code = ExitCode::failed;
};

template <typename T>
using Result = Expected<T, Failure>;

Failure unusable_input(const InputError& error);

// Prints the failure of a command to standard error, and returns its exit code.
ExitCode report(const std::string& command, const Failure& failure);

// Why the server has rejected the request, and what to do.
Failure explain(const zookeeper::Request& request, zookeeper::Error error);

class Session {
public:
    explicit Session(const ConnectionFlags& flags);

    // Closes the session, so that its ephemeral znodes are deleted at once.
    ~Session();

    Result<void> connect(zookeeper::ClientListener listener = {});

    // Fails unless the reply is ok.
    Result<zookeeper::Reply> call(const zookeeper::Request& request);

    // Sends the requests in order, without waiting for each. Fails only if a reply is missing.
    Result<std::vector<zookeeper::Reply>> call_all(std::vector<zookeeper::Request> requests);

    // Keeps the session alive until `finished` returns true, or until Ctrl-C.
    Result<void> hold(UniqueFunction<bool()> finished);

    const zookeeper::Client& client() const { return *client_; }

    // True if the JAAS file has a login for ZooKeeper. Requires connect().
    bool has_login() const { return has_login_; }

    runtime::Random& random() { return node_.runtimes().front().random; }

private:
    Result<runtime::Runtime> runtime();
    Result<void> wait(UniqueFunction<bool()> finished);

    const ConnectionFlags& flags_;
    std::optional<os::TerminationBlocker> blocker_;  // At its end, Ctrl-C ends the process again.
    os::OsNode node_;
    std::optional<os::TlsContext> tls_context_;
    std::optional<os::TlsTransport> tls_;
    std::optional<zookeeper::Client> client_;
    std::optional<std::string> login_failure_;
    bool has_login_ = false;
    bool is_interrupted_ = false;
};

}  // namespace glasslog::cli::zk
