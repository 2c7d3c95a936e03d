#include "sim/lab/referee.hpp"

#include "core/metadata/image/node_sets.hpp"
#include "sim/lab/words.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim::lab {
namespace {

// The controller never gets such an answer, so this is checked even if it is not watched.
constexpr Property leader_is_live_replica{.name = "leader-is-live-replica",
                                          .violated = "the rule has chosen no live replica"};

// The controller treats a winner from outside the ISR and ELR like that of an unclean election.
metadata::ElectedFrom origin_of(const metadata::Ballot& ballot, NodeId winner) {
    if (metadata::contains(ballot.isr, winner)) return metadata::ElectedFrom::isr;
    if (metadata::contains(ballot.eligible, winner)) return metadata::ElectedFrom::eligible;
    return metadata::ElectedFrom::any_replica;
}

}  // namespace

Arena arena_of(const Experiment& experiment) {
    return experiment.grant_vote == nullptr ? Arena::partition : Arena::quorum;
}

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
int Referee::ask(Probe::Call call) noexcept {
    const Probe::Call outer = std::exchange(probe_.call, call);
    ++probe_.call_count;
    int answer = 0;
    if (call == Probe::Call::choose_leader) answer = experiment_.choose_leader(probe_.election);
    if (call == Probe::Call::grant_vote) answer = experiment_.grant_vote(probe_.vote) ? 1 : 0;
    if (call == Probe::Call::property)
        answer = checked_->holds(probe_.before, probe_.after) ? 1 : 0;
    probe_.call = outer;
    return answer;
}

// The search skips states that it has seen, which is right only if the rule has no memory and draws
// no random numbers. Asking twice reveals most rules that do.
int Referee::ask_rule(Probe::Call call, int usual) {
    const int answer = ask(call);
    is_consistent_ &= ask(call) == answer;
    ++probe_.coverage.questions;
    if (answer != usual) ++probe_.coverage.deviations;
    if (answer != usual && answer == nobody) ++probe_.coverage.waits;
    return answer;
}

// No log changes between the beginning of a step and its election.
Election Referee::election_of(const metadata::Ballot& ballot, NodeId kafka_choice) const {
    Election election;
    for (Replica replica : probe_.before.replicas) {
        const NodeId id(replica.id);
        if (!metadata::contains(ballot.acceptable, id)) replica = {.id = replica.id};
        replica.is_alive = metadata::contains(ballot.acceptable, id);
        replica.is_leading = false;
        replica.is_in_sync = metadata::contains(ballot.isr, id);
        replica.is_eligible = metadata::contains(ballot.eligible, id);
        election.replicas.push_back(replica);
    }
    // Losing the leader has taken an epoch of its own.
    election.epoch = probe_.before.epoch + (ballot.leader == no_node ? 2 : 1);
    election.last_leader = probe_.before.last_leader;
    election.min_in_sync = setup_.min_isr;
    election.kafka_choice = kafka_choice.value();
    return election;
}

metadata::Election Referee::choose(const metadata::Ballot& ballot, const metadata::Election& own) {
    const bool keeps_leader = ballot.leader != no_node && own.leader == ballot.leader;
    if (!is_in_step_ || keeps_leader) return own;
    if (invalid_choice()) return {};
    ++probe_.coverage.elections;
    probe_.election = election_of(ballot, own.leader);
    const int winner = experiment_.choose_leader == nullptr
                           ? own.leader.value()
                           : ask_rule(Probe::Call::choose_leader, own.leader.value());
    rulings_.choice = Rulings::Choice{probe_.election, winner};
    if (winner == own.leader.value()) return own;
    if (!metadata::contains(ballot.acceptable, NodeId(winner))) return {};
    return {NodeId(winner), origin_of(ballot, NodeId(winner))};
}

bool Referee::grants(const raft::VoteRequest& request,
                     const raft::State& voter,
                     bool is_up_to_date) {
    if (!is_in_step_) return is_up_to_date;
    const auto number = [](Offset offset) { return std::max(static_cast<int>(offset.value()), 0); };
    const Vote vote{.candidate = {request.candidate.id.value(),
                                  number(request.end),
                                  request.last_epoch.value()},
                    .voter = {voter.self.id.value(),
                              number(voter.log_end),
                              voter.last_epoch().value(),
                              number(voter.high_watermark)},
                    .epoch = request.epoch.value() + (request.is_pre_vote ? 1 : 0),
                    .is_pre_vote = request.is_pre_vote,
                    .raft_answer = is_up_to_date};
    ++probe_.coverage.elections;
    probe_.vote = vote;
    const bool is_granted = ask_rule(Probe::Call::grant_vote, is_up_to_date ? 1 : 0) != 0;
    std::erase_if(rulings_.answers, [&](const Rulings::Answer& earlier) {
        return earlier.vote.candidate.id == vote.candidate.id &&
               earlier.vote.voter.id == vote.voter.id;
    });
    rulings_.answers.push_back({vote, is_granted});
    return is_granted;
}

// ------------------------------------------------------------------------------------- properties

void Referee::begin_step(const Cluster& before, std::span<const Step> steps) {
    is_in_step_ = true;
    rulings_ = {};
    probe_.before = before;
    probe_.steps = {};
    for (const Step& step : steps)
        probe_.steps.push_back(step);
}

std::optional<Finding> Referee::end_step(const Cluster& after) {
    is_in_step_ = false;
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
    if (!rulings_.choice || rulings_.choice->leader == nobody) return std::nullopt;
    const auto& [election, id] = *rulings_.choice;
    if (id < 1 || id > election.replicas.size()) {
        return fmt::format(
            "the rule returns {}, but no replica has that id; return an id from 1 to {}, or "
            "`nobody`",
            id,
            election.replicas.size());
    }
    if (election.replica(id).is_alive) return std::nullopt;
    return fmt::format("the rule chooses {}, which is not alive", name_of(probe_.arena, id));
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

// The controller has asked the rule when the last broker came back, and will not ask it again.
std::optional<std::string> Referee::missing_leader() const {
    const Cluster& cluster = probe_.after;
    if (cluster.leader != nobody || !is_watched(liveness())) return std::nullopt;
    if (probe_.arena == Arena::quorum) {
        if (probe_.steps[probe_.steps.size() - 1].action != Action::contest) return std::nullopt;
        return "all nodes run and reach each other, but none of them can win an election";
    }
    if (!std::ranges::all_of(cluster.replicas, &Replica::is_alive)) return std::nullopt;
    return "all brokers are alive, but the partition stays without a leader";
}

}  // namespace glasslog::sim::lab
