#pragma once

// Answers "Why?" from the facts that the screen has shown, so an answer never runs ahead of the
// picture.

#include "gui/stage/pace/facts/facts.hpp"

namespace glasslog::gui::pace {

Explanation explain(const Subject& subject,
                    const Facts& facts,
                    const Cast& cast,
                    const Translator& tr);

}  // namespace glasslog::gui::pace
