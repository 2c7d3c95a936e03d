#include "sim/search/formats.hpp"

#include "core/base/text/json.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

namespace glasslog::sim {
namespace {

// Connection, direction and position in the stream.
using MessageId = std::tuple<std::int64_t, bool, std::int64_t>;

template <typename Kind>
std::optional<MessageId> message_in(const trace::Event& event) {
    const auto message = trace::decode<Kind>(event);
    if (!message) return std::nullopt;
    return MessageId{message->connection, message->is_from_opener, message->position};
}

// Without spaces: real nodes have names such as "broker 1".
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

}  // namespace

void write_perfetto(std::span<const trace::Event> events, const LineSink& write) {
    // Perfetto reserves the process id 0.
    const auto process_of = [](NodeId node) { return std::int64_t{node.value()} + 2; };
    const char* separator = "[";
    const auto add = [&](const std::string& entry) {
        write(std::exchange(separator, ",") + entry);
    };
    for (const auto& [node, name] : names_in(events)) {
        add(fmt::format(R"({{"ph":"M","name":"process_name","pid":{},"args":{{"name":{}}}}})",
                        process_of(node),
                        json_string(name)));
    }
    std::map<MessageId, std::string> sent_at;
    for (const trace::Event& event : events) {
        const std::int64_t ns = event.time.nanoseconds();
        const std::string place = fmt::format(R"("pid":{0},"tid":{0},"ts":{1}.{2:03})",
                                              process_of(event.node),
                                              ns / 1'000,
                                              ns % 1'000);
        add(fmt::format(
            R"({{"ph":"X","cat":"net","name":{},{},"dur":0.001,"args":{{"id":{},"fields":{}}}}})",
            json_string(trace::kind_name(event.kind.value())),
            place,
            event.id,
            trace::fields_json(event.kind.value(), event.payload)));
        if (const auto sent = message_in<trace::kinds::MessageSent>(event)) sent_at[*sent] = place;
        const auto delivered = message_in<trace::kinds::MessageDelivered>(event);
        const auto from = delivered ? sent_at.find(*delivered) : sent_at.end();
        if (from == sent_at.end()) continue;
        const std::string flow = fmt::format(R"("name":"message","cat":"net","id":{})", event.id);
        add(fmt::format(R"({{"ph":"s",{},{}}})", flow, from->second));
        add(fmt::format(R"({{"ph":"f","bp":"e",{},{}}})", flow, place));
        sent_at.erase(from);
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
        std::string entries;
        for (const auto& [node, count] : clock)
            entries += fmt::format("{}{}:{}",
                                   entries.empty() ? "" : ",",
                                   json_string(names.at(node)),
                                   count);
        std::string fields = trace::fields_text(event.kind.value(), event.payload);
        std::ranges::replace(fields, '\n', ' ');
        write(fmt::format("{} {{{}}} {} {} {}",
                          names.at(event.node),
                          entries,
                          event.time,
                          trace::kind_name(event.kind.value()),
                          fields));
    }
}

}  // namespace glasslog::sim
