#include "sim/checkers/servers/server_checks.hpp"

#include "sim/checkers/servers/chores.hpp"
#include "sim/checkers/servers/server_watch.hpp"

#include <utility>

namespace glasslog::sim {

ServerChecks::ServerChecks(ScenarioCluster& cluster, Reporter report, const AccessChecks* access)
    : cluster_(cluster),
      report_(std::move(report)),
      access_(access),
      past_(std::make_unique<servers::ClusterPast>()) {
    cluster.watch_servers(
        [this](NodeId node, BrokerProgram& program) { return watch(node, program); });
}

ServerChecks::~ServerChecks() {
    cluster_.watch_servers({});
}

std::unique_ptr<ServerObserver> ServerChecks::watch(NodeId node, BrokerProgram& program) {
    // This covers late timers, the pauses of rare paths, and a queue of operations on the disk.
    constexpr std::int64_t queued_operations_max = 50;
    const DiskConfig& disk = cluster_.setup().disk;
    const Duration operation = disk.sync.high + disk.append.high + disk.read.high;
    auto made = std::make_unique<servers::ServerWatch>(
        servers::ServerView{cluster_.world(), node, program, *past_, report_, access_},
        Duration::seconds(1) + operation * queued_operations_max);
    views_[node] = &made->view();
    return made;
}

void ServerChecks::list_chores(std::vector<Chore>& into) {
    for (const auto& [node, view] : views_) {
        if (cluster_.world().program(node) == &view->program) servers::list_chores_of(*view, into);
    }
}

}  // namespace glasslog::sim
