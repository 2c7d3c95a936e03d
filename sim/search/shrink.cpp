#include "sim/search/shrink.hpp"

#include "core/base/text/parse.hpp"
#include "sim/checkers/parse.hpp"
#include "sim/language/parser/chaos_parser.hpp"
#include "sim/language/parser/guest_parser.hpp"
#include "sim/search/simplifications.hpp"
#include "sim/world/drop_chunks.hpp"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

namespace glasslog::sim {
namespace {

constexpr std::array round_times{Duration::seconds(1),
                                 Duration::milliseconds(100),
                                 Duration::milliseconds(10),
                                 Duration::milliseconds(1),
                                 Duration::microseconds(1)};

Duration rounded(Duration time, Duration unit) {
    return unit * ((time + unit / 2).nanoseconds() / unit.nanoseconds());
}

Duration rounded_up(Duration time, Duration unit) {
    return unit * (time.nanoseconds() / unit.nanoseconds() + 1);
}

bool is_narration(const Step& step) {
    return std::holds_alternative<SayStep>(step) || std::holds_alternative<AskStep>(step) ||
           std::holds_alternative<RevealStep>(step) || std::holds_alternative<TryStep>(step) ||
           std::holds_alternative<HighlightStep>(step) || std::holds_alternative<ShowStep>(step) ||
           std::holds_alternative<BeatStep>(step) || std::holds_alternative<NoteStep>(step) ||
           std::holds_alternative<DrawStep>(step);
}

// Removes all that belongs only to a lesson.
Scenario as_test(Scenario scenario) {
    for (std::string* const text : {&scenario.title_pt,
                                    &scenario.about,
                                    &scenario.about_pt,
                                    &scenario.task,
                                    &scenario.task_pt,
                                    &scenario.twin_of,
                                    &scenario.level})
        text->clear();
    scenario.course = {};
    scenario.minutes = 0;
    scenario.offers.clear();
    scenario.changes.clear();
    scenario.sometimes.clear();
    for (Block& block : scenario.blocks)
        std::erase_if(block.steps, is_narration);
    return scenario;
}

// Returns false if the scenario expects no violation.
bool forbid_expected_violations(Scenario& scenario) {
    return 0 < std::erase_if(scenario.expects, [&](const Expect& expect) {
               const auto* const violation = std::get_if<ExpectViolation>(&expect);
               if (violation != nullptr)
                   scenario.always.push_back({.name = violation->name, .subject = violation->load});
               return violation != nullptr;
           });
}

// Returns the client that the failure affects, or else its topic, or "". One property can be
// violated for two reasons, and the shrinker must not slip from one to the other.
std::string subject_of(const Failure& failure) {
    const Affected& affected = failure.affected;
    if (!affected.client.empty()) return affected.client;
    return affected.partition.substr(0, affected.partition.rfind('-'));
}

// True if a line of the scenario states a condition, which its loads and steps are there to meet.
bool has_expectations(const Scenario& scenario) {
    const auto is_check = [](const Step& step) { return std::holds_alternative<CheckStep>(step); };
    const auto has_condition = [&](const Block& block) {
        return std::holds_alternative<When>(block.trigger) ||
               std::ranges::any_of(block.steps, is_check);
    };
    return !scenario.expects.empty() || !scenario.eventually.empty() ||
           std::ranges::any_of(scenario.blocks, has_condition);
}

bool has_demands(const Scenario& scenario) {
    return !scenario.always.empty() || !scenario.uses.empty() || has_expectations(scenario);
}

class Shrinker {
public:
    Shrinker(Scenario scenario, const ShrinkOptions& options)
        : options_(options), best_(std::move(scenario)), trial_(run(best_)) {}

