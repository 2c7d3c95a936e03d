#pragma once

// The ids of what a user can select, and a lesson can highlight. They are the same in all panes.
//
//   node:2   link:1:1001   log:orders-0   hw:orders-0   lso:orders-0   group:billing
//   transaction:shop   znode:/controller   session:72057594037927937
//   batch:EVENT   message:EVENT   request:EVENT   event:EVENT

#include "core/timeline/snapshot/snapshot.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace glasslog::gui {

std::string node_id(NodeId node);
std::string link_id(NodeId one, NodeId other);
std::string log_id(const trace::PartitionName& partition);
std::string session_id(std::int64_t session);
std::string event_id(std::string_view kind, trace::EventId event);

// These return "log" and "orders-0" for "log:orders-0".
std::string_view kind_in(std::string_view id);
std::string_view name_in(std::string_view id);

// Each is empty for an id of another kind.
std::optional<NodeId> node_in(std::string_view id);
std::optional<std::pair<NodeId, NodeId>> link_in(std::string_view id);
std::optional<trace::PartitionName> partition_in(std::string_view id);
std::optional<trace::EventId> event_in(std::string_view id);

}  // namespace glasslog::gui
