#pragma once

// ZooKeeper: the tree, sessions and watches as servers and clients see them, and the election of a
// controller by a znode. Every server reports each transaction when it applies it; the zxid
// identifies the transaction. The server's role is in the events of its quorum (quorum.hpp).

#include "core/trace/kinds/kind.hpp"

#include <cstdint>
#include <string>

namespace glasslog::trace::kinds {

// change: "created", "changed", "deleted". data: at most its first 256 bytes. owner: the session of
// an ephemeral znode, otherwise 0. by: the session of the request, 0 for the leader's own
// deletions.
struct ZnodeChanged {
    static constexpr KindFacts kind{320, "znode_changed", Level::state};

    std::int64_t zxid = 0;
    std::string change;
    std::string path;
    std::string data;
    std::int32_t version = 0;
    std::int64_t owner = 0;
    std::int64_t by = 0;

    static void walk(auto& self, auto& w) {
        w.field("zxid", self.zxid);
        w.field("change", self.change);
        w.field("path", self.path);
        w.field("data", self.data);
        w.field("version", self.version);
        w.field("owner", self.owner);
        w.field("by", self.by);
    }
};

// Only the server of the session reports it. In a multi: the part that failed. error: "NodeExists".
struct ZnodeWriteRejected {
    static constexpr KindFacts kind{321, "znode_write_rejected", Level::state};

    std::int64_t zxid = 0;
    std::int64_t session = 0;
    std::string operation;
    std::string path;
    std::string error;

    static void walk(auto& self, auto& w) {
        w.field("zxid", self.zxid);
        w.field("session", self.session);
        w.field("operation", self.operation);
        w.field("path", self.path);
        w.field("error", self.error);
    }
};

// change: "opened", "resumed", "closed", "expired". server: the id of the server that has the
// connection. Ephemeral znodes are reported as deleted after this event, with the same zxid.
struct SessionChanged {
    static constexpr KindFacts kind{322, "session_changed", Level::state};

    std::int64_t zxid = 0;
    std::int64_t session = 0;
    std::string change;
    std::int32_t timeout_ms = 0;
    std::int32_t server = -1;

    static void walk(auto& self, auto& w) {
        w.field("zxid", self.zxid);
        w.field("session", self.session);
        w.field("change", self.change);
        w.field("timeout_ms", self.timeout_ms);
        w.field("server", self.server);
    }
};

// The leader will expire the session after left_ms, unless its client sends something.
struct SessionRenewed {
    static constexpr KindFacts kind{323, "session_renewed", Level::state};

    std::int64_t session = 0;
    std::int64_t left_ms = 0;

    static void walk(auto& self, auto& w) {
        w.field("session", self.session);
        w.field("left_ms", self.left_ms);
    }
};

// A watch on this server. type: "data", "exists", "children", "persistent", "recursive". is_set is
// false when it has fired and is used up, was removed, or its connection was closed.
struct WatchChanged {
    static constexpr KindFacts kind{324, "watch_changed", Level::state};

    std::int64_t session = 0;
    std::string path;
    std::string type;
    bool is_set = false;

    static void walk(auto& self, auto& w) {
        w.field("session", self.session);
        w.field("path", self.path);
        w.field("type", self.type);
        w.field("is_set", self.is_set);
    }
};

// A server has sent a watch event, or a client has received it. event: "NodeDeleted". path: without
// regard to a chroot.
struct WatchFired {
    static constexpr KindFacts kind{325, "watch_fired", Level::state};

    std::int64_t zxid = 0;
    std::int64_t session = 0;
    std::string path;
    std::string event;
    bool is_received = false;

    static void walk(auto& self, auto& w) {
        w.field("zxid", self.zxid);
        w.field("session", self.session);
        w.field("path", self.path);
        w.field("event", self.event);
        w.field("is_received", self.is_received);
    }
};

// The session as its client sees it. state: "connecting", "connected", "expired", "closed".
struct SessionSeen {
    static constexpr KindFacts kind{326, "session_seen", Level::state};

    std::int64_t session = 0;
    std::string state;

    static void walk(auto& self, auto& w) {
        w.field("session", self.session);
        w.field("state", self.state);
    }
};

// What a client believes about a role that a znode grants. path: "/controller", or that of a lock.
// state: "trying", "won", "lost", "resigned". token: the controller epoch, or the fencing token.
struct RoleClaimed {
    static constexpr KindFacts kind{327, "role_claimed", Level::state};

    std::string path;
    std::string state;
    std::int64_t token = 0;

    static void walk(auto& self, auto& w) {
        w.field("path", self.path);
        w.field("state", self.state);
        w.field("token", self.token);
    }
};

// A broker, or the resource behind a lock, has received a command with a controller epoch or a
// fencing token. what: "LeaderAndIsr", "write". newest_token: the highest that it had seen before.
struct TokenChecked {
    static constexpr KindFacts kind{328, "token_checked", Level::state};

    std::string what;
    std::int32_t from = -1;  // a node id
    std::int64_t token = 0;
    std::int64_t newest_token = 0;
    bool is_accepted = false;

    static void walk(auto& self, auto& w) {
        w.field("what", self.what);
        w.field("from", self.from);
        w.field("token", self.token);
        w.field("newest_token", self.newest_token);
        w.field("is_accepted", self.is_accepted);
    }
};

// A client that follows a znode has read it. value: at most 256 bytes of its data, or of the list
// of its children: "[w1, w2]".
struct ZnodeRead {
    static constexpr KindFacts kind{329, "znode_read", Level::state};

    std::string path;
    std::string value;

    static void walk(auto& self, auto& w) {
        w.field("path", self.path);
        w.field("value", self.value);
    }
};

}  // namespace glasslog::trace::kinds