    std::optional<Shrunk> shrink() {
        if (!trial_.failure && forbid_expected_violations(best_)) trial_ = run(best_);
        if (!trial_.failure) return std::nullopt;
        const std::size_t count_before = injected_count();
        needs_mistake_ = !best_.mistake.empty() && holds_without_mistake(best_);
        if (has_guests(best_)) isolate_chaos_line();
        write_faults_down();
        for (std::int64_t before = -1; before != accepted_count_ && !is_stopped_;) {
            before = accepted_count_;
            end_earlier();
            drop_faults();
            drop_lines();
            if (!has_guests(best_)) shrink_setup();
            shrink_times();
        }
        return Shrunk{best_,
                      *trial_.failure,
                      run_count_,
                      count_before,
                      !is_stopped_,
                      is_expectation(),
                      best_.chaos.empty() ? fault_count(best_) : injected_count()};
    }

private:
    std::size_t injected_count() const {
        return fault_count(best_) - best_.timed_faults.size() +
               static_cast<std::size_t>(std::ranges::count(trial_.faults, '\n'));
    }

    Trial run(const Scenario& scenario) {
        ++run_count_;
        return options_.run(scenario);
    }

    bool holds_without_mistake(Scenario scenario) {
        scenario.mistake.clear();
        return !run(scenario).failure;
    }

    // The candidate goes through its text, which rejects names that are no longer defined.
    bool accept(const std::string& text) {
        if (is_stopped_ || !tried_.insert(text).second) return false;
        auto candidate = parse_scenario(text, "candidate");
        if (!candidate) return false;
        if (options_.is_sensible && !options_.is_sensible(*candidate)) return false;
        candidate->extensions = best_.extensions;
        candidate->guest_host = best_.guest_host;
        is_stopped_ = options_.may_continue && !options_.may_continue(best_, run_count_);
        if (is_stopped_) return false;
        Trial trial = run(*candidate);
        if (!trial.failure || trial.failure->name != trial_.failure->name) return false;
        if (subject_of(*trial.failure) != subject_of(*trial_.failure)) return false;
        if (trial.other_problem_count > trial_.other_problem_count) return false;
        if (needs_mistake_ && !holds_without_mistake(*candidate)) return false;
        best_ = std::move(*candidate);
        trial_ = std::move(trial);
        tried_.insert(print(best_));
        ++accepted_count_;
        return true;
    }

    bool attempt(const std::function<void(Scenario&)>& change) {
        Scenario candidate = best_;
        change(candidate);
        const std::string text = print(candidate);
        return text != print(best_) && accept(text);
    }

    // `list_in` returns a reference to a vector in the scenario.
    void drop_from(const auto& list_in) {
        drop_chunks([&] { return std::invoke(list_in, best_).size(); },
                    [&](std::size_t begin, std::size_t count) {
                        return attempt([&](Scenario& scenario) {
                            auto& list = std::invoke(list_in, scenario);
                            const auto first = list.begin() + std::ptrdiff_t(begin);
                            list.erase(first, first + std::ptrdiff_t(count));
                        });
                    });
    }

    // A fault that is aimed at a request misses it once an earlier fault is removed, because a
    // `chaos at` line keeps its time. So the lines that aim are first tried on their own.
    // A line that strikes at the first request is tried first, because it also hits a changed
    // program.
    void isolate_chaos_line() {
        for (const bool is_certain : {true, false}) {
            for (std::size_t at = 0; at < best_.chaos.size(); ++at) {
                Chaos line = best_.chaos[at];
                line.is_swarm = false;
                line.percent = is_certain && line.is_once ? 100 : line.percent;
                const auto isolate = [&line](Scenario& scenario) {
                    scenario.chaos = {line};
                    scenario.timed_faults.clear();
                };
                if (line.api_key >= 0 && attempt(isolate)) return;
            }
        }
    }

    // Replaces random faults by `chaos at` lines, so that single faults can be removed. If that
    // loses the failure, the chaos lines stay. So does a single line that strikes once at a request
    // of a guest, because a changed program would make that request at another time.
    void write_faults_down() {
        if (best_.chaos.empty()) return;
        if (has_guests(best_) && best_.chaos.size() == 1 && best_.chaos.front().is_once) return;
        Scenario scenario = best_;
        scenario.chaos.clear();
        scenario.timed_faults.clear();
        accept(print(scenario) + trial_.faults);
    }

