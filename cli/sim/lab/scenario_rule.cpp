#include "cli/sim/lab/scenario_rule.hpp"

#include "cli/sim/lab/experiment_file.hpp"
#include "core/base/random.hpp"
#include "core/broker/reactor.hpp"
#include "core/metadata/controller/leader_chooser.hpp"
#include "core/metadata/image/node_sets.hpp"
#include "core/os/process.hpp"
#include "core/raft/machine/vote_judge.hpp"
#include "core/replication/partition/next_request.hpp"
#include "sim/lab/questions.hpp"
#include "sim/run/testbed.hpp"
#include "sim/workloads/workload.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace glasslog::cli {
namespace {

namespace lab = sim::lab;

constexpr const char* asked_mark = "the election rule is asked";

using LastLeaders = std::map<metadata::PartitionRef, NodeId>;

// Returns the id by which a rule knows the node: its position among these, from 1.
int position_in(const std::vector<NodeId>& nodes, NodeId node) {
    const auto found = std::ranges::find(nodes, node);
    return found == nodes.end() ? lab::nobody : static_cast<int>(found - nodes.begin()) + 1;
}

// Asks the rule for one process of a server, so a restart erases what the rule has remembered.
class AskedRule final : public metadata::LeaderChooser, public raft::VoteJudge {
public:
    AskedRule(const lab::Experiment& experiment, sim::Testbed& testbed, LastLeaders& last_leaders)
        : experiment_(experiment),
          testbed_(testbed),
          last_leaders_(last_leaders),
          is_asked_(testbed.add_mark(asked_mark)) {}

    metadata::Election choose(const Occasion& occasion,
                              const metadata::Ballot& ballot,
                              const metadata::Election& own) override {
        const NodeId leader = ballot.leader;
        if (leader != no_node) last_leaders_[occasion.partition] = leader;
        // A return to the preferred leader would undo the choice of the rule.
        if (metadata::contains(ballot.acceptable, leader) && metadata::contains(ballot.isr, leader))
            return {leader, metadata::ElectedFrom::isr};
        std::vector<NodeId> nodes = ballot.replicas;
        std::ranges::sort(nodes);
        if (std::ssize(nodes) > lab::nodes_max) {
            testbed_.reject(fmt::format("partitions with at most {} replicas", lab::nodes_max));
            return own;
        }
        lab::Election election;
        for (const NodeId node : nodes) {
            lab::Replica log = log_on(node, occasion.partition);
            log.id = position_in(nodes, node);
            log.rack = rack_of(experiment_, node.value());
            election.replicas.push_back(lab::replica_in(ballot, node, log));
        }
        election.epoch = occasion.epoch.value() + 1;
        // A reassignment may have removed the last leader, but rules use this id without a check.
        election.last_leader = std::max(position_in(nodes, last_leaders_[occasion.partition]), 1);
        election.min_in_sync = static_cast<int>(occasion.min_isr);
        election.kafka_choice = position_in(nodes, own.leader);
        lab::RuleState& state = states_[occasion.partition];
        state.now_ms = (testbed_.world().now() - Instant()).milliseconds();
        is_asked_ = true;
        const int id = experiment_.choose_leader(election, state);
        if (const auto flaw = flaw_of_choice(election, id, fmt::format("replica {}", id))) {
            testbed_.violate(*flaw);
            return {};
        }
        return lab::election_of(ballot, own, id == lab::nobody ? no_node : nodes[unsigned(id - 1)]);
    }

