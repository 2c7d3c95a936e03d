#include "sim/run/patience.hpp"

#include "core/config/settings/replication.hpp"
#include "core/config/settings/tiered_storage.hpp"
#include "sim/language/load_options.hpp"
#include "sim/language/server_properties.hpp"
#include "sim/language/setup.hpp"
#include "sim/world/sim_store.hpp"

#include <algorithm>
#include <iterator>

namespace glasslog::sim {
namespace {

// This covers what has no setting: TCP's retransmissions, back-offs, and the work itself.
constexpr Duration settling_margin = Duration::seconds(30);

// The voters miss their leader, and need two rounds to elect another.
Duration election_time_max(const raft::Timing& quorum) {
    return quorum.fetch_timeout + (quorum.election_timeout * 2 + quorum.election_backoff_max) * 2;
}

// One after the other: the voters elect a leader; a broker finds it, asking one at a time; its
// former session ends; a follower gives up a dead connection, or leaves the ISR.
Duration server_time_max(const broker::Config& config) {
    const raft::Timing& quorum = config.quorum.timing;
    const Duration election = election_time_max(quorum);
    const Duration discovery = (quorum.request_timeout + quorum.retry_backoff) *
                               (1 + std::ssize(config.quorum.bootstrap_servers));
    const Duration session =
        config.zookeeper ? config.zookeeper->session_timeout : config.life.session_timeout;
    const Duration fetch =
        config.get(settings::replica_fetch_wait_max) + config.get(settings::replica_fetch_backoff);
    return election + discovery + session * 2 + config.life.heartbeat_interval + fetch +
           std::max(config.get(settings::replica_lag_time_max),
                    config.get(settings::replica_socket_timeout));
}

// One broker may have to read the whole store within its quota, once for each isolation level.
Duration store_time_max(const broker::Config& config, const SimStore& store) {
    std::int64_t bytes = 0;
    for (const auto& [key, object] : store.objects())
        bytes += static_cast<std::int64_t>(object.size());
    return Duration::seconds(
        2 * bytes /
        std::max<std::int64_t>(config.get(settings::remote_log_manager_fetch_max_bytes_per_second),
                               1));
}

Duration ensemble_time_max(const Scenario& scenario) {
    if (scenario.ensemble.empty()) return {};
    const auto config = ensemble_config(scenario, scenario.ensemble.front(), "");
    const raft::Timing timing = config->timing();
    Duration session;
    for (const LoadSpec& load : scenario.loads) {
        if (const auto* const client = std::get_if<SessionLoad>(&load.work))
            session = std::max(session, client->session_timeout);
    }
    return timing.fetch_timeout + timing.election_timeout * 4 + session * 2;
}

// What a coordinator adds to the timeouts of the members in one rebalance.
Duration coordinator_time_max(const coordinator::Options& groups) {
    return std::max({groups.classic.initial_rebalance_delay * 2,
                     groups.consumer.heartbeat_interval + groups.consumer.assignment_interval,
                     groups.share.heartbeat_interval + groups.share.assignment_interval,
                     groups.streams.heartbeat_interval + groups.streams.assignment_interval +
                         groups.streams.initial_rebalance_delay}) +
           std::max(groups.offsets.commit_timeout, groups.share.state.write_timeout);
}

// The longest time of each kind among all loads.
struct ClientTimes {
    Duration request = client::ClusterConfig().request_timeout;
    Duration delivery = ProduceLoad().delivery_timeout;
    Duration transaction;
    Duration session;  // also the lock of a record in a share group
    Duration pause;    // an application waits this long between two requests
};

void raise_to(Duration& longest, Duration time) {
    longest = std::max(longest, time);
}

void add_times(const LoadSpec& load, const GroupLimits& limits, ClientTimes& times) {
    Duration pause;
    if (const auto* const producer = std::get_if<ProduceLoad>(&load.work)) {
        raise_to(times.request, producer->request_timeout);
        raise_to(times.delivery, producer->delivery_timeout);
        pause = producer->linger;
        if (producer->transaction_records > 0 && producer->is_automatic())
            pause = pause + producer->gap();
    } else if (const auto* const consumer = std::get_if<ConsumeLoad>(&load.work)) {
        raise_to(times.request, consumer->request_timeout);
    } else if (const auto* const member = std::get_if<MemberLoad>(&load.work)) {
        raise_to(times.request, member->request_timeout + member->fetch_wait_max);
        raise_to(times.session,
                 member->protocol == MemberProtocol::classic
                     ? member->session_timeout + member->heartbeat_interval
                     : limits.session_timeout);
        pause = member->work;
    } else if (const auto* const worker = std::get_if<WorkerLoad>(&load.work)) {
        raise_to(times.request, worker->request_timeout);
        raise_to(times.session, limits.session_timeout + limits.lock_duration);
        pause = worker->work;
    }
    if (const TransactionOptions* const own = transactions_of(load)) {
        raise_to(times.transaction, own->timeout);
        pause = pause + own->hold;
    }
    raise_to(times.pause, pause);
}

void add_times(const Scenario& setup, World& world, BrokerFacts& brokers, ClientTimes& times) {
    for (const LoadSpec& load : setup.loads) {
        const std::string group = group_of_load(load);
        if (group.empty()) add_times(load, {}, times);
        for (std::size_t i = 0; !group.empty() && i < setup.brokers.size(); ++i)
            add_times(load, brokers.group_limits(*world.find_node(setup.brokers[i]), group), times);
    }
}

}  // namespace

// A healthy member rejoins at its next poll, so no rebalance timeout counts. A rebalance can be
// needed twice: a dead member may still join the first with a request that was on its way.
Patience patience_for(const Scenario& declared, ScenarioCluster& cluster, BrokerFacts& brokers) {
    Duration server;
    Duration coordinator;
    Duration store;
    Patience patience;
    const auto add = [&](const broker::Config& config) {
        raise_to(patience.election, election_time_max(config.quorum.timing));
        raise_to(server, server_time_max(config));
        raise_to(store, store_time_max(config, cluster.world().store()));
        raise_to(coordinator, coordinator_time_max(config.groups));
    };
    for (const auto& [name, config] : cluster.configs())
        add(config);
    if (declared.broker_configs != cluster.setup().broker_configs)
        add(*broker::config_from(server_properties(declared, declared.brokers.front()), ""));
    ClientTimes clients;
    add_times(declared, cluster.world(), brokers, clients);
    add_times(cluster.setup(), cluster.world(), brokers, clients);

    patience.servers = server + ensemble_time_max(declared) + settling_margin;
    patience.readers = patience.servers + clients.request + store;
    patience.transactions = patience.servers + clients.transaction + clients.pause;
    patience.requests = patience.readers + clients.pause +
                        std::max(clients.delivery, clients.transaction) + clients.request;
    patience.groups = patience.transactions + (clients.session + clients.request + coordinator) * 2;
    const auto is_growth = [](const Branch& one) {
        return std::holds_alternative<GrowStep>(one.step);
    };
    // A member may have started before anybody knew that its topic would grow.
    if (std::ranges::any_of(declared.branches, is_growth))
        patience.groups = patience.groups + client::ClusterConfig().metadata_age_max;
    patience.changes = patience.groups + patience.servers * std::ssize(cluster.configs());
    return patience;
}

}  // namespace glasslog::sim
