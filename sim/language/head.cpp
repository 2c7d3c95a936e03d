#include "sim/language/head.hpp"

#include "core/base/text/parse.hpp"

#include <algorithm>

namespace glasslog::sim {
namespace {

// "acks=1" counts as two words.
std::vector<std::string> option_words(std::string_view options) {
    std::string text(options);
    std::ranges::replace(text, '=', ' ');
    const std::vector<std::string_view> words = split_list(text, ' ');
    return {words.begin(), words.end()};
}

// A change appends words to the line of a topic or a load, so the old value is in that line.
std::string value_before(const trace::SettingChange& change, std::string_view setup) {
    for (const std::string_view line : split_list(setup, '\n')) {
        const std::vector<std::string> words = option_words(line);
        const bool is_named = words.size() > 2 && (words[0] == "topic" || words[0] == "load");
        if (!is_named || words[1] != change.subject) continue;
        const auto setting = std::ranges::find(words, change.setting);
        if (words.end() - setting >= 2) return setting[1];
    }
    return {};
}

std::vector<trace::SettingChange> setting_changes(const std::vector<Change>& changes,
                                                  const Scenario& scenario) {
    if (changes.empty()) return {};
    const std::string setup =
        scenario.changes.empty() ? print_setup(scenario) : scenario.unchanged_setup;
    std::vector<trace::SettingChange> all;
    for (const Change& change : changes) {
        all.push_back({print(change)});
        const std::vector<std::string> words = option_words(change.words);
        if (words.empty() || words.size() > 2) continue;
        trace::SettingChange& one = all.back();
        one.subject = change.name;
        one.setting = words.front();
        if (words.size() == 1) continue;
        one.value = words.back();
        one.old_value = value_before(one, setup);
    }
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
