#include "cli/up/scenario/live_scenario.hpp"

#include "core/base/overloaded.hpp"
#include "sim/run/run.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace glasslog::cli {
namespace {

class LiveReader {
public:
    LiveReader(sim::Scenario scenario, std::string where)
        : live_{std::move(scenario)}, where_(std::move(where)) {}

    Expected<LiveScenario, InputError> read() && {
        const sim::Scenario& scenario = live_.scenario;
        if (!scenario.ensemble.empty()) return refuse({}, "an ensemble");
        if (!scenario.late_brokers.empty()) return refuse({}, "a broker that starts later");
        if (!scenario.mistake.empty()) return refuse({}, "a mistake");
        if (!scenario.release.empty()) return refuse({}, "an older release");
        if (scenario.is_quorum_static) return refuse({}, "a static quorum");
        if (!scenario.is_combined && sim::server_names(scenario).size() <
                                         scenario.brokers.size() + scenario.controllers.size())
            return refuse({}, "a list of controllers that names brokers");
        TRY(add_blocks());
        for (const sim::Branch& branch : scenario.branches)
            TRY(add(branch.time, branch.step, {}));
        TRY(add_random_faults());
        return std::move(live_);
    }

private:
    Unexpected<InputError> refuse(sim::TextPlace place,
                                  const std::string& what,
                                  const std::string& hint = {}) const {
        return Unexpected{
            InputError{place.line == 0 ? where_ : fmt::format("{}:{}", where_, place.line),
                       what + " works only in the simulator",
                       "at, after or chaos, with " + live_fault_words(),
                       hint}};
    }

    bool is_load(const std::string& name) const {
        return std::ranges::count(live_.scenario.loads, name, &sim::LoadSpec::client) > 0;
    }

    static bool is_known_role(const std::string& node) {
        return node.find('(') == std::string::npos || node.starts_with("leader(") ||
               node.starts_with("follower(") || node.starts_with("followers(");
    }

    Expected<void, InputError> check(const sim::FaultStep& fault) const {
        const std::string name(fault.kind->name);
        if (fault.kind->real == sim::RealFault::none)
            return refuse(fault.place, "the fault " + name);
        if (fault.nodes.size() == 1 && is_load(fault.nodes.front()))
            return refuse(fault.place, name + " of a load", "it stands for your application");
        for (const std::string& node : fault.nodes) {
            if (!is_known_role(node)) return refuse(fault.place, "the role " + node);
        }
        return {};
    }

    Expected<void, InputError> check(const sim::LetStep& let) const {
        const auto* const call = std::get_if<sim::Call>(&let.value);
        const bool is_node = call == nullptr ? std::holds_alternative<sim::Name>(let.value)
                                             : is_known_role(call->function + "(");
        if (is_node) return {};
        return refuse(let.place, "a let that names no node");
    }

    Expected<void, InputError> add(Duration time, const sim::Step& step, sim::TextPlace place) {
        const bool is_for_a_lesson = std::visit(
            []<typename S>(const S&) {
                return std::is_same_v<S, sim::AskStep> || std::is_same_v<S, sim::RevealStep> ||
                       std::is_same_v<S, sim::HighlightStep> || std::is_same_v<S, sim::ShowStep> ||
                       std::is_same_v<S, sim::TryStep> || std::is_same_v<S, sim::BeatStep> ||
                       std::is_same_v<S, sim::NoteStep> || std::is_same_v<S, sim::DrawStep> ||
                       std::is_same_v<S, sim::CheckStep>;
            },
            step);
        if (is_for_a_lesson) return {};
        using Checked = Expected<void, InputError>;
        TRY(std::visit(overloaded{[&](const sim::FaultStep& fault) { return check(fault); },
                                  [&](const sim::LetStep& let) { return check(let); },
                                  [](const sim::HealStep&) { return Checked(); },
                                  [](const sim::SayStep&) { return Checked(); },
                                  [&](const auto&) {
                                      return Checked(refuse(place, "'" + sim::print(step) + "'"));
                                  }},
                       step));
        if (time <= live_.scenario.end) live_.steps.emplace(time, step);
        return {};
    }

    Expected<void, InputError> add_blocks() {
        Duration time;
        for (const sim::Block& block : live_.scenario.blocks) {
            if (std::holds_alternative<sim::When>(block.trigger))
                return refuse(block.place, "a when block", "give it a time, for example at 5s");
            const auto* const at = std::get_if<sim::At>(&block.trigger);
            const auto* const after = std::get_if<sim::After>(&block.trigger);
            if ((at != nullptr ? at->spread : after->spread) > Duration())
                return refuse(block.place, "a random time", "give it one time, for example at 5s");
            time = at != nullptr ? std::max(time, at->time) : time + after->time;
            for (const sim::Step& step : block.steps)
                TRY(add(time, step, block.place));
        }
        return {};
    }

    Expected<void, InputError> add_random_faults() {
        sim::Scenario simulated = live_.scenario;
        if (!simulated.frozen_faults.empty())
            return refuse(simulated.frozen_faults.front().place, "'chaos frozen'");
        std::vector<sim::TimedFault> faults = simulated.timed_faults;
        for (const sim::Chaos& line : simulated.chaos) {
            for (const sim::ChaosKind& kind : line.kinds)
                TRY(check(sim::FaultStep{.kind = kind.fault}));
        }
        if (!simulated.chaos.empty()) {
            faults.clear();
            sim::RunOptions options;
            options.on_random_fault = [&](const sim::TimedFault& one) { faults.push_back(one); };
            sim::Run(simulated, simulated.seed, std::move(options)).run_until(Instant::never());
        }
        for (const sim::TimedFault& fault : faults)
            TRY(add(fault.time, fault.step, {}));
        return {};
    }

    LiveScenario live_;
    std::string where_;
};

}  // namespace

std::string live_fault_words() {
    std::vector<std::string_view> words;
    for (const sim::FaultKind& kind : sim::fault_kinds()) {
        if (kind.real != sim::RealFault::none && kind.keyword.empty()) words.push_back(kind.name);
    }
    return fmt::format("{} or {}", fmt::join(words.begin(), words.end() - 1, ", "), words.back());
}

Expected<LiveScenario, InputError> live_scenario(sim::Scenario scenario, const std::string& where) {
    return LiveReader(std::move(scenario), where).read();
}

void add_nodes(const sim::Scenario& scenario, PlanWish& wish) {
    const auto broker_count = static_cast<std::int32_t>(scenario.brokers.size());
    if (scenario.is_combined || scenario.controllers.empty()) {
        wish.nodes = broker_count;
        return;
    }
    wish.brokers = broker_count;
    wish.controllers = static_cast<std::int32_t>(scenario.controllers.size());
}

}  // namespace glasslog::cli
