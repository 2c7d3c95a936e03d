#pragma once

// Why the cluster of the workshop does not serve its producers.

#include "gui/workshop/workshop.hpp"

namespace glasslog::gui {

// Returns a sentence about a partition whose replicas are all off; empty if there is no such one.
std::string outage_sentence(const StageModel& model, const Translator& tr);

// Returns what keeps the waiting records of a producer from a partition of its topic. It is empty
// if no record waits, or only for as long as a healthy cluster needs.
std::string waiting_sentence(const Workshop& workshop, const Translator& tr);

}  // namespace glasslog::gui
