#pragma once

// Why acknowledged records were lost, in words for students.

#include "gui/model/run.hpp"

namespace glasslog::gui {

// Computes Run::loss_reason() by following the copies of the first lost record through the trace.
// The result is empty if the trace does not show what has removed them.
Bilingual explain_loss(const Run& run);

}  // namespace glasslog::gui
