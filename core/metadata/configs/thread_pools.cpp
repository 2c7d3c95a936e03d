#include "core/metadata/configs/thread_pools.hpp"

#include "core/config/settings/node.hpp"
#include "core/config/values.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::metadata {

namespace {

constexpr std::string_view pools[] = {settings::background_threads.key,
                                      settings::num_io_threads.key,
                                      settings::num_network_threads.key,
                                      settings::num_recovery_threads_per_data_dir.key,
                                      settings::num_replica_fetchers.key};

}  // namespace

std::optional<std::string> pool_complaint(const ConfigLayers& layers,
                                          std::string_view name,
                                          std::string_view value) {
    if (std::ranges::find(pools, name) == std::end(pools)) return std::nullopt;
    const std::optional<std::int64_t> wanted = config::parse_integer(value);
    const std::vector<ConfigEntry> entries = describe_broker(layers);
    const auto at = std::ranges::find(entries, name, &ConfigEntry::name);
    if (!wanted || at == entries.end()) return std::nullopt;
    const std::int64_t present = config::parse_integer(at->value.value_or("")).value_or(0);
    if (*wanted >= present / 2 && *wanted <= present * 2) return std::nullopt;
    return fmt::format(
        "{}: the current value {} can be at most doubled or halved at a time, not changed to {}",
        name,
        present,
        *wanted);
}

}  // namespace glasslog::metadata
