#pragma once

// Settling: what happens after the end of a scenario. It heals all faults, waits until servers,
// clients, transactions and groups have come to rest, and has the auditor read the logs. What has
// not settled within its Patience is reported, unless Kafka allows that it never does.
//
// Each wait ends as soon as its condition holds, so a long limit costs time only in a failing run.

#include "core/base/unique_function.hpp"
#include "sim/checkers/checkers.hpp"
#include "sim/checkers/expectations.hpp"
#include "sim/checkers/group_obstacles.hpp"
#include "sim/run/marks.hpp"
#include "sim/run/patience.hpp"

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

    // What a condition is about: the whole cluster, or only what needs no unavailable partition.
    enum class Scope : std::uint8_t { all, unaffected };

    void heal();
    void help();
    bool wait(const Condition& is_done, Duration limit, Scope scope = Scope::all);
    bool poll(const Condition& is_done, Duration limit, Scope scope = Scope::all);
    bool poll_while_reading(const Condition& is_done, Duration limit, Scope scope = Scope::all);
    void demand(bool has_settled, const std::string& name, Duration limit, std::string detail = {});
    void poll_groups(const Condition& have_all_settled, const AreGroupsDone& are_others_done);

    // Says why Kafka allows that nothing in the scope settles.
    std::optional<LossReason> outage_of(Scope scope) const;

    // Says why the operator may never complete an open change of the topic.
    std::optional<LossReason> why_unchanged(const std::string& topic) const;

    // Counts the servers that may never start again, because they cannot repair a file.
    std::size_t rotten_count(const std::vector<std::string>& servers) const;

    // Each says why Kafka allows that clients never complete their work; empty if it does not.
    std::string own_obstacle(const LoadSpec& load) const;
    std::string obstacle_of(const LoadSpec& load) const;
    std::string obstacle_of_readers() const;
    std::string obstacle_of_transactions() const;
    GroupObstacles obstacles_of_groups() const;

    void wait_for_servers();
    void wait_for_responses();
    void wait_for_replicas();
    void wait_for_repairs();
    void end_guests();
    void wait_for_transactions();
    void wait_for_consumers();
    void resume_producers();
    void wait_for_groups();
    void wait_for_queues();
    void audit();
    void wait_for_chores();

    bool are_chores_owed() const;
    const LoadSpec* waiting_load() const;
    bool are_repairs_done() const;
    bool are_available_partitions_in_sync() const;
    bool is_held_up(const Chore& chore) const;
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
    std::vector<Problem> late_problems_;
};

}  // namespace glasslog::sim
