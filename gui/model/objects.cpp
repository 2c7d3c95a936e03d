#include "gui/model/objects.hpp"

#include "core/base/text/parse.hpp"
#include "gui/model/partitions.hpp"

#include <fmt/core.h>

#include <algorithm>

namespace glasslog::gui {
namespace {

std::optional<NodeId> parse_node(std::string_view text) {
    const auto number = parse_number<std::int64_t>(text);
    return number ? std::optional(NodeId(static_cast<std::int32_t>(*number))) : std::nullopt;
}

}  // namespace

std::string node_id(NodeId node) {
    return fmt::format("node:{}", node);
}

std::string link_id(NodeId one, NodeId other) {
    return fmt::format("link:{}:{}", std::min(one, other), std::max(one, other));
}

std::string log_id(const trace::PartitionName& partition) {
    return "log:" + partition.text();
}

std::string session_id(std::int64_t session) {
    return fmt::format("session:{}", session);
}

std::string event_id(std::string_view kind, trace::EventId event) {
    return fmt::format("{}:{}", kind, event.value());
}

std::string_view kind_in(std::string_view id) {
    return id.substr(0, id.find(':'));
}

std::string_view name_in(std::string_view id) {
    return id.substr(std::min(kind_in(id).size() + 1, id.size()));
}

std::optional<NodeId> node_in(std::string_view id) {
    return kind_in(id) == "node" ? parse_node(name_in(id)) : std::nullopt;
}

std::optional<std::pair<NodeId, NodeId>> link_in(std::string_view id) {
    const auto one = parse_node(kind_in(name_in(id)));
    const auto other = parse_node(name_in(name_in(id)));
    if (kind_in(id) != "link" || !one || !other) return std::nullopt;
    return std::pair(*one, *other);
}

std::optional<trace::PartitionName> partition_in(std::string_view id) {
    const std::string_view kind = kind_in(id);
    const bool has_partition = kind == "log" || kind == "hw" || kind == "lso";
    return has_partition ? partition_named(name_in(id)) : std::nullopt;
}

std::optional<trace::EventId> event_in(std::string_view id) {
    const std::string_view kind = kind_in(id);
    const bool has_event =
        kind == "batch" || kind == "message" || kind == "request" || kind == "event";
    const auto number = has_event ? parse_number<std::int64_t>(name_in(id)) : std::nullopt;
    if (!number) return std::nullopt;
    return trace::EventId(static_cast<std::uint64_t>(*number));
}

}  // namespace glasslog::gui
