// Narration, faults and verdict of a scenario.

#include "core/timeline/fold/rule.hpp"

#include <algorithm>
#include <array>

namespace glasslog::trace {
namespace {

constexpr std::size_t violations_max = 100;
constexpr std::size_t store_faults_max = 16;

void said(const Step& step, const kinds::Said& k) {
    ScenarioPicture& scenario = step.snapshot.scenario.edit();
    scenario.en = k.en;
    scenario.pt = k.pt;
    scenario.said_event = step.event.id;
    scenario.said_at = step.event.time;
}

void fault_injected(const Step& step, const kinds::FaultInjected& k) {
    ScenarioPicture& scenario = step.snapshot.scenario.edit();
    scenario.fault = k.text;
    scenario.fault_event = step.event.id;
    scenario.fault_at = step.event.time;
    note_attack(step, k);
    if (k.sort != FaultSort::store) return;
    std::vector<std::string>& lasting = scenario.store_faults;
    if (!k.is_end() && lasting.size() < store_faults_max) lasting.push_back(k.text);
    const auto same = std::ranges::find(lasting, k.ended);
    if (k.is_end() && same != lasting.end()) lasting.erase(same);
}

void invariant_violated(const Step& step, const kinds::InvariantViolated& k) {
    if (step.snapshot.scenario->violations.size() >= violations_max) return;
    step.snapshot.scenario.edit().violations.push_back(
        {Phrase::unpack(k.summary), k.affected.lost_count > 0});
}

void expectation(const Step& step, const kinds::Expectation& k) {
    ScenarioPicture& scenario = step.snapshot.scenario.edit();
    ++(k.is_met ? scenario.expectations_met : scenario.expectations_failed);
}

void verdict(const Step& step, const kinds::Verdict& k) {
    ScenarioPicture& scenario = step.snapshot.scenario.edit();
    scenario.is_held = k.is_held;
    scenario.verdict = k.text;
    scenario.reason = Phrase::unpack(k.summary.empty() ? k.text : k.summary);
    scenario.is_damage = k.is_damage;
}

}  // namespace

std::span<const Rule> scenario_rules() {
    static constexpr std::array rules{rule<said>,
                                      rule<fault_injected>,
                                      rule<invariant_violated>,
                                      rule<expectation>,
                                      rule<verdict>};
    return rules;
}

}  // namespace glasslog::trace
