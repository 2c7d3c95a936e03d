#pragma once

// Z8 "replies_match_model": every reply equals that of the TreeModel at the zxid of the reply:
// errors, sequence numbers, data, every field of the Stat, and every part of a multi.

#include "sim/properties/zookeeper/tree_model.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace glasslog::sim::zk {

inline std::string text(const zookeeper::Stat& stat) {
    return fmt::format(
        " czxid={} mzxid={} pzxid={} ctime={} mtime={} version={} cversion={} aversion={} "
        "owner={} length={} children={}",
        hex(stat.czxid),
        hex(stat.mzxid),
        hex(stat.pzxid),
        stat.ctime,
        stat.mtime,
        stat.version,
        stat.cversion,
        stat.aversion,
        hex(stat.ephemeral_owner),
        stat.data_length,
        stat.child_count);
}

// The fields that the reply to `op` has on the wire.
inline std::string visible_text(const Reply& reply, const Request& request) {
    const auto is = [&](auto... ops) { return ((request.op == ops) || ...); };
    std::string out = name(reply.error);
    if (reply.error != Error::ok || reply.op == OpCode::error) return out;
    const bool is_create2 = is(OpCode::create2, OpCode::create_container, OpCode::create_ttl);
    if (is_create2 || is(OpCode::create)) out += " " + reply.path;
    if (is(OpCode::get_data) && request.path != "/")
        out += reply.data ? " '" + *reply.data + "'" : " null";
    if (is(OpCode::get_all_children_number)) out += fmt::format(" {}", reply.number);
    if (is(OpCode::get_children, OpCode::get_children2, OpCode::get_ephemerals)) {
        std::vector<std::string> names = reply.names;
        std::ranges::sort(names);
        out += fmt::format(" [{}]", fmt::join(names, " "));
    }
    if (is_create2 || is(OpCode::exists, OpCode::get_data, OpCode::get_children2) ||
        is(OpCode::set_data, OpCode::set_acl))
        out += text(reply.stat);
    if (reply.parts.size() != request.parts.size())
        return out + fmt::format(" with {} parts", reply.parts.size());
    for (std::size_t i = 0; i < reply.parts.size(); ++i)
        out += "; " + visible_text(reply.parts[i], request.parts[i]);
    return out;
}

inline std::optional<std::string> replies_match_model(const Request& request,
                                                      const Reply& actual,
                                                      const Reply& expected) {
    const std::string received = visible_text(actual, request);
    const std::string wanted = visible_text(expected, request);
    if (received == wanted) return std::nullopt;
    return fmt::format("{} {} at zxid {} returns ({}), but the model returns ({})",
                       name(request.op),
                       request.path,
                       hex(actual.zxid),
                       received,
                       wanted);
}

}  // namespace glasslog::sim::zk
