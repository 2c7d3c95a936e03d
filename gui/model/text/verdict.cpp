#include "gui/model/text/verdict.hpp"

namespace glasslog::gui {
namespace {

// Returns the losses first, because other violations are usually their consequences.
std::vector<std::string> violation_texts(const trace::ScenarioPicture& scenario, Translator tr) {
    std::vector<std::string> texts;
    for (const bool is_loss : {true, false}) {
        for (const trace::ViolationPicture& violation : scenario.violations) {
            if (violation.is_loss == is_loss) texts.push_back(tr(violation.summary));
        }
    }
    return texts;
}

// The twins of lessons end with these texts of `else fail`. xgettext does not read scenarios, so
// they are marked for translation here.
[[maybe_unused]] constexpr const char* twin_reasons[]{tr_later("no controller took over"),
                                                      tr_later("no follower took over"),
                                                      tr_later("the producer did not continue"),
                                                      tr_later("no member took over"),
                                                      tr_later("the whole group had to stop"),
                                                      tr_later("the fraud was seen too late"),
                                                      tr_later("p1 did not continue"),
                                                      tr_later("the new controller took too long")};

}  // namespace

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
    return tr("✓ holds: all properties of the scenario");
}

bool is_bad_verdict(const trace::ScenarioPicture& scenario) {
    return scenario.is_held ? !*scenario.is_held : !scenario.violations.empty();
}

bool has_bad_outcome(const Run& run) {
    const trace::ScenarioPicture scenario = *run.all().scenario;
    if (!scenario.violations.empty()) return true;
    const bool is_story_changed =
        run.head().has_narration && run.head().changed_at < Instant::never();
    return scenario.is_held == false && (scenario.is_damage || !is_story_changed);
}

std::string outcome_text(const Run& run, Translator tr) {
    const trace::ScenarioPicture scenario = *run.all().scenario;
    if (!scenario.violations.empty()) return "✕ " + violation_texts(scenario, tr).front();
    if (!scenario.is_held) return {};
    if (*scenario.is_held) return "✓ " + tr("no property was violated");
    if (has_bad_outcome(run)) return "✕ " + tr(scenario.reason);
    return tr("no property was violated, but the story went differently");
}

}  // namespace glasslog::gui
