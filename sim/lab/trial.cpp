#include "sim/lab/trial.hpp"

#include "sim/lab/questions.hpp"

#include <iterator>
#include <utility>

namespace glasslog::sim::lab {
namespace {

void add_log(StableHash& hash, const Log& log) {
    add_numbers(hash, {log.size()});
    for (const Record& record : log)
        add_numbers(hash, {record.number, record.epoch});
}

}  // namespace

Trial::Trial(Arena arena, const Setup& setup, Referee& referee)
    : referee_(referee),
      machines_(arena == Arena::partition ? partition_machines(setup, referee)
                                          : quorum_machines(setup, referee)) {
    look();
}

Trial::Trial(const Trial& other)
    : referee_(other.referee_),
      machines_(other.machines_->clone()),
      steps_(other.steps_),
      cluster_(other.cluster_),
      states_(other.states_),
      finding_(other.finding_) {}

std::string_view Trial::obstacle_to(const Step& step) const {
    if (finding_) return "a property is violated already";
    if (std::ssize(steps_) >= steps_max) return "the run has reached its limit of steps";
    return machines_->obstacle_to(step);
}

void Trial::take(const Step& step) {
    steps_.push_back(step);
    referee_.begin_step(cluster_, steps_, states_);
    if (step.action == Action::reboot) states_.at(step.node) = {};
    // For the controller, a step takes a second, and `wait` is a heartbeat in each of its seconds.
    constexpr std::int64_t step_ms = 1'000;
    const std::int64_t count = step.action == Action::wait ? patience_ms / step_ms : 1;
    for (std::int64_t done = 0; done < count; ++done) {
        states_.front().now_ms += step_ms;
        machines_->take(step);
    }
    look();
    finding_ = referee_.end_step(cluster_);
    if (!finding_) finding_ = machines_->finding();
}

// A deposed leader counts too: its clients take what it commits for safe.
void Trial::look() {
    machines_->look(cluster_);
    for (Replica replica : std::exchange(cluster_.replicas, {})) {
        replica.rack = rack_of(referee_.experiment(), replica.id);
        cluster_.replicas.push_back(replica);
    }
    if (cluster_.leader != nobody) cluster_.last_leader = cluster_.leader;
    for (const Replica& replica : cluster_.replicas) {
        for (int at = 0; replica.is_leading && at < replica.high_watermark; ++at) {
            const Record& record = replica.log[at];
            if (!cluster_.committed.contains(record)) cluster_.committed.push_back(record);
        }
    }
}

std::uint64_t Trial::fingerprint() const {
    StableHash hash = hash_of(cluster_);
    machines_->add_hidden_state(hash);
    if (!has_state(referee_.experiment())) return hash.value();
    machines_->add_clocks(hash);
    for (const RuleState& state : states_) {
        add_numbers(hash, {state.now_ms});
        for (const std::int64_t number : state.memory)
            add_numbers(hash, {number});
    }
    return hash.value();
}

StableHash hash_of(const Cluster& cluster) {
    StableHash hash;
    add_numbers(hash, {cluster.leader, cluster.last_leader, cluster.epoch});
    add_log(hash, cluster.committed);
    for (const Replica& one : cluster.replicas) {
        add_numbers(
            hash,
            {one.is_alive, one.is_leading, one.is_in_sync, one.is_eligible, one.high_watermark});
        add_log(hash, one.log);
    }
    return hash;
}

}  // namespace glasslog::sim::lab
