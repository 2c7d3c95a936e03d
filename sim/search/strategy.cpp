#include "sim/search/strategy.hpp"

#include "core/base/random.hpp"
#include "sim/run/chaos.hpp"
#include "sim/search/dice.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace glasslog::sim {
namespace {

constexpr std::array<std::string_view, 8> strategy_names{"uniform",
                                                         "swarm",
                                                         "paired",
                                                         "triggered",
                                                         "priority",
                                                         "random-order",
                                                         "exhaustive",
                                                         "portfolio"};

constexpr std::uint64_t portfolio_size = 6;

// --- triggered

// An event, and the highest chance for it. The chance is low for frequent events, or the budget
// would always be spent on the first one.
struct Trigger {
    const char* event;
    std::size_t percent_max;
};

std::vector<Trigger> triggers_of(const Chaos& chaos, const Scenario& scenario) {
    const bool is_of_quorum =
        chaos.targets == ChaosTargets::controllers || chaos.targets == ChaosTargets::ensemble;
    if (chaos.targets == ChaosTargets::guests) return {};
    if (are_loads(chaos.targets)) {
        if (scenario.ensemble.empty()) return {};
        return {{"lock-won", 30}};
    }
    std::vector<Trigger> triggers;
    if (chaos.targets != ChaosTargets::brokers || scenario.is_combined)
        triggers = {{"vote-granted", 80}, {"quorum-leader-elected", 80}, {"quorum-committed", 3}};
    if (is_of_quorum && !scenario.is_combined) return triggers;
    triggers.insert(triggers.end(), {{"leader-elected", 80}, {"isr-changed", 50}});
    triggers.insert(triggers.end(), {{"truncation", 100}, {"batch-appended", 2}});
    if (scenario.is_zookeeper_mode) triggers.push_back({"lock-won", 80});
    for (const LoadSpec& load : scenario.loads) {
        const auto* const member = std::get_if<MemberLoad>(&load.work);
        const auto* const producer = std::get_if<ProduceLoad>(&load.work);
        if (member != nullptr) triggers.push_back({"group-changed", 30});
        if ((member != nullptr && !member->output.empty()) ||
            (producer != nullptr && producer->transaction_records > 0))
            triggers.insert(triggers.end(), {{"transaction-changed", 5}, {"marker-appended", 10}});
    }
    return triggers;
}

// Random times get half their rate, which leaves budget for three lines with events.
void add_triggers(Scenario& scenario, Dice& dice) {
    const std::size_t line_count = scenario.chaos.size();
    for (std::size_t at = 0; at < line_count; ++at) {
        const Chaos line = scenario.chaos[at];
        const std::vector<Trigger> triggers = triggers_of(line, scenario);
        if (!line.event.empty() || triggers.empty()) continue;
        for (ChaosKind& kind : scenario.chaos[at].kinds)
            kind.per_thousand_seconds = (kind.per_thousand_seconds + 1) / 2;
        for (int i = 0; i < 3; ++i) {
            const Trigger trigger = dice.pick(triggers);
            Chaos added = line;
            added.event = trigger.event;
            added.percent = static_cast<std::int64_t>(1 + dice.below(trigger.percent_max));
            added.kinds = {dice.pick(line.kinds)};
            scenario.chaos.push_back(std::move(added));
        }
    }
}

// --- priority

// As in PCT (Burckhardt and others, 2010), a few priorities change at a few random points. A link
// with a low priority delays its messages by 4 ms to 1 s, so all others overtake them.
void add_priorities(Scenario& scenario, Dice& dice) {
    const std::vector<std::string> servers = all_server_names(scenario);
    std::vector<std::string> nodes = servers;
    for (const LoadSpec& load : scenario.loads)
        nodes.push_back(load.client);
    const Duration end = std::min(scenario.chaos.front().to, scenario.end);
    const std::size_t change_count = 1 + dice.below(4);
    for (std::size_t i = 0; i < change_count; ++i) {
        const Duration time = dice.between(scenario.chaos.front().from, end);
        const Duration lasting = dice.between(Duration::milliseconds(1), end - time);
        FaultStep step = random_fault(kind_of(SlowLink{}), dice.pick(servers), lasting);
        step.nodes[1] = dice.pick(nodes);
        step.values = {Duration::milliseconds(std::int64_t{4} << dice.below(9))};
        if (step.nodes[0] != step.nodes[1])
            scenario.timed_faults.push_back({time, std::move(step)});
    }
}

// --- random order

// Messages and syncs that begin within a few milliseconds can end in any order.
void widen_latencies(Scenario& scenario, Dice& dice) {
    for (Latency* const latency : {&scenario.latency, &scenario.disk.sync}) {
        latency->high = latency->high + Duration::milliseconds(std::int64_t{4} << dice.below(4));
        latency->shape = Shape::uniform;
    }
}

// --- exhaustive

constexpr std::int64_t times_per_line = 8;

struct GridFault {
    const Chaos* line;
    TimedFault fault;
};

// Returns each kind of fault on each target, at eight times, both briefly and for its maximum
// duration. The list is sorted by time.
std::vector<GridFault> grid_of(const Scenario& scenario) {
    std::vector<GridFault> grid;
    const auto add = [&](const Chaos& line, const ChaosKind& kind, const std::string& target) {
        const Duration step = (std::min(line.to, scenario.end) - line.from) / times_per_line;
        const Duration brief = kind.lasting_min + (kind.lasting_max - kind.lasting_min) / 8;
        for (std::int64_t i = 0; i < times_per_line; ++i) {
            for (const Duration lasting : {brief, kind.lasting_max})
                grid.push_back(
                    {&line, {line.from + step * i, random_fault(*kind.fault, target, lasting)}});
        }
    };
    for (const Chaos& line : scenario.chaos) {
        for (const std::string& target : targets_of(line, scenario)) {
            for (const ChaosKind& kind : line.kinds)
                add(line, kind, target);
        }
    }
    std::ranges::stable_sort(grid, {}, [](const GridFault& one) { return one.fault.time; });
    return grid;
}

bool fits_budget(const GridFault& first, const GridFault& second) {
    const Duration settled = first.fault.time + *first.fault.step.lasting + settling_time;
    if (first.line->targets != second.line->targets || second.fault.time >= settled) return true;
    const auto struck = [](const FaultStep& step) {
        return step.nodes.empty() ? std::string() : step.nodes.front();
    };
    return second.line->at_most > 1 && struck(first.fault.step) != struck(second.fault.step);
}

// The seeds number all single faults, and then all pairs. The seed of the world stays the same.
std::optional<Scenario> enumerate(Scenario scenario, std::uint64_t seed) {
    if (seed == 0 || seed > last_seed(scenario, Strategy::exhaustive)) return std::nullopt;
    const std::vector<GridFault> grid = grid_of(scenario);
    std::uint64_t first = seed - 1;
    if (first >= grid.size()) {
        first -= grid.size();
        std::size_t second = 1;
        for (; first >= second; ++second)
            first -= second;
        if (!fits_budget(grid[std::size_t(first)], grid[second])) return std::nullopt;
        scenario.timed_faults.push_back(grid[second].fault);
    }
    scenario.timed_faults.push_back(grid[std::size_t(first)].fault);
    std::ranges::stable_sort(scenario.timed_faults, {}, &TimedFault::time);
    scenario.chaos.clear();
    return scenario;
}

}  // namespace

