#include "core/cli/doctor/reach.hpp"

#include "core/os/os_node.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>

namespace glasslog::cli {
namespace {

using Addresses = std::vector<runtime::Endpoint>;

// Why each address cannot be reached. The others are absent.
using Unreached = std::map<runtime::Endpoint, std::string>;

// The other nodes without which this one does not serve.
struct Needed {
    std::string setting;
    Addresses addresses;
    std::size_t count_min = 1;
};

Needed needed_by(const broker::Config& config) {
    if (config.zookeeper) return {"zookeeper.connect", config.zookeeper->servers};
    if (config.quorum.voters.empty())
        return {"controller.quorum.bootstrap.servers", config.quorum.bootstrap_servers};
    Needed needed{"controller.quorum.voters", {}, config.quorum.voters.size() / 2 + 1};
    for (const broker::ConfiguredVoter& voter : config.quorum.voters)
        needed.addresses.push_back(voter.endpoint);
    return needed;
}

// The listeners of the node whose port is known before it starts.
std::vector<broker::ListenerAddress> fixed_listeners(const broker::Config& config) {
    std::vector<broker::ListenerAddress> all = config.listeners;
    all.insert(all.end(), config.quorum.listeners.begin(), config.quorum.listeners.end());
    std::erase_if(all, [](const auto& listener) { return listener.advertised.port == 0; });
    return all;
}

Unreached try_addresses(const std::vector<broker::ListenerAddress>& own, Addresses addresses) {
    constexpr Duration patience = Duration::seconds(2);
    os::OsNode node({});
    runtime::Transport& transport = node.runtimes().front().transport;
    std::vector<std::unique_ptr<runtime::Listener>> listening;
    for (const broker::ListenerAddress& listener : own) {
        // A port that is in use has a finding of its own.
        if (auto opened = transport.listen(listener.bind)) listening.push_back(std::move(*opened));
        addresses.push_back(listener.advertised);
    }
    Unreached unreached;
    std::size_t pending_count = addresses.size();
    for (const runtime::Endpoint& address : addresses) {
        unreached[address] = fmt::format("no connection within {}", patience);
        transport.connect(address, [&, address](const auto& connection) {
            --pending_count;
            if (!connection) unreached[address] = connection.error().text();
            if (connection) unreached.erase(address);
        });
    }
    node.run_until([&] { return pending_count == 0; }, patience);
    return unreached;
}

}  // namespace

void examine_reach(const broker::Config& config, Diagnoses& out) {
    const std::vector<broker::ListenerAddress> own = fixed_listeners(config);
    const Needed needed = needed_by(config);
    const Unreached unreached = try_addresses(own, needed.addresses);
    for (const auto& [bind, advertised] : own) {
        if (!unreached.contains(advertised)) continue;
        out.push_back({Severity::warning,
                       "ports",
                       fmt::format("{} listens on {}, but cannot be reached as {} ({}); correct "
                                   "advertised.listeners or listeners",
                                   bind.name,
                                   bind.endpoint.text(),
                                   advertised.text(),
                                   unreached.at(advertised))});
    }
    if (needed.addresses.empty()) return;
    std::vector<std::string> silent;
    for (const runtime::Endpoint& address : needed.addresses) {
        if (unreached.contains(address)) silent.push_back(address.text());
    }
    const std::size_t count = needed.addresses.size() - silent.size();
    Diagnosis found{Severity::ok,
                    "ports",
                    fmt::format("{} of {} addresses in {} can be reached",
                                count,
                                needed.addresses.size(),
                                needed.setting)};
    if (count < needed.count_min) {
        found.severity = Severity::warning;
        found.text +=
            fmt::format("; the node would wait for {}: start these, or correct the setting",
                        fmt::join(silent, ", "));
    }
    out.push_back(std::move(found));
}

}  // namespace glasslog::cli
