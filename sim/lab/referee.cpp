#include "sim/lab/referee.hpp"

#include "sim/lab/questions.hpp"
#include "sim/lab/words.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim::lab {
namespace {

// The controller never gets such an answer, so this is checked even if it is not watched.
constexpr Property leader_is_live_replica{.name = "leader-is-live-replica",
                                          .violated = "the rule has chosen no live replica"};

}  // namespace

Referee::Referee(const Experiment& experiment, Setup setup, Probe& probe)
    : experiment_(experiment), setup_(std::move(setup)), probe_(probe) {
    probe_.arena = arena_of(experiment);
    for (const OwnProperty& one : experiment.properties) {
        if (one.holds == nullptr) break;
        own_.push_back({.name = one.name, .violated = one.name});
    }
}

const Property& Referee::liveness() const {
    return probe_.arena == Arena::quorum ? property::eventual_leader
                                         : property::partitions_available;
}

std::vector<const Property*> Referee::properties() const {
    std::vector<const Property*> all{&property::leader_completeness, &liveness()};
    for (const Property& one : own_)
        all.push_back(&one);
    return all;
}

bool Referee::is_watched(const Property& property) const {
    return setup_.watched.empty() || std::ranges::count(setup_.watched, property.name) > 0;
}

// ------------------------------------------------------------------------------------------ calls

// An exception of the user's code ends the process here, before it can unwind a machine.
int Referee::ask(Probe::Call call, RuleState* state) noexcept {
    const Probe::Call outer = std::exchange(probe_.call, call);
    ++probe_.call_count;
    int answer = 0;
    if (call == Probe::Call::choose_leader)
        answer = experiment_.choose_leader(probe_.election, *state);
    if (call == Probe::Call::grant_vote)
        answer = experiment_.grant_vote(probe_.vote, *state) ? 1 : 0;
    if (call == Probe::Call::property)
        answer = checked_->holds(probe_.before, probe_.after) ? 1 : 0;
    probe_.call = outer;
    return answer;
}

// The search skips states that it has seen, which is right only if the rule has no other memory
// than `state`, and draws no random numbers. Asking twice reveals most rules that do.
int Referee::ask_rule(Probe::Call call, RuleState& state, int usual) {
    RuleState copy = state;
    const std::int64_t now_ms = state.now_ms;
    const int answer = ask(call, &state);
    is_consistent_ &= ask(call, &copy) == answer && copy == state;
    state.now_ms = now_ms;
    ++probe_.coverage.questions;
    if (answer != usual) ++probe_.coverage.deviations;
    if (answer != usual && answer == nobody) ++probe_.coverage.waits;
    return answer;
}

std::optional<RuleState> Referee::shown(const RuleState& state) const {
    return has_state(experiment_) ? std::optional(state) : std::nullopt;
}

// No log changes between the beginning of a step and its election.
Election Referee::question_of(const metadata::Ballot& ballot, NodeId kafka_choice) const {
    Election election;
    for (const Replica& replica : probe_.before.replicas)
        election.replicas.push_back(replica_in(ballot, NodeId(replica.id), replica));
    // Losing the leader has taken an epoch of its own.
    election.epoch = probe_.before.epoch + (ballot.leader == no_node ? 2 : 1);
    election.last_leader = probe_.before.last_leader;
    election.min_in_sync = setup_.min_isr;
    election.kafka_choice = kafka_choice.value();
    return election;
}

metadata::Election Referee::choose(const Occasion& /*occasion*/,
                                   const metadata::Ballot& ballot,
                                   const metadata::Election& own) {
    const bool keeps_leader = ballot.leader != no_node && own.leader == ballot.leader;
    if (states_ == nullptr || keeps_leader) return own;
    if (invalid_choice()) return {};
    ++probe_.coverage.elections;
    probe_.election = question_of(ballot, own.leader);
    const std::optional<RuleState> given = shown(states_->front());
    const int usual = own.leader.value();
    const int winner = experiment_.choose_leader
                           ? ask_rule(Probe::Call::choose_leader, states_->front(), usual)
                           : usual;
    rulings_.choice = Rulings::Choice{probe_.election, winner, given};
    return election_of(ballot, own, NodeId(winner));
}

