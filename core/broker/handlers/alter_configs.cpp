// IncrementalAlterConfigs and AlterConfigs: the broker first checks changes that depend on its own
// configuration, and forwards the rest to the controller. As in Kafka, clients send the changes of
// a broker to that broker.

#include "core/protocol/messages/configs/alter_configs.hpp"

#include "core/broker/disks/cordons.hpp"
#include "core/broker/handlers/forward.hpp"
#include "core/broker/handlers/routes.hpp"
#include "core/broker/reactor.hpp"
#include "core/config/protections.hpp"
#include "core/config/settings/connections.hpp"
#include "core/config/settings/replication.hpp"
#include "core/config/values.hpp"
#include "core/metadata/configs/configs.hpp"
#include "core/metadata/configs/thread_pools.hpp"
#include "core/protocol/messages/configs/incremental_alter_configs.hpp"

#include <fmt/format.h>

#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>

namespace glasslog::broker {
namespace {

using protocol::ConfigResourceType;
using protocol::WireError;
using ResourceKey = std::pair<ConfigResourceType, std::string>;

bool removes_setting(const auto& change) {
    if constexpr (requires { change.config_operation; }) {
        if (change.config_operation == protocol::ConfigOperation::remove) return true;
    }
    return !change.value;
}

// The result is only right for settings that are not lists.
metadata::ConfigValues values_after(const Reactor& reactor, const auto& resource) {
    metadata::ConfigValues values;
    if constexpr (requires { resource.configs[0].config_operation; })
        values = reactor.image().configs_of({resource.resource_type, resource.resource_name});
    for (const auto& change : resource.configs) {
        values.erase(change.name);
        if (!removes_setting(change)) values[change.name] = *change.value;
    }
    return values;
}

// The stores of a listener are read now, so that a wrong path or certificate changes nothing.
std::optional<std::string> tls_complaint_of(const Reactor& reactor, const auto& resource) {
    bool changes_tls = false;
    for (const auto& change : resource.configs) {
        const bool is_of_listener = change.name.starts_with(config::listener_prefix) &&
                                    change.name.find(".ssl.") != std::string::npos;
        if (!is_of_listener && !change.name.starts_with("ssl.")) continue;
        if (!removes_setting(change) && (!is_of_listener || resource.resource_name.empty())) {
            return fmt::format(
                "{:.200} can only be set for one broker, with the prefix listener.name.NAME.",
                change.name);
        }
        changes_tls = changes_tls || is_of_listener;
    }
    const auto& complaint = reactor.config().security.tls_complaint;
    return changes_tls && complaint ? complaint(values_after(reactor, resource)) : std::nullopt;
}

// The largest value stands for "no further limit", as in Kafka.
std::optional<std::string> connection_complaint(const Config& config,
                                                std::string_view key,
                                                std::string_view value) {
    const std::int64_t count = config::parse_integer(value).value_or(0);
    if (key != settings::max_connections.key || count <= config.connection_count_max ||
        count >= INT32_MAX)
        return std::nullopt;
    return fmt::format(
        "max.connections cannot exceed {} while the broker runs; raise it in server.properties, "
        "raise the limit of open files (ulimit -n) to twice as much, and restart",
        config.connection_count_max);
}

// As in the file, and as in Kafka, 0 is only valid together with a list of addresses.
bool admits_nobody(const metadata::ConfigLayers& layers, const auto& resource) {
    constexpr std::string_view overrides_key = settings::max_connections_per_ip_overrides.key;
    bool is_zero = false;
    std::optional<std::string> overrides;
    for (const auto& change : resource.configs) {
        std::string value = change.value.value_or("");
        if constexpr (requires { change.config_operation; }) {
            if (change.config_operation == protocol::ConfigOperation::remove) value.clear();
        }
        if (change.name == settings::max_connections_per_ip.key) is_zero = value == "0";
        if (change.name == overrides_key) overrides = value;
    }
    if (!is_zero) return false;
    if (overrides) return overrides->empty();
    return metadata::broker_value(layers, settings::max_connections_per_ip_overrides).empty();
}

// This names no path that its broker would have to check, so even a dead one can be cordoned.
bool only_cordons_broker(const auto& resource) {
    constexpr bool is_incremental = requires { resource.configs[0].config_operation; };
    return is_incremental && resource.configs.size() == 1 &&
           resource.configs[0].name == settings::cordoned_log_dirs.key &&
           (removes_setting(resource.configs[0]) || resource.configs[0].value == "*");
}

std::optional<std::string> complaint_of(const Reactor& reactor, const auto& resource) {
    if (resource.resource_type != ConfigResourceType::broker) return std::nullopt;
    const metadata::ConfigLayers layers{reactor.image(),
                                        reactor.config().properties,
                                        reactor.config().node_id};
    const bool is_this = resource.resource_name == std::to_string(layers.broker.value());
    if (!is_this && !resource.resource_name.empty() && !only_cordons_broker(resource)) {
        return fmt::format("Unexpected broker id, expected {}, but received {}",
                           layers.broker,
                           resource.resource_name);
    }
    std::set<std::string_view> names;
    for (const auto& change : resource.configs) {
        // The controller rejects a repeated name. Checking it each time could take minutes.
        if (!names.insert(change.name).second) return std::nullopt;
        if constexpr (requires { change.config_operation; }) {
            if (change.config_operation == protocol::ConfigOperation::remove) continue;
        }
        if (!change.value) continue;
        if (auto sentence = config::protection_complaint(change.name, *change.value))
            return sentence;
        if (auto sentence = config::dynamic_complaint(change.name)) return sentence;
        if (change.name == settings::cordoned_log_dirs.key) {
            if (auto sentence = cordon_complaint(reactor.config(), *change.value)) return sentence;
        }
        if (auto sentence = connection_complaint(reactor.config(), change.name, *change.value))
            return sentence;
        if (auto sentence = metadata::pool_complaint(layers, change.name, *change.value))
            return sentence;
    }
    if (admits_nobody(layers, resource))
        return "max.connections.per.ip=0 admits nobody; set max.connections.per.ip.overrides first";
    const metadata::ConfigResource changed{resource.resource_type, resource.resource_name};
    if (auto sentence =
            metadata::default_retention_complaint(layers, changed, values_after(reactor, resource)))
        return sentence;
    return tls_complaint_of(reactor, resource);
}

// A request with results from this broker and from the controller.
template <typename Body>
class SplitRequest {
public:
    using Response = typename Body::Response;
    using Resource = typename Body::Resource;
    using Answer = typename Response::Resource;

