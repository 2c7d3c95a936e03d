#include "core/metadata/configs/dynamic_keys.hpp"

#include <array>

namespace glasslog::metadata {

namespace {

constexpr ConfigDefinition throttle_rate(std::string_view name) {
    return {.name = name,
            .type = ConfigType::int64,
            .default_value = std::nullopt,
            .bounds = {.first = 0}};
}

constexpr std::array throttle_rates{
    throttle_rate("follower.replication.throttled.rate"),
    throttle_rate("leader.replication.throttled.rate"),
    throttle_rate("replica.alter.log.dirs.io.max.bytes.per.second")};

}  // namespace

const ConfigDefinition* find_dynamic_broker_config(std::string_view name) {
    for (const ConfigDefinition& rate : throttle_rates) {
        if (rate.name == name) return &rate;
    }
    constexpr std::string_view prefix = "listener.name.";
    const std::size_t dot = name.find('.', prefix.size());
    if (name.starts_with(prefix) && dot != std::string_view::npos) name.remove_prefix(dot + 1);
    return find_broker_config(name);
}

bool is_secret_setting(std::string_view name) {
    const ConfigDefinition* const definition = find_dynamic_broker_config(name);
    return name.ends_with("sasl.jaas.config") ||
           (definition != nullptr && definition->is_sensitive);
}

}  // namespace glasslog::metadata
