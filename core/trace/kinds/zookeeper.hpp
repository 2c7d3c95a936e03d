#pragma once

// ZooKeeper's tree, sessions and watches, and the roles that znodes grant. kind.hpp explains the
// declarations.

#include "core/trace/kinds/kind.hpp"

namespace glasslog::trace {

enum class ZnodeChange : std::uint8_t { created, changed, deleted, found };

constexpr auto spellings(ZnodeChange) {
    return std::array{"created", "changed", "deleted", "found"};
}

enum class SessionChange : std::uint8_t { opened, resumed, closed, expired, found, gone };

constexpr auto spellings(SessionChange) {
    return std::array{"opened", "resumed", "closed", "expired", "found", "gone"};
}

// The order is that of zookeeper::SessionState.
enum class SeenState : std::uint8_t { connecting, connected, expired, closed };

constexpr auto spellings(SeenState) {
    return std::array{"connecting", "connected", "expired", "closed"};
}

enum class ClaimState : std::uint8_t { trying, won, lost, resigned, found };

constexpr auto spellings(ClaimState) {
    return std::array{"trying", "won", "lost", "resigned", "found"};
}

// The path may begin with a chroot.
constexpr bool is_controller_path(std::string_view path) {
    return path.ends_with("/controller");
}

}  // namespace glasslog::trace

namespace glasslog::trace::kinds {

struct ZnodeChanged {
    static constexpr KindFacts kind{320, "znode_changed", Level::state};
    static constexpr auto about =
        "A server has applied a change of a znode. `data` has at most its first 256 bytes. "
        "`owner` is the session of an ephemeral znode, or 0. `by` is the session of the request, "
        "or 0 if the leader has deleted the znode. An attached window reports a znode as `found` "
        "if it has not seen its creation.";

    std::int64_t zxid = 0;
    Word<ZnodeChange> change;
    std::string path;
    std::string data;
    std::int32_t version = 0;
    std::int64_t owner = 0;
    std::int64_t by = 0;

    Sentence sentence() const {
        if (change == ZnodeChange::found) return tr_later("{path} exists, version {version}");
        if (change == ZnodeChange::changed && by != 0)
            return tr_later("{by} writes {path}: {data}");
        if (change == ZnodeChange::changed)
            return tr_later("{path} is changed to version {version}");
        if (change == ZnodeChange::deleted) return tr_later("{path} is deleted");
        if (owner == 0) return tr_later("{path} is created");
        return tr_later("{path} is created, ephemeral, owned by {owner}");
    }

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

struct ZnodeWriteRejected {
    static constexpr KindFacts kind{321, "znode_write_rejected", Level::state};
    static constexpr auto about =
        "The server of a session has rejected a write, or this part of a multi. `error` is "
        "ZooKeeper's name, such as `NodeExists`.";

    std::int64_t zxid = 0;
    std::int64_t session = 0;
    std::string operation;
    std::string path;
    std::string error;

    Sentence sentence() const {
        return tr_later("rejects {operation} {path} from {session}: {error}");
    }

    static void walk(auto& self, auto& w) {
        w.field("zxid", self.zxid);
        w.field("session", self.session);
        w.field("operation", self.operation);
        w.field("path", self.path);
        w.field("error", self.error);
    }
};

struct SessionChanged {
    static constexpr KindFacts kind{322, "session_changed", Level::state};
    static constexpr auto about =
        "A server has applied a change of a session. `server` is the id of the server that has "
        "the connection. The deletions of its ephemeral znodes follow, with the same zxid. Only "
        "an attached window reports a session as `found` or `gone`.";

    std::int64_t zxid = 0;
    std::int64_t session = 0;
    Word<SessionChange> change;
    std::int32_t timeout_ms = 0;
    std::int32_t server = -1;

    Sentence sentence() const {
        if (change == SessionChange::expired) return tr_later("the session of {session} expires");
        if (change == SessionChange::closed) return tr_later("the session of {session} is closed");
        if (change == SessionChange::gone)
            return tr_later("the session of {session} is no longer listed");
        if (change == SessionChange::found) return tr_later("{session} has a session");
        if (change == SessionChange::resumed)
            return tr_later("the session of {session} continues at {server}");
        return tr_later("the session of {session} begins at {server}, timeout {timeout_ms}");
    }

    static void walk(auto& self, auto& w) {
        w.field("zxid", self.zxid);
        w.field("session", self.session);
        w.field("change", self.change);
        w.field("timeout_ms", self.timeout_ms);
        w.field("server", self.server);
    }
};

struct SessionRenewed {
    static constexpr KindFacts kind{323, "session_renewed", Level::state, Interest::routine};
    static constexpr auto about =
        "The leader will expire the session after `left_ms`, unless its client sends something.";

    std::int64_t session = 0;
    std::int64_t left_ms = 0;

    Sentence sentence() const { return tr_later("the session of {session} has {left_ms} ms left"); }

    static void walk(auto& self, auto& w) {
        w.field("session", self.session);
        w.field("left_ms", self.left_ms);
    }
};

struct WatchChanged {
    static constexpr KindFacts kind{324, "watch_changed", Level::state};
    static constexpr auto about =
        "A watch was set on this server. `type` is `data`, `exists`, `children`, `persistent` or "
        "`recursive`. Without `is_set`, the watch has fired for the last time, was removed, or "
        "has lost its connection.";

    std::int64_t session = 0;
    std::string path;
    std::string type;
    bool is_set = false;

    Sentence sentence() const {
        return is_set ? tr_later("{session} watches {path} ({type})")
                      : tr_later("{session} no longer watches {path} ({type})");
    }

