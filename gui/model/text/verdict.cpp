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

// The twins of lessons end with these texts of `else fail`. xgettext does not read scenarios, so
// they are marked for translation here.
[[maybe_unused]] constexpr const char* twin_reasons[]{tr_later("c2 received no old record"),
                                                      tr_later("no controller took over"),
                                                      tr_later("no follower took over"),
                                                      tr_later("no member took over"),
                                                      tr_later("p1 did not continue"),
                                                      tr_later("the new controller took too long")};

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
        return tr("✕ failed: %1", tr(scenario.reason));
    }
    if (!violations.empty()) return tr("✓ as expected: %1", join(violations, "; "));
    return tr("✓ holds: all promises of the scenario");
}

std::string outcome_text(const Run& run, Translator tr) {
    const trace::ScenarioPicture scenario = *run.all().scenario;
    if (!scenario.violations.empty()) return "✕ " + violation_texts(scenario, tr).front();
    if (!scenario.is_held) return {};
    if (*scenario.is_held) return "✓ " + tr("no promise was broken");
    const bool is_story_changed =
        run.head().has_narration && run.head().changed_at < Instant::never();
    if (scenario.is_damage || !is_story_changed) return "✕ " + tr(scenario.reason);
    return tr("no promise was broken, but the story went differently");
}

}  // namespace glasslog::gui
