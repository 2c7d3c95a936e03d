#include "sim/checkers/checkers.hpp"

#include "sim/checkers/basic_checks.hpp"
#include "sim/checkers/guests/guest_checks.hpp"
#include "sim/checkers/promises/retention_checks.hpp"
#include "sim/checkers/servers/server_checks.hpp"
#include "sim/checkers/storage_checks.hpp"
#include "sim/language/parser/guest_parser.hpp"

#include <utility>

namespace glasslog::sim {

template <typename Checks, typename... Arguments>
Checks* Checkers::make(Arguments&&... arguments) {
    auto checks = std::make_unique<Checks>(std::forward<Arguments>(arguments)...);
    Checks* const made = checks.get();
    add(*owned_.emplace_back(std::move(checks)));
    return made;
}

// Causes come before their effects: the first violation names the failure.
Checkers::Checkers(Context context) : context_(std::move(context)) {
    auto& [scenario, cluster, history, conditions, expectations, on_operation] = context_;
    const Reporter report = expectations.reporter();
    const bool has_controllers = !scenario.controllers.empty();
    const bool has_brokers = !scenario.brokers.empty();

    // Without the records, neither a condition nor the end of a run can tell what a group skips.
    const bool reads_records = expectations.checks_anything() || history.has_transactions() ||
                               !scenario.blocks.empty() || !scenario.expects.empty() ||
                               has_guests(scenario);
    promises = make<PromiseModel>(cluster, history, reads_records);
    expectations.on_unexcused([&promised = history.promises()](const Property& property) {
        return excuse_for(promised.why_not_promised(property));
    });
    if (expectations.checks_any(storage_subject))
        damage = make<DamageChecks>(cluster, *promises, report);
    if (scenario.security.is_given) access = make<AccessChecks>(scenario.security, cluster, report);
    if (!scenario.ensemble.empty()) {
        const EnsembleHistory& sessions = conditions.ensemble_history();
        zookeeper = make<ZooKeeperChecks>(scenario, cluster, history, sessions, report);
    }
    add(*owned_.emplace_back(make_basic_log_checks(history.promises(), report)));
    if (has_controllers) quorum = make<QuorumChecks>(cluster, history, report);
    if (has_brokers) replicas = make<ReplicaChecks>(cluster, *promises, report);
    if (has_brokers) {
        transaction_checks_ =
            make<TransactionChecks>(cluster.world(), history, conditions, *promises, report);
    }
    if (has_brokers && expectations.checks_any(storage_subject)) {
        make<StorageChecks>(cluster, history, *promises, report);
        make<RetentionChecks>(cluster.world(), history, *promises, report);
    }
    if (expectations.checks_any(server_subject) || expectations.checks_any(chore_subject))
        make<ServerChecks>(cluster, report, access);
    watch_loads();
    if (on_operation || (has_brokers && expectations.checks_any(anomaly_subject)))
        anomalies = make<HistoryChecks>(scenario, history, expectations, on_operation);
    add(*owned_.emplace_back(make_basic_client_checks(history, report)));
    if (has_guests(scenario))
        add(*owned_.emplace_back(make_guest_checks(cluster, history, *promises, report)));
}

void Checkers::watch_loads() {
    if (context_.history.has_transactions()) transactions = transaction_checks_;
    if (groups != nullptr || context_.conditions.group_history().groups().empty()) return;
    groups = make<GroupChecks>(context_.conditions, context_.expectations.reporter());
}

void Checkers::start_timers() {
    const auto& [scenario, cluster, history, conditions, expectations, on_operation] = context_;
    const bool has_controller = quorum != nullptr || scenario.is_zookeeper_mode;
    if (has_controller && expectations.checks_any(availability_subject))
        liveness =
            make<LivenessChecks>(scenario, cluster, conditions, zookeeper, expectations.reporter());
}

void Checkers::see(NodeId node, const trace::AnyKind& kind) {
    const bool is_of_ensemble = context_.cluster.ensemble().has_server(node);
    for (Checker* const checker : all_) {
        if (!is_of_ensemble || checker->watches_ensemble()) checker->see(node, kind);
    }
}

void Checkers::see_event(const trace::Event& event) {
    for (Checker* const checker : all_)
        checker->see_event(event);
}

void Checkers::see_history() {
    for (Checker* const checker : all_)
        checker->see_history();
}

std::vector<Chore> Checkers::list_chores() {
    std::vector<Chore> chores;
    for (Checker* const checker : all_)
        checker->list_chores(chores);
    return chores;
}

void Checkers::conclude() {
    for (Checker* const checker : all_)
        checker->conclude();
}

}  // namespace glasslog::sim
