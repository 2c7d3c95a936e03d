#include "cli/node/zookeeper/local_ports.hpp"

#include "cli/node/broker/local_listeners.hpp"
#include "core/config/defaults.hpp"
#include "core/os/private_files.hpp"

namespace glasslog::cli {
namespace {

// Returns true if the directory is new, or was when it first came here.
Expected<bool, IoError> mark_if_new(const std::string& directory) {
    const std::string mark = directory + "/loopback-by-default";
    if (os::path_exists(mark)) return true;
    if (os::path_exists(directory + "/glasslog")) return false;
    TRY(os::create_private_directory(directory));
    TRY(os::replace_private_file(
        mark,
        as_bytes("Without clientPortAddress, this server listens only on 127.0.0.1.\n")));
    return true;
}

}  // namespace

Expected<std::vector<std::string>, IoError> keep_ports_local(zookeeper::Config& config) {
    namespace keys = zookeeper::keys;
    std::vector<std::string> notes;
    if (config.servers.size() > 1 || !config::has_safe_defaults(config.properties)) return notes;

    struct Port {
        std::optional<runtime::Endpoint>& endpoint;
        const char* key;
        const char* address_key;
    };

    for (const auto& [endpoint, key, address_key] :
         {Port{config.client_endpoint, keys::client_port.key, keys::client_port_address.key},
          Port{config.secure_endpoint,
               keys::secure_client_port.key,
               keys::secure_client_port_address.key}}) {
        const auto& written = config.properties;
        if (!endpoint || !written.contains(key) || written.contains(address_key)) continue;
        const bool is_local = !is_in_container() && TRY(mark_if_new(config.directory));
        if (is_local) endpoint->host = "127.0.0.1";
        notes.push_back(
            is_local ? fmt::format("{} listens only on 127.0.0.1; to admit other machines, set "
                                   "{}=0.0.0.0",
                                   key,
                                   address_key)
                     : fmt::format("{} listens on all addresses; to admit only this machine, set "
                                   "{}=127.0.0.1",
                                   key,
                                   address_key));
    }
    return notes;
}

}  // namespace glasslog::cli
