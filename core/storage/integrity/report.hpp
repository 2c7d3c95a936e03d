#pragma once

// All damage is reported through these functions, so that none passes without a log line, an event
// of the trace and a metric.

#include "core/runtime/trace.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace glasslog::storage {

// `reason` says what is wrong with the file, and `remedy` what happens next or what to do.
void report_damage(runtime::Trace& sink,
                   const std::string& path,
                   const std::string& reason,
                   std::string_view remedy);

// `how` completes the sentence "PATH is repaired: …".
void report_repair(runtime::Trace& sink, const std::string& path, std::string_view how);

// `path` is the new file that has the bytes.
void report_set_aside(runtime::Trace& sink, const std::string& path, std::uint64_t bytes);

}  // namespace glasslog::storage
