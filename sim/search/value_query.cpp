#include "sim/search/value_query.hpp"

#include "core/timeline/query/event_index.hpp"
#include "sim/language/parser/token_reader.hpp"

#include <fmt/format.h>

#include <utility>

namespace glasslog::sim {
namespace {

struct ValueQuery {
    std::string function;
    std::string partition;
    std::string value;  // empty for any value
    std::optional<Instant> time;
};

Expected<ValueQuery, InputError> parse_query(std::string_view text, const trace::Snapshot& last) {
    TokenReader line = TRY(TokenReader::split(text, "EVENT", 1));
    std::vector<std::string> partitions;
    for (const auto& [name, replicas] : last.replicas_by_partition())
        partitions.push_back(name.text());
    ValueQuery query;
    query.function =
        TRY(line.take_one_of({"high-watermark", "log-end", "log-start", "leader", "isr"}));
    TRY(line.take_sign("("));
    query.partition = TRY(line.take_name(phrase("a partition of this trace"), partitions));
    TRY(line.take_sign(")"));
    if (line.skip("=") || line.skip("=="))
        query.value = TRY(line.take_word(phrase("a number or a node")));
    if (line.skip("at")) query.time = Instant() + TRY(line.take_duration());
    TRY(line.take_end());
    return query;
}

// Empty if the event does not set this value.
std::string value_set_by(const trace::Event& event,
                         const std::string& function,
                         const trace::Snapshot& names) {
    namespace kinds = trace::kinds;
    std::string value;
    const auto set = [&](const char* of, const auto& to) {
        if (function == of) value = fmt::format("{}", to);
    };
    trace::decode(event).match(
        [&](const kinds::HighWatermarkMoved& e) { set("high-watermark", e.to); },
        [&](const kinds::BatchAppended& e) { set("log-end", e.last + 1); },
        [&](const kinds::LogTruncated& e) { set("log-end", e.to); },
        [&](const kinds::LogStartMoved& e) { set("log-start", e.to); },
        [&](const kinds::LogOpened& e) {
            set("log-start", e.log_start);
            set("log-end", e.log_end);
        },
        [&](const kinds::LeaderChanged& e) {
            if (e.leader == event.node) set("leader", names.node_name(e.leader));
        },
        [&](const kinds::IsrChanged& e) { set("isr", e.isr.items().size()); });
    return value;
}

struct Setting {
    std::string value;
    trace::EventId event;
};

// The values that the leader has had, in order. A new leader brings the one it had as a follower.
std::vector<Setting> history_of(const trace::Timeline& timeline,
                                const ValueQuery& query,
                                const trace::Snapshot& names) {
    std::vector<Setting> history;
    std::map<NodeId, Setting> by_replica;
    NodeId leader = no_node;
    for (const trace::Event& event : timeline.events()) {
        if (query.time && event.time > *query.time) break;
        const auto partition = trace::partition_of(event);
        if (!partition || partition->text() != query.partition) continue;
        const auto change = trace::decode<trace::kinds::LeaderChanged>(event);
        if (change && change->leader == event.node) leader = event.node;
        if (std::string value = value_set_by(event, query.function, names); !value.empty())
            by_replica[event.node] = {std::move(value), event.id};
        const auto now = by_replica.find(leader);
        if (now == by_replica.end()) continue;
        if (history.empty() || history.back().value != now->second.value)
            history.push_back(now->second);
    }
    return history;
}

}  // namespace

Expected<trace::EventId, InputError> find_value_event(const trace::Timeline& timeline,
                                                      std::string_view text) {
    const trace::Snapshot last = timeline.after(timeline.events().size());
    const ValueQuery query = TRY(parse_query(text, last));
    const std::vector<Setting> history = history_of(timeline, query, last);
    const std::string name = fmt::format("{}({})", query.function, query.partition);
    if (history.empty())
        return Unexpected{InputError{"EVENT", name + " has no value yet", "a later time", {}}};
    for (auto one = history.rbegin(); one != history.rend(); ++one) {
        if (query.value.empty() || one->value == query.value) return one->event;
        if (query.time) break;
    }
    return Unexpected{InputError{
        "EVENT",
        query.time ? fmt::format("{} was {} at {}", name, history.back().value, *query.time)
                   : fmt::format("{} was never {}", name, query.value),
        {},
        "leave out the value to explain the actual one"}};
}

}  // namespace glasslog::sim
