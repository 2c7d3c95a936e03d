#include "core/storage/integrity/report.hpp"

#include "core/trace/kinds/disk.hpp"
#include "core/trace/log.hpp"

#include <fmt/format.h>

namespace glasslog::storage {

void report_damage(runtime::Trace& sink,
                   const std::string& path,
                   const std::string& reason,
                   std::string_view remedy) {
    ++sink.damage_counters().found_count;
    trace::emit(sink, trace::kinds::DamageFound{path, reason});
    trace::log(sink,
               trace::LogLevel::error,
               "storage",
               fmt::format("{} is damaged: {}; {}", path, reason, remedy));
}

void report_repair(runtime::Trace& sink, const std::string& path, std::string_view how) {
    ++sink.damage_counters().repaired_count;
    trace::emit(sink, trace::kinds::DamageRepaired{path});
    trace::log(sink,
               trace::LogLevel::warning,
               "storage",
               fmt::format("{} is repaired: {}", path, how));
}

void report_set_aside(runtime::Trace& sink, const std::string& path, std::uint64_t bytes) {
    const auto size = static_cast<std::int64_t>(bytes);
    sink.damage_counters().set_aside_bytes += size;
    trace::emit(sink, trace::kinds::BytesSetAside{path, size});
    trace::log(sink,
               trace::LogLevel::warning,
               "storage",
               fmt::format("{} removed bytes are kept in {} for seven days", bytes, path));
}

}  // namespace glasslog::storage
