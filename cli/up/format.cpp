#include "cli/up/format.hpp"

#include "core/base/check.hpp"
#include "core/metadata/driver/bootstrap.hpp"
#include "core/metadata/image/releases.hpp"
#include "core/os/disk/locks.hpp"
#include "core/os/os_clock.hpp"
#include "core/os/process.hpp"

#include <filesystem>

namespace glasslog::cli {
namespace {

constexpr std::int16_t kraft_version_max = 1;

std::string identity_path(const NodePlan& node) {
    return node.data + (node.zookeeper ? "/myid" : "/meta.properties");
}

protocol::VotersRecord voters_of(const ClusterPlan& plan, const Identities& identities) {
    protocol::VotersRecord voters;
    for (const NodePlan& node : plan.nodes) {
        if (!node.controller) continue;
        voters.voters.push_back(
            {.voter_id = node.id,
             .voter_directory_id = identities.directory_ids.at(node.id),
             .endpoints = {{.name = std::string(controller_listener_name),
                            .host = node.controller->host,
                            .port = node.controller->port}},
             .kraft_version_feature = {.max_supported_version = kraft_version_max}});
    }
    return voters;
}

}  // namespace

Expected<void, IoError> format_node(const ClusterPlan& plan,
                                    const NodePlan& node,
                                    const Identities& identities,
                                    Membership membership) {
    const auto lock = TRY(os::lock_directory(node.data));
    if (node.zookeeper)
        return os::replace_file(identity_path(node), as_bytes(fmt::format("{}\n", node.id)));
    if (plan.has_zookeeper()) return {};  // the broker writes meta.properties when it starts
    const auto levels = metadata::initial_levels(std::nullopt, {});
    CHECK(levels.has_value());
    metadata::Formatting formatting{.meta = {.cluster_id = identities.cluster_id,
                                             .node_id = node.id,
                                             .directory_id = identities.directory_ids.at(node.id)},
                                    .records = metadata::level_records(*levels),
                                    .voters = std::nullopt,
                                    .now = os::OsClock().wall().milliseconds()};
    if (node.controller && membership == Membership::first_voter)
        formatting.voters = voters_of(plan, identities);
    for (const metadata::FormattedFile& file : metadata::formatted_files(formatting)) {
        const std::string path = node.data + "/" + file.name;
        TRY(os::make_directories(std::filesystem::path(path).parent_path().string()));
        TRY(os::replace_file(path, file.content.view()));
    }
    return {};
}

bool is_formatted(const NodePlan& node) {
    // A node restores its meta.properties from the copy.
    return os::path_exists(identity_path(node)) ||
           os::path_exists(node.data + "/meta.properties.checked");
}

}  // namespace glasslog::cli