    SplitRequest(const Reactor& reactor, Body request) : whole_(std::move(request)) {
        std::map<ResourceKey, int> times;
        for (const Resource& resource : whole_.resources)
            ++times[key_of(resource)];
        for (const Resource& resource : whole_.resources) {
            // If a resource is listed twice, both entries go to the controller, which rejects them.
            if (times[key_of(resource)] > 1) continue;
            if (auto sentence = complaint_of(reactor, resource)) {
                answers_.emplace(
                    key_of(resource),
                    answer_to(resource, WireError::invalid_request, std::move(sentence)));
            }
        }
    }

    // The request for the controller. Empty if no resources are left.
    std::optional<Body> left() const {
        Body left;
        left.validate_only = whole_.validate_only;
        for (const Resource& resource : whole_.resources) {
            if (!answers_.contains(key_of(resource))) left.resources.push_back(resource);
        }
        const bool is_all_answered = left.resources.empty() && !whole_.resources.empty();
        return is_all_answered ? std::nullopt : std::optional(std::move(left));
    }

    // All results, in the order of the request.
    Response joined(Response decided) {
        for (Answer& answer : decided.responses) {
            ResourceKey key{answer.resource_type, answer.resource_name};
            answers_.emplace(std::move(key), std::move(answer));
        }
        decided.responses.clear();
        for (const Resource& resource : whole_.resources) {
            const auto at = answers_.find(key_of(resource));
            decided.responses.push_back(at != answers_.end()
                                            ? at->second
                                            : answer_to(resource,
                                                        WireError::unknown_server_error,
                                                        "the response of the controller does not "
                                                        "contain a result for this resource"));
        }
        return decided;
    }

private:
    static Answer answer_to(const Resource& resource,
                            WireError error,
                            std::optional<std::string> message) {
        return {.error_code = error,
                .error_message = std::move(message),
                .resource_type = resource.resource_type,
                .resource_name = resource.resource_name};
    }

    static ResourceKey key_of(const Resource& resource) {
        return {resource.resource_type, resource.resource_name};
    }

    Body whole_;
    std::map<ResourceKey, Answer> answers_;
};

template <typename Body>
void handle_alter_configs(Reactor& reactor, Call<Body> call) {
    SplitRequest<Body> split(reactor, std::move(call.body));
    auto left = split.left();
    if (!left) return call.answer(split.joined({}));
    const protocol::Version version = call.version;
    Requester requester = call.access.requester();
    ask_controller(reactor,
                   std::move(*left),
                   version,
                   std::move(requester),
                   [split = std::move(split),
                    call = std::move(call)](typename Body::Response decided) mutable {
                       call.answer(split.joined(std::move(decided)));
                   });
}

}  // namespace

Routes alter_configs_routes() {
    return routes_to<handle_alter_configs<protocol::IncrementalAlterConfigsRequest>,
                     handle_alter_configs<protocol::AlterConfigsRequest>>;
}

}  // namespace glasslog::broker