    bool grants(const raft::VoteRequest& request,
                const raft::State& voter,
                bool is_up_to_date,
                Instant now) override {
        std::vector<NodeId> controllers;
        for (const std::string& name : testbed_.scenario().controllers)
            controllers.push_back(*testbed_.world().find_node(name));
        lab::Vote vote = lab::vote_of(request, voter, is_up_to_date);
        vote.candidate.id = position_in(controllers, request.candidate.id);
        vote.voter.id = position_in(controllers, voter.self.id);
        if (vote.candidate.id == lab::nobody || vote.voter.id == lab::nobody) return is_up_to_date;
        vote.candidate.rack = rack_of(experiment_, vote.candidate.id);
        vote.voter.rack = rack_of(experiment_, vote.voter.id);
        voter_state_.now_ms = (now - Instant()).milliseconds();
        is_asked_ = true;
        return experiment_.grant_vote(vote, voter_state_);
    }

private:
    // The offsets stay unknown if the broker has died, and the controller has not noticed it yet.
    lab::Replica log_on(NodeId node, const metadata::PartitionRef& partition) {
        auto* const broker = dynamic_cast<sim::BrokerProgram*>(testbed_.world().program(node));
        if (broker == nullptr || !broker->is_ready()) return {};
        const replication::PartitionId id{partition.topic, partition.index};
        const ReactorId owner =
            replication::reactor_of(id, broker->reactor(0).runtime().reactor_count);
        const replication::State* const state =
            broker->reactor(static_cast<std::size_t>(owner.value())).replicas().find(id);
        if (state == nullptr) return {};
        return {.log_end = static_cast<int>(state->log_end.value()),
                .last_epoch = last_fetched_epoch(*state).value(),
                .high_watermark = static_cast<int>(state->high_watermark.value())};
    }

    lab::Experiment experiment_;
    sim::Testbed& testbed_;
    LastLeaders& last_leaders_;
    bool& is_asked_;
    std::map<metadata::PartitionRef, lab::RuleState> states_;
    lab::RuleState voter_state_;
};

void attach_rule(const lab::Experiment& experiment, sim::Testbed& testbed) {
    auto& last_leaders = testbed.keep<LastLeaders>();
    testbed.before_server_start([experiment, &testbed, &last_leaders](broker::BrokerRules& rules) {
        auto& asked = testbed.keep<AskedRule>(experiment, testbed, last_leaders);
        if (experiment.choose_leader) rules.controller.chooser = &asked;
        if (experiment.grant_vote) rules.quorum.judge = &asked;
    });
}

}  // namespace

Expected<void, InputError> check_fits_election_rule(const sim::Scenario& scenario,
                                                    const std::string& where) {
    if (std::ranges::count(scenario.uses, election_rule_word, &sim::Use::name) == 0) return {};
    const auto is_too_wide = [](const sim::TopicSpec& topic) {
        return topic.replicas > lab::nodes_max;
    };
    if (!scenario.is_zookeeper_mode && std::ranges::none_of(scenario.topics, is_too_wide))
        return {};
    return Unexpected{InputError{where,
                                 "an election rule cannot run in this cluster",
                                 fmt::format("KRaft, and at most {} replicas", lab::nodes_max),
                                 {}}};
}

Expected<sim::Extension, InputError> load_election_rule(const std::string& source) {
    const auto directory = os::make_temporary_directory("glasslog-lab");
    if (!directory) return Unexpected{InputError{source, directory.error().text(), {}, {}}};
    const ExperimentFile file{source, {}, *directory};
    const auto compiled = compile_experiment(file);
    const auto loaded = compiled ? load_experiment(file) : Unexpected{compiled.error()};
    ignore(os::remove_tree(*directory), "a leftover does not change the result");
    const lab::Experiment experiment = TRY(loaded);
    if (!experiment.choose_leader && !experiment.grant_vote)
        return Unexpected{
            InputError{source, "it has no rule", ".choose_leader or .grant_vote", {}}};
    const auto text = os::read_file(source);
    return sim::Extension{
        .name = std::string(election_rule_word),
        .about = fmt::format("{:016x}", text ? StableHash().add(text->view()).value() : 0),
        .attach = [experiment](sim::Testbed& testbed) { attach_rule(experiment, testbed); }};
}

}  // namespace glasslog::cli
