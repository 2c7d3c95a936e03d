#include "gui/model/text/verdict.hpp"

#include <algorithm>
#include <charconv>
#include <optional>

namespace glasslog::gui {
namespace {

// Losses first.
std::vector<std::string> violation_texts(const trace::ScenarioPicture& scenario, Translator tr) {
    std::vector<std::string> texts = scenario.violations;
    std::ranges::stable_partition(texts, [](const std::string& text) {
        return text.starts_with("acked-records-kept");
    });
    for (std::string& text : texts) {
        const std::size_t colon = std::min(text.find(": "), text.size());
        const std::size_t begin = std::min(colon + 2, text.size());
        text = violation_text(text.substr(0, colon), text.substr(begin), tr);
    }
    return texts;
}

// For "expected lost(p1) == 0, but the left side was 9 …" and its like; empty for other verdicts.
std::string count_text(const std::string& verdict, Translator tr) {
    constexpr std::string_view before_count = " == 0, but the left side was ";
    const std::size_t at = verdict.find(before_count);
    if (at == verdict.npos) return {};
    const std::string count = split(verdict.substr(at + before_count.size()) + " ?", ' ').front();
    if (verdict.find("expected lost(") < at)
        return tr("records that count as written are missing: %1", count);
    return verdict.find("expected duplicated(") < at ? tr("records are stored twice") : "";
}

// The parts of "expected consumed(c1) == 6, but the left side was 7 and the right side 6".
struct Mismatch {
    std::string condition;  // "consumed(c1) == 6"
    std::string found;
    std::string wanted;
};

std::optional<Mismatch> mismatch_in(const std::string& verdict) {
    const std::vector<std::string> words = split(verdict, ' ');
    constexpr std::size_t word_count = 15;
    if (words.size() != word_count || words[0] != "expected") return std::nullopt;
    const std::string right = words[3].substr(0, words[3].size() - 1);
    return Mismatch{join({words[1], words[2], right}, " "), words[9], words.back()};
}

// What it means that a condition is false. %1 is the argument of the function, %2 its value, and
// %3 the right side.
struct FalseCondition {
    std::string_view function;
    std::string_view relation;  // the start of the rest of the condition
    const char* text;
};

constexpr FalseCondition false_conditions[]{
    {"consumed", "== ", tr_later("records that %1 has received: %2 instead of %3")},
    {"copy", "== ", tr_later("%1 uses the value %2 instead of %3")},
    {"epoch", "== ", tr_later("the epoch is %2 instead of %3")},
    {"in-sync-on", "> 0", tr_later("%1 has no in-sync replica")},
    {"keys", "== ", tr_later("keys in the table of %1: %2 instead of %3")},
    {"leader", "!= ", tr_later("the leader of %1 has not changed")},
    {"log-start", "> 0", tr_later("no record of %1 was deleted")},
    {"offsets", "== ", tr_later("records that %1 has committed: %2 instead of %3")},
    {"overheard-passwords", "== 0", tr_later("an eavesdropper has read the password of %1")},
    {"overheard-records", "== 0", tr_later("an eavesdropper has read records of %1")},
    {"processed", "== ", tr_later("records that %1 has processed: %2 instead of %3")},
    {"processed-by", "== ", tr_later("records that %1 has processed: %2 instead of %3")},
    {"reordered", "== ", tr_later("records that %1 has received out of order: %2 instead of %3")},
    {"skipped", "== ", tr_later("records that %1 has skipped: %2 instead of %3")},
    {"tokens-stale", "== ", tr_later("a broker has obeyed an old controller")},
    {"total", "== ", tr_later("the total of %1 is %2 instead of %3")},
    {"wake-ups", "== ", tr_later("watch events for %1: %2 instead of %3")}};

std::string mismatch_text(const Mismatch& sides, Translator tr) {
    const auto& [condition, found, wanted] = sides;
    const std::size_t open = condition.find('(');
    const std::size_t close = condition.find(") ");
    for (const FalseCondition& meaning : false_conditions) {
        if (open > close || close == condition.npos) break;
        if (condition.substr(0, open) != meaning.function) continue;
        if (!condition.substr(close + 2).starts_with(meaning.relation)) continue;
        return tr(meaning.text, condition.substr(open + 1, close - open - 1), found, wanted);
    }
    return tr("expected %1, but the left side was %2 and the right side %3",
              condition,
              found,
              wanted);
}

// The texts of `else fail` with which twins end. Those of other scenarios stay as they are.
constexpr const char* twin_reasons[]{tr_later("c2 received no old record"),
                                     tr_later("no controller took over"),
                                     tr_later("no follower took over"),
                                     tr_later("no member took over"),
                                     tr_later("p1 did not continue"),
                                     tr_later("the new controller took too long")};

// The text of `else fail` if the verdict ends with one, else the verdict without its line number.
std::string failure_text(std::string verdict, Translator tr) {
    const std::size_t colon = verdict.find(": ");  // only older traces have the number
    if (verdict.starts_with("line ") && colon != verdict.npos) verdict.erase(0, colon + 2);
    if (const auto sides = mismatch_in(verdict)) return mismatch_text(*sides, tr);
    if (verdict.starts_with("the log could not be read")) return tr("the log cannot be read");
    const std::size_t at = verdict.rfind(" (");
    if (at != verdict.npos && verdict.ends_with(')')) {
        const std::string reason = verdict.substr(at + 2, verdict.size() - at - 3);
        return std::ranges::count(twin_reasons, reason) > 0 ? tr(reason) : reason;
    }
    return verdict;
}

}  // namespace

std::string violation_text(const std::string& name, const std::string& text, Translator tr) {
    std::int64_t lost = 0;
    const auto read = std::from_chars(text.data(), text.data() + text.size(), lost);
    const bool is_loss = name == "acked-records-kept" && read.ec == std::errc() &&
                         text.find("are lost") != std::string::npos;
    if (name == "at-least-once") return tr("a consumer group has skipped records");
    if (name == "at-most-once") return tr("a consumer group has processed records twice");
    if (name == "no-aborted-read") return tr("a consumer has received an aborted record");
    if (name == "consumed-in-order") return tr("a consumer has skipped or repeated records");
    if (name == "committed-no-regress") return tr("a committed offset has moved backwards");
    if (name == "acked-topics-kept") return tr("an acknowledged topic was lost");
    if (name == "lock-exclusion") return tr("two clients have used the lock at the same time");
    if (name == "worked-once") return tr("a share group has processed a record twice");
    if (name == "worked-in-order") return tr("a share group has processed records out of order");
    if (name == "delivery-limit") return tr("a record was delivered more often than the limit");
    if (text.ends_with("are stored twice")) return tr("records are stored twice");
    if (!is_loss) return name + ": " + text;
    return lost == 1 ? tr("1 acknowledged record was lost")
                     : tr("%1 acknowledged records were lost", lost);
}

std::string verdict_text(const trace::ScenarioPicture& scenario, Translator tr) {
    const std::vector<std::string> violations = violation_texts(scenario, tr);
    if (!scenario.is_held) return violations.empty() ? "" : tr("✕ failed: %1", violations.front());
    if (!*scenario.is_held) {
        // The verdict has more details, but only in English.
        if (tr.language() == Language::english) return tr("✕ failed: %1", scenario.verdict);
        if (!violations.empty()) return tr("✕ failed: %1", violations.front());
        const std::string count = count_text(scenario.verdict, tr);
        return tr("✕ failed: %1", count.empty() ? failure_text(scenario.verdict, tr) : count);
    }
    if (!violations.empty()) return tr("✓ as expected: %1", join(violations, "; "));
    return tr("✓ holds: all promises of the scenario");
}

std::string outcome_text(const Run& run, Translator tr) {
    const trace::ScenarioPicture scenario = *run.all().scenario;
    if (!scenario.violations.empty()) return "✕ " + violation_texts(scenario, tr).front();
    if (!scenario.is_held) return {};
    if (*scenario.is_held) return "✓ " + tr("no promise was broken");
    if (const std::string text = count_text(scenario.verdict, tr); !text.empty())
        return "✕ " + text;
    const bool is_story_changed =
        run.head().has_narration && run.head().changed_at < Instant::never();
    if (!is_story_changed) return "✕ " + failure_text(scenario.verdict, tr);
    return tr("no promise was broken, but the story went differently");
}

}  // namespace glasslog::gui
