#pragma once

// Which request sets which watch, and which events fire it. Servers and clients must agree on this.

#include "core/zookeeper/wire/messages.hpp"

#include <span>

namespace glasslog::zookeeper {

// The watch that a request with this result has set, if any.
std::optional<WatchType> watch_set_by(const Request& request, Error result);

// The types that the `mode` of checkWatches and removeWatches means; none if it is invalid.
std::span<const WatchType> watch_types_of(std::int32_t mode);

bool is_fired_by(WatchType watch, EventType event);

inline bool fires_once(WatchType watch) {
    return watch < WatchType::persistent;
}

inline constexpr std::array all_watch_types{WatchType::data,
                                            WatchType::exists,
                                            WatchType::children,
                                            WatchType::persistent,
                                            WatchType::recursive};

const char* name(WatchType type);

}  // namespace glasslog::zookeeper
