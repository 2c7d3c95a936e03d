#include "sim/search/formats.hpp"

#include "core/base/text/json.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

namespace glasslog::sim {
namespace {

// A message is identified by its connection, its direction and its position in the stream.
using MessageId = std::tuple<std::int64_t, bool, std::int64_t>;

template <typename Kind>
std::optional<MessageId> message_in(const trace::Event& event) {
    const auto message = trace::decode<Kind>(event);
    if (!message) return std::nullopt;
    return MessageId{message->connection, message->is_from_opener, message->position};
}

// Returns the names without spaces, because real nodes have names such as "broker 1".
std::map<NodeId, std::string> names_in(std::span<const trace::Event> events) {
    std::map<NodeId, std::string> names{{no_node, "world"}};
    for (const trace::Event& event : events) {
        const auto [name, is_new] = names.try_emplace(event.node);
        if (is_new) name->second = fmt::format("node-{}", event.node);
        const auto started = trace::decode<trace::kinds::NodeStarted>(event);
        if (!started) continue;
        name->second = started->name;
        std::ranges::replace(name->second, ' ', '-');
    }
    return names;
}

// Perfetto reserves the process id 0.
std::int64_t perfetto_process(NodeId node) {
    return std::int64_t{node.value()} + 2;
}

// Adds the track of the event's node, and its time in microseconds.
JsonObject placed(JsonObject entry, const trace::Event& event) {
    const std::int64_t ns = event.time.nanoseconds();
    return entry.value("pid", perfetto_process(event.node))
        .value("tid", perfetto_process(event.node))
        .json("ts", fmt::format("{}.{:03}", ns / 1'000, ns % 1'000));
}

}  // namespace

void write_perfetto(std::span<const trace::Event> events, const LineSink& write) {
    const char* separator = "[";
    const auto add = [&](const JsonObject& entry) {
        write(std::exchange(separator, ",") + entry.done());
    };
    for (const auto& [node, name] : names_in(events)) {
        add(JsonObject()
                .text("ph", "M")
                .text("name", "process_name")
                .value("pid", perfetto_process(node))
                .json("args", JsonObject().text("name", name).done()));
    }
    std::map<MessageId, const trace::Event*> sent_by;
    for (const trace::Event& event : events) {
        const std::uint16_t kind = event.kind.value();
        const std::string arguments = JsonObject()
                                          .value("id", event.id)
                                          .json("fields", trace::fields_json(kind, event.payload))
                                          .done();
        add(placed(JsonObject()
                       .text("ph", "X")
                       .text("cat", "net")
                       .text("name", trace::kind_name(kind)),
                   event)
                .json("dur", "0.001")
                .json("args", arguments));
        if (const auto sent = message_in<trace::kinds::MessageSent>(event)) sent_by[*sent] = &event;
        const auto delivered = message_in<trace::kinds::MessageDelivered>(event);
        const auto from = delivered ? sent_by.find(*delivered) : sent_by.end();
        if (from == sent_by.end()) continue;
        const auto flow = [&](JsonObject end) {
            return end.text("name", "message").text("cat", "net").value("id", event.id);
        };
        add(placed(flow(JsonObject().text("ph", "s")), *from->second));
        add(placed(flow(JsonObject().text("ph", "f").text("bp", "e")), event));
        sent_by.erase(from);
    }
    write("]");
}

void write_shiviz(std::span<const trace::Event> events, const LineSink& write) {
    using Clock = std::map<NodeId, std::uint64_t>;
    const std::map<NodeId, std::string> names = names_in(events);
    std::map<NodeId, Clock> clocks;
    std::map<MessageId, Clock> sent_with;
    write(R"((?<host>\S+) (?<clock>{[^}]*}) (?<event>.*))");
    write("");
    for (const trace::Event& event : events) {
        Clock& clock = clocks[event.node];
        ++clock[event.node];
        if (const auto delivered = message_in<trace::kinds::MessageDelivered>(event)) {
            for (const auto& [node, count] : sent_with[*delivered])
                clock[node] = std::max(clock[node], count);
            sent_with.erase(*delivered);
        }
        if (const auto sent = message_in<trace::kinds::MessageSent>(event))
            sent_with[*sent] = clock;
        JsonObject entries;
        for (const auto& [node, count] : clock)
            entries.value(names.at(node), count);
        std::string fields = trace::fields_text(event.kind.value(), event.payload);
        std::ranges::replace(fields, '\n', ' ');
        write(fmt::format("{} {} {} {} {}",
                          names.at(event.node),
                          entries.done(),
                          event.time,
                          trace::kind_name(event.kind.value()),
                          fields));
    }
}

}  // namespace glasslog::sim
