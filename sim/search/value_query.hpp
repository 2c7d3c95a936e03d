#pragma once

// Finds the event behind a value, for `glasslog sim trace why "hw(orders-0) = 52 at 14.8s"`.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/timeline/snapshot/timeline.hpp"

#include <string_view>

namespace glasslog::sim {

// Returns the event that has given the leader a value. The query is FUNCTION(PARTITION) [= VALUE]
// [at TIME], with high-watermark, log-end, log-start, leader or isr, as in the conditions of
// scenarios. With a time, the value must be the one at that time. Without one, the result is its
// last occurrence.
Expected<trace::EventId, InputError> find_value_event(const trace::Timeline& timeline,
                                                      std::string_view query);

}  // namespace glasslog::sim
