#include "sim/language/head.hpp"

namespace glasslog::sim {
namespace {

std::vector<trace::SettingChange> setting_changes(const std::vector<Change>& changes,
                                                  const Scenario& scenario) {
    if (changes.empty()) return {};
    const std::string setup =
        scenario.changes.empty() ? print_setup(scenario) : scenario.unchanged_setup;
    std::vector<trace::SettingChange> all;
    for (const Change& change : changes)
        all.push_back(trace::setting_change_of(print(change), setup));
    return all;
}

}  // namespace

trace::ScenarioHead head_of(const Scenario& scenario) {
    trace::ScenarioHead head{.title = scenario.title,
                             .title_pt = scenario.title_pt,
                             .about = scenario.about,
                             .about_pt = scenario.about_pt,
                             .task = scenario.task,
                             .task_pt = scenario.task_pt,
                             .offers = setting_changes(scenario.offers, scenario),
                             .changes = setting_changes(scenario.changes, scenario),
                             .focus = scenario.focus,
                             .end_ns = scenario.end.nanoseconds()};
    if (!scenario.branches.empty())
        head.first_branch_ns = scenario.branches.front().time.nanoseconds();
    for (const Block& block : scenario.blocks) {
        for (const Step& step : block.steps) {
            if (std::holds_alternative<SayStep>(step)) head.has_narration = true;
            if (std::holds_alternative<AskStep>(step)) head.has_question = true;
        }
    }
    return head;
}

}  // namespace glasslog::sim
