#include "core/config/shown_values.hpp"

#include "core/config/catalogue.hpp"
#include "core/config/settings/connections.hpp"
#include "core/config/settings/controllers.hpp"
#include "core/config/settings/node.hpp"
#include "core/config/settings/replication.hpp"
#include "core/config/settings/security.hpp"
#include "core/config/settings/zookeeper_mode.hpp"

#include <algorithm>

namespace glasslog::config {
namespace {

constexpr std::string_view layout_keys[] = {settings::advertised_listeners.key,
                                            settings::authorizer_class_name.key,
                                            settings::broker_rack.key,
                                            settings::controller_listener_names.key,
                                            settings::controller_quorum_bootstrap_servers.key,
                                            settings::controller_quorum_voters.key,
                                            settings::glasslog_metrics_listener.key,
                                            settings::inter_broker_listener_name.key,
                                            settings::listener_security_protocol_map.key,
                                            settings::listeners.key,
                                            settings::log_dir.key,
                                            settings::log_dirs.key,
                                            settings::metadata_log_dir.key,
                                            settings::process_roles.key,
                                            settings::zookeeper_connect.key};

}  // namespace

bool has_harmless_value(std::string_view key) {
    const Definition* definition = find_in_file(without_listener(key));
    if (definition == nullptr) definition = find(Resource::topic, key);
    if (definition == nullptr) return false;
    constexpr Type scalar_types[] = {Type::boolean,
                                     Type::int16,
                                     Type::int32,
                                     Type::int64,
                                     Type::float64};
    return std::ranges::count(scalar_types, definition->type) > 0 ||
           !definition->bounds.words.empty() || std::ranges::count(layout_keys, key) > 0;
}

}  // namespace glasslog::config
