// IncrementalAlterConfigs and AlterConfigs. Checks in the same order as Kafka.

#include "core/base/check.hpp"
#include "core/config/catalogue.hpp"
#include "core/config/defaults.hpp"
#include "core/config/settings/client_metrics.hpp"
#include "core/config/settings/replication.hpp"
#include "core/config/settings/topics.hpp"
#include "core/config/values.hpp"
#include "core/metadata/controller/controller.hpp"
#include "core/metadata/controller/refusal.hpp"
#include "core/metadata/image/features.hpp"
#include "core/protocol/codec/limits.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <iterator>
#include <set>
#include <string_view>
#include <utility>

namespace glasslog::metadata {

namespace {

using protocol::ConfigOperation;
using protocol::WireError;
using Resource = protocol::IncrementalAlterConfigsRequest::Resource;
using Change = protocol::IncrementalAlterConfigsRequest::Config;

// The eligible leader replicas (ELR) depend on min.insync.replicas, so a new value clears them. If
// the minimum fell from 3 to 2 with the ISR {A, B}, these two would commit records that an eligible
// C never gets, and C could be elected without them. The records are in the batch of the new value,
// so no leader sees it before the ELR is cleared. An empty name means all topics. The test
// `ANewMinInsyncReplicasClearsTheElr` checks it.
void clear_elr(const Image& image, const std::string& topic_name, std::vector<Record>& records) {
    std::vector<Record> changes;
    bool keeps_any = false;
    const auto add_changes = [&](const std::string& /*name*/, const TopicPtr& topic) {
        for (std::size_t at = 0; at < topic->partitions.size(); ++at) {
            const PartitionState& partition = topic->partitions[at];
            // A partition with an empty ISR is exempt. It commits nothing, and needs its ELR and
            // its last known leader to elect a leader again; that election applies the new minimum.
            // The test `APartitionWithoutLeaderKeepsItsElrUntilTheNextElection` checks it.
            keeps_any = keeps_any || partition.isr.empty();
            if (partition.isr.empty() || partition.eligible_leader_replicas.empty()) continue;
            protocol::PartitionChangeRecord change;
            change.topic_id = topic->id;
            change.partition_id = PartitionIndex(static_cast<std::int32_t>(at));
            change.eligible_leader_replicas.emplace();
            changes.emplace_back(std::move(change));
        }
    };
    if (topic_name.empty()) {
        image.topics.for_each(add_changes);
    } else if (const TopicPtr* topic = image.topics.find(topic_name)) {
        add_changes(topic_name, *topic);
    }
    if (!keeps_any) {
        records.emplace_back(protocol::ClearElrRecord{topic_name});
        return;
    }
    std::ranges::move(changes, std::back_inserter(records));
}

// Adds the words of `value` to the list, or removes them from it.
std::string changed_list(const std::string& present, const Change& change) {
    std::vector<std::string_view> words = config::words_of(present);
    const std::vector<std::string_view> changes = config::words_of(*change.value);
    if (change.config_operation == ConfigOperation::append) {
        words.insert(words.end(), changes.begin(), changes.end());
    } else {
        const std::set<std::string_view> away(changes.begin(), changes.end());
        std::erase_if(words, [&](std::string_view word) { return away.contains(word); });
    }
    std::erase(words, std::string_view());
    return fmt::format("{}", fmt::join(words, ","));
}

bool is_operation(ConfigOperation operation) {
    return operation >= ConfigOperation::set && operation <= ConfigOperation::subtract;
}

// Errors of the request that do not depend on the current configuration.
std::optional<Refusal> shape_refusal(const Resource& resource) {
    std::set<std::string> names;
    for (const Change& change : resource.configs) {
        if (!names.insert(change.name).second) {
            return Refusal{WireError::invalid_request,
                           fmt::format("duplicate configuration key {}", change.name)};
        }
        if (!change.value && change.config_operation != ConfigOperation::remove) {
            return Refusal{WireError::invalid_request,
                           fmt::format("null value not supported for {}; use DELETE to remove it",
                                       change.name)};
        }
    }
    return std::nullopt;
}

const std::string* find_value(const ConfigValues& values, const std::string& name) {
    const auto at = values.find(name);
    return at == values.end() ? nullptr : &at->second;
}

// Applies the operations for one resource to its values.
std::optional<Refusal> apply_changes(const Resource& resource, ConfigValues& values) {
    for (const Change& change : resource.configs) {
        if (!is_operation(change.config_operation)) {
            return Refusal{WireError::unknown_server_error,
                           fmt::format("unknown operation type {}",
                                       static_cast<int>(change.config_operation))};
        }
        const config::Definition* definition =
            config::find_alterable(resource.resource_type, change.name);
        if (change.config_operation == ConfigOperation::remove) {
            values.erase(change.name);
        } else if (change.config_operation == ConfigOperation::set) {
            values[change.name] = definition == nullptr
                                      ? *change.value
                                      : config::normal_form(*definition, *change.value);
        } else if (definition == nullptr || definition->type != ConfigType::list) {
            return Refusal{WireError::invalid_config,
                           fmt::format("cannot APPEND to or SUBTRACT from {}: its type is not list",
                                       change.name)};
        } else {
            const std::string* present = find_value(values, change.name);
            const std::string before =
                present != nullptr ? *present
                                   : config::text_of(definition->default_value).value_or("");
            std::string after = config::normal_form(*definition, changed_list(before, change));
            if (after.size() > protocol::string_bytes_max) {
                return Refusal{WireError::invalid_config,
                               fmt::format("the new value of {} has {} bytes, and the limit is {}",
                                           change.name,
                                           after.size(),
                                           protocol::string_bytes_max)};
            }
            values[change.name] = std::move(after);
        }
    }
    return std::nullopt;
}

std::optional<NodeId> parse_node(const std::string& name) {
    std::int32_t id = -1;
    std::from_chars(name.data(), name.data() + name.size(), id);
    // Rejects "02": broker 2 reads the configuration of the resource "2".
    if (id < 0 || std::to_string(id) != name) return std::nullopt;
    return NodeId(id);
}

// Each registered broker and controller can have its own values.
std::optional<Refusal> broker_name_refusal(const ConfigLayers& layers, const std::string& name) {
    if (name.empty()) return std::nullopt;
    const std::optional<NodeId> id = parse_node(name);
    if (!id) {
        return Refusal{WireError::invalid_request, fmt::format("invalid broker id '{}'", name)};
    }
    const bool is_known = layers.image.find_broker(*id) != nullptr ||
                          layers.image.controllers.contains(*id) || *id == layers.broker;
    if (is_known) return std::nullopt;
    return Refusal{WireError::broker_id_not_registered,
                   fmt::format("broker {} is not registered", *id)};
}

// Only checks that need neither the broker's file nor its hardware. The broker that forwarded the
// request has made the others (core/broker/handlers/alter_configs.cpp).
std::optional<Refusal> broker_key_refusal(const Resource& resource,
                                          const Change& change,
                                          config::Mode mode) {
    const auto refuse = [](std::string message) {
        return Refusal{WireError::invalid_request, std::move(message)};
    };
    if (change.config_operation != ConfigOperation::remove && config::is_secret(change.name)) {
        return refuse(fmt::format(
            "cannot update {} dynamically: the metadata log is not encrypted; keep secrets in "
            "server.properties",
            change.name));
    }
    // Like Kafka, accept unknown keys: they can belong to a plug-in.
    const config::Definition* definition =
        config::find(ConfigResourceType::broker, change.name, mode);
    if (definition == nullptr) return std::nullopt;
    const bool is_for_all = resource.resource_name.empty();
    if (definition->scope == config::Scope::read_only ||
        definition->scope == config::Scope::file_only) {
        return refuse(
            fmt::format("cannot update {} dynamically: it is read only when a broker starts; "
                        "change server.properties and restart the broker",
                        change.name));
    }
    if (definition->scope == config::Scope::per_broker && is_for_all) {
        return refuse(
            fmt::format("cannot update {} for all brokers: it can only be set for each broker",
                        change.name));
    }
    const bool removes = change.config_operation == ConfigOperation::remove;
    // The controller and all leaders must use one value. A leader with a lower one would commit
    // records while the controller keeps replicas eligible that lack them. After a removal, each
    // node would fall back on its own file. The test `AllNodesKeepOneMinInsyncReplicas` checks it.
    if (change.name == settings::min_insync_replicas.key && is_for_all == removes) {
        return refuse(
            "min.insync.replicas can only be set for the whole cluster, and cannot be removed");
    }
    return std::nullopt;
}

std::optional<Refusal> client_metrics_refusal(const std::string& name, std::string_view value) {
    const config::Definition* definition = config::find(ConfigResourceType::client_metrics, name);
    if (definition == nullptr) {
        return Refusal{WireError::invalid_request,
                       fmt::format("unknown client metrics setting {}", name)};
    }
    const bool is_match = name == settings::client_metrics_match.key;
    const auto sentence = config::complaint(*definition, value);
    if (!sentence) return std::nullopt;
    return Refusal{is_match ? WireError::invalid_config : WireError::invalid_request, *sentence};
}

// What happens to the settings that a request does not list.
enum class Unlisted : std::uint8_t { kept, removed };

// Decides the changes of one resource.
class Alteration {
public:
    Alteration(const ConfigLayers& layers, const Resource& resource, Unlisted unlisted)
        : layers_(layers),
          resource_(resource),
          before_(layers.image.configs_of({resource.resource_type, resource.resource_name})),
          after_(unlisted == Unlisted::kept ? before_ : ConfigValues()) {
        for (const Change& change : resource.configs)
            listed_.insert(change.name);
    }

