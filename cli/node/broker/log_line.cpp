#include "cli/node/broker/log_line.hpp"

#include "cli/common/json.hpp"

#include <algorithm>
#include <ctime>

namespace glasslog::cli {
namespace {

std::string_view level_name(trace::LogLevel level) {
    switch (level) {
        case trace::LogLevel::debug:
            return "DEBUG";
        case trace::LogLevel::info:
            return "INFO";
        case trace::LogLevel::warning:
            return "WARN";
        case trace::LogLevel::error:
            return "ERROR";
    }
    return "?";
}

// "2026-11-21 11:02:03.456" in UTC.
std::string log_timestamp(WallTime time) {
    const std::time_t seconds = time.milliseconds() / 1000;
    std::tm parts{};
    gmtime_r(&seconds, &parts);
    char text[32];
    std::strftime(text, sizeof text, "%Y-%m-%d %H:%M:%S", &parts);
    return fmt::format("{}.{:03}", text, time.milliseconds() % 1000);
}

}  // namespace

std::string text_log_line(const LogEntry& entry, WallTime time, std::string_view colour) {
    std::string words = entry.text;
    std::ranges::replace_if(words, [](char c) { return static_cast<unsigned char>(c) < ' '; }, '?');
    return fmt::format("{}{} {:5} {}: {}{}\n",
                       colour,
                       log_timestamp(time),
                       level_name(entry.level),
                       entry.component,
                       words,
                       colour.empty() ? "" : "\033[0m");
}

std::string json_log_line(const LogEntry& entry, WallTime time, NodeId node) {
    std::string rfc_3339 = log_timestamp(time) + 'Z';
    std::ranges::replace(rfc_3339, ' ', 'T');
    Json line;
    line["time"] = rfc_3339;
    line["level"] = level_name(entry.level);
    line["node"] = node.value();
    line["component"] = entry.component;
    line["message"] = entry.text;
    return to_line(line) + '\n';
}

}  // namespace glasslog::cli
