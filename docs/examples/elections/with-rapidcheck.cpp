// RapidCheck draws the steps. Run it with `glasslog sim lab FILE --link rapidcheck`; on Debian, the
// library is in the package librapidcheck-dev.

#include "sim/lab/experiment.hpp"

#include <rapidcheck.h>

#include <vector>

using namespace glasslog::sim::lab;

int last_live_replica(const Election& election) {
    int chosen = nobody;
    for (const Replica& replica : election.replicas) {
        if (replica.is_alive) chosen = replica.id;
    }
    return chosen;
}

bool with_rapidcheck(Bench& bench) {
    return rc::check(
        "my rule keeps all committed records",
        [&](const std::vector<std::uint8_t>& steps) { RC_ASSERT(bench.holds(steps)); });
}

const Experiment my_experiment{.choose_leader = last_live_replica, .search = with_rapidcheck};
