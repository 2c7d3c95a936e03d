#include "core/config/protections.hpp"

#include "core/base/text/ip_address.hpp"
#include "core/base/text/parse.hpp"
#include "core/config/settings/connections.hpp"
#include "core/config/settings/node.hpp"
#include "core/config/values.hpp"

#include <fmt/format.h>

namespace glasslog::config {
namespace {

constexpr const char* use_acls = "admit only trusted clients with ACLs";

constexpr Protection protection_rows[] = {
    {.key = "alter.config.policy.class.name",
     .consequence = "clients could change any setting",
     .alternative = use_acls},
    {.key = "client.quota.callback.class",
     .consequence = "its quotas would not apply",
     .alternative = "set quotas with glasslog config"},

    {.key = "create.topic.policy.class.name",
     .consequence = "clients could create any topic",
     .alternative = use_acls},
    {.key = "principal.builder.class",
     .default_value = "org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder",
     .scope = Scope::per_broker,
     .consequence = "clients would get other principals",
     .alternative = "map certificates to users with ssl.principal.mapping.rules"},
};

}  // namespace

const Protection* find_protection(std::string_view key) {
    for (const Protection& row : protection_rows) {
        if (without_listener(key) == row.key) return &row;
    }
    return nullptr;
}

std::span<const Protection> unsupported_protections() {
    return protection_rows;
}

std::optional<ConnectionOverrides> parse_connection_overrides(std::string_view value) {
    ConnectionOverrides overrides;
    for (const std::string_view entry : split_list(value, ',')) {
        const std::size_t colon = entry.rfind(':');
        auto address = parse_ip_address(trim(entry.substr(0, colon)));
        const auto count = parse_digits<std::int32_t>(trim(entry.substr(colon + 1)));
        if (!address || !count) return std::nullopt;
        overrides[ip_address_text(*address)] = *count;
    }
    return overrides;
}

std::optional<std::string> protection_complaint(const std::string& key, std::string_view value) {
    if (key == settings::max_connections_per_ip_overrides.key && !parse_connection_overrides(value))
        return fmt::format("{} needs a list of IP-ADDRESS:COUNT; host names are not resolved", key);
    const Protection* const protection = find_protection(key);
    if (protection == nullptr) return std::nullopt;
    const Definition& definition = *find(Resource::broker, protection->key);
    const std::string normal = normal_form(definition, value);
    if (normal.empty() || normal == text_of(definition.default_value)) return std::nullopt;
    return fmt::format("{:.200} is not supported, so {}; remove the setting, and {}",
                       key,
                       protection->consequence,
                       protection->alternative);
}

std::optional<std::string> placeholder_complaint(const std::map<std::string, std::string>& file,
                                                 const std::string& key) {
    if (value_in(file, settings::config_providers).empty()) return std::nullopt;
    if (file.at(key).find("${") == std::string::npos) return std::nullopt;
    return fmt::format(
        "{:.200} uses config.providers, which is not supported; write the value into the file",
        key);
}

std::optional<std::string> dynamic_complaint(std::string_view key) {
    const Definition* const definition = find_alterable(Resource::broker, key);
    if (definition == nullptr || definition->effect != Effect::from_file) return std::nullopt;
    return fmt::format(
        "{:.200} cannot change while the broker runs; set it in server.properties, and restart",
        key);
}

}  // namespace glasslog::config
