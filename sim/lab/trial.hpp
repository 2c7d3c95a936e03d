#pragma once

// Trial: one run of an experiment. A copy continues the same run in another way.

#include "sim/lab/machines.hpp"
#include "sim/lab/referee.hpp"

#include <memory>
#include <optional>
#include <string_view>
#include <vector>

namespace glasslog::sim::lab {

class Trial {
public:
    Trial(Arena arena, const Setup& setup, Referee& referee);
    Trial(const Trial& other);
    Trial(Trial&&) = default;
    Trial& operator=(const Trial&) = delete;

    // Says why the step cannot be taken now. Empty if it can.
    std::string_view obstacle_to(const Step& step) const;

    bool allows(const Step& step) const { return obstacle_to(step).empty(); }

    void take(const Step& step);

    const std::vector<Step>& steps() const { return steps_; }

    const Cluster& cluster() const { return cluster_; }

    const std::optional<Finding>& finding() const { return finding_; }

    // Two trials with the same fingerprint continue in the same ways.
    std::uint64_t fingerprint() const;

    void show_on(Stage& stage) { machines_->show_on(stage); }

private:
    void look();

    Referee& referee_;
    std::unique_ptr<Machines> machines_;
    std::vector<Step> steps_;
    Cluster cluster_;
    RuleStates states_;
    std::optional<Finding> finding_;
};

// A hash of all that rules and properties can see of the cluster.
StableHash hash_of(const Cluster& cluster);

}  // namespace glasslog::sim::lab
