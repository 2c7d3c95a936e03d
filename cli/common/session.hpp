#pragma once

// Shared by the commands that are Kafka clients: connection options, an event loop, error messages.

#include "cli/common/client_settings.hpp"
#include "cli/common/messages.hpp"
#include "cli/common/options.hpp"
#include "core/client/cluster.hpp"
#include "core/os/os_node.hpp"
#include "core/os/settings/dialing.hpp"

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace glasslog::cli {

namespace CLI = options;

struct ClientFlags {
    std::string bootstrap = "127.0.0.1:9092";
    std::int64_t timeout_ms = 5000;  // for one request, including its retries
    std::optional<std::string> client_id = {};
    std::string properties_file = {};
    std::vector<std::string> properties = {};  // KEY=VALUE; they override the file
    os::Dialing dialing = {};                  // from both, once the command line is parsed
};

struct SessionConfig : client::ClusterConfig {
    os::Dialing dialing;
};

// --bootstrap-server, --request-timeout, --client-id, --command-config and --command-property.
void add_client_flags(CLI::App& command, ClientFlags& flags, ClientRoles roles = {});

Expected<SessionConfig, InputError> cluster_config(const ClientFlags& flags);

// Runs client calls on the calling thread, with one reactor.
class Session {
public:
    explicit Session(SessionConfig config);

    runtime::Runtime runtime() { return node_.runtimes().front().with(transport_); }

    const client::ClusterConfig& config() const { return config_; }

    os::OsNode& node() { return node_; }

    // Calls `ask` with a completion callback, and runs until the callback is called.
    template <typename T, typename Ask>
    Expected<T, client::ClientError> wait(Ask ask) {
        std::optional<Expected<T, client::ClientError>> answer;
        ask([&answer](Expected<T, client::ClientError> given) {
            answer.emplace(std::move(given));
        });
        const bool is_answered = node_.run_until([&answer] { return answer.has_value(); });
        if (is_answered) return std::move(*answer);
        return Unexpected{
            client::ClientError{.cause = client::Cause::closed, .detail = "interrupted"}};
    }

    // Asks for the topic as Java's clients do, so that a broker with auto.create.topics.enable
    // creates it. Waits at most for the request timeout until it exists.
    Expected<void, client::ClientError> request_topic(const std::string& topic);

    // Returns false if interrupted.
    bool pause(Duration time);

private:
    void explain_long_wait();

    os::OsNode node_;
    SessionConfig config_;
    os::DialingTransport transport_;
    std::optional<client::Cluster> probe_;
    runtime::Timer probe_timer_;
};

// Prints one line to standard error when a broker has throttled the client for the first time.
class ThrottleNotice {
public:
    void check(std::string_view command, const client::Cluster& cluster);

private:
    bool is_printed_ = false;
};

// Returns what to do about an error of TLS, a login or a right; empty for any other error.
std::string security_advice(const client::ClientError& error, const ClientFlags& flags);

// Prints to standard error what failed, why, and what to do.
ExitCode fail(const std::string& command,
              const client::ClientError& error,
              const ClientFlags& flags);

}  // namespace glasslog::cli
