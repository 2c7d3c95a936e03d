#pragma once

// Tree: the state that the ensemble replicates: znodes, sessions and the last zxid. It is a machine
// without I/O, to which every server applies the committed commands in order. A session lives so:
//
//              open_session                  closeSession or expire_session
//   (absent) ───────────────> attached ───────────────────────────────────────> ended
//                              ^    │
//                              └────┘ resume_session, from another connection
//
// Safety: all servers must compute the same tree, in which each write has taken effect at most
// once, in the order of its client, and completely or not at all.
//
// 1. A result depends only on the tree, the Command and its Stamp; never on this server's clock or
//    settings (apply).
// 2. Every command can be applied: one that makes no sense has an error as its result (execute).
// 3. A request counts only if it comes from the session's newest connection, and is the next one in
//    that connection's sequence (execute).
// 4. A write that fails changes no znode (Transaction::roll_back).
// 5. A session and its ephemeral znodes end in one transaction (close_session).
// 6. The zxid never decreases, and grows with every change that a watch can see (enter_epoch,
//    begin).
//
// See docs/explanation/zookeeper.md, "The ensemble".

#include "core/zookeeper/tree/transaction.hpp"

#include <span>

namespace glasslog::zookeeper {

struct Session {
    std::string password;
    std::int32_t timeout_ms = 0;
    ConnectionId connection;         // the newest; only its writes are applied
    Offset attached_at;              // where the log has attached this connection
    std::int64_t next_sequence = 0;  // the number of its next request

    friend bool operator==(const Session&, const Session&) = default;
};

struct TreeState {
    Zxid zxid;  // names the last transaction
    std::map<SessionId, Session> sessions;
    Znodes znodes;

    friend bool operator==(const TreeState&, const TreeState&) = default;
};

enum class Verdict : std::uint8_t {
    skipped,   // a duplicate, or it has overtaken an earlier request: it has no effect
    rejected,  // its session has ended or moved, or the password is wrong
    attached,  // a session was opened or resumed
    executed,  // with or without an error
    closed,    // a session has ended
};

// The result of a command. `reply` is set for a request that was executed, or has closed its
// session.
struct Outcome {
    Verdict verdict = Verdict::skipped;
    SessionId session;
    Reply reply = {};
    std::string failed_path = {};  // the path in the write, or its part, that has failed
    std::vector<Change> changes = {};
};

// Who reads. skips_acl: see Policy.
struct Caller {
    SessionId session;
    std::span<const Identity> identities;
    bool skips_acl = false;
};

// A multiRead with more data and names fails with marshalling_error.
inline constexpr std::int64_t multi_read_bytes_max = 16 << 20;

class Tree {
public:
    // A new tree has the root, /zookeeper, /zookeeper/config and /zookeeper/quota.
    explicit Tree(const Rules& rules = {});

    // Errors: a malformed record, a znode without its parent.
    static Expected<Tree, DecodeError> of_snapshot(std::span<const Bytes> records,
                                                   const Rules& rules = {});

    Outcome apply(const Command& command, const Stamp& stamp);

    // A new leader's first transaction has the zxid epoch << 32 | 1.
    void enter_epoch(LeaderEpoch epoch);

    // Answers exists, getData, getACL, getChildren, multiRead, getEphemerals, getAllChildrenNumber.
    Reply read(const Request& request, const Caller& caller) const;

    // Containers whose last child is gone, and childless znodes whose TTL has passed at `time`.
    std::vector<std::string> unused_paths(std::int64_t time) const;

    std::vector<Bytes> snapshot() const;

    // The data of /zookeeper/config.
    std::string config() const;

    const TreeState& state() const { return state_; }

private:
    Outcome open_session(const Command& command, const Stamp& stamp);
    Outcome resume_session(const Command& command, const Stamp& stamp);
    Outcome close_session(const Command& command, const Stamp& stamp);
    Outcome execute(const Command& command, const Stamp& stamp);
    Outcome remove_unused(const Command& command, const Stamp& stamp);
    Outcome configure(const Command& command, const Stamp& stamp);
    Transaction begin(const Command& command, const Stamp& stamp);

    Rules rules_;
    TreeState state_;
};

}  // namespace glasslog::zookeeper
