#include "core/zookeeper_mode/config_znodes.hpp"

#include "core/base/encoding/base64.hpp"
#include "core/base/encoding/form_encoding.hpp"
#include "core/base/text/json.hpp"
#include "core/base/text/parse.hpp"
#include "core/config/modes.hpp"
#include "core/config/values.hpp"
#include "core/metadata/access/acls.hpp"
#include "core/metadata/configs/configs.hpp"
#include "core/zookeeper_mode/acl_znodes.hpp"
#include "core/zookeeper_mode/znodes.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::zookeeper::kafka {
namespace {

using metadata::ConfigResourceType;

constexpr std::string_view default_name = "<default>";

// Folders and types of the entities with quotas. A user comes before a client.
constexpr std::array<std::pair<std::string_view, std::string_view>, 3> quota_folders{
    {{"users", "user"}, {"clients", "client-id"}, {"ips", "ip"}}};

// These are in the order of Kafka's numbers, which begin with 1.
constexpr std::array<std::string_view, 2> scram_keys{"SCRAM-SHA-256", "SCRAM-SHA-512"};

std::string url_encoded(std::string_view name) {
    std::string text;
    for (const char c : name) {
        const bool is_letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
        const bool is_plain =
            is_letter || (c >= '0' && c <= '9') || c == '.' || c == '-' || c == '_';
        text +=
            is_plain ? std::string(1, c) : fmt::format("%{:02X}", static_cast<unsigned char>(c));
    }
    return text;
}

std::string entity_of(const protocol::ConfigRecord& record) {
    const std::string_view name = record.resource_name;
    if (record.resource_type == ConfigResourceType::topic) return topic_entity(name);
    if (record.resource_type != ConfigResourceType::broker) return {};
    return fmt::format("brokers/{}", name.empty() ? default_name : name);
}

std::string entity_of(const protocol::ClientQuotaRecord& record) {
    const auto names = metadata::name_of(record).entity;
    std::vector<std::string> parts;
    for (const auto& [folder, type] : quota_folders) {
        const auto name = names.find(std::string(type));
        if (name == names.end()) continue;
        parts.emplace_back(folder);
        parts.push_back(name->second ? url_encoded(*name->second) : std::string(default_name));
    }
    return fmt::format("{}", fmt::join(parts, "/"));
}

ConfigEdit scram_edit(const auto& record, std::optional<std::string> value) {
    const std::string_view key = scram_keys.at(static_cast<std::size_t>(record.mechanism - 1));
    return {"users/" + url_encoded(record.name), std::string(key), std::move(value)};
}

std::optional<metadata::Record> scram_record(std::string user,
                                             std::int8_t mechanism,
                                             const std::optional<std::string>& value) {
    if (!value) return protocol::RemoveUserScramCredentialRecord{std::move(user), mechanism};
    std::map<std::string_view, std::string_view> parts;
    for (const std::string_view part : split_list(*value, ',')) {
        const std::size_t sign = part.find('=');
        if (sign != std::string_view::npos) parts[part.substr(0, sign)] = part.substr(sign + 1);
    }
    const auto salt = decode_base64(parts["salt"]);
    const auto stored_key = decode_base64(parts["stored_key"]);
    const auto server_key = decode_base64(parts["server_key"]);
    const auto iterations = parse_digits<std::int32_t>(parts["iterations"]);
    if (!salt || !stored_key || !server_key || !iterations) return std::nullopt;
    return protocol::UserScramCredentialRecord{std::move(user),
                                               mechanism,
                                               *salt,
                                               *stored_key,
                                               *server_key,
                                               *iterations};
}

// parts: folder, name, folder, name.
std::optional<metadata::Record> quota_record(const std::vector<std::string_view>& parts,
                                             const ConfigEdit& edit) {
    protocol::ClientQuotaRecord record{{}, edit.key, {}, !edit.value};
    std::size_t at = 0;
    for (const auto& [folder, type] : quota_folders) {
        if (at + 1 >= parts.size() || parts[at] != folder) continue;
        record.entity.push_back({std::string(type), std::nullopt});
        if (parts[at + 1] != default_name)
            record.entity.back().entity_name = form_decoded(parts[at + 1]);
        at += 2;
    }
    const auto bits = parse_json_number(edit.value.value_or("1"));
    const bool is_positive = bits && *bits != 0 && *bits >> 63 == 0;
    if (at != parts.size() || !is_positive) return std::nullopt;
    record.value = protocol::Float64(*bits);
    return record;
}

// Any client of ZooKeeper can write these znodes, so a value may not have passed a controller.
std::optional<metadata::Record> setting_record(ConfigResourceType type,
                                               std::string_view name,
                                               const ConfigEdit& edit) {
    const auto* const definition =
        config::find(type == ConfigResourceType::topic ? type : ConfigResourceType::broker,
                     edit.key,
                     config::Mode::zookeeper);
    if (definition != nullptr && edit.value && config::complaint(*definition, *edit.value))
        return std::nullopt;
    return protocol::ConfigRecord{type, std::string(name), edit.key, edit.value};
}

}  // namespace