    std::optional<Refusal> decide() {
        if (auto refusal = shape_refusal(resource_)) return refusal;
        switch (resource_.resource_type) {
            case ConfigResourceType::topic:
                return decide_topic();
            case ConfigResourceType::broker:
                return decide_broker();
            case ConfigResourceType::broker_logger:
                return Refusal{WireError::invalid_config, "unknown logger"};
            case ConfigResourceType::client_metrics:
                return decide_client_metrics();
            case ConfigResourceType::group:
                return decide_group();
            case ConfigResourceType::unknown:
                break;
        }
        return Refusal{
            WireError::invalid_request,
            fmt::format("unsupported resource type {}", static_cast<int>(resource_.resource_type))};
    }

    // Adds a record for each value that changes.
    void add_records(std::vector<Record>& records) const {
        const std::size_t count = records.size();
        add_changes(records);
        if (!layers_.image.features.contains(std::string(elr_version))) return;
        const auto is_min_isr = [](const Record& record) {
            const auto* config = std::get_if<protocol::ConfigRecord>(&record);
            return config != nullptr && config->name == settings::min_insync_replicas.key;
        };
        const auto first = records.begin() + static_cast<std::ptrdiff_t>(count);
        if (std::none_of(first, records.end(), is_min_isr)) return;
        const bool is_topic = resource_.resource_type == ConfigResourceType::topic;
        clear_elr(layers_.image, is_topic ? resource_.resource_name : std::string(), records);
    }

private:
    // A broker reads a key store or trust store again when its path is set, also to the same value.
    bool rereads_store(const std::string& name) const {
        return name.ends_with("store.location") && listed_.contains(name);
    }

