#pragma once

// The lines that a broker prints to standard error, for people or for programs.

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/trace/log.hpp"

#include <string>
#include <string_view>

namespace glasslog::cli {

enum class LogFormat : std::uint8_t { text, json };

struct LogEntry {
    trace::LogLevel level = trace::LogLevel::info;
    std::string component;
    std::string text;  // may contain any bytes from a client
};

// Both return exactly one line, with its newline. colour: an escape sequence, or empty.
std::string text_log_line(const LogEntry& entry, WallTime time, std::string_view colour);
std::string json_log_line(const LogEntry& entry, WallTime time, NodeId node);

}  // namespace glasslog::cli
