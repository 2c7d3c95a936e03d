#include "core/metadata/configs/protections.hpp"

#include "core/base/text/ip_address.hpp"
#include "core/base/text/parse.hpp"
#include "core/metadata/configs/values.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::metadata {
namespace {

constexpr std::string_view use_acls = "admit only trusted clients with ACLs";

constexpr Protection protection_rows[] = {
    {"alter.config.policy.class.name", "clients could change any setting", use_acls},
    {"client.quota.callback.class",
     "its quotas would not apply",
     "set quotas with glasslog config"},
    {"cordoned.log.dirs",
     "the directory would still get new replicas",
     "move replicas with glasslog reassign"},
    {"create.topic.policy.class.name", "clients could create any topic", use_acls},
    {"principal.builder.class",
     "clients would get other principals",
     "map certificates to users with ssl.principal.mapping.rules"},
};

std::string_view without_listener(std::string_view key) {
    constexpr std::string_view prefix = "listener.name.";
    if (!key.starts_with(prefix)) return key;
    key.remove_prefix(prefix.size());
    return key.substr(key.find('.') + 1);
}

const Protection* find_protection(std::string_view key) {
    const auto* const row =
        std::ranges::find(protection_rows, without_listener(key), &Protection::key);
    return row == std::end(protection_rows) ? nullptr : row;
}

}  // namespace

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
    if (key == "max.connections.per.ip.overrides" && !parse_connection_overrides(value))
        return fmt::format("{} needs a list of IP-ADDRESS:COUNT; host names are not resolved", key);
    const Protection* const protection = find_protection(key);
    if (protection == nullptr) return std::nullopt;
    const ConfigDefinition& definition = *find_broker_config(protection->key);
    const std::string normal = normal_form(definition, value);
    if (normal.empty() || normal == definition.default_value.value_or("")) return std::nullopt;
    return fmt::format("{:.200} is not supported, so {}; remove the setting, and {}",
                       key,
                       protection->consequence,
                       protection->alternative);
}

std::optional<std::string> placeholder_complaint(const std::map<std::string, std::string>& file,
                                                 const std::string& key) {
    const auto providers = file.find("config.providers");
    if (providers == file.end() || providers->second.empty()) return std::nullopt;
    if (file.at(key).find("${") == std::string::npos) return std::nullopt;
    return fmt::format(
        "{:.200} uses config.providers, which is not supported; write the value into the file",
        key);
}

std::optional<std::string> dynamic_complaint(std::string_view key) {
    constexpr std::string_view static_keys[] = {"connections.max.reauth.ms",
                                                "listener.security.protocol.map",
                                                "listeners",
                                                "sasl.enabled.mechanisms",
                                                "sasl.mechanism.inter.broker.protocol",
                                                "ssl.principal.mapping.rules"};
    if (std::ranges::count(static_keys, without_listener(key)) == 0) return std::nullopt;
    return fmt::format(
        "{:.200} cannot change while the broker runs; set it in server.properties, and restart",
        key);
}

}  // namespace glasslog::metadata
