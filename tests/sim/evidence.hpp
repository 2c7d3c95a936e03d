#pragma once

// A matcher for the result of a check.

#include "sim/specification/evidence.hpp"

#include <gmock/gmock.h>

#include <string>

namespace glasslog::sim {

// Matches a violation whose text contains these words.
inline auto says(const std::string& words) {
    return testing::Optional(testing::Field(&Evidence::text, testing::HasSubstr(words)));
}

}  // namespace glasslog::sim
