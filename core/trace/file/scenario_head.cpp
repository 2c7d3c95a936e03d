#include "core/trace/file/scenario_head.hpp"

#include "core/base/text/parse.hpp"

#include <algorithm>

namespace glasslog::trace {
namespace {

// "acks=1" counts as two words.
std::vector<std::string> option_words(std::string_view options) {
    std::string text(options);
    std::ranges::replace(text, '=', ' ');
    const std::vector<std::string_view> words = split_list(text, ' ');
    return {words.begin(), words.end()};
}

// A change appends words to the line of a topic or a load, so the old value is in that line.
std::string value_before(const SettingChange& change, std::string_view setup) {
    for (const std::string_view line : split_list(setup, '\n')) {
        const std::vector<std::string> words = option_words(line);
        const bool is_named = words.size() > 2 && (words[0] == "topic" || words[0] == "load");
        if (!is_named || words[1] != change.subject) continue;
        const auto setting = std::ranges::find(words, change.setting);
        if (words.end() - setting >= 2) return setting[1];
    }
    return {};
}

}  // namespace

SettingChange setting_change_of(std::string_view text, std::string_view setup) {
    SettingChange change{std::string(text)};
    const std::vector<std::string> words = option_words(text);
    if (words.size() < 2 || words.size() > 3) return change;
    change.subject = words[0];
    change.setting = words[1];
    if (words.size() == 2) return change;
    change.value = words[2];
    change.old_value = value_before(change, setup);
    return change;
}

}  // namespace glasslog::trace
