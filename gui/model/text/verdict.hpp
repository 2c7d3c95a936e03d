#pragma once

// The result of a run, in words that agree with what the lesson shows.

#include "gui/model/run.hpp"

namespace glasslog::gui {

// Empty while there is neither a verdict nor a violation. "as expected: 26 acknowledged records
// were lost" if the scenario expects the violation.
std::string verdict_text(const trace::ScenarioPicture& scenario, Translator tr = {});

// What became of the records, whether or not the scenario expects it: the first loss, or else the
// first violation, or else why the scenario has failed. That is no failure if a user has changed
// the run. Begins with "✕" for a failure; empty before the end of the run.
std::string outcome_text(const Run& run, Translator tr);

// These return true if verdict_text() or outcome_text() reports a failure.
bool is_bad_verdict(const trace::ScenarioPicture& scenario);
bool has_bad_outcome(const Run& run);

}  // namespace glasslog::gui
