#include "gui/session/origin.hpp"

#include "gui/model/text/language.hpp"
#include "gui/model/text/sentences.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

namespace glasslog::gui {
namespace {

constexpr std::string_view heal_prefix = "heal ";

}  // namespace

std::string Act::healed_label() const {
    return step.starts_with(heal_prefix) ? step.substr(heal_prefix.size()) : "";
}

std::string heal_step(const std::string& label) {
    return std::string(heal_prefix) + label;
}

Origin origin_of(const std::string& scenario) {
    Origin origin;
    for (std::string_view rest = scenario; !rest.empty();) {
        const std::string line(rest.substr(0, rest.find('\n')));
        rest.remove_prefix(std::min(line.size() + 1, rest.size()));
        const std::string code =
            line.find('"') == line.npos ? line.substr(0, line.find('#')) : line;
        const std::vector<std::string> words = split(code, ' ');
        const auto time =
            words.size() > 3 && words[0] == "branch" ? parse_time(words[2]) : std::nullopt;
        if (!time || time->nanoseconds() % 1'000'000 != 0) {
            origin.scenario += line + "\n";
            continue;
        }
        const std::size_t step = code.find(words[2]) + words[2].size() + 1;
        origin.acts.push_back(
            act_of(*time, code.substr(step, code.find_last_not_of(' ') + 1 - step)));
    }
    std::ranges::stable_sort(origin.acts, {}, &Act::time);
    return origin;
}

Act act_of(Instant time, const std::string& step) {
    const std::vector<std::string> words = split(step, ' ');
    if (words.size() < 3 || words[words.size() - 2] != "as" || step.ends_with('"'))
        return {time, step, {}};
    return {time, step.substr(0, step.rfind(" as ")), words.back()};
}

std::string scenario_text(const Origin& origin) {
    std::string text = origin.scenario;
    for (const Act& act : origin.acts) {
        text += fmt::format("branch   at {}ms {}", (act.time - Instant()).milliseconds(), act.step);
        text += act.label.empty() ? "\n" : " as " + act.label + "\n";
    }
    return text;
}

std::string with_change(const std::string& scenario, const std::string& change) {
    std::vector<std::string> lines = split(scenario, '\n');
    std::vector<std::vector<std::string>> offered;
    for (const std::string& line : lines) {
        if (!line.starts_with("offer ")) continue;
        offered.push_back(split(line, ' '));
        offered.back().front() = "change";
    }
    std::erase_if(lines, [&](const std::string& line) {
        return std::ranges::count(offered, split(line, ' ')) > 0;
    });
    return join(lines, "\n") + "\nchange " + change + "\n";
}

std::string with_seed(std::string scenario, std::uint64_t seed) {
    const std::size_t at = scenario.find(" seed ", scenario.find("\nmodel "));
    if (at != scenario.npos)
        scenario.replace(at, scenario.find('\n', at) - at, fmt::format(" seed {}", seed));
    return scenario;
}

}  // namespace glasslog::gui
