#include "sim/cluster/machine_checks.hpp"

#include "core/coordinator/share/machine/share_partition.hpp"
#include "core/coordinator/transaction/machine/coordinator.hpp"
#include "core/metadata/controller/invariants.hpp"
#include "core/raft/machine/raft.hpp"
#include "sim/specification/storage.hpp"

#include <fmt/format.h>

namespace glasslog::sim {

raft::StepObserver quorum_observer(const std::string& name,
                                   const std::function<void(const BrokenRule&)>& report) {
    return [name, report](const raft::Mark& before, const raft::State& after) {
        auto broken = raft::check_step(before, after);
        if (!broken) broken = raft::check_invariants(after);
        if (!broken) return;
        report({"raft-invariants", "quorum node on " + name, *std::move(broken)});
    };
}

void check_machines(broker::BrokerRules& rules,
                    const std::string& name,
                    const std::function<void(const BrokenRule&)>& report) {
    rules.on_partition_step = [name, report](const std::string& topic,
                                             PartitionIndex index,
                                             const replication::Mark& before,
                                             const replication::State& after) {
        auto broken = replication::check_step(before, after);
        if (!broken) broken = replication::check_invariants(after);
        if (!broken) return;
        const std::string partition = fmt::format("{}-{}", topic, index);
        report({"partition-invariants",
                fmt::format("partition {} on {}", partition, name),
                *std::move(broken),
                {.partition = partition}});
    };
    rules.on_quorum_step = quorum_observer(name, report);
    rules.on_transaction_step = [name, report](const coordinator::transaction::State& state) {
        const auto own = check_invariants(state);
        const auto broken = own ? own : check_producer_ids(state);
        if (!broken) return;
        // Controllers that have lost their metadata hand out a block of ids again (KIP-730).
        report({.invariants = "transaction-invariants",
                .machine = "transaction coordinator on " + name,
                .text = std::string(*broken),
                .premise = own ? nullptr : &property::producer_id_unique});
    };
    rules.on_share_step = [name, report](const coordinator::share::PartitionStep& step) {
        auto broken = check_step(step.before, step.after);
        if (!broken) broken = check_invariants(step.after);
        if (!broken) return;
        report({"share-invariants",
                fmt::format("share partition {} on {}", step.key.text(), name),
                std::string(*broken),
                {.group = step.key.group}});
    };
    rules.on_controller_step = [name, report](const metadata::ControllerStep& step) {
        auto broken = metadata::check(step);
        if (!broken) return;
        report({"controller-invariants", "controller on " + name, *std::move(broken)});
    };
}

}  // namespace glasslog::sim
