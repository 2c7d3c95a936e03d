#pragma once

// The stressed words of a sentence are red only if records have newly come to harm.

#include "gui/stage/model/stage_model.hpp"

namespace glasslog::gui {

// Counts the records that the stage marks as lost, skipped, repeated or damaged.
std::int64_t count_harmed_records(const StageModel& model);

}  // namespace glasslog::gui
