#include "cli/common/name_rules.hpp"

#include "core/base/text/parse.hpp"

#include <fmt/format.h>

#include <cctype>
#include <memory>
#include <re2/re2.h>
#include <vector>

namespace glasslog::cli {
namespace {

struct NameRule {
    std::shared_ptr<const re2::RE2> pattern;  // null: DEFAULT
    std::string replacement = {};
    char letter_case = ' ';
};

// Removes the text up to a slash without a backslash before it, and that slash.
std::optional<std::string> take_rule_part(std::string_view& rest) {
    for (std::size_t at = 0; at < rest.size(); at += rest[at] == '\\' ? 2U : 1U) {
        if (rest[at] != '/') continue;
        std::string part(rest.substr(0, at));
        rest.remove_prefix(at + 1);
        return part;
    }
    return std::nullopt;
}

Expected<NameRule, std::string> take_name_rule(std::string_view& rest) {
    if (rest.starts_with("DEFAULT")) {
        rest.remove_prefix(7);
        return NameRule{};
    }
    const char* const form = "a rule must be DEFAULT or RULE:PATTERN/REPLACEMENT/";
    if (!rest.starts_with("RULE:")) return Unexpected{form};
    rest.remove_prefix(5);
    const auto pattern = take_rule_part(rest);
    const auto replacement = take_rule_part(rest);
    if (!replacement) return Unexpected{form};
    NameRule rule{std::make_shared<const re2::RE2>(*pattern, re2::RE2::Quiet), *replacement};
    if (!rule.pattern->ok())
        return Unexpected{fmt::format("invalid pattern: {}", rule.pattern->error())};
    if (rest.starts_with('L') || rest.starts_with('U')) {
        rule.letter_case = rest.front();
        rest.remove_prefix(1);
    }
    return rule;
}

// As in Kafka, "$2" stays as it is if the pattern has no second group.
std::optional<std::string> apply_name_rule(const NameRule& rule, const std::string& subject) {
    if (rule.pattern == nullptr) return subject;
    const int count = rule.pattern->NumberOfCapturingGroups() + 1;
    std::vector<re2::StringPiece> groups(static_cast<std::size_t>(count));
    if (!rule.pattern
             ->Match(subject, 0, subject.size(), re2::RE2::ANCHOR_BOTH, groups.data(), count))
        return std::nullopt;
    std::string name;
    const std::string& text = rule.replacement;
    for (std::size_t at = 0; at < text.size(); ++at) {
        const auto group = parse_digits<std::size_t>(std::string_view(text).substr(at + 1, 1));
        if (text[at] == '$' && group && *group < groups.size()) {
            name.append(groups[*group].begin(), groups[*group].end());
            ++at;
        } else {
            name.push_back(text[at] == '\\' ? text[++at] : text[at]);
        }
    }
    for (char& c : name) {
        const int letter = static_cast<unsigned char>(c);
        if (rule.letter_case == 'L') c = static_cast<char>(std::tolower(letter));
        if (rule.letter_case == 'U') c = static_cast<char>(std::toupper(letter));
    }
    return name;
}

}  // namespace

Expected<NameRules, std::string> parse_name_rules(std::string_view text) {
    std::vector<NameRule> rules;
    for (text = trim(text); !text.empty(); text = trim(text.substr(text.empty() ? 0 : 1))) {
        rules.push_back(TRY(take_name_rule(text)));
        text = trim(text);
        if (!text.empty() && text.front() != ',')
            return Unexpected{"a rule must end with /, /L or /U"};
    }
    if (rules.empty()) rules.emplace_back();
    return NameRules([rules](const std::string& subject) -> std::optional<std::string> {
        for (const NameRule& rule : rules) {
            if (auto name = apply_name_rule(rule, subject)) return name;
        }
        return std::nullopt;
    });
}

}  // namespace glasslog::cli