    void add_changes(std::vector<Record>& records) const {
        for (const auto& [name, value] : before_) {
            if (!after_.contains(name)) add(records, name, std::nullopt);
        }
        for (const auto& [name, value] : after_) {
            const std::string* present = find_value(before_, name);
            if (present == nullptr || *present != value || rereads_store(name))
                add(records, name, value);
        }
    }

    std::optional<Refusal> decide_topic() {
        if (layers_.image.find_topic(resource_.resource_name) == nullptr) {
            return Refusal{WireError::unknown_topic_or_partition, "unknown topic"};
        }
        if (auto refusal = apply_changes(resource_, after_)) return refusal;
        auto sentence = topic_config_complaint(after_, config::mode_of(layers_.file));
        if (!sentence)
            sentence = tiering_complaint(layers_, {resource_.resource_name, before_, after_});
        if (sentence) return Refusal{WireError::invalid_config, std::move(*sentence)};
        return std::nullopt;
    }

    std::optional<Refusal> decide_broker() {
        if (auto refusal = broker_name_refusal(layers_, resource_.resource_name)) return refusal;
        const config::Mode mode = config::mode_of(layers_.file);
        for (const Change& change : resource_.configs) {
            if (auto refusal = broker_key_refusal(resource_, change, mode)) return refusal;
        }
        if (auto refusal = apply_changes(resource_, after_)) return refusal;
        for (const Change& change : resource_.configs) {
            const config::Definition* definition =
                config::find(ConfigResourceType::broker, change.name, mode);
            if (definition == nullptr)
                definition = config::find_alterable(ConfigResourceType::broker, change.name);
            const std::string* value = find_value(after_, change.name);
            if (definition == nullptr || value == nullptr) continue;
            if (auto sentence = config::complaint(config::in_mode(*definition, mode), *value))
                return Refusal{WireError::invalid_request, std::move(*sentence)};
        }
        // Omitting a setting removes it here. Each node would then use the value in its own file,
        // and a leader with a lower one would commit records that eligible replicas lack. The test
        // `AllNodesKeepOneMinInsyncReplicas` checks it.
        const bool drops_min_isr = before_.contains(settings::min_insync_replicas.key) &&
                                   !after_.contains(settings::min_insync_replicas.key);
        if (drops_min_isr && resource_.resource_name.empty()) {
            return Refusal{WireError::invalid_config,
                           "min.insync.replicas of the cluster cannot be removed; list it too"};
        }
        // Otherwise this 1 would pass for the one that the controller has stored by itself.
        if (listed_.contains(settings::min_insync_replicas.key) &&
            resource_.resource_name.empty() &&
            config::value_in(after_, settings::min_insync_replicas) == 1 &&
            finalized_level(layers_.image, elr_version) > 0 &&
            config::has_safe_defaults(layers_.file))
            after_[settings::glasslog_min_insync_replicas_written.key] = "true";
        return std::nullopt;
    }