    void end_earlier() {
        const auto end_at = [this](Duration time) {
            const Duration end = rounded_up(time, Duration::seconds(1));
            return end < best_.end && attempt([end](Scenario& scenario) {
                       scenario.end = end;
                       std::erase_if(scenario.timed_faults,
                                     [end](const TimedFault& one) { return one.time > end; });
                       std::erase_if(scenario.branches,
                                     [end](const Branch& one) { return one.time > end; });
                   });
        };
        if (trial_.failure->at) end_at(*trial_.failure->at - Instant());
        Duration last_fault;
        for (const TimedFault& one : best_.timed_faults)
            last_fault = std::max(last_fault, one.time);
        if (!end_at(last_fault)) end_at((last_fault + best_.end) / 2);
    }

    void drop_faults() {
        // A part of the cuts around a node can be another outage, so they go together.
        for (const FaultStep& fault : std::vector(best_.frozen_faults)) {
            const auto is_with_it = [&](const FaultStep& one) { return one.nodes == fault.nodes; };
            attempt([&](Scenario& scenario) { std::erase_if(scenario.frozen_faults, is_with_it); });
        }
        drop_from(&Scenario::timed_faults);
        drop_from(&Scenario::branches);
        drop_from(&Scenario::uses);
        drop_from(&Scenario::chaos);
        for (std::size_t at = 0; at < best_.chaos.size(); ++at)
            drop_from([at](Scenario& scenario) -> auto& { return scenario.chaos[at].kinds; });
    }

    bool is_expectation() const {
        return !trial_.failure->at && trial_.other_problem_count > 0 && has_expectations(best_);
    }

    // An expectation fails trivially without the loads and steps that it is about.
    void drop_lines() {
        if (!has_guests(best_)) drop_from(&Scenario::always);
        drop_from(&Scenario::waivers);
        drop_from(&Scenario::expects);
        drop_from(&Scenario::eventually);
        if (is_expectation()) return;
        drop_from(&Scenario::blocks);
        for (std::size_t at = 0; at < best_.blocks.size(); ++at)
            drop_from([at](Scenario& scenario) -> auto& { return scenario.blocks[at].steps; });
    }

    // The set-up of a scenario with guests stays. A checker would fail trivially without the
    // applications and their topics, and each further run would take seconds.
    void shrink_setup() {
        if (!is_expectation()) {
            drop_from(&Scenario::loads);
            drop_from(&Scenario::topics);
        }
        shrink_cluster();
        if (!has_demands(best_)) drop_options();
        shrink_values();
    }

    void shrink_cluster() {
        attempt([](Scenario& scenario) {
            if (scenario.controllers.size() > 1 && !scenario.is_combined)
                scenario.controllers.resize(1);
        });
        attempt([](Scenario& scenario) {
            if (scenario.ensemble.size() > 1) scenario.ensemble.resize(1);
        });
        attempt([](Scenario& scenario) {
            if (scenario.brokers.size() > 3) scenario.brokers.pop_back();
        });
        attempt([](Scenario& scenario) { scenario.reactors = 1; });
        attempt([](Scenario& scenario) { scenario.client_versions.clear(); });
        attempt([](Scenario& scenario) { scenario.is_quorum_static = false; });
        for (std::size_t at = 0; at < best_.topics.size(); ++at)
            attempt([at](Scenario& scenario) { scenario.topics[at].partitions = 1; });
    }

    void drop_options() {
        drop_from(&Scenario::broker_configs);
        drop_from(&Scenario::ensemble_configs);
        for (std::size_t at = 0; at < best_.topics.size(); ++at)
            drop_from([at](Scenario& scenario) -> auto& { return scenario.topics[at].configs; });
        for (std::size_t at = 0; at < best_.branches.size(); ++at) {
            if (settings_in(best_.branches[at].step) == nullptr) continue;
            drop_from([at](Scenario& scenario) -> auto& {
                return *settings_in(scenario.branches[at].step);
            });
        }
        for (const auto simplify : cluster_simplifications())
            attempt(simplify);
        for (std::size_t at = 0; at < best_.topics.size(); ++at) {
            attempt([at](Scenario& scenario) {
                scenario.topics[at].replicas = std::max(scenario.topics[at].replicas - 1, 1);
            });
        }
        for (std::size_t at = 0; at < best_.loads.size(); ++at) {
            for (const LoadChange& simplify : load_simplifications(best_.loads[at]))
                attempt([&](Scenario& scenario) { simplify(scenario.loads[at]); });
        }
    }

