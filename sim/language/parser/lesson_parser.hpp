#pragma once

// Parses and prints the steps of a lesson: say, ask, reveal and the other lesson_words().

#include "sim/language/parser/step_parser.hpp"

#include <string>
#include <vector>

namespace glasslog::sim {

// The first words of these steps, and of their translations: "say", "say.pt", …
const std::vector<std::string>& lesson_words();

// The rest of a step whose first word, at `place`, was `word`. A translation is an error here.
Expected<Step, InputError> take_lesson_step(TokenReader& line,
                                            const Vocabulary& words,
                                            const std::string& word,
                                            TextPlace place);

// If the line is a translation of the last step, adds it to that step and returns true.
Expected<bool, InputError> take_translation(TokenReader& line, std::vector<Step>& steps);

// Rejects a step that cannot follow the steps in `blocks`, which has at least one block: `ask`,
// `reveal` and `highlight` need a `say` in their block, and `reveal` needs an open question.
Expected<void, InputError> check_lesson_order(const TokenReader& line,
                                              TextPlace place,
                                              const Step& step,
                                              const std::vector<Block>& blocks);

// A translation is printed on a second, indented line.
std::string print_lesson_step(const SayStep& step);
std::string print_lesson_step(const BeatStep& step);
std::string print_lesson_step(const NoteStep& step);
std::string print_lesson_step(const DrawStep& step);
std::string print_lesson_step(const AskStep& step);
std::string print_lesson_step(const RevealStep& step);
std::string print_lesson_step(const HighlightStep& step);
std::string print_lesson_step(const ShowStep& step);
std::string print_lesson_step(const TryStep& step);

}  // namespace glasslog::sim
