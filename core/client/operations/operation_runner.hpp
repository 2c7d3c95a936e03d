#pragma once
// OperationRunner drives an Operation, for the command line and for the simulator.

#include "core/client/operations/operation.hpp"

#include <functional>

namespace glasslog::client::operations {

struct RunnerOptions {
    Duration interval = Duration::milliseconds(500);  // between two inspections
    Duration patience = Duration::seconds(600);       // without any progress

    // Sees each action before it is carried out.
    std::function<void(const Action&)> observe = [](const Action&) {};

    // Restarts a node. An error ends the operation.
    std::function<void(const actions::Restart&, ClientDone<void>)> restart = {};
};

// "waiting for broker 3, which is down"
std::string text_of(const actions::Wait& wait);
std::string text_of(const TooFewBrokers& lack);

// It outlasts elections and dead brokers. To interrupt it, destroy it.
class OperationRunner {
public:
    // The operation must outlive the runner.
    OperationRunner(const runtime::Runtime& runtime,
                    const ClusterConfig& config,
                    Operation& operation,
                    RunnerOptions options);

    // Fails with Cause::closed if the operation cannot go on, and else with the last error of a
    // request. `done` must not destroy the runner.
    void run(ClientDone<void> done);

private:
    void inspect();
    void decide(const Expected<Inspection, ClientError>& now);
    void end_action(const Expected<void, ClientError>& outcome);
    ClientDone<void> then_end_action();

    void carry_out(const actions::Wait& wait);
    void carry_out(const actions::Cordon& cordon);
    void carry_out(actions::Move move);
    void carry_out(actions::ElectPreferred);
    void carry_out(const actions::Unregister& order);
    void carry_out(const actions::Restart& order);
    void carry_out(actions::Finish);
    void carry_out(const TooFewBrokers& lack);

    runtime::Runtime runtime_;
    Operation& operation_;
    RunnerOptions options_;
    ReplicaAdmin admin_;
    Inspector inspector_;
    ClientDone<void> done_;
    Action action_;
    // The least count and bytes of each kind of wait since the last action. Less is progress.
    std::map<actions::Wait::For, std::pair<std::size_t, std::int64_t>> least_left_;
    Instant deadline_;
    int refusal_count_ = 0;
    runtime::Timer timer_;
};

}  // namespace glasslog::client::operations
