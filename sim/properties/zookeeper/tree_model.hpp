#pragma once

// TreeModel: a simple reference implementation of ZooKeeper's tree, which shares no logic with
// core/zookeeper. It executes the committed history and keeps every version of every znode, so it
// can answer a read as of any zxid. It knows two ACLs: the open one, and one that lets all read and
// only its author write. It does not cover quotas, reconfiguration, and the rules for characters in
// paths.

#include "core/zookeeper/wire/messages.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace glasslog::sim::zk {

using zookeeper::Error;
using zookeeper::EventType;
using zookeeper::OpCode;
using zookeeper::Reply;
using zookeeper::Request;
using zookeeper::SessionId;
using zookeeper::WatchEvent;
using zookeeper::WatchType;
using zookeeper::Zxid;

// One entry of the committed history. The op `connect` begins a session. A `remove` without a
// session is the leader's deletion of a container or a TTL znode.
struct Transaction {
    Zxid zxid;
    std::int64_t time_ms = 0;
    SessionId session;
    Request request;
    bool allows_ttl = true;  // these two are settings of the server that has received it
    bool skips_acl = false;
};

// The owner of each ephemeral znode, by path.
using Ephemerals = std::map<std::string, SessionId>;

std::string parent_of(const std::string& path);

class TreeModel {
public:
    struct Znode {
        zookeeper::Buffer data;
        zookeeper::Stat stat;
        std::int32_t created_count = 0;  // children ever created: the next sequence number
        bool is_container = false;
        std::int64_t ttl_ms = 0;
        std::string writer;  // the only user who may change it or its children; empty: everybody
    };

    TreeModel();

    // The user stays the same for all connections of the session.
    void log_in(SessionId session, std::string user) { users_[session] = std::move(user); }

    // Zxids must increase. Returns the reply that the client must receive.
    Reply apply(const Transaction& transaction);

    // The reply to a read at a server that has applied `at`. Empty if the model does not cover it.
    std::optional<Reply> read(const Request& request, SessionId session, Zxid at) const;

    // Null if the znode does not exist at `at`.
    const Znode* find(const std::string& path, Zxid at) const;
    std::vector<std::string> children(const std::string& path, Zxid at) const;
    Ephemerals ephemerals(Zxid at) const;
    bool is_open(SessionId session, Zxid at) const;
    bool is_closed(SessionId session, Zxid at) const;  // false if it was never opened

    // All changes so far, as the events that they cause, in order.
    const std::vector<WatchEvent>& changes() const { return changes_; }

    Zxid newest() const { return newest_; }

private:
    struct History {
        std::vector<std::pair<Zxid, std::optional<Znode>>> versions;  // empty: deleted
        std::set<std::string> child_names;                            // all that have ever existed
    };

    struct Lifetime {
        Zxid opened;
        std::optional<Zxid> closed;
    };

    Reply write(const Transaction& transaction, const Request& request);
    Reply write_all(const Transaction& transaction);
    Error create(const Transaction& transaction, const Request& request, Reply& reply);
    Error remove(const std::string& path, std::int32_t version);
    Error update(const Transaction& transaction, const Request& request, Reply& reply);
    std::string user_of(SessionId session) const;
    std::string writer_in(const Transaction& transaction, const Request& request) const;
    bool is_denied(const Transaction& transaction, const std::string& path) const;
    void close(SessionId session);
    void reap(const Transaction& transaction);
    void store(const std::string& path, std::optional<Znode> znode);
    void count_child(const std::string& path, EventType type);
    std::int32_t descendant_count(const std::string& path, Zxid at) const;

    std::map<std::string, History> znodes_;
    std::set<std::string> ephemeral_paths_;  // all that have ever existed
    std::map<SessionId, Lifetime> sessions_;
    std::map<SessionId, std::string> users_;
    std::vector<WatchEvent> changes_;
    std::vector<std::string> stored_;  // by the current transaction, to undo a multi
    Zxid newest_;
};

}  // namespace glasslog::sim::zk
