#include "core/timeline/query/export.hpp"

#include "core/base/text/json.hpp"
#include "core/timeline/fold/fold.hpp"
#include "core/timeline/query/event_index.hpp"

#include <fmt/format.h>

namespace glasslog::trace {
namespace {

bool is_selected(const Event& event, const Selection& selection) {
    if (selection.from && event.time < *selection.from) return false;
    if (selection.to && event.time > *selection.to) return false;
    if (selection.node && event.node != *selection.node) return false;
    if (selection.kind && event.kind.value() != *selection.kind) return false;
    if (!selection.partition) return true;
    const auto partition = partition_of(event);
    return partition && partition->text() == *selection.partition;
}

}  // namespace

std::string event_text(const Event& event, const Snapshot& names) {
    const std::int64_t us = event.time.nanoseconds() / 1000;
    std::string causes = event.cause == no_event ? "" : fmt::format(" <- #{}", event.cause);
    if (event.second_cause != no_event) causes += fmt::format(" and #{}", event.second_cause);
    const std::string fields = fields_text(event.kind.value(), event.payload);
    return fmt::format("{:4}.{:06}  {:<6} {:<22} {}{}#{}{}",
                       us / 1'000'000,
                       us % 1'000'000,
                       names.node_name(event.node),
                       kind_name(event.kind.value()),
                       fields,
                       fields.empty() ? "" : "  ",
                       event.id,
                       causes);
}

std::string json_line(const Event& event) {
    return JsonObject()
        .value("id", event.id)
        .value("time_ns", event.time.nanoseconds())
        .value("cause", event.cause)
        .value("second_cause", event.second_cause)
        .value("node", event.node)
        .text("kind", kind_name(event.kind.value()))
        .json("fields", fields_json(event.kind.value(), event.payload))
        .done();
}

std::string to_jsonl(std::span<const Event> events) {
    std::string out;
    for (const Event& event : events)
        out += json_line(event) + "\n";
    return out;
}

std::string show_text(const TraceFile& file, const Selection& selection) {
    std::string out = fmt::format("trace of {}, seed {}\n", file.header.build, file.header.seed);
    Snapshot names;
    TraceHash hash;
    std::size_t shown = 0;
    for (const Event& event : file.events) {
        apply(names, event);
        hash.add(event);
        if (!is_selected(event, selection)) continue;
        ++shown;
        out += event_text(event, names) + "\n";
    }
    const std::string part = shown < file.events.size() ? fmt::format("{} of ", shown) : "";
    out += fmt::format("{}{} events, hash {:016x}\n", part, file.events.size(), hash.value());
    if (file.torn_bytes > 0 && !file.error)
        out += fmt::format("skipped {} bytes at the end: the last block is incomplete\n",
                           file.torn_bytes);
    if (file.error) out += fmt::format("reading stopped: {}\n", file.error->text());
    return out;
}

}  // namespace glasslog::trace
