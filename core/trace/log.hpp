#pragma once

// Log lines are trace events. On a real node those of level `info` and above are also written to
// standard error.

#include "core/trace/event.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace glasslog::trace {

enum class LogLevel : std::int8_t { debug, info, warning, error };

// `room` is the component that logs, named like its folder in core: "rpc".
inline EventId log(runtime::Trace& trace, LogLevel level, std::string_view room, std::string text) {
    return emit(trace,
                kinds::LogLine{.level = static_cast<std::int8_t>(level),
                               .room = std::string(room),
                               .text = std::move(text)});
}

}  // namespace glasslog::trace
