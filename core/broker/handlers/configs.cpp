// DescribeConfigs and ListConfigResources, from the image of this reactor.

#include "core/broker/cluster/internal_replicas.hpp"
#include "core/broker/handlers/routes.hpp"
#include "core/broker/reactor.hpp"
#include "core/config/advice.hpp"
#include "core/config/defaults.hpp"
#include "core/config/settings/connections.hpp"
#include "core/config/settings/logs.hpp"
#include "core/config/settings/node.hpp"
#include "core/config/settings/security.hpp"
#include "core/config/values.hpp"
#include "core/metadata/configs/redundancy.hpp"
#include "core/metadata/controller/topic_name.hpp"
#include "core/protocol/messages/configs/describe_configs.hpp"
#include "core/protocol/messages/configs/list_config_resources.hpp"

#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

namespace glasslog::broker {
namespace {

using metadata::ConfigEntry;
using protocol::ConfigResourceType;
using protocol::DescribeConfigsRequest;
using protocol::DescribeConfigsResponse;
using protocol::WireError;

// Groups and client metrics need not exist to be described, so the size of the cluster does not
// limit their part of a response.
constexpr std::size_t described_non_topics_max = 10'000;

struct Refusal {
    WireError error;
    std::string message;
};

using Entries = Expected<std::vector<ConfigEntry>, Refusal>;

Entries topic_entries(const metadata::ConfigLayers& layers, const std::string& name) {
    if (layers.image.find_topic(name) != nullptr) return metadata::describe_topic(layers, name);
    if (auto complaint = metadata::topic_name_complaint(name)) {
        return Unexpected{Refusal{WireError::invalid_topic_exception, std::move(*complaint)}};
    }
    return Unexpected{Refusal{WireError::unknown_topic_or_partition,
                              fmt::format("topic '{}' does not exist", name)}};
}

Entries broker_entries(const metadata::ConfigLayers& layers, const std::string& name) {
    if (name.empty()) return metadata::describe_default_broker(layers);
    // A resource has only one name: "01" is not broker 1.
    const bool is_this = name == std::to_string(layers.broker.value());
    if (is_this) return metadata::describe_broker(layers);
    return Unexpected{
        Refusal{WireError::invalid_request,
                fmt::format("Unexpected broker id, expected {} or empty string, but received {}",
                            layers.broker,
                            name)}};
}

// The log of a broker has one level, and no loggers with names.
Entries logger_entries(const metadata::ConfigLayers& layers, const std::string& name) {
    if (name == std::to_string(layers.broker.value())) return std::vector<ConfigEntry>();
    return Unexpected{Refusal{
        WireError::invalid_request,
        fmt::format("Unexpected broker id, expected {}, but received {}", layers.broker, name)}};
}

Entries missing_name(std::string_view kind) {
    return Unexpected{
        Refusal{WireError::invalid_request, fmt::format("the name of the {} is missing", kind)}};
}

Entries entries_of(const metadata::ConfigLayers& layers,
                   const DescribeConfigsRequest::Resource& resource) {
    switch (resource.resource_type) {
        case ConfigResourceType::topic:
            return topic_entries(layers, resource.resource_name);
        case ConfigResourceType::broker:
            return broker_entries(layers, resource.resource_name);
        case ConfigResourceType::group:
            if (resource.resource_name.empty()) return missing_name("group");
            return metadata::describe_group(layers, resource.resource_name);
        case ConfigResourceType::client_metrics:
            if (resource.resource_name.empty()) return missing_name("client metrics resource");
            return metadata::describe_client_metrics(layers, resource.resource_name);
        case ConfigResourceType::broker_logger:
            return logger_entries(layers, resource.resource_name);
        case ConfigResourceType::unknown:
            break;
    }
    return Unexpected{Refusal{WireError::invalid_request,
                              fmt::format("resource type {} cannot be described",
                                          static_cast<int>(resource.resource_type))}};
}

// The settings whose default differs from Kafka's, or whose value the start can lower.
Properties values_in_effect(const Reactor& reactor) {
    const Config& config = reactor.config();
    std::vector<std::string> listeners;
    for (const ListenerAddress& one : config.listeners)
        listeners.push_back(fmt::format("{}://{}", one.bind.name, one.bind.endpoint.text()));
    const auto text = [](auto value) { return fmt::format("{}", value); };
    Properties values{
        {settings::broker_id.key, text(config.node_id)},
        {settings::listeners.key, fmt::format("{}", fmt::join(listeners, ","))},
        {settings::log_dir.key, config.log_directory},
        {settings::max_connections.key, text(config.connection_count_max)},
        {settings::node_id.key, text(config.node_id)},
        {settings::queued_max_request_bytes.key, text(queued_request_bytes_max(config))},
        {settings::sasl_server_max_receive_size.key, text(config.security.login_bytes_max)}};
    for (const InternalTopic& topic : internal_topics) {
        const Redundancy redundancy = redundancy_of(topic, config.properties, reactor.image());
        values[topic.factor_key] = text(redundancy.replication_factor);
        if (topic.min_isr_key != nullptr) values[topic.min_isr_key] = text(redundancy.min_isr);
    }
    if (config::has_safe_defaults(config.properties)) {
        values[settings::default_replication_factor.key] =
            text(metadata::safe_replicas_on(std::ssize(reactor.image().brokers)));
    }
    for (const config::Definition* definition : config::listed(ConfigResourceType::broker)) {
        // Without a map, the names of protocols stand for themselves, as Kafka's default says.
        if (definition->key == settings::listener_security_protocol_map.key) continue;
        if (auto own = config::text_of(definition->own_default))
            values.emplace(definition->key, std::move(*own));
    }
    return values;
}

// An operator plans by the described values, so they must be the ones that this broker uses.
void show_values_in_effect(const Reactor& reactor, std::vector<ConfigEntry>& entries) {
    using protocol::ConfigSource;
    constexpr std::string_view lowered_keys[] = {settings::max_connections.key,
                                                 settings::queued_max_request_bytes.key,
                                                 settings::sasl_server_max_receive_size.key};
    const Properties values = values_in_effect(reactor);
    for (ConfigEntry& entry : entries) {
        const auto value = values.find(entry.name);
        if (value == values.end()) continue;
        const bool is_lowered = std::ranges::count(lowered_keys, entry.name) > 0 &&
                                (entry.source == ConfigSource::static_broker ||
                                 config::parse_integer(entry.value.value_or("")) >
                                     config::parse_integer(value->second));
        if (entry.source != ConfigSource::default_value && !is_lowered) continue;
        entry.value = value->second;
        if (!entry.synonyms.empty()) entry.synonyms.front().value = value->second;
    }
}

// The requested settings of a resource. An absent or empty list requests all.
class WantedKeys {
public:
    explicit WantedKeys(const DescribeConfigsRequest::Resource& resource) {
        if (resource.configuration_keys) keys_ = *resource.configuration_keys;
        std::ranges::sort(keys_);
    }