    void shrink_values() {
        // With one latency, messages arrive in the order in which they were sent.
        attempt([](Scenario& scenario) {
            scenario.latency = {scenario.latency.high, scenario.latency.high};
        });
        for (std::size_t at = 0; at < best_.loads.size(); ++at) {
            attempt([at](Scenario& scenario) {
                auto* const producer = std::get_if<ProduceLoad>(&scenario.loads[at].work);
                if (producer != nullptr && producer->rate_per_second >= 20)
                    producer->rate_per_second /= 4;
            });
            for (const TuningOption& option : tuning_options())
                attempt(
                    [&](Scenario& scenario) { clear_tuning(option, scenario.loads[at].tuning); });
        }
    }

    // The faults of guests keep their times. A rounded one could come before the request that it
    // was aimed at, and the story would lack that request.
    void shrink_times() {
        for (std::size_t at = 0; at < best_.timed_faults.size(); ++at) {
            if (!has_guests(best_)) {
                close_gap_before(at);
                round([at](Scenario& one) -> Duration& { return one.timed_faults[at].time; });
            }
            round([at](Scenario& one) -> Duration& { return *one.timed_faults[at].step.lasting; });
        }
    }

    // Moves this fault and all later ones forward by whole seconds. Faults that did not overlap
    // stay apart, as the budget demands.
    void close_gap_before(std::size_t at) {
        Duration settled = Duration::seconds(1);
        for (std::size_t i = 0; i < at; ++i) {
            const TimedFault& earlier = best_.timed_faults[i];
            settled = std::max(settled, earlier.time + *earlier.step.lasting + settling_time);
        }
        const std::int64_t gap_ms = (best_.timed_faults[at].time - settled).milliseconds();
        for (std::int64_t seconds = gap_ms / 1'000; seconds > 0; seconds /= 2) {
            const bool is_moved = attempt([&](Scenario& scenario) {
                for (std::size_t i = at; i < scenario.timed_faults.size(); ++i) {
                    Duration& time = scenario.timed_faults[i].time;
                    time = std::max(time - Duration::seconds(seconds), Duration());
                }
            });
            if (is_moved) return;
        }
    }

    void round(const std::function<Duration&(Scenario&)>& time_in) {
        for (const Duration unit : round_times) {
            const Duration time = rounded(time_in(best_), unit);
            if (time == time_in(best_)) return;
            if (time > Duration() && attempt([&](Scenario& one) { time_in(one) = time; })) return;
        }
    }

    const ShrinkOptions& options_;
    std::int64_t run_count_ = 0;
    std::int64_t accepted_count_ = 0;
    Scenario best_;
    Trial trial_;  // the run of best_
    std::set<std::string> tried_;
    bool needs_mistake_ = false;
    bool is_stopped_ = false;
};

}  // namespace

Trial run_trial(const Scenario& scenario, const std::function<void(const std::string&)>& on_fault) {
    Trial trial;
    RunOptions options;
    options.on_random_fault = [&](const TimedFault& fault) {
        const std::string line = print(fault) + "\n";
        trial.faults += line;
        if (on_fault) on_fault(line);
    };
    const RunReport report = run_scenario(scenario, scenario.seed, std::move(options));
    trial.failure = first_failure(report);
    trial.other_problem_count = report.other_problems.size();
    return trial;
}

std::optional<Shrunk> shrink(Scenario scenario, const ShrinkOptions& options) {
    return Shrinker(as_test(std::move(scenario)), options).shrink();
}

std::size_t fault_count(const Scenario& scenario) {
    std::size_t count = scenario.timed_faults.size() + scenario.frozen_faults.size();
    for (const Block& block : scenario.blocks) {
        for (const Step& step : block.steps)
            count += std::holds_alternative<FaultStep>(step) ? 1U : 0U;
    }
    for (const Branch& branch : scenario.branches)
        count += std::holds_alternative<FaultStep>(branch.step) ? 1U : 0U;
    return count;
}

}  // namespace glasslog::sim
