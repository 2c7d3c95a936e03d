#include "core/trace/upgrade.hpp"

#include "core/base/text/parse.hpp"
#include "core/base/text/phrase.hpp"
#include "core/trace/kinds.hpp"

#include <fmt/format.h>

#include <string_view>
#include <utility>
#include <vector>

namespace glasslog::trace {
namespace {

// Each kind that has gained fields has a function `void upgrade(kinds::Kind&)` here, and is listed
// in upgrade_old_event(). It recognizes an old event by a tagged field that is absent. The text
// comes from a file, so it may be anything.

FaultSort sort_of_old_fault(std::string_view name) {
    using enum FaultSort;
    constexpr std::pair<std::string_view, FaultSort> sorts[]{
        {"crash", crash},
        {"kill", crash},
        {"power-loss", crash},
        {"restart", start},
        {"pause", pause},
        {"resume", adjustment},
        {"set", adjustment},
        {"add-acl", adjustment},
        {"remove-acl", adjustment},
        {"wipe", disk_replaced},
        {"restore", disk_restored},
        {"eavesdrop", eavesdropper},
        {"meddle", meddler},
        {"expire-certificate", certificate_expired},
        {"renew-certificate", certificate_renewed}};
    for (const auto& [known, sort] : sorts) {
        if (known == name) return sort;
    }
    return name.ends_with("-store") ? store : other;
}

// The text is "cut b1 | p1" or "heal cut b1 | p1". It does not show which words are nodes, so all
// count as targets. A reader ignores those that name nothing.
void upgrade(kinds::FaultInjected& fault) {
    if (!fault.name.empty()) return;
    constexpr std::string_view heal = "heal ";
    if (fault.text.starts_with(heal)) fault.ended = fault.text.substr(heal.size());
    for (const std::string_view word : split_list(fault.is_end() ? fault.ended : fault.text, ' ')) {
        if (fault.name.empty()) {
            fault.name = word;
        } else if (word != "|" && word != "->") {
            fault.targets.add(std::string(word));
        }
    }
    fault.sort = sort_of_old_fault(fault.name);
}

// Finds a partition such as "orders-0", an "offset 4", and the argument in "lost(p1)".
kinds::Affected affected_in_old_text(std::string_view text) {
    kinds::Affected affected;
    std::string_view previous;
    for (std::string_view word : split_list(text, ' ')) {
        const std::size_t open = word.find('(');
        if (open != word.npos) word.remove_prefix(open + 1);
        word = word.substr(0, word.find_first_of("),;:"));
        const std::size_t dash = word.rfind('-');
        const bool is_partition =
            dash != word.npos && dash > 0 && parse_number<std::int32_t>(word.substr(dash + 1));
        if (is_partition && affected.partition.empty()) affected.partition = word;
        if (!is_partition && open != word.npos && affected.client.empty()) affected.client = word;
        if (std::exchange(previous, word) == "offset" && affected.offset == no_offset)
            affected.offset = Offset(parse_number<std::int64_t>(word).value_or(-1));
    }
    return affected;
}

// A text may begin with its group, "billing: …", or with its client, "c1 received …".
void read_old_first_word(std::string_view word, kinds::Affected& affected) {
    const bool is_label = word.ends_with(':');
    if (is_label) word.remove_suffix(1);
    if (word.empty() || word == affected.partition || parse_number<std::int64_t>(word)) return;
    if (word.back() >= '0' && word.back() <= '9') {
        affected.client = word;
    } else if (is_label) {
        affected.group = word;
    }
}

// A loss reads "2 of 9 acked records of p1 are lost; the first: record 3, acked at orders-0 offset
// 3".
void upgrade(kinds::InvariantViolated& violation) {
    if (!violation.property.empty()) return;
    violation.property = violation.name;
    violation.summary = Phrase{"%1: %2", {violation.name, violation.text}}.packed();
    violation.affected = affected_in_old_text(violation.text);
    const std::vector<std::string_view> words = split_list(violation.text, ' ');
    if (words.empty()) return;
    if (!violation.name.ends_with("-sound")) read_old_first_word(words[0], violation.affected);
    if (violation.name != "acked-records-kept" || words.size() != 18 || words[8] != "lost;") return;
    const std::int64_t count = parse_number<std::int64_t>(words[0]).value_or(0);
    violation.affected.client = words[6];
    violation.affected.lost_count = count;
    violation.summary =
        plural("%1 acknowledged record was lost", "%1 acknowledged records were lost", count)
            .packed();
}

void upgrade(kinds::Expectation& expectation) {
    if (expectation.comparison.empty())
        expectation.affected = affected_in_old_text(expectation.text);
}

// Reads "expected lost(p1) == 0, but the left side was 7 and the right side 0".
void upgrade_false_comparison(kinds::Verdict& verdict, std::string_view text) {
    const std::vector<std::string_view> words = split_list(text, ' ');
    if (words.size() != 15 || words[5] != "the" || words[6] != "left") return;
    const std::string_view right = words[3].substr(0, words[3].size() - 1);
    const std::string comparison = fmt::format("{} {} {}", words[1], words[2], right);
    Phrase summary = phrase("expected %1, but the left side was %2 and the right side %3",
                            comparison,
                            words[9],
                            words[14]);
    verdict.affected = affected_in_old_text(comparison);
    const bool is_loss = comparison.starts_with("lost(");
    verdict.is_damage =
        comparison.ends_with(" == 0") && (is_loss || comparison.starts_with("duplicated("));
    if (verdict.is_damage)
        summary.pattern =
            is_loss ? "records that count as written are missing: %2" : "records are stored twice";
    verdict.summary = summary.packed();
}

// The text may begin with "line 7: ". That of `else fail` follows in parentheses.
void upgrade(kinds::Verdict& verdict) {
    if (verdict.is_held || !verdict.summary.empty()) return;
    std::string_view text = verdict.text;
    const std::size_t colon = text.find(": ");
    if (text.starts_with("line ") && colon != text.npos) {
        text.remove_prefix(colon + 2);
        verdict.summary = text;
    }
    if (text.starts_with("expected ")) upgrade_false_comparison(verdict, text);
    if (text.starts_with("the log could not be read")) verdict.summary = "the log cannot be read";
    const std::size_t open = text.rfind(" (");
    if (text.starts_with("the condition was not met") && open != text.npos && text.ends_with(')'))
        verdict.summary = text.substr(open + 2, text.size() - open - 3);
}

template <typename... Kinds>
void upgrade_one_of(std::uint16_t number, void* fields) {
    ((number == Kinds::kind.number ? upgrade(*static_cast<Kinds*>(fields)) : void()), ...);
}

std::int64_t old_duration_ns(std::string_view text) {
    constexpr std::pair<std::string_view, std::int64_t> units[]{{"ns", 1},
                                                                {"us", 1'000},
                                                                {"ms", 1'000'000},
                                                                {"s", 1'000'000'000}};
    const std::size_t digits = std::min(text.find_first_not_of("0123456789"), text.size());
    const std::int64_t count = parse_number<std::int64_t>(text.substr(0, digits)).value_or(0);
    for (const auto& [unit, ns] : units) {
        if (text.substr(digits) == unit && count <= INT64_MAX / ns) return count * ns;
    }
    return -1;
}

// The simulator has printed the scenario with one statement in each line.
void read_old_statement(std::string_view line, ScenarioHead& head) {
    const std::vector<std::string_view> words = split_list(line, ' ');
    if (words.size() < 2) return;
    const std::string_view rest = trim(line.substr(words[0].size()));
    const std::string_view quoted = rest.substr(1, rest.size() - 2);
    if (words[0] == "scenario") head.title = quoted;
    if (words[0] == "scenario.pt") head.title_pt = quoted;
    if (words[0] == "about") head.about = quoted;
    if (words[0] == "about.pt") head.about_pt = quoted;
    if (words[0] == "task") head.task = quoted;
    if (words[0] == "task.pt") head.task_pt = quoted;
    if (words[0] == "offer") head.offers.push_back({std::string(rest)});
    if (words[0] == "change") head.changes.push_back({std::string(rest)});
    if (words[0] == "focus") head.focus = rest;
    if (words[0] == "end") head.end_ns = old_duration_ns(words.back());
    if (words[0] == "say") head.has_narration = true;
    if (words[0] == "ask") head.has_question = true;
    if (words[0] == "branch" && words.size() > 2 && head.first_branch_ns == -1)
        head.first_branch_ns = old_duration_ns(words[2]);
}

}  // namespace

void upgrade_old_event(std::uint16_t number, void* fields) {
    upgrade_one_of<kinds::FaultInjected,
                   kinds::InvariantViolated,
                   kinds::Expectation,
                   kinds::Verdict>(number, fields);
}

TraceHeader upgrade_old_header(TraceHeader header) {
    header.is_attached = header.configuration.starts_with("attached to ");
    if (header.build != "glasslog sim") return header;
    ScenarioHead head;
    for (const std::string_view line : split_list(header.configuration, '\n'))
        read_old_statement(line, head);
    header.scenario = std::move(head);
    return header;
}

}  // namespace glasslog::trace
