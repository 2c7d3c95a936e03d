#pragma once

// Member: one server of the ensemble, as a machine without I/O: its copy of the tree, its clients'
// connections and watches, and on the leader the timeouts of all sessions. Writes go through the
// Raft log, and reads are answered from this server's tree, which can lag.
//
//   client ──frame──> receive ──Command──> the leader's log ──> apply, on every server
//      ^                 │ reads                                  │
//      └─────────────────┴────────── events, then the reply ──────┘
//
// A server has a role (enter), and each of its connections has a stage:
//
//                          a majority has a leader                    it is elected
//   looking or read_only <─────────────────────────> follower <───────────────────────> leader
//
//               ConnectRequest               the log has opened
//   greeting ─────────────────> attaching ── or resumed the session ──> open ──> closed
//
// Safety: a client must see one history of the tree, never go back in it, and never lose its
// session early or go on in one that has ended. Raft orders the commands, and Tree (tree.hpp)
// applies each once. The member adds these rules:
//
// 1. A client's requests take effect in its order: a read waits for the earlier writes of its
//    connection (is_ready_for).
// 2. A client never sees an older state after a newer one: a server refuses a client that has seen
//    more than it has (greet).
// 3. A watch misses no change, and its event arrives before the changed data. It is set in the step
//    of the read (read), fired in the step of the write (apply_command), and compared with the tree
//    after a reconnection (restore_watches).
// 4. Only the log opens, resumes and ends a session (greet, expire_sessions). A server that is cut
//    off from the log closes its connections (enter).
// 5. A session expires only after a whole timeout in which the current leader has heard nothing of
//    it (enter, on_timer, Expiry::restart).
// 6. A write is answered only when it is committed and applied here (answer_write).
//
// The driver (server/server.cpp) adds the rules for the way to the log, and for the voters.
//
// Sources: "ZooKeeper: Wait-free coordination for Internet-scale systems" (2010), section 2.3; the
// ZooKeeper Programmer's Guide; docs/explanation/zookeeper.md.

#include "core/zookeeper/member/state.hpp"
#include "core/zookeeper/tree/tree.hpp"

namespace glasslog::zookeeper {

class Member {
public:
    explicit Member(MemberOptions options);

    // --- connections. Unknown ids are ignored.

    // id: never used before, on any server.
    void open(Instant now, ConnectionId id, Peer peer);

    // False if the frame must wait until a command is applied.
    bool is_ready_for(ConnectionId id, ByteView frame) const;

    // Handles the first frame of a connection. `password` is random, and is used for a new session.
    MemberEffects greet(Instant now, ConnectionId id, ByteView frame, const std::string& password);

    // Handles a further frame, for which is_ready_for() must be true.
    MemberEffects receive(Instant now, ConnectionId id, const Bytes& frame);

    // The client or the driver has closed the connection. Its session lives on.
    MemberEffects disconnect(ConnectionId id);

    // --- the log

    MemberEffects apply(Instant now, const Command& command, const Stamp& stamp);

    void enter_epoch(LeaderEpoch epoch) { tree_.enter_epoch(epoch); }

    // Replaces the tree with that of a snapshot. Closes all connections, whose watches would miss
    // the changes in between.
    MemberEffects load(Instant now, Tree tree);

    // Returns the commands to submit again after a change of the leader, or after a failure to
    // reach it.
    std::vector<Command> unanswered() const;

    // --- time and roles

    // Call it with Role::leader for each epoch that this server leads.
    MemberEffects enter(Instant now, Role role);

    // Reports to the leader that these sessions have sent something.
    MemberEffects renew(Instant now, std::span<const SessionId> sessions);

    // Call it every timer_interval(). wall: the time for znodes with a TTL.
    MemberEffects on_timer(Instant now, WallTime wall);

    Duration timer_interval() const { return options_.tick / 4; }

    // MemberEffects::events are empty unless this is set.
    void set_traced(bool is_traced) { is_traced_ = is_traced; }

    void reset_server_traffic() { state_.traffic = {}; }

    void reset_connection_traffic();

    const Tree& tree() const { return tree_; }

    const MemberState& state() const { return state_; }

    const MemberOptions& options() const { return options_; }

private:
    using Stage = ClientConnection::Stage;

    // A connection and its id, during one step.
    struct Client {
        ConnectionId id;
        ClientConnection& connection;
    };

    // --- member.cpp
    MemberEffects finish();
    std::optional<Client> find(ConnectionId id);
    void send(const Client& client, RequestHeader header, Bytes frame);
    void reply(const Client& client, const Reply& answer, Duration latency = {});
    void close(ConnectionId id, std::string reason = {});
    void close_all();
    void submit(Instant now, const Client& client, Command command);
    Instant take_unanswered(const Client& client);
    void apply_command(Instant now, const Command& command, const Stamp& stamp);
    void answer_write(Instant now, const Command& command, const Outcome& outcome);
    void trace_outcome(const Command& command, const Outcome& outcome);

    // --- sessions.cpp
    void begin_local_session(const Client& client, const std::string& password);
    void attach(const Client& client, SessionId session);
    void answer_greeting(const Client& client, const std::string& password);
    void answer_attachment(const Command& command, const Outcome& outcome, Offset offset);
    void close_connections_of(SessionId session, ConnectionId except);
    void restart_timeout(Instant now, SessionId session);
    void close_silent_connections(Instant now);
    void expire_sessions(Instant now);

    // --- requests.cpp
    void execute_locally(const Client& client, const RequestHeader& header, ByteView frame);
    Reply answer(const Client& client, const Request& request);
    Reply read(const Client& client, const Request& request);
    Error authenticate(const Client& client, const Request& request);
    Reply continue_sasl(const Client& client, const Request& request);
    bool lacks_sasl(const ClientConnection& connection, OpCode op) const;

    // --- watching.cpp
    void set_watch(const Client& client, WatchEntry watch);
    void remove_watch(const WatchEntry& watch, SessionId session);
    void trace_watch(const WatchEntry& watch, SessionId session, bool is_set);
    Error remove_watches(const Client& client, const Request& request);
    void restore_watches(const Client& client, const Request& request);
    void fire_watches(const std::vector<Change>& changes);
    void fire_watches(const Change& change, const std::vector<Acl>* deleted_acl);
    void notify(const Client& client, const WatchEvent& event, Bytes frame);
    void limit_watches();

    MemberOptions options_;
    Tree tree_;
    MemberState state_;
    MemberEffects effects_;  // collected during the current step
    bool is_traced_ = false;
};

}  // namespace glasslog::zookeeper