std::string config_path(std::string_view entity) {
    return is_acl_entity(entity) ? std::string(entity) : fmt::format("/config/{}", entity);
}

std::string topic_entity(std::string_view topic) {
    return fmt::format("topics/{}", topic);
}

std::string config_text(const metadata::ConfigValues& values) {
    JsonObject config;
    for (const auto& [key, value] : values)
        config.text(key, value);
    return JsonObject().value("version", 1).json("config", config.done()).done();
}

metadata::ConfigValues parse_config(const Buffer& data) {
    auto members = parse_json_object(data.value_or(""));
    if (!members) return {};
    auto& values = members->objects["config"].strings;
    for (const auto& [key, number] : members->objects["config"].integers)
        values.emplace(key, std::to_string(number));
    // Responses cannot carry longer strings.
    std::erase_if(values, [](const auto& one) {
        return std::max(one.first.size(), one.second.size()) > INT16_MAX;
    });
    return {values.begin(), values.end()};
}

Request change_notification(std::string_view entity) {
    return create(fmt::format("{}/config_change_", paths::config_changes),
                  JsonObject().value("version", 2).text("entity_path", entity).done(),
                  CreateMode::persistent_sequential);
}

std::optional<std::string> parse_change_notification(const Buffer& data) {
    auto members = parse_json_object(data.value_or(""));
    if (!members || !members->strings.contains("entity_path")) return std::nullopt;
    return members->strings["entity_path"];
}

std::optional<ConfigEdit> edit_of(const metadata::Record& record, const metadata::Image& image) {
    if (const auto* const acl = std::get_if<protocol::AccessControlEntryRecord>(&record))
        return acl_edit(metadata::acl_of(*acl), true);
    if (const auto* const gone = std::get_if<protocol::RemoveAccessControlEntryRecord>(&record))
        return acl_edit(metadata::acl_of(**image.security.access_rules.find(gone->id)), false);
    if (const auto* const config = std::get_if<protocol::ConfigRecord>(&record))
        return ConfigEdit{entity_of(*config), config->name, config->value};
    if (const auto* const quota = std::get_if<protocol::ClientQuotaRecord>(&record)) {
        ConfigEdit edit{entity_of(*quota), quota->quota_key, std::nullopt};
        if (!quota->remove) edit.value = json_number(quota->value.value());
        return edit;
    }
    if (const auto* const gone = std::get_if<protocol::RemoveUserScramCredentialRecord>(&record))
        return scram_edit(*gone, std::nullopt);
    const auto* const scram = std::get_if<protocol::UserScramCredentialRecord>(&record);
    if (scram == nullptr) return std::nullopt;
    return scram_edit(*scram,
                      fmt::format("salt={},stored_key={},server_key={},iterations={}",
                                  encode_base64(scram->salt.view()),
                                  encode_base64(scram->stored_key.view()),
                                  encode_base64(scram->server_key.view()),
                                  scram->iterations));
}

std::optional<metadata::Record> record_of(const ConfigEdit& edit) {
    if (is_acl_entity(edit.entity)) return acl_record(edit);
    const std::vector<std::string_view> parts = split_list(edit.entity, '/');
    if (parts.size() < 2 || edit.entity.size() > INT16_MAX) return std::nullopt;
    if (parts.size() > 2) return quota_record(parts, edit);
    const std::string_view name = parts[1];
    if (parts[0] == "topics") return setting_record(ConfigResourceType::topic, name, edit);
    if (parts[0] == "brokers")
        return setting_record(ConfigResourceType::broker, name == default_name ? "" : name, edit);
    const auto scram = std::ranges::find(scram_keys, edit.key);
    if (parts[0] != "users" || scram == scram_keys.end()) return quota_record(parts, edit);
    const auto mechanism = static_cast<std::int8_t>(scram - scram_keys.begin() + 1);
    return scram_record(form_decoded(name), mechanism, edit.value);
}

}  // namespace glasslog::zookeeper::kafka
