#include "sim/lab/laboratory.hpp"

#include "sim/direct/dice.hpp"
#include "sim/world/drop_chunks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <utility>

namespace glasslog::sim::lab {
namespace {

// Returns the trials at the ends of paths. A trial takes far more memory than its path, so only
// those along the last path are kept, and paths in sorted order share most of them.
class Cursor {
public:
    explicit Cursor(const Trial& start) : trials_{start} {}

    const Trial& seek(const std::vector<Step>& path) {
        const std::vector<Step>& last = trials_.back().steps();
        const auto shared = std::ranges::mismatch(path, last).in1 - path.begin();
        while (std::ssize(trials_) > shared + 1)
            trials_.pop_back();
        while (trials_.size() <= path.size()) {
            Trial next = trials_.back();
            next.take(path[trials_.size() - 1]);
            trials_.push_back(std::move(next));
        }
        return trials_.back();
    }

private:
    std::vector<Trial> trials_;  // after 0, 1, 2, … steps
};

// Returns the shorter paths that differ from this one in two steps. Later steps name the leader, so
// a fault that has moved it can often go only together with another one. And a `write` with a later
// `copy` may be one `replicate`.
std::vector<std::vector<Step>> shortenings_of(const std::vector<Step>& path) {
    std::vector<std::vector<Step>> shortenings;
    for (std::ptrdiff_t second = 1; second < std::ssize(path); ++second) {
        for (std::ptrdiff_t first = 0; first < second; ++first) {
            std::vector<Step> rest = path;
            rest.erase(rest.begin() + second);
            const auto other = rest.begin() + first;
            if (other->action == Action::write) {
                other->action = Action::replicate;
                shortenings.push_back(rest);
            }
            rest.erase(other);
            shortenings.push_back(std::move(rest));
        }
    }
    return shortenings;
}

// Returns a hash of how the logs compare, whichever replica has which. Few situations exist, but
// some need a rare story, such as a log that lacks a committed record and yet has the newest epoch.
std::uint64_t situation_of(const Cluster& cluster) {
    std::multiset<std::uint64_t> standings;
    for (const Replica& one : cluster.replicas) {
        const auto rank = [&](int Replica::* number) {
            return std::ranges::count_if(cluster.replicas, [&](const Replica& other) {
                return other.*number < one.*number;
            });
        };
        const bool is_complete = std::ranges::all_of(cluster.committed, [&](const Record& record) {
            return one.log.contains(record);
        });
        StableHash standing;
        add_numbers(standing, {is_complete, rank(&Replica::last_epoch), rank(&Replica::log_end)});
        standings.insert(standing.value());
    }
    StableHash hash;
    for (const std::uint64_t standing : standings)
        hash.add(standing);
    return hash.value();
}

// An exception of the user's code ends the process here, as in Referee::ask().
bool call_search(const Experiment& experiment, Bench& bench) noexcept {
    return experiment.search(bench);
}

}  // namespace

std::string flaw_of(const Experiment& experiment) {
    if (experiment.choose_leader && experiment.grant_vote)
        return "my_experiment has both choose_leader and grant_vote; put each into its own file";
    bool has_ended = false;
    for (const OwnProperty& one : experiment.properties) {
        const bool is_named = one.name != nullptr && *one.name != '\0';
        if (is_named != (one.holds != nullptr) || (is_named && has_ended))
            return "each property needs a name and a function, as in {{\"my-property\", holds}}";
        has_ended = !is_named;
    }
    return {};
}

Laboratory::Laboratory(const Experiment& experiment, const Setup& setup, Probe& probe)
    : experiment_(experiment),
      probe_(probe),
      referee_(experiment, setup, probe),
      steps_(all_steps(experiment, setup)),
      start_(arena_of(experiment), setup, referee_) {}

bool Laboratory::search(const Effort& effort) {
    if (experiment_.search != nullptr) {
        probe_.call = Probe::Call::search;
        ++probe_.call_count;
        const bool has_passed = call_search(experiment_, *this);
        probe_.call = Probe::Call::none;
        return has_passed;
    }
    search_all(effort);
    for (std::uint64_t run = 0; run < effort.runs && !is_over(); ++run)
        run_randomly(StableHash().add(effort.seed).add(run).value());
    return true;
}

// Searches breadth first, so the first violation has the fewest steps. Every step out of every
// state is checked, also if it leads to a known state, because a property sees both of its ends.
void Laboratory::search_all(const Effort& effort) {
    if (effort.depth == 0) return;
    std::set<std::uint64_t> seen{start_.fingerprint()};
    std::vector<Path> frontier(1);
    Cursor cursor(start_);
    const auto expand = [&](const Trial& from, std::vector<Path>& reached) {
        for (const Step& step : steps_) {
            if (is_over() || !from.allows(step)) continue;
            Trial next = from;
            next.take(step);
            if (note(next) && seen.insert(next.fingerprint()).second)
                reached.push_back(next.steps());
        }
    };
    for (int depth = 1; depth <= effort.depth; ++depth) {
        for (const Path& path : std::exchange(frontier, {})) {
            probe_.coverage.has_too_many_states = seen.size() >= effort.states_max;
            if (probe_.coverage.has_too_many_states) return;
            expand(cursor.seek(path), frontier);
            probe_.coverage.states = seen.size();
            if (is_over()) return;
        }
        probe_.coverage.depth = depth;
    }
}

// Each run has its own weights, because a long story needs many steps of a few kinds, and it leaves
// out some faults, because one can keep hiding the effect of another. It goes on from a situation
// that an earlier run has reached, so a rare situation is tried as often as a common one.
void Laboratory::run_randomly(std::uint64_t seed) {
    constexpr std::array<std::size_t, 4> weight_choices{1, 1, 4, 12};
    direct::Dice dice(StableHash().add(seed));
    std::vector<std::size_t> weights;
    for (const ActionKind& kind : action_kinds) {
        const bool is_left_out = kind.is_optional && dice.holds(1, 2);
        weights.push_back(is_left_out ? 0 : weight_choices.at(dice.upto(weight_choices.size())));
    }
    note_situation(start_);
    Trial trial = replay(std::next(situations_.begin(), dice.upto(situations_.size()))->second);
    while (std::ssize(trial.steps()) < random_steps_max) {
        std::vector<Step> lots;
        for (const Step& step : steps_) {
            const std::size_t weight = weights.at(static_cast<std::size_t>(step.action));
            if (trial.allows(step)) lots.insert(lots.end(), weight, step);
        }
        if (lots.empty()) break;
        trial.take(lots[dice.upto(lots.size())]);
        note_situation(trial);
    }
    ++probe_.coverage.runs;
    note(trial);
}

void Laboratory::note_situation(const Trial& trial) {
    const Path& path = trial.steps();
    Path& known = situations_.try_emplace(situation_of(trial.cluster()), path).first->second;
    if (path.size() < known.size()) known = path;
}

bool Laboratory::holds(std::span<const std::uint8_t> steps) {
    const Probe::Call outer = std::exchange(probe_.call, Probe::Call::none);
    ++probe_.call_count;
    Path path;
    for (const std::uint8_t number : steps)
        path.push_back(steps_[number % steps_.size()]);
    const bool has_held = note(replay(path));
    ++probe_.coverage.runs;
    probe_.call = outer;
    return has_held;
}

// Skips the steps that are not possible.
Trial Laboratory::replay(std::span<const Step> steps) const {
    Trial trial = start_;
    for (const Step& step : steps) {
        if (trial.allows(step)) trial.take(step);
    }
    return trial;
}

// Keeps the shortest failing run. Returns true if this one holds.
bool Laboratory::note(const Trial& trial) {
    if (!trial.finding()) return true;
    if (violated_ == nullptr || trial.steps().size() < failing_.size()) {
        failing_ = trial.steps();
        violated_ = trial.finding()->property;
    }
    return false;
}

std::vector<Step> Laboratory::counter_example() {
    const auto keeps = [&](const Path& candidate) {
        const Trial trial = replay(candidate);
        if (!trial.finding() || trial.finding()->property != violated_) return false;
        if (trial.steps().size() >= failing_.size()) return false;
        failing_ = trial.steps();
        return true;
    };
    const auto drop = [&](std::size_t begin, std::size_t count) {
        Path rest = failing_;
        const auto first = rest.begin() + static_cast<std::ptrdiff_t>(begin);
        rest.erase(first, first + static_cast<std::ptrdiff_t>(count));
        return keeps(rest);
    };
    while (std::ssize(failing_) > probe_.coverage.depth + 1) {
        if (drop_chunks([&] { return failing_.size(); }, drop)) continue;
        if (std::ranges::none_of(shortenings_of(failing_), keeps)) break;
    }
    return failing_;
}

}  // namespace glasslog::sim::lab
