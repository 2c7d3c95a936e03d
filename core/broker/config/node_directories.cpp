#include "core/broker/config/node_directories.hpp"

#include "core/broker/config/node_options.hpp"

#include <fmt/ranges.h>

#include <algorithm>

namespace glasslog::broker {

Uuid random_id(runtime::Random& random, std::string_view entity) {
    return random.draw_uuid("uuid", entity);
}

storage::OpenDirectory how_to_open(const Config& config,
                                   const std::optional<std::string>& cluster_id,
                                   runtime::Random& random) {
    storage::OpenDirectory how;
    how.owner = {cluster_id, config.node_id};
    if (is_part_of_cluster(config)) return how;
    how.format = storage::MetaProperties{
        .cluster_id = cluster_id ? *cluster_id : random_id(random, "cluster").text(),
        .node_id = config.node_id,
        .directory_id = random_id(random, "directory"),
        .is_of_zookeeper_mode = cluster_id.has_value()};
    return how;
}

// Formatting can leave a snapshot in the folder of the metadata log, but no topic id.
bool has_never_run(const storage::OpenedDirectory& opened) {
    return std::ranges::all_of(opened.partitions, [&](const auto& found) {
        return opened.is_foreign && found.name.topic == metadata_topic && !found.topic_id;
    });
}

std::string opened_text(const Config& config, const storage::OpenedDirectory& opened) {
    const char* const unclean =
        has_never_run(opened) ? "new directory" : "unclean shutdown, recovering";
    return fmt::format("opened {}: cluster {}, node {}, {} partitions, {}",
                       fmt::join(log_directories(config), ","),
                       opened.meta.cluster_id,
                       config.node_id,
                       opened.partitions.size(),
                       opened.clean_shutdown ? "clean shutdown" : unclean);
}

std::optional<IoError> unusable_directories(const Config& config,
                                            const storage::OpenedDirectory& opened) {
    if (!config.is_metadata_apart) return std::nullopt;
    if (!opened.failures.empty() && opened.failures.size() + 1 == log_directories(config).size())
        return opened.failures.begin()->second;
    for (const storage::FoundPartition& found : opened.partitions) {
        if (found.directory > 0 || found.name.topic == metadata_topic) continue;
        return IoError{.subject = found.path,
                       .detail =
                           "this partition is in metadata.log.dir; add that directory to "
                           "log.dirs, or move the folder into one of them"};
    }
    return std::nullopt;
}

std::vector<Uuid> directory_ids(const storage::LogDirectories& directories) {
    std::vector<Uuid> ids;
    for (std::size_t index = 0; index < directories.size(); ++index)
        ids.push_back(directories.opened(index).meta.directory_id);
    std::erase(ids, storage::unknown_directory);
    return ids;
}

}  // namespace glasslog::broker