    bool contains(const std::string& name) const {
        return keys_.empty() || std::ranges::binary_search(keys_, name);
    }

private:
    std::vector<std::string> keys_;
};

DescribeConfigsResponse::Config describe(ConfigEntry&& entry,
                                         const DescribeConfigsRequest& request) {
    DescribeConfigsResponse::Config out;
    out.name = std::move(entry.name);
    out.value = std::move(entry.value);
    out.read_only = entry.is_read_only;
    out.config_source = entry.source;
    out.is_sensitive = entry.is_sensitive;
    out.config_type = entry.type;
    if (request.include_documentation && entry.definition != nullptr)
        out.documentation = config::documentation(*entry.definition);
    if (!request.include_synonyms) return out;
    for (metadata::ConfigSynonym& synonym : entry.synonyms) {
        out.synonyms.push_back({std::move(synonym.name), std::move(synonym.value), synonym.source});
    }
    return out;
}

void handle_describe_configs(Reactor& reactor, Call<DescribeConfigsRequest> call) {
    const metadata::ConfigLayers layers{reactor.image(),
                                        reactor.config().properties,
                                        reactor.config().node_id};
    DescribeConfigsResponse response;
    std::set<std::pair<ConfigResourceType, std::string_view>> answered;
    std::size_t non_topic_count = 0;
    for (const DescribeConfigsRequest::Resource& resource : call.body.resources) {
        // Describe each resource only once: 5 bytes of a request cause 60 KB of the response.
        if (!answered.insert({resource.resource_type, resource.resource_name}).second) continue;
        DescribeConfigsResponse::Resource& out = response.results.emplace_back();
        out.resource_type = resource.resource_type;
        out.resource_name = resource.resource_name;
        if (resource.resource_type != ConfigResourceType::topic &&
            ++non_topic_count > described_non_topics_max) {
            out.error_code = WireError::invalid_request;
            out.error_message = "too many resources; split the request";
            continue;
        }
        Entries entries = entries_of(layers, resource);
        if (!entries) {
            out.error_code = entries.error().error;
            out.error_message = std::move(entries.error().message);
            continue;
        }
        if (resource.resource_type == ConfigResourceType::broker)
            show_values_in_effect(reactor, *entries);
        const WantedKeys wanted(resource);
        for (ConfigEntry& entry : *entries) {
            if (!wanted.contains(entry.name)) continue;
            out.configs.push_back(describe(std::move(entry), call.body));
        }
    }
    call.answer(response);
}

// All topics and brokers, and the groups and client metrics that have settings. Empty for an
// unknown type.
std::optional<std::vector<std::string>> resource_names(const metadata::Image& image,
                                                       ConfigResourceType type) {
    std::vector<std::string> names;
    switch (type) {
        case ConfigResourceType::topic:
            image.topics.for_each(
                [&](const std::string& name, const auto&) { names.push_back(name); });
            return names;
        case ConfigResourceType::broker:
        case ConfigResourceType::broker_logger:
            image.brokers.for_each(
                [&](NodeId id, const auto&) { names.push_back(std::to_string(id.value())); });
            return names;
        case ConfigResourceType::group:
        case ConfigResourceType::client_metrics:
            image.configs.for_each([&](const metadata::ConfigResource& resource, const auto&) {
                if (resource.type == type) names.push_back(resource.name);
            });
            return names;
        case ConfigResourceType::unknown:
            break;
    }
    return std::nullopt;
}

std::set<ConfigResourceType> listed_types(const Call<protocol::ListConfigResourcesRequest>& call) {
    if (call.version == protocol::Version(0)) return {ConfigResourceType::client_metrics};
    const auto& types = call.body.resource_types;
    if (!types.empty()) return {types.begin(), types.end()};
    return {ConfigResourceType::topic,
            ConfigResourceType::broker,
            ConfigResourceType::broker_logger,
            ConfigResourceType::client_metrics,
            ConfigResourceType::group};
}

void handle_list_config_resources(Reactor& reactor,
                                  Call<protocol::ListConfigResourcesRequest> call) {
    protocol::ListConfigResourcesResponse response;
    for (const ConfigResourceType type : listed_types(call)) {
        auto names = resource_names(reactor.image(), type);
        if (!names) {
            response.error_code = WireError::unsupported_version;
            response.config_resources.clear();
            break;
        }
        for (std::string& name : *names)
            response.config_resources.push_back({std::move(name), type});
    }
    call.answer(response);
}

}  // namespace

Routes configs_routes() {
    return routes_to<handle_describe_configs, handle_list_config_resources>;
}

}  // namespace glasslog::broker
