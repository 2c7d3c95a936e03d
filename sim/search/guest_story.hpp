#pragma once

// The part of a story that guests contribute: what they last did before each fault struck them, and
// the last lines of the guest that has failed.

#include "core/timeline/query/explanation.hpp"

#include <vector>

namespace glasslog::sim {

// `incidents` are those of the story so far, and `symptom` is its last one.
std::vector<trace::Incident> guest_incidents(const trace::Timeline& timeline,
                                             const std::vector<trace::Incident>& incidents,
                                             const trace::Incident& symptom);

}  // namespace glasslog::sim
