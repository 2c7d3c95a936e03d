#pragma once

// Parses the steps of admin_steps.hpp.

#include "sim/language/parser/step_parser.hpp"

namespace glasslog::sim {

// Takes what follows the name of the step.
Expected<AdminStep, InputError> take_admin_step(TokenReader& line,
                                                const Vocabulary& words,
                                                const AdminKind& kind);

}  // namespace glasslog::sim
