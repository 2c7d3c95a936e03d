// Draws the faults that Glasslog survives and Kafka may not: damaged files on one server, and, with
// durable acknowledgements, power losses of any servers at any time.

#include "sim/faults/file_kinds.hpp"
#include "sim/fuzz/stages.hpp"
#include "sim/language/setup.hpp"
#include "sim/run/chaos.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace glasslog::sim::fuzz {
namespace {

void add_timed(Scenario& scenario, Duration time, FaultStep step) {
    scenario.timed_faults.push_back({time, std::move(step)});
}

// Most files are left to the run to choose, because it knows which of them exist.
FaultStep draw_damage(Dice& dice, const std::string& server, bool has_partitions) {
    std::vector<const FaultKind*> kinds{&sim::kind_of(BitRot{}), &sim::kind_of(BitRot{})};
    for (const FaultKind& kind : fault_kinds()) {
        if (kind.is_damage()) kinds.push_back(&kind);
    }
    FaultStep step = random_fault(*dice.pick(kinds), server, Duration::milliseconds(1));
    if (has_partitions && dice.percent(35))
        step.values.front() = FileChoice{find_file_kind("segment")};
    return step;
}

// A server reads most of its files only when it starts, and its damage does most harm when the
// others then fail, so that it has to lead.
void add_damage_episode(const Plan& plan,
                        Dice& dice,
                        const std::string& server,
                        Scenario& scenario) {
    const bool is_broker = std::ranges::count(scenario.brokers, server) > 0;
    const Duration time = dice.percent(70) ? plan.draw_late_moment(dice) : plan.draw_moment(dice);
    add_timed(scenario, time, draw_damage(dice, server, is_broker));
    if (dice.percent(25)) return;
    const FaultKind& end = *dice.pick({&sim::kind_of(FaultOperation::stop),
                                       &sim::kind_of(FaultOperation::stop),
                                       &sim::kind_of(Crash{}),
                                       &sim::kind_of(PowerLoss{})});
    const Duration gap = dice.magnitude(plan.patience / 16, plan.patience / 2);
    const Duration from = dice.percent(70) ? time - std::min(time, gap) : time + gap / 2;
    add_timed(scenario, from, random_fault(end, server, gap * 2));
    if (dice.percent(50)) return;
    const FaultKind& others =
        dice.percent(50) ? sim::kind_of(Crash{}) : sim::kind_of(FaultOperation::stop);
    const Duration later = from + dice.between(Duration(), gap * 4);
    for (const std::string& other : dice.some(all_server_names(scenario), 1 + dice.below(4))) {
        if (other != server) add_timed(scenario, later, random_fault(others, other, plan.patience));
    }
}

void add_power_losses(const Plan& plan, Dice& dice, Scenario& scenario) {
    for (const Phase& phase : plan.busy) {
        Chaos line{.from = phase.from, .to = phase.to};
        line.is_varied = true;
        line.is_together = dice.percent(60);
        line.at_most = std::ssize(all_server_names(scenario));
        const std::int64_t rate = dice.between(1, 3) * 1'000'000 / phase.length().milliseconds();
        for (const FaultKind* const kind :
             {&sim::kind_of(PowerLoss{}), &sim::kind_of(PowerLossAt{})})
            line.kinds.push_back({.fault = kind,
                                  .per_thousand_seconds = rate + 1,
                                  .lasting_max = dice.magnitude(plan.patience / 8, plan.patience)});
        scenario.chaos.push_back(std::move(line));
    }
    // The line can miss the end of a run, when the logs have most to lose.
    const Duration time = plan.draw_late_moment(dice);
    for (const std::string& server : all_server_names(scenario)) {
        const Duration lasting = dice.magnitude(plan.patience / 16, plan.patience);
        add_timed(scenario, time, random_fault(sim::kind_of(PowerLoss{}), server, lasting));
    }
}

}  // namespace

// Damage that nobody reads stays for ever, so only a single victim keeps it to one node at a time.
void draw_disasters(const Plan& plan, Dice& dice, Scenario& scenario) {
    if (plan.has(Feature::damage)) {
        const bool is_broker = plan.has_brokers && dice.percent(50);
        const std::vector<std::string> servers =
            is_broker ? scenario.brokers : all_server_names(scenario);
        const std::string& victim = dice.pick(servers);
        for (int left = dice.pick({1, 1, 2, 3}); left > 0; --left)
            add_damage_episode(plan, dice, victim, scenario);
    }
    if (plan.has(Feature::durable_acks)) add_power_losses(plan, dice, scenario);
    std::erase_if(scenario.timed_faults, [&](const auto& one) { return one.time > plan.end(); });
    std::ranges::stable_sort(scenario.timed_faults, {}, &TimedFault::time);
}

}  // namespace glasslog::sim::fuzz