bool Referee::grants(const raft::VoteRequest& request,
                     const raft::State& voter,
                     bool is_up_to_date,
                     Instant now) {
    if (states_ == nullptr) return is_up_to_date;
    Vote vote = vote_of(request, voter, is_up_to_date);
    vote.candidate.id = request.candidate.id.value();
    vote.candidate.rack = rack_of(experiment_, vote.candidate.id);
    vote.voter.id = voter.self.id.value();
    vote.voter.rack = rack_of(experiment_, vote.voter.id);
    RuleState& state = states_->at(static_cast<std::size_t>(vote.voter.id));
    state.now_ms = (now - Instant()).milliseconds();
    const std::optional<RuleState> given = shown(state);
    ++probe_.coverage.elections;
    probe_.vote = vote;
    const bool is_granted = ask_rule(Probe::Call::grant_vote, state, is_up_to_date ? 1 : 0) != 0;
    std::erase_if(rulings_.answers, [&](const Rulings::Answer& earlier) {
        return earlier.vote.candidate.id == vote.candidate.id &&
               earlier.vote.voter.id == vote.voter.id;
    });
    rulings_.answers.push_back({vote, is_granted, given});
    return is_granted;
}

// ------------------------------------------------------------------------------------- properties

void Referee::begin_step(const Cluster& before, std::span<const Step> steps, RuleStates& states) {
    states_ = &states;
    rulings_ = {};
    probe_.before = before;
    probe_.steps = {};
    for (const Step& step : steps)
        probe_.steps.push_back(step);
}

std::optional<Finding> Referee::end_step(const Cluster& after) {
    states_ = nullptr;
    probe_.after = after;
    const auto found = [&](const Property& property, std::string text) {
        return Finding{&property, std::move(text), static_cast<std::uint64_t>(probe_.steps.size())};
    };
    if (auto text = invalid_choice()) return found(leader_is_live_replica, *text);
    if (auto text = lost_record()) return found(property::leader_completeness, *text);
    if (auto text = missing_leader()) return found(liveness(), *text);
    for (std::size_t at = 0; at < own_.size(); ++at) {
        if (!is_watched(own_[at])) continue;
        checked_ = &experiment_.properties[at];
        probe_.property_name = {};
        own_[at].name.copy(probe_.property_name.data(), probe_.property_name.size() - 1);
        if (ask(Probe::Call::property) == 0)
            return found(own_[at], "your property returns false for the last step");
    }
    return std::nullopt;
}

std::optional<std::string> Referee::invalid_choice() const {
    if (!rulings_.choice) return std::nullopt;
    const int id = rulings_.choice->leader;
    return flaw_of_choice(rulings_.choice->election, id, name_of(probe_.arena, id));
}

std::optional<std::string> Referee::lost_record() const {
    const Cluster& cluster = probe_.after;
    if (cluster.leader == nobody || !is_watched(property::leader_completeness)) return std::nullopt;
    for (const Record& record : cluster.committed) {
        if (cluster.replica(cluster.leader).log.contains(record)) continue;
        return fmt::format("{} leads without {}, which was committed",
                           name_of(probe_.arena, cluster.leader),
                           name_of(record));
    }
    return std::nullopt;
}

// A rule without a clock was asked when the last broker came back, and would not change its answer.
std::optional<std::string> Referee::missing_leader() const {
    if (!is_watched(liveness())) return std::nullopt;
    const Cluster& cluster = probe_.after;
    const Step& step = probe_.steps[probe_.steps.size() - 1];
    const bool has_leader = cluster.leader != nobody;
    if (step.action == Action::contest && !has_leader)
        return "all nodes run and reach each other, but none of them can win an election";
    if (step.action == Action::outage &&
        (!has_leader || (step.peers & only_node(cluster.leader)) == 0))
        return "a majority of the voters reach each other, but none of them can win an election";
    if (probe_.arena == Arena::quorum || has_leader) return std::nullopt;
    if (has_state(experiment_) && step.action != Action::wait) return std::nullopt;
    const auto alive_count = std::ranges::count_if(cluster.replicas, &Replica::is_alive);
    if (alive_count == cluster.replicas.size())
        return "all brokers are alive, but the partition stays without a leader";
    const auto complete = std::ranges::find_if(cluster.replicas, [](const Replica& one) {
        return one.is_alive && (one.is_in_sync || one.is_eligible);
    });
    if (2 * alive_count <= cluster.replicas.size() || complete == cluster.replicas.end())
        return std::nullopt;
    return fmt::format("a majority is alive, and {} has all committed records, but nobody leads",
                       name_of(probe_.arena, complete->id));
}

}  // namespace glasslog::sim::lab
