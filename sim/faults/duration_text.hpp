#pragma once

#include "core/base/time.hpp"

#include <string>

namespace glasslog::sim {

// Writes a duration as a scenario does, in the largest unit that is exact: "5s", "1500ms".
std::string duration_text(Duration duration);

}  // namespace glasslog::sim
