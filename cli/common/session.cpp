#include "cli/common/session.hpp"

#include "cli/common/key_values.hpp"
#include "core/broker/config/config.hpp"
#include "core/protocol/codec/limits.hpp"
#include "core/protocol/group_type_error.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string_view>

namespace glasslog::cli {
namespace {

constexpr Duration long_request_timeout = Duration::seconds(60);
constexpr Duration probe_delay = Duration::seconds(1);

std::string group_advice(protocol::WireError code) {
    using protocol::WireError;
    static const std::map<WireError, std::string_view> hints{
        {WireError::group_id_not_found, "see all groups with: glasslog group list"},
        {WireError::non_empty_group,
         "stop its members first; see them with: glasslog group describe NAME"},
        {WireError::group_subscribed_to_topic, "stop the members that read this topic first"},
        {WireError::coordinator_not_available,
         "start the missing brokers; see: glasslog topic describe __consumer_offsets"},
        {WireError::inconsistent_group_protocol,
         "use the --assignor of the other members, or --share for a share group; see both with: "
         "glasslog group describe NAME"},
        {WireError::invalid_session_timeout,
         "use a --session-timeout between group.min.session.timeout.ms and "
         "group.max.session.timeout.ms of the brokers"},
        {WireError::fenced_instance_id, "give each process its own --instance-id"},
        {WireError::unreleased_instance_id,
         "give each process its own --instance-id; after a crash, wait for the session timeout"},
        {WireError::group_max_size_reached,
         "stop a member, or raise group.max.size or group.consumer.max.size of the brokers"}};
    const auto found = hints.find(code);
    return found == hints.end() ? std::string() : std::string(found->second);
}

std::string transaction_advice(const client::ClientError& error) {
    using protocol::WireError;
    if (error.code == WireError::coordinator_not_available && error.is_of_transaction)
        return "start the missing brokers; see: glasslog topic describe __transaction_state";
    static const std::map<WireError, std::string_view> hints{
        {WireError::transactional_id_not_found, "see all ids with: glasslog txn list"},
        {WireError::producer_fenced,
         "give each running process its own --transactional-id; 'glasslog txn abort' also fences"},
        {WireError::invalid_producer_epoch,
         "allow more time with --transaction-timeout MS, or use --transaction-records N"},
        {WireError::invalid_transaction_timeout,
         "use a --transaction-timeout of at most transaction.max.timeout.ms of the brokers"},
        {WireError::concurrent_transactions,
         "the last transaction waits for its markers; restart the nodes that are down"}};
    const auto found = hints.find(error.code);
    return found == hints.end() ? std::string() : std::string(found->second);
}

std::string connection_advice(const client::ClientError& error, const ClientFlags& flags) {
    const auto config = cluster_config(flags);
    if (!config || std::ranges::count(config->bootstrap, error.peer) == 0)
        return "restart that node if it is down, or correct its advertised.listeners";
    if (config->bootstrap.size() > 1)
        return "restart the brokers that are down, or correct the addresses in --bootstrap-server";
    return fmt::format(
        "is a broker running at {0}? restart it, or name another broker of the cluster with "
        "--bootstrap-server; if you have no cluster yet, run: glasslog broker --data DIR --listen "
        "{0}",
        flags.bootstrap);
}

std::string advice(const std::string& command,
                   const client::ClientError& error,
                   const ClientFlags& flags) {
    using protocol::WireError;
    if (std::string hint = security_advice(error, flags); !hint.empty()) return hint;
    if (error.code == WireError::leader_not_available) {
        return "start the replicas that are down; see the cause with: glasslog status";
    }
    if (error.cause == client::Cause::unreachable) return connection_advice(error, flags);
    if (error.code == WireError::throttling_quota_exceeded)
        return "see the quotas with: glasslog config describe --client ID";
    if (error.cause == client::Cause::timed_out) {
        if (command == "produce") {
            return "find the cause with glasslog status, or allow more time with "
                   "--delivery-timeout MS";
        }
        return "allow more time with --request-timeout MS";
    }
    if (error.code == WireError::unknown_topic_or_partition)
        return "see all topics with: glasslog topic list; the partitions of one with: glasslog "
               "topic "
               "describe NAME; create one with: glasslog topic create NAME";
    if (error.code == WireError::topic_already_exists)
        return "use --if-not-exists to accept an existing topic";
    if (error.code == WireError::invalid_replication_factor)
        return "each replica needs its own broker: use a lower --replication-factor, or start more "
               "brokers";
    if (error.code == WireError::not_controller) {
        return "the controllers have no leader: is a majority of them running? see: glasslog "
               "quorum describe";
    }
    if (error.code == WireError::group_id_not_found &&
        error.detail.find(protocol::wrong_group_type_mark("share")) != std::string::npos)
        return "a group of another kind has this name; choose another name, or delete it with: "
               "glasslog group delete NAME";
    const std::string hint = transaction_advice(error);
    return hint.empty() ? group_advice(error.code) : hint;
}

// Returns the keys that have no effect.
Expected<std::vector<std::string>, InputError> read_settings(CLI::App& command,
                                                             ClientFlags& flags,
                                                             ClientRoles roles) {
    const std::string& file = flags.properties_file;
    const std::string where = file.empty() ? "--command-property" : file;
    broker::Properties settings = TRY(parse_key_values(flags.properties, "--command-property"));
    if (!file.empty()) settings.merge(TRY(os::read_client_file(file)));
    flags.dialing = TRY(os::dialing_of(settings, where));
    std::erase_if(settings,
                  [&](const auto& one) { return os::is_used_by(flags.dialing, one.first); });
    return apply_client_settings(command, roles, std::move(settings));
}

}  // namespace

void add_client_flags(CLI::App& command, ClientFlags& flags, ClientRoles roles) {
    command
        .add_option("--bootstrap-server,-b HOST:PORT,...",
                    flags.bootstrap,
                    "One or more brokers of the cluster")
        ->capture_default_str();
    command
        .add_option("--request-timeout MS",
                    flags.timeout_ms,
                    "Time limit for each request, including retries, in milliseconds")
        ->capture_default_str()
        ->check(CLI::Range(1, 3'600'000));
    command.add_option("--client-id ID",
                       flags.client_id,
                       "Name of this client, for quotas and logs");
    command.add_option("--command-config FILE",
                       flags.properties_file,
                       "Kafka's client settings, such as those for TLS and SASL; an option "
                       "overrides them. See docs/reference/kafka-tools.md");
    command
        .add_option("--command-property KEY=VALUE",
                    flags.properties,
                    "One such setting; overrides the file, and can be repeated")
        ->one_value_each();
    command.on_parsed([&command, &flags, roles](const std::string& name) {
        const auto ignored = read_settings(command, flags, roles);
        if (!ignored) complain(name, ignored.error());
        if (ignored && !ignored->empty())
            fmt::print(stderr, "glasslog {}: warning: {}\n", name, os::no_effect_text(*ignored));
        return ignored.has_value();
    });
}

Expected<SessionConfig, InputError> cluster_config(const ClientFlags& flags) {
    SessionConfig config;
    config.dialing = flags.dialing;
    config.client_id = flags.client_id.value_or("glasslog-cli");
    if (config.client_id.size() > protocol::string_bytes_max) {
        return Unexpected{InputError{"--client-id",
                                     "too long",
                                     fmt::format("at most {} bytes", protocol::string_bytes_max),
                                     {}}};
    }
    config.request_timeout = Duration::milliseconds(flags.timeout_ms);
    std::string_view rest = flags.bootstrap;
    while (!rest.empty()) {
        const std::size_t comma = std::min(rest.find(','), rest.size());
        const std::string_view text = rest.substr(0, comma);
        const auto one = broker::parse_listener(text, "--bootstrap-server");
        if (!one || one->endpoint.port == 0) {
            return Unexpected{InputError{"--bootstrap-server",
                                         fmt::format("'{}' is not an address", text),
                                         "HOST:PORT",
                                         "for example 127.0.0.1:9092"}};
        }
        config.bootstrap.push_back(one->endpoint);
        if (config.bootstrap.back().host.empty()) config.bootstrap.back().host = "127.0.0.1";
        rest.remove_prefix(std::min(comma + 1, rest.size()));
    }
    if (!config.bootstrap.empty()) return config;
    return Unexpected{InputError{"--bootstrap-server", "empty", "HOST:PORT", {}}};
}

Session::Session(SessionConfig config)
    : node_(os::OsNodeConfig{.reactors = 1, .worker_threads = 1}),
      config_(std::move(config)),
      transport_(node_.runtimes().front(), config_.dialing) {
    if (config_.request_timeout < long_request_timeout) return;
    probe_timer_ =
        runtime().executor.at(runtime().clock.now() + probe_delay, [this] { explain_long_wait(); });
}

// Clients retry silently, and nobody waits for a minute to learn that no broker runs.
void Session::explain_long_wait() {
    client::ClusterConfig config = config_;
    config.request_timeout = Duration::milliseconds(ClientFlags().timeout_ms);
    probe_.emplace(runtime(), config).refresh([this](const auto& refreshed) {
        if (refreshed || refreshed.error().cause == client::Cause::closed) return;
        fmt::print(stderr,
                   "glasslog: {}\n  check the address, and whether it needs TLS or SASL; trying "
                   "again for up to {}\n",
                   refreshed.error().text(),
                   config_.request_timeout);
    });
}

Expected<void, client::ClientError> Session::request_topic(const std::string& topic) {
    client::ClusterConfig config = config_;
    config.allow_topic_creation = true;
    client::Cluster cluster(runtime(), config);
    cluster.watch(topic);
    const auto ask = [&]() -> Expected<void, client::ClientError> {
        TRY(wait<void>([&](auto done) { cluster.refresh(std::move(done)); }));
        const client::TopicView* const view = cluster.view().find_topic(topic);
        const auto error =
            view == nullptr ? protocol::WireError::unknown_topic_or_partition : view->error;
        if (error == protocol::WireError::none) return {};
        return Unexpected{client::refused(error, topic)};
    };
    const Instant deadline = runtime().clock.now() + config.request_timeout;
    for (;;) {
        auto found = ask();
        if (found || !is_retriable(found.error()) || runtime().clock.now() >= deadline ||
            !pause(config.retry_backoff))
            return found;
    }
}

bool Session::pause(Duration time) {
    bool is_over = false;
    const runtime::Runtime one = runtime();
    const runtime::Timer timer =
        one.executor.at(one.clock.now() + time, [&is_over] { is_over = true; });
    return node_.run_until([&is_over] { return is_over; });
}

void ThrottleNotice::check(std::string_view command, const client::Cluster& cluster) {
    if (is_printed_) return;
    for (const auto& [node, endpoint] : cluster.view().brokers()) {
        if (cluster.throttled_until(node) == Instant()) continue;
        fmt::print(stderr,
                   "glasslog {0}: node {1} throttles this client, which is over its quota; see: "
                   "glasslog config describe --client {2}, or --user NAME\n",
                   command,
                   node,
                   cluster.config().client_id);
        is_printed_ = true;
        return;
    }
}

std::string security_advice(const client::ClientError& error, const ClientFlags& flags) {
    if (error.code == protocol::WireError::sasl_authentication_failed)
        return "check the mechanism, the user and the password in the file of --command-config";
    if (protocol::name(error.code).ends_with("AUTHORIZATION_FAILED"))
        return "the broker logs the missing right; a user in super.users can grant it with: "
               "glasslog acl add";
    if (error.cause != client::Cause::unreachable) return {};
    if (!flags.dialing.tls && error.symptom == rpc::Symptom::tls)
        return "use --command-config FILE, with security.protocol=SSL or SASL_SSL; see "
               "docs/how-to/secure.md";
    if (error.symptom == rpc::Symptom::tls)
        return "compare the settings of --command-config with those of the listener; see "
               "docs/how-to/secure.md";
    const bool is_secure = flags.dialing.tls && flags.dialing.credentials;
    if (!is_secure && error.symptom == rpc::Symptom::closed_by_peer)
        return "the broker may have stopped; or its listener needs TLS or SASL: see "
               "docs/how-to/secure.md";
    return {};
}

ExitCode fail(const std::string& command,
              const client::ClientError& error,
              const ClientFlags& flags) {
    if (error.cause == client::Cause::closed) return ExitCode::interrupted;
    fmt::print(stderr, "glasslog {}: {}\n", command, error.text());
    const std::string hint = advice(command, error, flags);
    if (!hint.empty()) fmt::print(stderr, "  {}\n", hint);
    return ExitCode::failed;
}

}  // namespace glasslog::cli
