#include "cli/node/doctor/reach.hpp"

#include "cli/node/broker/node_transport.hpp"
#include "cli/node/broker/stored_voters.hpp"
#include "core/config/settings/controllers.hpp"
#include "core/config/settings/zookeeper_mode.hpp"
#include "core/os/os_node.hpp"
#include "core/protocol/messages/cluster/describe_cluster.hpp"
#include "core/rpc/client.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <list>
#include <map>

namespace glasslog::cli {
namespace {

constexpr Duration reach_timeout = Duration::seconds(2);

using Addresses = std::vector<runtime::Endpoint>;

// Why each address cannot be reached. The others are absent.
using Unreached = std::map<runtime::Endpoint, std::string>;

// Nodes without which this one does not serve.
struct Needed {
    std::string source;  // where the addresses come from, such as a setting
    Addresses addresses;
    std::size_t count_min = 1;  // 0: a single node
};

Needed needed_by_setting(const broker::Config& config, bool is_voter) {
    if (config.zookeeper) return {settings::zookeeper_connect.key, config.zookeeper->servers};
    if (config.quorum.voters.empty()) {
        Needed needed{settings::controller_quorum_bootstrap_servers.key,
                      config.quorum.bootstrap_servers};
        if (needed.addresses.empty()) needed.count_min = 0;
        // A node that is not a voter cannot learn the leader from itself.
        for (const broker::ListenerAddress& own : config.quorum.listeners) {
            if (!is_voter) std::erase(needed.addresses, own.advertised);
        }
        return needed;
    }
    Needed needed{settings::controller_quorum_voters.key, {}, config.quorum.voters.size() / 2 + 1};
    for (const broker::ConfiguredVoter& voter : config.quorum.voters)
        needed.addresses.push_back(voter.endpoint);
    return needed;
}

Needed needed_by_voter(const broker::Config& config, const raft::VoterSet& voters) {
    Needed needed{"the voters of the metadata log (storage format --initial-controllers)",
                  {},
                  voters.majority()};
    for (const raft::Voter& voter : voters.all()) {
        const auto at =
            std::ranges::find(voter.endpoints, config.quorum.listener_name, &raft::Endpoint::name);
        if (at != voter.endpoints.end()) needed.addresses.push_back({at->host, at->port});
    }
    return needed;
}

using Descriptions = std::map<runtime::Endpoint, protocol::DescribeClusterResponse>;

// The responses of those that respond. Invalid settings of security have a finding of their own.
Descriptions ask_controllers(broker::Config config, const Addresses& addresses) {
    using Response = protocol::DescribeClusterResponse;
    const auto security = read_node_security(config, "security");
    if (!security) return {};
    os::OsNode node({});
    NodeTransport transport(node.runtimes().front(), *security);
    const runtime::Runtime runtime = transport.runtime().with(transport.to_controllers());
    Descriptions described;
    std::size_t pending_count = addresses.size();
    std::list<rpc::Client> clients;
    for (const runtime::Endpoint& address : addresses) {
        clients.emplace_back(runtime, address, rpc::ClientConfig())
            .send<Response>(
                protocol::DescribeClusterRequest{.endpoint_type =
                                                     protocol::EndpointType::controllers},
                {.timeout = reach_timeout, .version_min = protocol::Version(1)},
                [&, address](Expected<rpc::Answered<Response>, rpc::RpcError> got) {
                    --pending_count;
                    if (got) described[address] = std::move(got->response);
                });
    }
    node.run_until([&] { return pending_count == 0; }, reach_timeout);
    return described;
}

// A node continues at the address that the active controller advertises.
std::optional<Needed> needed_leader(const Descriptions& described) {
    for (const auto& [address, cluster] : described) {
        for (const auto& one : cluster.brokers) {
            if (one.broker_id != cluster.controller_id) continue;
            return Needed{
                fmt::format("advertised.listeners of the active controller {}", one.broker_id),
                {{one.host, static_cast<std::uint16_t>(one.port)}}};
        }
    }
    return std::nullopt;
}

// The listeners of the node whose port is known before it starts.
std::vector<broker::ListenerAddress> fixed_listeners(const broker::Config& config) {
    std::vector<broker::ListenerAddress> all = config.listeners;
    all.insert(all.end(), config.quorum.listeners.begin(), config.quorum.listeners.end());
    std::erase_if(all, [](const auto& listener) { return listener.advertised.port == 0; });
    return all;
}

Unreached try_addresses(const std::vector<broker::ListenerAddress>& own, Addresses addresses) {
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
        unreached[address] = fmt::format("no connection within {}", reach_timeout);
        transport.connect(address, [&, address](const auto& connection) {
            --pending_count;
            if (!connection) unreached[address] = connection.error().text();
            if (connection) unreached.erase(address);
        });
    }
    node.run_until([&] { return pending_count == 0; }, reach_timeout);
    return unreached;
}

Diagnosis diagnose_needed(const Needed& needed, const Unreached& unreached) {
    if (needed.addresses.empty())
        return {Severity::warning,
                "ports",
                fmt::format(
                    "{} names no other node, and this one is not a voter; add a controller there",
                    needed.source)};
    std::vector<std::string> silent;
    for (const runtime::Endpoint& address : needed.addresses) {
        if (unreached.contains(address)) silent.push_back(address.text());
    }
    const std::size_t count = needed.addresses.size() - silent.size();
    const std::string text = fmt::format("{} of {} addresses in {} can be reached",
                                         count,
                                         needed.addresses.size(),
                                         needed.source);
    if (count >= needed.count_min) return {Severity::ok, "ports", text};
    return {Severity::warning,
            "ports",
            fmt::format("{}; the node would wait for {}: start these, or correct the addresses",
                        text,
                        fmt::join(silent, ", "))};
}

std::vector<Needed> find_needed(const broker::Config& config, Diagnoses& out) {
    const raft::VoterSet voters = stored_voters(config.log_directory);
    const bool is_voter = config.roles.is_controller && voters.find(config.node_id) != nullptr;
    const Needed by_setting = needed_by_setting(config, is_voter);
    if (by_setting.count_min == 0) return {};
    std::vector<Needed> all{by_setting};
    if (config.zookeeper) return all;
    if (is_voter && voters.size() > 1) all.push_back(needed_by_voter(config, voters));
    const Descriptions described = ask_controllers(config, by_setting.addresses);
    for (const auto& [address, cluster] : described) {
        if (cluster.error_code != protocol::WireError::mismatched_endpoint_type) continue;
        out.push_back({Severity::warning,
                       "ports",
                       fmt::format("{} in {} is a port for clients, not for controllers",
                                   address.text(),
                                   by_setting.source)});
    }
    const auto leader = config.quorum.voters.empty() ? needed_leader(described) : std::nullopt;
    if (leader) all.push_back(*leader);
    return all;
}

}  // namespace

void examine_reach(const broker::Config& config, Diagnoses& out) {
    const std::vector<broker::ListenerAddress> own = fixed_listeners(config);
    const std::vector<Needed> needed = find_needed(config, out);
    Addresses others;
    for (const Needed& some : needed)
        others.insert(others.end(), some.addresses.begin(), some.addresses.end());
    const Unreached unreached = try_addresses(own, others);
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
    for (const Needed& some : needed)
        out.push_back(diagnose_needed(some, unreached));
}

}  // namespace glasslog::cli
