#pragma once

// Z4 "ephemeral_iff_session": an ephemeral znode exists at a server exactly as long as its session
// is open in the history that the server has applied, also after a restart from a snapshot
// (ZOOKEEPER-1367, 2355, 3144). A closed session is never resumed or served, and an open one is
// never reported as expired.

#include "sim/properties/zookeeper/tree_model.hpp"

#include <fmt/format.h>

namespace glasslog::sim::zk {

// actual: the ephemeral znodes in the tree of a server that has applied `at`.
inline std::optional<std::string> ephemeral_iff_session(const TreeModel& model,
                                                        Zxid at,
                                                        const Ephemerals& actual) {
    const Ephemerals expected = model.ephemerals(at);
    for (const auto& [path, owner] : actual) {
        const auto found = expected.find(path);
        if (found != expected.end() && found->second == owner) continue;
        return fmt::format("has {} of the {} session {} at zxid {}, but the history does not",
                           path,
                           model.is_open(owner, at) ? "open" : "closed",
                           hex(owner),
                           hex(at));
    }
    for (const auto& [path, owner] : expected) {
        if (actual.contains(path)) continue;
        return fmt::format("lacks {} of the open session {} at zxid {}", path, hex(owner), hex(at));
    }
    return std::nullopt;
}

// A client with the right password has received the answer to its attempt to resume `session`.
// requested_at: the newest transaction when it sent the request.
inline std::optional<std::string> resumed_iff_open(const TreeModel& model,
                                                   SessionId session,
                                                   Zxid requested_at,
                                                   const zookeeper::ConnectResponse& response) {
    const bool is_resumed = response.timeout_ms > 0;
    if (is_resumed && !model.is_open(session, requested_at))
        return fmt::format("session {} is resumed after it was closed", hex(session));
    if (!is_resumed && model.is_open(session, model.newest()))
        return fmt::format("session {} is reported as expired, but it is open", hex(session));
    return std::nullopt;
}

// A client that receives replies believes that its ephemeral znodes exist.
inline std::optional<std::string> served_while_open(const TreeModel& model,
                                                    SessionId session,
                                                    const Reply& reply) {
    if (reply.error == Error::session_expired || !model.is_closed(session, reply.zxid))
        return std::nullopt;
    return fmt::format("session {} receives a reply at zxid {}, after it was closed",
                       hex(session),
                       hex(reply.zxid));
}

}  // namespace glasslog::sim::zk
