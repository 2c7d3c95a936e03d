#pragma once

// Referee: the only place that calls the rule and the properties of an Experiment. It passes the
// questions of the machines on to the rule, and judges the cluster after each step.

#include "core/metadata/controller/leader_chooser.hpp"
#include "core/raft/machine/vote_judge.hpp"
#include "sim/lab/probe.hpp"
#include "sim/specification/catalogue.hpp"

#include <deque>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace glasslog::sim::lab {

// What the rule was asked last in one step, and what it has answered.
struct Rulings {
    struct Choice {
        Election election;
        int leader = nobody;
        std::optional<RuleState> state = {};  // before the call, if the rule has one
    };

    struct Answer {
        Vote vote;
        bool is_granted = false;
        std::optional<RuleState> state = {};
    };

    std::optional<Choice> choice;
    std::vector<Answer> answers;  // one for each candidate and voter

    bool empty() const { return !choice && answers.empty(); }
};

// By the id of a voter. The controller of a partition has the first.
using RuleStates = std::array<RuleState, nodes_max + 1>;

class Referee final : public metadata::LeaderChooser, public raft::VoteJudge {
public:
    Referee(const Experiment& experiment, Setup setup, Probe& probe);

    // All properties that an experiment of this kind has, the built-in ones first.
    std::vector<const Property*> properties() const;

    bool is_watched(const Property& property) const;

    // `steps` ends with the one that begins. Between steps, the machines' own rules apply.
    // `states` must exist until end_step().
    void begin_step(const Cluster& before, std::span<const Step> steps, RuleStates& states);

    // Returns the first violation of a watched property.
    std::optional<Finding> end_step(const Cluster& after);

    const Experiment& experiment() const { return experiment_; }

    const Rulings& rulings() const { return rulings_; }

    // False once the rule has given two answers to one question.
    bool is_consistent() const { return is_consistent_; }

    metadata::Election choose(const Occasion& occasion,
                              const metadata::Ballot& ballot,
                              const metadata::Election& own) override;
    bool grants(const raft::VoteRequest& request,
                const raft::State& voter,
                bool is_up_to_date,
                Instant now) override;

private:
    const Property& liveness() const;
    Election question_of(const metadata::Ballot& ballot, NodeId kafka_choice) const;
    int ask(Probe::Call call, RuleState* state = nullptr) noexcept;
    int ask_rule(Probe::Call call, RuleState& state, int usual);
    std::optional<RuleState> shown(const RuleState& state) const;
    std::optional<std::string> invalid_choice() const;
    std::optional<std::string> lost_record() const;
    std::optional<std::string> missing_leader() const;

    Experiment experiment_;
    Setup setup_;
    Probe& probe_;              // also holds the arguments of the calls
    std::deque<Property> own_;  // one for each of experiment_.properties
    const OwnProperty* checked_ = nullptr;
    Rulings rulings_;
    RuleStates* states_ = nullptr;  // null between steps
    bool is_consistent_ = true;
};

}  // namespace glasslog::sim::lab
