#pragma once

// Events as text, for people and for other programs.

#include "core/timeline/snapshot/snapshot.hpp"
#include "core/trace/file/reader.hpp"

#include <optional>
#include <span>
#include <string>

namespace glasslog::trace {

// One event in columns: time in seconds ("1.250000"), node name, kind, fields, causes.
std::string event_text(const Event& event, const Snapshot& names);

// One line, no newline: {"id":7,"time_ns":1250000000,"cause":5,"second_cause":0,"node":1,
// "kind":"log_synced","fields":{…}}.
std::string json_line(const Event& event);

// One line for each event. For `glasslog sim trace export`.
std::string to_jsonl(std::span<const Event> events);

// Which events `trace show` prints; empty fields select everything. Times are inclusive.
struct Selection {
    std::optional<Instant> from;
    std::optional<Instant> to;
    std::optional<NodeId> node;
    std::optional<std::uint16_t> kind;
    std::optional<std::string> partition;  // "orders-0"
};

// The header, one line for each event, then their number and the hash of the run. For `glasslog sim
// trace show`.
std::string show_text(const TraceFile& file, const Selection& selection);

}  // namespace glasslog::trace
