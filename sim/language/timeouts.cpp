#include "sim/language/timeouts.hpp"

#include "core/base/overloaded.hpp"
#include "core/config/settings/replication.hpp"
#include "sim/language/load_options.hpp"
#include "sim/language/scenario.hpp"
#include "sim/language/server_properties.hpp"

#include <set>

namespace glasslog::sim {
namespace {

void add_timeouts_of_load(const LoadSpec& load,
                          const coordinator::Options& groups,
                          std::set<Duration>& all) {
    std::visit(overloaded{[&](const ProduceLoad& one) {
                              all.insert({one.request_timeout, one.delivery_timeout});
                          },
                          [&](const ConsumeLoad& one) { all.insert(one.request_timeout); },
                          [&](const MemberLoad& one) {
                              all.insert({one.request_timeout,
                                          one.session_timeout,
                                          one.poll_interval_max,
                                          groups.consumer.session_timeout,
                                          groups.streams.session_timeout,
                                          groups.offsets.commit_timeout});
                          },
                          [&](const WorkerLoad& one) {
                              all.insert({one.request_timeout,
                                          groups.share.session_timeout,
                                          groups.share.lock_duration});
                          },
                          [&](const SessionLoad& one) { all.insert(one.session_timeout); },
                          [](const auto&) {}},
               load.work);
    if (const TransactionOptions* const own = transactions_of(load)) all.insert(own->timeout);
}

}  // namespace

std::vector<Duration> timeouts_of(const Scenario& scenario) {
    std::set<Duration> all;
    coordinator::Options groups;
    if (!scenario.brokers.empty()) {
        const std::string& name = scenario.brokers.front();
        const auto config = broker::config_from(server_properties(scenario, name), name);
        groups = config->groups;
        all = {
            config->zookeeper ? config->zookeeper->session_timeout : config->life.session_timeout,
            config->quorum.timing.fetch_timeout,
            config->get(settings::replica_lag_time_max),
            config->get(settings::replica_socket_timeout),
            config->connection_idle_max};
    }
    if (!scenario.ensemble.empty()) {
        const std::string& name = scenario.ensemble.front();
        all.insert(ensemble_config(scenario, name, name)->timing().fetch_timeout);
    }
    for (const LoadSpec& load : scenario.loads)
        add_timeouts_of_load(load, groups, all);
    return {all.begin(), all.end()};
}

}  // namespace glasslog::sim
