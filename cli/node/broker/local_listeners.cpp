#include "cli/node/broker/local_listeners.hpp"

#include "cli/node/broker/variables.hpp"
#include "core/base/text/ip_address.hpp"
#include "core/base/text/letter_case.hpp"
#include "core/base/text/parse.hpp"
#include "core/config/defaults.hpp"
#include "core/os/process.hpp"

#include <algorithm>

namespace glasslog::cli {
namespace {

bool is_only_advertised_locally(const broker::Config& config,
                                const broker::ListenerAddress& listener) {
    if (!config::has_safe_defaults(config.properties)) return false;
    // The other voters of a static quorum use the address in controller.quorum.voters.
    const auto own =
        std::ranges::find(config.quorum.voters, config.node_id, &broker::ConfiguredVoter::id);
    if (own != config.quorum.voters.end() && listener.bind.name == config.quorum.listener_name &&
        in_lower_case(own->endpoint.host) != "localhost" && own->endpoint.host != "127.0.0.1" &&
        own->endpoint.host != listener.advertised.host)
        return false;
    const std::string written = config.get(settings::listeners);
    return is_loopback_host(listener.advertised.host) &&
           std::ranges::any_of(split_list(written, ','), [&](std::string_view text) {
               const auto one = broker::parse_listener(text, {});
               return one && one->name == listener.bind.name && one->endpoint.host.empty();
           });
}

}  // namespace

bool is_loopback_host(const std::string& host) {
    return in_lower_case(host) == "localhost" || is_same_address(host, "::1") ||
           is_in_address_range(host, "127.0.0.0/8");
}

bool is_in_container() {
    return os::environment(container_mark) == "1" || !os::environment("container").empty();
}

void keep_listeners_local(broker::Config& config) {
    if (is_in_container()) return;
    for (auto* group : {&config.listeners, &config.quorum.listeners}) {
        for (broker::ListenerAddress& listener : *group) {
            if (!is_only_advertised_locally(config, listener)) continue;
            const std::string& host = listener.advertised.host;
            listener.bind.endpoint.host = parse_ip_address(host) ? host : "127.0.0.1";
        }
    }
}

std::vector<std::string> local_listener_notes(const broker::Config& config) {
    std::vector<std::string> notes;
    for (const auto* group : {&config.listeners, &config.quorum.listeners}) {
        for (const broker::ListenerAddress& listener : *group) {
            if (!is_only_advertised_locally(config, listener)) continue;
            const auto& [name, endpoint] = listener.bind;
            const char* const note =
                endpoint.host.empty()
                    ? "listener {0} has no host, and listens on all addresses, because this is a "
                      "container; to admit only the container, write {0}://127.0.0.1:{1} in "
                      "listeners"
                    : "listener {0} has no host, and listens only on {2}, because it advertises "
                      "{3}; to admit other machines, write {0}://0.0.0.0:{1} in listeners";
            notes.push_back(fmt::format(fmt::runtime(note),
                                        name,
                                        endpoint.port,
                                        endpoint.host,
                                        listener.advertised.host));
        }
    }
    return notes;
}

}  // namespace glasslog::cli
