#pragma once

// Parses and prints the lines of docs/reference/scenario-workshop.md: the statements `stage` and
// `actor`, and the steps that build a cluster while it runs.

#include "sim/language/parser/step_parser.hpp"

#include <string>
#include <vector>

namespace glasslog::sim {

// These take the rest of their line. Whether an actor exists is checked later.
Expected<Actor, InputError> take_actor(TokenReader& line);
Expected<Actor, InputError> take_staged_word(TokenReader& line);

// Prints the `stage` line, and the `actor` and `word` lines.
std::string print_staging(const Scenario& scenario);

// The first words of the steps: "add", "remove", …
const std::vector<std::string>& workshop_words();

// Takes the rest of a step whose first word was `word`.
Expected<Step, InputError> take_workshop_step(TokenReader& line,
                                              const Vocabulary& words,
                                              const std::string& word);

std::string print_workshop_step(const RemoveStep& step);
std::string print_workshop_step(const SendStep& step);

}  // namespace glasslog::sim
