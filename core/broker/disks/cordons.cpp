#include "core/broker/disks/cordons.hpp"

#include "core/broker/config/node_options.hpp"
#include "core/config/settings/replication.hpp"
#include "core/metadata/configs/configs.hpp"
#include "core/trace/log.hpp"

#include <algorithm>

namespace glasslog::broker {

std::set<std::size_t> cordoned_directories(const Config& config, const metadata::Image& image) {
    const std::string value = metadata::broker_value({image, config.properties, config.node_id},
                                                     settings::cordoned_log_dirs);
    if (value.empty()) return {};
    const std::vector<std::string> paths = log_directories(config);
    std::set<std::size_t> cordoned;
    for (std::size_t index = config.is_metadata_apart ? 1 : 0; index < paths.size(); ++index) {
        if (value == "*" || std::ranges::count(config::words_of(value), paths[index]) > 0)
            cordoned.insert(index);
    }
    return cordoned;
}

std::optional<std::string> cordon_complaint(const Config& config, std::string_view value) {
    if (value.empty()) return std::nullopt;
    if (config.zookeeper) return "cordoned.log.dirs is not supported in ZooKeeper mode";
    if (value == "*") return std::nullopt;
    for (const std::string_view path : config::words_of(value)) {
        if (std::ranges::count(log_directories(config), path) == 0)
            return fmt::format(
                "cordoned.log.dirs: {:.200} is not among log.dirs; spell it as there, or use * for "
                "all",
                path);
    }
    return std::nullopt;
}

std::shared_ptr<const storage::OpenedDirectory> without_cordoned_moves(
    std::shared_ptr<const storage::OpenedDirectory> opened,
    const std::set<std::size_t>& cordoned,
    runtime::Trace& trace) {
    if (cordoned.empty() || opened->interrupted_moves.empty()) return opened;
    auto rest = std::make_shared<storage::OpenedDirectory>(*opened);
    for (const auto& [name, target] : opened->interrupted_moves) {
        if (!cordoned.contains(target)) continue;
        rest->interrupted_moves.erase(name);
        trace::log(trace,
                   trace::LogLevel::warning,
                   "broker",
                   fmt::format("the move of {} is not resumed, because its target is cordoned",
                               storage::partition_directory_name(name)));
    }
    return rest;
}

}  // namespace glasslog::broker
