#include "gui/model/verdict.hpp"

#include <algorithm>
#include <charconv>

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

// The text of `else fail` if the verdict ends with one, else the verdict without its line number.
std::string failure_text(const std::string& verdict) {
    const std::size_t reason = verdict.rfind(" (");
    if (reason != verdict.npos && verdict.ends_with(')'))
        return verdict.substr(reason + 2, verdict.size() - reason - 3);
    const std::size_t colon = verdict.find(": ");
    return verdict.starts_with("line ") && colon != verdict.npos ? verdict.substr(colon + 2)
                                                                 : verdict;
}

}  // namespace

std::string violation_text(const std::string& name, const std::string& text, Translator tr) {
    std::int64_t lost = 0;
    const auto read = std::from_chars(text.data(), text.data() + text.size(), lost);
    const bool is_loss = name == "acked-records-kept" && read.ec == std::errc() &&
                         text.find("are lost") != std::string::npos;
    if (!is_loss) return name + ": " + text;
    return lost == 1 ? tr("1 acknowledged record was lost")
                     : tr("%1 acknowledged records were lost", lost);
}

std::string verdict_text(const trace::ScenarioPicture& scenario, Translator tr) {
    const std::vector<std::string> violations = violation_texts(scenario, tr);
    if (!scenario.is_held) return violations.empty() ? "" : tr("✕ failed: %1", violations.front());
    if (!*scenario.is_held) return tr("✕ failed: %1", scenario.verdict);
    if (!violations.empty()) return tr("✓ as expected: %1", join(violations, "; "));
    return tr("✓ holds: all promises of the scenario");
}

std::string outcome_text(const Run& run, Translator tr) {
    const trace::ScenarioPicture scenario = *run.all().scenario;
    if (!scenario.violations.empty()) return "✕ " + violation_texts(scenario, tr).front();
    if (!scenario.is_held) return {};
    if (*scenario.is_held) return "✓ " + tr("no promise was broken");
    if (run.head().changed_at == Instant::never()) return "✕ " + failure_text(scenario.verdict);
    return tr("no promise was broken, but the story went differently");
}

}  // namespace glasslog::gui
