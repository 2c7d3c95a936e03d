#pragma once

// The words for a Moment.

#include "gui/stage/model/stage_model.hpp"

namespace glasslog::gui {

// Returns a few words for a timeline: "Broker 3 off".
std::string label_of(const Moment& moment, const Cast& cast, const Translator& tr);

// Returns a sentence for a beginner: "The controller has noticed that Broker 3 is gone."
std::string sentence_of(const Moment& moment, const Cast& cast, const Translator& tr);

// Returns Color::harm, Color::good or Color::accent.
Color color_of(const Moment& moment);

}  // namespace glasslog::gui
