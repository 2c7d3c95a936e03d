#pragma once

// The offers of an exercise in the words of Kafka's settings.

#include "gui/model/run.hpp"

#include <string>

namespace glasslog::gui {

// "c1 batch 5" is "c1: max.poll.records 10 → 5". The old value is left out if the scenario does not
// set it.
std::string offer_text(const std::string& offer, const Head& head, Translator tr);

// Describes one offer, whose subject the caller may have renamed.
std::string offer_text(const trace::SettingChange& change, Translator tr);

}  // namespace glasslog::gui
