// process.roles and the settings of the quorum.

#include "core/base/text/parse.hpp"
#include "core/broker/config/config.hpp"
#include "core/broker/config/values.hpp"
#include "core/config/settings/controllers.hpp"
#include "core/config/settings/node.hpp"

#include <algorithm>
#include <optional>

namespace glasslog::broker {

namespace {

InputError unusable(const std::string& where, const std::string& key, const std::string& value) {
    return {where, fmt::format("{}={} is not valid", key, value), {}, {}};
}

Expected<Roles, InputError> roles_from(const std::string& where, const std::string& text) {
    Roles roles{false, false};
    for (const std::string_view role : split_list(text, ',')) {
        bool& flag = role == "broker" ? roles.is_broker : roles.is_controller;
        const bool is_known = role == "broker" || role == "controller";
        if (!is_known || flag) {
            InputError error = unusable(where, settings::process_roles.key, text);
            error.expected = "broker, controller or broker,controller";
            return Unexpected{std::move(error)};
        }
        flag = true;
    }
    if (roles.is_broker || roles.is_controller) return roles;
    InputError error = unusable(where, settings::process_roles.key, text);
    error.expected = "broker, controller or broker,controller";
    error.hint = "remove the setting for a single node with both roles, or for ZooKeeper mode";
    return Unexpected{std::move(error)};
}

Expected<runtime::Endpoint, InputError> endpoint_from(const std::string& where,
                                                      std::string_view text) {
    const auto listener = TRY(parse_listener(text, where));
    if (listener.endpoint.port == 0 || listener.endpoint.host.empty()) {
        return Unexpected{
            InputError{where, fmt::format("'{}' is not an address", text), "HOST:PORT", {}}};
    }
    return listener.endpoint;
}

Expected<ConfiguredVoter, InputError> voter_from(const std::string& where, std::string_view text) {
    const std::size_t at = text.find('@');
    const std::int32_t id = parse_digits<std::int32_t>(text.substr(0, at)).value_or(-1);
    if (at == std::string_view::npos || id < 0) {
        return Unexpected{InputError{where,
                                     fmt::format("'{}' is not a voter", text),
                                     "ID@HOST:PORT",
                                     "for example 1@127.0.0.1:9093,2@127.0.0.1:9094"}};
    }
    auto endpoint = TRY(endpoint_from(where, text.substr(at + 1)));
    return ConfiguredVoter{NodeId(id), std::move(endpoint)};
}

Expected<void, InputError> read_voters(const std::string& where, Config& config) {
    if (const std::string* text = config.find(settings::controller_quorum_bootstrap_servers)) {
        const std::string key =
            place_of_key(where, settings::controller_quorum_bootstrap_servers.key);
        for (const std::string_view part : split_list(*text, ','))
            config.quorum.bootstrap_servers.push_back(TRY(endpoint_from(key, part)));
    }
    const std::string* text = config.find(settings::controller_quorum_voters);
    if (text == nullptr) return {};
    const std::string key = place_of_key(where, settings::controller_quorum_voters.key);
    for (const std::string_view part : split_list(*text, ',')) {
        const ConfiguredVoter voter = TRY(voter_from(key, part));
        const bool is_twice =
            std::ranges::any_of(config.quorum.voters,
                                [&](const ConfiguredVoter& one) { return one.id == voter.id; });
        if (is_twice) {
            return Unexpected{InputError{key, fmt::format("voter {} is listed twice", voter.id)}};
        }
        config.quorum.voters.push_back(voter);
    }
    const bool is_voter =
        std::ranges::any_of(config.quorum.voters,
                            [&](const ConfiguredVoter& one) { return one.id == config.node_id; });
    if (config.quorum.voters.empty() || is_voter == config.roles.is_controller) return {};
    return Unexpected{
        InputError{key,
                   config.roles.is_controller
                       ? fmt::format("controller {} is missing", config.node_id)
                       : fmt::format("node {} is not a controller (process.roles)", config.node_id),
                   {},
                   "controller.quorum.voters must list all controllers, and no other nodes"}};
}

void read_timing(Config& config) {
    raft::Timing& quorum = config.quorum.timing;
    quorum.election_timeout = config.get(settings::controller_quorum_election_timeout);
    quorum.fetch_timeout = config.get(settings::controller_quorum_fetch_timeout);
    quorum.request_timeout = config.get(settings::controller_quorum_request_timeout);
    quorum.retry_backoff = config.get(settings::controller_quorum_retry_backoff);
    quorum.election_backoff_max = config.get(settings::controller_quorum_election_backoff_max);
    quorum.fast_election_delay_max = config.get(settings::glasslog_quorum_fast_election);
    quorum.observer_session = config.get(settings::glasslog_quorum_observer_session);
    config.life.heartbeat_interval = config.get(settings::broker_heartbeat_interval);
    config.life.session_timeout = config.get(settings::broker_session_timeout);
    config.life.registration_timeout = config.get(settings::initial_broker_registration_timeout);
}

}  // namespace

Expected<void, InputError> read_quorum(const std::string& where, Config& config) {
    QuorumConfig& quorum = config.quorum;
    if (const std::string* text = config.find(settings::process_roles)) {
        config.roles = TRY(roles_from(where, *text));
    }
    if (const std::string* text = config.find(settings::controller_listener_names)) {
        const auto names = split_list(*text, ',');
        if (!names.empty()) quorum.listener_name = normal_name(names.front());
    }
    read_timing(config);
    return read_voters(where, config);
}

}  // namespace glasslog::broker
