#pragma once

// EnsembleHistory: the znodes of an ensemble and the sessions of its clients, as the trace shows
// them. Conditions read it. A client is a load with a session, or a broker in ZooKeeper mode.

#include "core/trace/kinds.hpp"
#include "core/trace/kinds/zookeeper.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <string>

namespace glasslog::sim {

inline const std::string controller_path = "/controller";

// Counts include all incarnations of the node.
struct SessionClient {
    std::int64_t session = 0;  // the one that it tries to keep; 0 if it has given it up
    std::int64_t session_count = 0;
    std::int64_t expired_count = 0;  // sessions that the ensemble has expired, noticed or not
    std::int64_t event_count = 0;
    std::int64_t rejected_count = 0;  // writes that the ensemble has rejected
    NodeId server = no_node;          // while it is connected
    std::int64_t copy = -1;           // the last value that it has read

    std::string role;  // the path of the role that it believes to have; may be empty
    std::int64_t token = -1;
    std::int64_t turn_count = 0;

    // These describe the commands with a token that it has received.
    std::int64_t newest_token = 0;
    std::int64_t accepted_count = 0;
    std::int64_t fenced_count = 0;
    std::int64_t stale_count = 0;  // accepted, although their token was not the newest
};

// The data of a znode as conditions compare it: -1 unless it is a number.
std::int64_t number_in(std::string_view data);

class EnsembleHistory {
public:
    struct Znode {
        std::int64_t number = -1;  // its data, see number_in()
        std::int32_t version = -1;
        std::int64_t owner = 0;  // the session of an ephemeral znode
    };

    // Returns true when the event changed a value that conditions can use.
    bool see(NodeId node, const trace::AnyKind& kind);

    void set_copy(NodeId node, std::int64_t value) { clients_[node].copy = value; }

    SessionClient client(NodeId node) const;

    // no_node if no client has learned that this session is its own.
    NodeId client_of(std::int64_t session) const;

    // Returns the client with the highest token among the running ones that believe to have this
    // role.
    NodeId holder(const std::string& path) const;

    // Znodes created, changed and deleted so far.
    std::int64_t change_count() const { return change_count_; }

    bool exists(const std::string& path) const { return path == "/" || znodes_.contains(path); }

    // Returns the initial values of Znode if no znode has this path.
    Znode znode(const std::string& path) const;
    std::int64_t child_count(const std::string& path) const;

    // Returns the number of clients that believe to have this role.
    std::int64_t holder_count(const std::string& path) const;

    // Returns the number of watch events that clients have received for this znode and its subtree.
    std::int64_t wake_up_count(const std::string& path) const;

private:
    void see_znode(NodeId server, const trace::kinds::ZnodeChanged& change);
    void see_session(NodeId server, const trace::kinds::SessionChanged& change);
    void see_state(NodeId node, const trace::kinds::SessionSeen& seen);
    void see_role(NodeId node, const trace::kinds::RoleClaimed& claim);
    void see_token(NodeId node, const trace::kinds::TokenChecked& check);
    void see_end(NodeId node);

    // Every server reports every transaction. The report of the first one counts.
    std::int64_t zxid_ = 0;
    NodeId reporter_ = no_node;
    std::int64_t change_count_ = 0;

    std::map<std::string, Znode> znodes_;
    std::map<std::string, std::int64_t> events_;  // received, by path
    std::map<NodeId, SessionClient> clients_;
    std::map<std::int64_t, NodeId> owners_;   // by session
    std::map<std::int64_t, NodeId> servers_;  // by session
    std::set<std::int64_t> expired_;          // sessions
    std::set<std::int64_t> rejected_;         // zxids; a server reports them again after a restart
};

}  // namespace glasslog::sim
