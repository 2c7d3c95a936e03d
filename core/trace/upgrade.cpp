#include "core/trace/upgrade.hpp"

#include "core/base/text/parse.hpp"
#include "core/base/text/phrase.hpp"
#include "core/trace/kinds.hpp"

#include <fmt/format.h>

#include <optional>
#include <string_view>
#include <utility>
#include <vector>

namespace glasslog::trace {
namespace {

// Each kind that has gained fields has a function `void upgrade(kinds::Kind&)` here, and is listed
// in upgrade_old_event() and old_payload_of(). It recognizes an old event by a tagged field that is
// absent. The text comes from a file, so it may be anything.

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

// Covers the properties that older versions translated, in the words of sim/specification.
Phrase summary_of_old_violation(const kinds::InvariantViolated& violation) {
    constexpr std::pair<std::string_view, const char*> summaries[]{
        {"at-least-once", "a consumer group has skipped records"},
        {"at-most-once", "a consumer group has processed records twice"},
        {"no-aborted-read", "a consumer has received an aborted record"},
        {"consumed-in-order", "a consumer has skipped or repeated records"},
        {"committed-no-regress", "a committed offset has moved backwards"},
        {"acked-topics-kept", "an acknowledged topic was lost"},
        {"lock-exclusion", "two clients have used the lock at the same time"},
        {"worked-once", "a share group has processed a record twice"},
        {"worked-in-order", "a share group has processed records out of order"},
        {"delivery-limit", "a record was delivered more often than the limit"}};
    for (const auto& [name, summary] : summaries) {
        if (name == violation.name) return {summary, {}};
    }
    if (violation.text.ends_with("are stored twice")) return {"records are stored twice", {}};
    return {"%1: %2", {violation.name, violation.text}};
}

// A loss reads "2 of 9 acked records of p1 are lost; the first: record 3, acked at orders-0 offset
// 3".
void upgrade(kinds::InvariantViolated& violation) {
    if (!violation.property.empty()) return;
    violation.property = violation.name;
    violation.summary = summary_of_old_violation(violation).packed();
    violation.affected = affected_in_old_text(violation.text);
    const std::vector<std::string_view> words = split_list(violation.text, ' ');
    if (words.empty()) return;
    if (!violation.name.ends_with("-sound")) read_old_first_word(words[0], violation.affected);
    if (violation.name != "acked-records-kept" || words.size() != 18 || words[8] != "lost;") return;
    const std::int64_t count = parse_number<std::int64_t>(words[0]).value_or(0);
    violation.affected.partition = words[15];  // the name of the client may look like a partition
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

// What a false comparison means. The patterns are those of the simulator's table of conditions: %1
// is the argument of the function, %2 its value, and %3 the right side.
struct OldMeaning {
    std::string_view function;
    std::string_view relation;  // the start of what follows the call
    std::string_view pattern;
    bool is_damage = false;
};

constexpr OldMeaning old_meanings[]{
    {"lost", "== 0", "records that count as written are missing: %2", true},
    {"duplicated", "== 0", "records are stored twice", true},
    {"consumed", "== ", "records that %1 has received: %2 instead of %3"},
    {"copy", "== ", "%1 uses the value %2 instead of %3"},
    {"epoch", "== ", "the epoch is %2 instead of %3"},
    {"in-sync-on", "> 0", "%1 has no in-sync replica"},
    {"keys", "== ", "keys in the table of %1: %2 instead of %3"},
    {"leader", "!= ", "the leader of %1 has not changed"},
    {"log-start", "> 0", "no record of %1 was deleted"},
    {"offsets", "== ", "records that %1 has committed: %2 instead of %3"},
    {"overheard-passwords", "== 0", "an eavesdropper has read the password of %1"},
    {"overheard-records", "== 0", "an eavesdropper has read records of %1"},
    {"processed", "== ", "records that %1 has processed: %2 instead of %3"},
    {"processed-by", "== ", "records that %1 has processed: %2 instead of %3"},
    {"reordered", "== ", "records that %1 has received out of order: %2 instead of %3"},
    {"skipped", "== ", "records that %1 has skipped: %2 instead of %3"},
    {"tokens-stale", "== ", "a broker has obeyed an old controller"},
    {"total", "== ", "the total of %1 is %2 instead of %3"},
    {"wake-ups", "== ", "watch events for %1: %2 instead of %3"}};

// Reads "expected lost(p1) == 0, but the left side was 7 and the right side 0".
void upgrade_false_comparison(kinds::Verdict& verdict, std::string_view text) {
    const std::vector<std::string_view> words = split_list(text, ' ');
    if (words.size() != 15 || words[5] != "the" || words[6] != "left") return;
    const std::string_view call = words[1];
    const std::string rest =
        fmt::format("{} {}", words[2], words[3].substr(0, words[3].size() - 1));
    const std::string comparison = fmt::format("{} {}", call, rest);
    Phrase summary = phrase("expected %1, but the left side was %2 and the right side %3",
                            comparison,
                            words[9],
                            words[14]);
    verdict.affected = affected_in_old_text(comparison);
    const std::size_t open = call.find('(');
    for (const OldMeaning& meaning : old_meanings) {
        if (open == call.npos || call.substr(0, open) != meaning.function) continue;
        if (!rest.starts_with(meaning.relation)) continue;
        summary.pattern = meaning.pattern;
        summary.arguments[0] = call.substr(open + 1, call.size() - open - 2);
        verdict.is_damage = meaning.is_damage;
    }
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

// Returns the event without the fields that older versions lacked.
std::optional<Bytes> old_payload_of(const Event& event) {
    std::optional<Bytes> payload;
    decode(event).match(
        [&](const kinds::FaultInjected& k) { payload = encode(kinds::FaultInjected{k.text}); },
        [&](const kinds::InvariantViolated& k) {
            payload = encode(kinds::InvariantViolated{k.name, k.text});
        },
        [&](const kinds::Expectation& k) {
            payload = encode(kinds::Expectation{k.text, k.is_met});
        },
        [&](const kinds::Verdict& k) { payload = encode(kinds::Verdict{k.is_held, k.text}); });
    return payload;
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
void read_old_statement(std::string_view line, std::string_view scenario, ScenarioHead& head) {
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
    if (words[0] == "offer") head.offers.push_back(setting_change_of(rest, scenario));
    if (words[0] == "change") head.changes.push_back(setting_change_of(rest, scenario));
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

bool is_old_form_of(const Event& old, const Event& current) {
    const std::optional<Bytes> payload = old_payload_of(current);
    return payload && *payload == old.payload;
}

TraceHeader upgrade_old_header(TraceHeader header) {
    header.is_attached = header.configuration.starts_with("attached to ");
    if (header.build != "glasslog sim") return header;
    ScenarioHead head;
    for (const std::string_view line : split_list(header.configuration, '\n'))
        read_old_statement(line, header.configuration, head);
    header.scenario = std::move(head);
    return header;
}

}  // namespace glasslog::trace
