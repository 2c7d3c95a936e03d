// The part of Settling in which some servers have a fault that lasts, and the loads must be served
// all the same. docs/reference/settling.md, "The frozen phase".

#include "sim/checkers/promises/promise_model.hpp"
#include "sim/checkers/queue_checks.hpp"
#include "sim/run/settling.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

namespace glasslog::sim {
namespace {

using Reign = std::pair<NodeId, LeaderEpoch>;

// Returns the active controller and its epoch, unless it is frozen or has no rival.
std::optional<Reign> reign_outside(ScenarioCluster& cluster, const std::set<NodeId>& frozen) {
    const std::optional<NodeId> leader =
        cluster.setup().controllers.size() > 1 ? cluster.controller() : std::nullopt;
    const raft::State* const state = leader ? cluster.quorum_state(*leader) : nullptr;
    if (state == nullptr || frozen.contains(*leader)) return std::nullopt;
    return Reign(*leader, state->epoch);
}

}  // namespace

// Returns the name of a load or a group that does not complete new work, or "".
std::string Settling::unserved_load() {
    if (const LoadSpec* const load = resume_producers()) return load->client;
    const TransactionChecks* const transactions = checkers_.transactions;
    if (transactions != nullptr && obstacle_of_transactions().empty() &&
        !poll_while_reading([&] { return transactions->have_all_ended(); }, patience_.transactions))
        return "a transaction";
    poll_while_reading([this] { return lagging_consumer(false) == nullptr; }, patience_.readers);
    if (const LoadSpec* const load = lagging_consumer(false)) return load->client;
    const QueueChecks queues(cluster_, context_.conditions, {});
    const auto have_groups_read = [&] {
        const GroupObstacles obstacles = obstacles_of_groups();
        return (checkers_.groups == nullptr || checkers_.groups->have_converged(obstacles)) &&
               (context_.conditions.share_history().is_empty() || queues.have_drained(obstacles));
    };
    return poll_while_reading(have_groups_read, patience_.groups) ? "" : "a group";
}

// The first records meet the faults. The others come when the cluster has had time to notice them.
void Settling::freeze() {
    const Scenario& scenario = context_.scenario;
    if (scenario.frozen_faults.empty() || has_failed() || promises_.is_wild() ||
        !obstacle_of_readers().empty() || !context_.expectations.violations().empty())
        return;
    wait([this] { return !cluster_.has_operator_requests(); }, patience_.changes);
    wait([this] { return cluster_.are_replicas_in_sync() && are_repairs_done(); },
         patience_.servers);
    const std::set<NodeId> frozen = context_.steps.freeze();
    if (frozen.empty()) return;
    const Duration hold =
        *std::ranges::max(scenario.frozen_faults, {}, &FaultStep::lasting).lasting;
    const Reporter report = context_.expectations.reporter();
    is_frozen_ = true;
    const Instant noticed = world_.now() + hold;
    const Instant elected = world_.now() + patience_.election;
    std::optional<Reign> reign = reign_outside(cluster_, frozen);
    std::string load = unserved_load();
    context_.run_until([] { return false; }, std::max(noticed - world_.now(), Duration()));
    if (LivenessChecks* const liveness = checkers_.liveness)
        poll([liveness] { return liveness->has_recovered(); }, patience_.servers);
    if (!reign) reign = reign_outside(cluster_, frozen);
    if (load.empty()) load = unserved_load();
    if (reign) context_.run_until([] { return false; }, std::max(hold, elected - world_.now()));
    if (context_.is_aborted) return;
    // A frozen controller can have joined the voters since.
    const bool has_majority = checkers_.promises->has_majority_without(frozen);
    const auto writes = [this](const LoadSpec& one) {
        return awaits_acknowledgements(one) && obstacle_of(one).empty();
    };
    if (has_majority && (!load.empty() || std::ranges::any_of(cluster_.setup().loads, writes)))
        report(property::loads_served,
               load.empty() ? std::nullopt : std::optional(load + " is not served"));
    if (has_majority && reign) {
        const std::string text =
            fmt::format("{} no longer leads epoch {}", world_.name_of(reign->first), reign->second);
        report(property::leader_stays,
               reign == reign_outside(cluster_, frozen) ? std::nullopt : std::optional(text));
    }
    is_frozen_ = false;
    heal();
    wait_for_servers();
    wait_for_replicas();
    wait_for_groups();
}

}  // namespace glasslog::sim
