#include "gui/window/sources/cluster_access.hpp"

#include "core/base/text/parse.hpp"
#include "gui/model/text/language.hpp"
#include "gui/window/browser/formats.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::gui {
namespace {

using protocol::WireError;

constexpr std::size_t known_brokers_max = 200;

void add_missing(const std::vector<runtime::Endpoint>& more, std::vector<runtime::Endpoint>& all) {
    for (const runtime::Endpoint& endpoint : more) {
        if (std::ranges::count(all, endpoint) == 0) all.push_back(endpoint);
    }
}

Expected<runtime::Endpoint, InputError> parse_broker_address(std::string_view address) {
    const std::size_t colon = address.rfind(':');
    const auto port = colon == std::string_view::npos
                          ? std::nullopt
                          : parse_digits<std::uint16_t>(address.substr(colon + 1));
    if (port.value_or(0) == 0) {
        return Unexpected{InputError{"--attach",
                                     fmt::format("'{}' is not an address", address),
                                     "HOST:PORT of a broker",
                                     "for example 127.0.0.1:9092"}};
    }
    return runtime::Endpoint{
        .host = colon == 0 ? "127.0.0.1" : std::string(address.substr(0, colon)),
        .port = *port};
}

const char* advice_for_symptom(rpc::Symptom symptom) {
    if (symptom == rpc::Symptom::tls) {
        return tr_later(
            "%1. The file of --command-config must have the security.protocol of the listener, "
            "and its ssl.truststore.location the authority of the broker's certificate.");
    }
    if (symptom == rpc::Symptom::closed_by_peer) {
        return tr_later(
            "%1. Check that the broker runs. If it needs TLS or a login, start the window with "
            "--command-config FILE.");
    }
    return tr_later("%1. Check that the broker runs, and that its advertised address is right.");
}

const char* advice_for_refusal(WireError code) {
    switch (code) {
        case WireError::sasl_authentication_failed:
            return tr_later(
                "%1. Check the mechanism, the user and the password in the file of "
                "--command-config.");
        case WireError::message_too_large:
            return tr_later("%1. Send a smaller message.");
        case WireError::topic_already_exists:
            return tr_later("%1. Choose another name.");
        case WireError::invalid_topic_exception:
            return tr_later(
                "%1. A name has letters, digits, '.', '_' and '-'. Internal topics accept no "
                "messages.");
        case WireError::invalid_replication_factor:
            return tr_later("%1. Each replica needs its own broker: choose fewer replicas.");
        case WireError::invalid_config:
        case WireError::invalid_request:
        case WireError::invalid_record:
        case WireError::invalid_partitions:
        case WireError::policy_violation:
            return tr_later("%1. Correct the input, and try again.");
        case WireError::unknown_topic_or_partition:
        case WireError::unknown_topic_id:
            return tr_later("%1. The topic may have been deleted: choose another one.");
        case WireError::leader_not_available:
        case WireError::not_enough_replicas:
        case WireError::coordinator_not_available:
            return tr_later("%1. Start the brokers that are down.");
        case WireError::unknown_member_id:
        case WireError::non_empty_group:
            return tr_later("%1. The group has members: stop its consumers first.");
        default:
            return tr_later("%1. Try again; if the error stays, read the log of the broker.");
    }
}

const char* advice_for(const client::ClientError& error) {
    using client::Cause;
    if (error.cause == Cause::unreachable) return advice_for_symptom(error.symptom);
    if (error.cause == Cause::timed_out)
        return tr_later("%1. Check the brokers and the network; a change may still take effect.");
    if (error.cause == Cause::unsupported) return tr_later("%1. This needs a newer broker.");
    if (error.cause == Cause::too_large) return advice_for_refusal(WireError::message_too_large);
    if (!lacks_permission(error)) return advice_for_refusal(error.code);
    return tr_later(
        "%1. No ACL allows this to your user. An administrator of the cluster can grant it with: "
        "glasslog acl add");
}

}  // namespace

void ClusterAccess::learn(const std::map<NodeId, runtime::Endpoint>& brokers) const {
    std::vector<runtime::Endpoint> all;
    for (const auto& [id, endpoint] : brokers)
        all.push_back(endpoint);
    const std::lock_guard guard(known_->mutex);
    add_missing(known_->brokers, all);
    all.resize(std::min(all.size(), known_brokers_max));
    known_->brokers = std::move(all);
}

client::ClusterConfig ClusterAccess::config(const char* client_id) const {
    const std::lock_guard guard(known_->mutex);
    client::ClusterConfig config{.bootstrap = known_->brokers,
                                 .client_id = client_id,
                                 .request_timeout = Duration::seconds(5)};
    add_missing(given_, config.bootstrap);
    return config;
}

std::string ClusterAccess::text() const {
    std::vector<std::string> addresses;
    for (const runtime::Endpoint& endpoint : given_)
        addresses.push_back(endpoint.text());
    return join(addresses, ",");
}

Expected<ClusterAccess, InputError> read_cluster_access(const std::string& addresses,
                                                        const std::string& settings_file) {
    std::vector<std::string> parts = split(addresses, ',');
    if (parts.empty()) parts.push_back(addresses);
    std::vector<runtime::Endpoint> endpoints;
    for (const std::string& part : parts)
        endpoints.push_back(TRY(parse_broker_address(trim(part))));
    os::Dialing dialing;
    if (!settings_file.empty()) dialing = TRY(os::read_client_settings(settings_file));
    return ClusterAccess(std::move(endpoints), std::move(dialing));
}

bool lacks_permission(const client::ClientError& error) {
    return error.code == WireError::topic_authorization_failed ||
           error.code == WireError::group_authorization_failed ||
           error.code == WireError::cluster_authorization_failed;
}

Phrase cause_and_advice(const client::ClientError& error) {
    std::string cause = browser::line_of(error.text()).toStdString();
    if (cause.ends_with('.')) cause.pop_back();
    return phrase(advice_for(error), cause);
}

}  // namespace glasslog::gui
