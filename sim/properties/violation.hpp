#pragma once

// What a run reports when a property does not hold.

#include "core/base/time.hpp"

#include <string>

namespace glasslog::sim {

// A violated `always` check or invariant.
struct Violation {
    std::string promise;
    std::string text;
    Instant at;
    bool is_expected = false;
};

}  // namespace glasslog::sim
