#pragma once

// Settling: what happens after the end of a scenario. It heals all faults, waits until servers,
// clients, transactions and groups have come to rest, and has the auditor read the logs. What has
// not settled within its Patience is reported, unless the run is wild. In between lies the frozen
// phase, in which the loads must be served although some servers have a fault that lasts.
//
// Each wait ends as soon as its condition holds, so a long limit costs time only in a failing run.

#include "core/base/unique_function.hpp"
#include "sim/checkers/checkers.hpp"
#include "sim/checkers/expectations.hpp"
#include "sim/checkers/group_obstacles.hpp"
#include "sim/run/marks.hpp"
#include "sim/run/patience.hpp"
#include "sim/run/step_runner.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::sim {

class Settling {
public:
    using Condition = std::function<bool()>;

    struct Context {
        const Scenario& scenario;  // with all that steps have added
        ScenarioCluster& cluster;
        const ConditionEvaluator& conditions;
        Checkers& checkers;
        Expectations& expectations;
        StepRunner& steps;
        const Marks* marks;      // may be null
        const bool& is_aborted;  // then no further event runs

        // Runs the world until the condition holds, or the run is aborted. Returns false if the
        // limit has passed first.
        std::function<bool(const Condition&, Duration limit)> run_until;
    };

    explicit Settling(Context context);

    // Called once. Returns the problems that must follow those of the checkers, because they are
    // more often an effect than a cause.
    std::vector<Problem> settle();

private:
    using AreGroupsDone = std::function<bool(const GroupObstacles&)>;

    void heal();
    void help();
    bool wait(const Condition& is_done, Duration limit);
    bool poll(const Condition& is_done, Duration limit);
    bool poll_while_reading(const Condition& is_done, Duration limit);
    void demand(bool has_settled, const std::string& name, Duration limit, std::string detail = {});
    void poll_groups(const Condition& have_all_settled, const AreGroupsDone& are_others_done);

    // Each says why Kafka allows that clients never complete their work; empty if it does not.
    std::string own_obstacle(const LoadSpec& load) const;
    std::string obstacle_of(const LoadSpec& load) const;
    const std::string& obstacle_of_readers() const;
    std::string obstacle_of_transactions() const;
    GroupObstacles obstacles_of_groups() const;

    void wait_for_servers();
    void wait_for_responses();
    void wait_for_replicas();
    void wait_for_repairs();
    void end_guests();
    void wait_for_transactions();
    const LoadSpec* lagging_consumer(bool includes_stopped) const;
    void wait_for_consumers();
    const LoadSpec* resume_producers();
    void resume();
    void freeze();
    std::string unserved_load();
    void wait_for_groups();
    void wait_for_queues();
    void audit();
    void wait_for_chores();

    static bool awaits_acknowledgements(const LoadSpec& load);
    bool are_chores_owed() const;
    const LoadSpec* waiting_load() const;
    bool are_repairs_done() const;
    bool has_failed() const;
    bool has_caught_up(const LoadSpec& consumer) const;
    bool are_records_committed(bool of_internal_topics) const;
    std::int64_t read_count() const;

    Context context_;
    ScenarioCluster& cluster_;
    World& world_;
    Checkers& checkers_;
    const Promises& promises_;
    Patience patience_;
    Instant next_help_;
    std::int64_t help_count_ = 0;
    bool is_frozen_ = false;  // then nobody helps
    std::vector<Problem> late_problems_;
};

}  // namespace glasslog::sim