std::string_view name_of(Strategy strategy) {
    return strategy_names.at(static_cast<std::size_t>(strategy));
}

std::vector<std::string> all_strategy_names() {
    return {strategy_names.begin(), strategy_names.end()};
}

std::optional<Strategy> find_strategy(std::string_view name) {
    const auto found = std::ranges::find(strategy_names, name);
    if (found == strategy_names.end()) return std::nullopt;
    return static_cast<Strategy>(found - strategy_names.begin());
}

// The portfolio picks by a hash of the seed. With the remainder, one part of a campaign could lack
// some strategies.
Strategy strategy_of(Strategy strategy, std::uint64_t seed) {
    if (strategy != Strategy::portfolio) return strategy;
    return static_cast<Strategy>(below(keyed_draw(seed, "portfolio", "", 0), portfolio_size));
}

std::uint64_t last_seed(const Scenario& scenario, Strategy strategy) {
    if (strategy != Strategy::exhaustive) return UINT64_MAX;
    const std::uint64_t count = grid_of(scenario).size();
    return count * (count + 1) / 2;
}

std::optional<Scenario> vary(Scenario scenario, Strategy strategy, std::uint64_t seed) {
    strategy = strategy_of(strategy, seed);
    if (strategy == Strategy::exhaustive) return enumerate(std::move(scenario), seed);
    scenario.seed = seed;
    scenario.changes.clear();  // they are applied, and the printer would undo the latencies
    for (Chaos& line : scenario.chaos) {
        line.is_swarm = strategy != Strategy::uniform;
        line.is_paired = strategy == Strategy::paired;
    }
    Dice dice(seed, "strategy");
    if (strategy == Strategy::triggered) add_triggers(scenario, dice);
    if (strategy == Strategy::priority && !scenario.chaos.empty()) add_priorities(scenario, dice);
    if (strategy == Strategy::random_order) widen_latencies(scenario, dice);
    return scenario;
}

}  // namespace glasslog::sim
