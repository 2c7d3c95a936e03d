#include "core/zookeeper_mode/acl_znodes.hpp"

#include "core/base/text/json.hpp"
#include "core/base/text/letter_case.hpp"
#include "core/metadata/access/acls.hpp"
#include "core/zookeeper/wire/path.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::zookeeper::kafka {
namespace {

using protocol::Acl;
using protocol::PatternType;
using protocol::Permission;
using protocol::ResourceType;

constexpr const char* literal_root = "/kafka-acl";
constexpr const char* extended_root = "/kafka-acl-extended";
constexpr const char* prefixed_root = "/kafka-acl-extended/prefixed";

// The names of the types in notifications.
constexpr std::pair<ResourceType, std::string_view> announced_types[] = {
    {ResourceType::topic, "TOPIC"},
    {ResourceType::group, "GROUP"},
    {ResourceType::cluster, "CLUSTER"},
    {ResourceType::transactional_id, "TRANSACTIONAL_ID"},
    {ResourceType::delegation_token, "DELEGATION_TOKEN"},
    {ResourceType::user, "USER"}};

std::string acl_folder(ResourceType type, PatternType pattern) {
    return fmt::format("{}/{}",
                       pattern == PatternType::literal ? literal_root : prefixed_root,
                       protocol::name(type));
}

std::string acl_entity(ResourceType type, PatternType pattern, std::string_view resource) {
    const std::string path = fmt::format("{}/{}", acl_folder(type, pattern), resource);
    return resource.find('/') == resource.npos && is_valid_path(path) ? path : "";
}

// Returns an ACL that has only the resource of the entity.
std::optional<Acl> resource_of(std::string_view entity) {
    const std::size_t slash = entity.rfind('/');
    for (const PatternType pattern : {PatternType::literal, PatternType::prefixed}) {
        for (const auto& [type, announced] : announced_types) {
            if (entity.substr(0, slash) == acl_folder(type, pattern))
                return Acl{type, pattern, std::string(entity.substr(slash + 1))};
        }
    }
    return std::nullopt;
}

std::string entry_text(const Acl& acl) {
    return JsonObject()
        .text("principal", acl.principal)
        .text("permissionType", acl.permission == Permission::allow ? "Allow" : "Deny")
        .text("host", acl.host)
        .text("operation", protocol::name(acl.operation))
        .done();
}

// Completes an ACL that has only its resource.
std::optional<Acl> with_entry(Acl acl, JsonMembers entry) {
    const auto operation = protocol::parse_acl_operation(entry.strings["operation"]);
    const std::string permission = in_lower_case(entry.strings["permissionType"]);
    if (!operation || (permission != "allow" && permission != "deny")) return std::nullopt;
    acl.principal = entry.strings["principal"];
    acl.host = entry.strings["host"];
    acl.operation = *operation;
    acl.permission = permission == "allow" ? Permission::allow : Permission::deny;
    // Responses cannot carry longer strings.
    const bool fits =
        std::max({acl.resource.size(), acl.principal.size(), acl.host.size()}) <= INT16_MAX;
    if (!fits || acl.host.empty() || acl.principal.find(':') == std::string::npos)
        return std::nullopt;
    return acl;
}

}  // namespace

bool is_acl_entity(std::string_view entity) {
    return entity.starts_with(literal_root);
}

std::vector<std::string> acl_folders() {
    std::vector<std::string> folders;
    for (const PatternType pattern : {PatternType::literal, PatternType::prefixed}) {
        for (const auto& [type, announced] : announced_types)
            folders.push_back(acl_folder(type, pattern));
    }
    return folders;
}

std::vector<Request> first_acl_znodes() {
    std::vector<Request> requests;
    for (const char* path :
         {literal_root, extended_root, prefixed_root, acl_change_folders[0], acl_change_folders[1]})
        requests.push_back(create(path, std::nullopt));
    for (std::string& path : acl_folders())
        requests.push_back(create(std::move(path), std::nullopt));
    return requests;
}

ConfigEdit acl_edit(const Acl& acl, bool exists) {
    return {acl_entity(acl.type, acl.pattern, acl.resource),
            entry_text(acl),
            exists ? std::optional<std::string>("") : std::nullopt};
}

std::optional<metadata::Record> acl_record(const ConfigEdit& edit) {
    const std::optional<Acl> resource = resource_of(edit.entity);
    const std::optional<JsonMembers> entry = parse_json_object(edit.key);
    const std::optional<Acl> acl = resource && entry ? with_entry(*resource, *entry) : std::nullopt;
    if (!acl) return std::nullopt;
    const protocol::AccessControlEntryRecord record = metadata::record_of(*acl);
    if (edit.value) return record;
    return protocol::RemoveAccessControlEntryRecord{record.id};
}

std::string acl_text(const metadata::ConfigValues& values) {
    return JsonObject()
        .value("version", 1)
        .json("acls", json_array(values, [](const auto& one) { return one.first; }))
        .done();
}

std::optional<metadata::ConfigValues> parse_acls(const Buffer& data) {
    const auto members = parse_json_object(data.value_or(""));
    if (!members || !members->arrays_of_objects.contains("acls")) return std::nullopt;
    // An entry that was quoted by mistake may be a denial, so it must not be skipped.
    if (members->arrays_of_strings.contains("acls")) return std::nullopt;
    metadata::ConfigValues values;
    for (const JsonMembers& entry : members->arrays_of_objects.at("acls")) {
        const std::optional<Acl> acl = with_entry({}, entry);
        if (!acl) return std::nullopt;
        values.emplace(entry_text(*acl), "");
    }
    return values;
}

metadata::ConfigValues denying_all() {
    return {{entry_text({.principal = "User:*", .permission = Permission::deny}), ""}};
}

Request acl_notification(std::string_view entity) {
    const Acl acl = resource_of(entity).value();
    const std::string_view type = std::ranges::find(announced_types, acl.type, [](const auto& one) {
                                      return one.first;
                                  })->second;
    const bool is_literal = acl.pattern == PatternType::literal;
    std::string text = is_literal ? fmt::format("{}:{}", type, acl.resource)
                                  : JsonObject()
                                        .value("version", 1)
                                        .text("resourceType", type)
                                        .text("name", acl.resource)
                                        .text("patternType", "PREFIXED")
                                        .done();
    return create(fmt::format("{}/acl_changes_", acl_change_folders[is_literal ? 0 : 1]),
                  std::move(text),
                  CreateMode::persistent_sequential);
}

std::optional<std::string> parse_acl_notification(const Buffer& data) {
    const std::string text = data.value_or("");
    const std::size_t colon = text.find(':');
    std::optional<JsonMembers> extended = parse_json_object(text);
    const auto type = protocol::parse_resource_type(extended ? extended->strings["resourceType"]
                                                             : text.substr(0, colon));
    if (!type || colon == text.npos) return std::nullopt;
    std::string entity = extended
                             ? acl_entity(*type, PatternType::prefixed, extended->strings["name"])
                             : acl_entity(*type, PatternType::literal, text.substr(colon + 1));
    return entity.empty() ? std::nullopt : std::optional(std::move(entity));
}

}  // namespace glasslog::zookeeper::kafka