    std::optional<Refusal> decide_group() {
        if (resource_.resource_name.empty()) {
            return Refusal{WireError::invalid_request, "the name of the group is missing"};
        }
        if (auto refusal = apply_changes(resource_, after_)) return refusal;
        if (auto sentence = group_config_complaint(layers_, after_)) {
            return Refusal{WireError::invalid_config, std::move(*sentence)};
        }
        return std::nullopt;
    }

    std::optional<Refusal> decide_client_metrics() {
        if (resource_.resource_name.empty()) {
            return Refusal{WireError::invalid_request, "the name of the subscription is missing"};
        }
        if (auto refusal = apply_changes(resource_, after_)) return refusal;
        for (const auto& [name, value] : after_) {
            if (auto refusal = client_metrics_refusal(name, value)) return refusal;
        }
        return std::nullopt;
    }

    void add(std::vector<Record>& records,
             const std::string& name,
             std::optional<std::string> value) const {
        CHECK(!value || value->size() <= protocol::string_bytes_max, "{} cannot be read", name);
        records.emplace_back(protocol::ConfigRecord{resource_.resource_type,
                                                    resource_.resource_name,
                                                    name,
                                                    std::move(value)});
    }

    ConfigLayers layers_;
    const Resource& resource_;
    const ConfigValues& before_;
    ConfigValues after_;
    std::set<std::string_view> listed_;  // the names in resource_
};

template <typename Answered>
Answered alter_resources(const ConfigLayers& layers,
                         const std::vector<Resource>& resources,
                         Unlisted unlisted,
                         std::vector<Record>& records) {
    std::map<std::pair<ConfigResourceType, std::string>, int> times;
    for (const Resource& resource : resources)
        ++times[{resource.resource_type, resource.resource_name}];

    Answered response;
    for (const Resource& resource : resources) {
        const int count = times[{resource.resource_type, resource.resource_name}];
        // A repeated resource is refused: each entry would be checked against the old values, and
        // their combination by nobody. It gets no Alteration, which would copy all its values a
        // million times.
        std::optional<Alteration> alteration;
        if (count == 1) alteration.emplace(layers, resource, unlisted);
        const std::optional<Refusal> refusal =
            alteration ? alteration->decide()
                       : Refusal{WireError::invalid_request, "duplicate resource"};
        auto& answer = response.responses.emplace_back();
        answer.resource_type = resource.resource_type;
        answer.resource_name = resource.resource_name;
        if (refusal) {
            answer.error_code = refusal->error;
            answer.error_message = refusal->message;
        } else {
            alteration->add_records(records);
        }
    }
    return response;
}

}  // namespace

template <>
Response Controller::decide(const AlterConfigs& request, const Moment& /*at*/, Records& records) {
    using Answered = protocol::IncrementalAlterConfigsResponse;
    return alter_resources<Answered>(layers(), request.body.resources, Unlisted::kept, records);
}

template <>
Response Controller::decide(const protocol::AlterConfigsRequest& request,
                            const Moment& /*at*/,
                            Records& records) {
    std::vector<Resource> resources;
    for (const auto& whole : request.resources) {
        resources.push_back({whole.resource_type, whole.resource_name, {}});
        for (const auto& config : whole.configs)
            resources.back().configs.push_back({config.name, ConfigOperation::set, config.value});
    }
    using Answered = protocol::AlterConfigsResponse;
    return alter_resources<Answered>(layers(), resources, Unlisted::removed, records);
}

}  // namespace glasslog::metadata