    static void walk(auto& self, auto& w) {
        w.field("session", self.session);
        w.field("path", self.path);
        w.field("type", self.type);
        w.field("is_set", self.is_set);
    }
};

struct WatchFired {
    static constexpr KindFacts kind{325, "watch_fired", Level::state};
    static constexpr auto about =
        "A server has sent a watch event, or a client has received it. `event` is ZooKeeper's "
        "name, such as `NodeDeleted`. `path` includes a chroot.";

    std::int64_t zxid = 0;
    std::int64_t session = 0;
    std::string path;
    std::string event;
    bool is_received = false;

    Sentence sentence() const {
        return is_received ? tr_later("receives the watch event {event} {path}")
                           : tr_later("sends the watch event {event} {path} to {session}");
    }

    static void walk(auto& self, auto& w) {
        w.field("zxid", self.zxid);
        w.field("session", self.session);
        w.field("path", self.path);
        w.field("event", self.event);
        w.field("is_received", self.is_received);
    }
};

struct SessionSeen {
    static constexpr KindFacts kind{326, "session_seen", Level::state};
    static constexpr auto about = "A client believes that its session has this state.";

    std::int64_t session = 0;
    Word<SeenState> state;

    Sentence sentence() const {
        if (state == SeenState::connected) return tr_later("is connected to ZooKeeper");
        if (state == SeenState::expired) return tr_later("finds that its session has expired");
        if (state == SeenState::closed) return tr_later("has closed its session");
        return tr_later("connects to ZooKeeper");
    }

    static void walk(auto& self, auto& w) {
        w.field("session", self.session);
        w.field("state", self.state);
    }
};

struct RoleClaimed {
    static constexpr KindFacts kind{327, "role_claimed", Level::state};
    static constexpr auto about =
        "A client believes this about a role that a znode grants. `path` is `/controller`, or "
        "that of a lock. `token` is the controller epoch, or the fencing token. Only an attached "
        "window reports a controller as `found`.";

    std::string path;
    Word<ClaimState> state;
    std::int64_t token = 0;

    Sentence sentence() const {
        if (is_controller_path(path)) return controller_sentence();
        if (state == ClaimState::trying) return tr_later("asks for the lock {path}");
        if (state == ClaimState::won) return tr_later("gets the lock {path}, token {token}");
        if (state == ClaimState::lost) return tr_later("loses its claim to the lock {path}");
        return tr_later("no longer holds the lock {path}");
    }

    Sentence controller_sentence() const {
        if (state == ClaimState::trying) return tr_later("tries to create /controller");
        if (state == ClaimState::found) return tr_later("controller, epoch {token}");
        if (state == ClaimState::won)
            return tr_later("has created /controller: controller, epoch {token}");
        if (state == ClaimState::lost) return tr_later("is too late: /controller exists");
        return tr_later("is no longer the controller");
    }

    static void walk(auto& self, auto& w) {
        w.field("path", self.path);
        w.field("state", self.state);
        w.field("token", self.token);
    }
};

struct TokenChecked {
    static constexpr KindFacts kind{328, "token_checked", Level::state};
    static constexpr auto about =
        "A broker has received a request with a controller epoch, and `what` is the name of its "
        "API. Or the resource behind a lock has received a `write` with a fencing token. `from` "
        "is the sender's node id, and `newest_token` the highest token that the node had seen "
        "before.";

    static constexpr auto write = "write";

    std::string what;
    std::int32_t from = -1;
    std::int64_t token = 0;
    std::int64_t newest_token = 0;
    bool is_accepted = false;

    Sentence sentence() const {
        if (what == write) return write_sentence();
        if (!is_accepted)
            return tr_later(
                "rejects {what} from {from}: epoch {token} is older than {newest_token}");
        if (token >= newest_token) return tr_later("accepts {what} from {from}, epoch {token}");
        return tr_later(
            "accepts {what} from {from}, although epoch {token} is older than {newest_token}");
    }

    Sentence write_sentence() const {
        if (!is_accepted)
            return tr_later(
                "rejects a write from {from}: token {token} is older than {newest_token}");
        if (token >= newest_token) return tr_later("accepts a write from {from}, token {token}");
        return tr_later(
            "accepts a write from {from}, although token {token} is older than {newest_token}");
    }

    static void walk(auto& self, auto& w) {
        w.field("what", self.what);
        w.field("from", self.from);
        w.field("token", self.token);
        w.field("newest_token", self.newest_token);
        w.field("is_accepted", self.is_accepted);
    }
};

struct ZnodeRead {
    static constexpr KindFacts kind{329, "znode_read", Level::state};
    static constexpr auto about =
        "A client that follows a znode has read it. `value` has at most 256 bytes of its data, "
        "or of the list of its children, as in `[w1, w2]`.";

    std::string path;
    std::string value;

    Sentence sentence() const { return tr_later("reads {path}: {value}"); }

    static void walk(auto& self, auto& w) {
        w.field("path", self.path);
        w.field("value", self.value);
    }
};

struct ZookeeperKinds : KindList<ZnodeChanged,
                                 ZnodeWriteRejected,
                                 SessionChanged,
                                 SessionRenewed,
                                 WatchChanged,
                                 WatchFired,
                                 SessionSeen,
                                 RoleClaimed,
                                 TokenChecked,
                                 ZnodeRead> {
    static constexpr auto title = "ZooKeeper";
    static constexpr auto about =
        "Every server reports each transaction when it applies it, and the `zxid` identifies the "
        "transaction. The role of a server is in the events of the quorum.";
};

}  // namespace glasslog::trace::kinds
