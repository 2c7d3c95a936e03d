#pragma once

// The state of a Member (member.hpp), and the effects of its steps.

#include "core/trace/kinds/zookeeper.hpp"
#include "core/zookeeper/member/expiry.hpp"
#include "core/zookeeper/member/options.hpp"
#include "core/zookeeper/member/watches.hpp"
#include "core/zookeeper/wire/codec.hpp"

#include <deque>
#include <variant>

namespace glasslog::zookeeper {

enum class Role : std::uint8_t {
    looking,    // it has no leader, and serves no client
    read_only,  // it has no leader, but serves reads to clients that accept this
    follower,   // it follows a leader, as a voter or as an observer
    leader,
};

// host: "127.0.0.1". certificate: the subject of a client's TLS certificate.
struct Peer {
    std::string host;
    std::uint16_t port = 0;
    std::optional<std::string> certificate = {};
};

// Frames, and the milliseconds from a request to its reply.
struct Traffic {
    std::int64_t received_count = 0;
    std::int64_t sent_count = 0;
    std::int64_t reply_count = 0;
    std::int64_t latency_min = 0;
    std::int64_t latency_max = 0;
    std::int64_t latency_sum = 0;
    std::int64_t latency_last = 0;

    void count_reply(Duration latency);
};

// A command of a connection that is not yet applied on this server.
struct Unanswered {
    Command command;
    Instant received_at;
};

struct ClientConnection {
    enum class Stage : std::uint8_t { greeting, attaching, open };

    Peer peer;
    Stage stage = Stage::greeting;
    ConnectRequest greeting;
    SessionId session;
    Duration timeout;
    bool is_local = false;           // a session of a read-only server; the log does not have it
    Offset attached_at = no_offset;  // see Session::attached_at
    std::int64_t next_sequence = 0;
    std::deque<Unanswered> unanswered;
    std::vector<Identity> identities;
    protocol::SaslExchange sasl;

    Instant opened_at;
    Instant last_received;
    bool is_active = false;  // it has sent something since the last report to the leader
    RequestHeader last_request{0, OpCode::connect};
    Zxid last_zxid{-1};
    Traffic traffic;

    std::vector<WatchEvent> late_events;   // only with EventRule::after_next_reply
    std::vector<WatchEntry> late_watches;  // only with WatchRule::after_next_write
};

struct MemberState {
    Role role = Role::looking;
    std::map<ConnectionId, ClientConnection> connections;
    std::set<std::pair<SessionId, ConnectionId>> by_session;
    Watches watches;
    Expiry expiry;
    std::vector<SessionId> active_sessions;  // since the last report
    std::size_t unanswered_count = 0;
    std::size_t unanswered_bytes = 0;
    Instant last_timer = Instant::never();
    Instant next_unused_check;
    Traffic traffic;
};

// A frame for a client. `header` is that of the request that it answers, or `notification` for a
// watch event.
struct Output {
    ConnectionId connection;
    RequestHeader header;
    Bytes frame;
};

// reason: for the log; empty if it is a usual end.
struct Closing {
    ConnectionId connection;
    std::string reason;
};

using MemberEvent = std::variant<trace::kinds::ZnodeChanged,
                                 trace::kinds::ZnodeWriteRejected,
                                 trace::kinds::SessionChanged,
                                 trace::kinds::SessionRenewed,
                                 trace::kinds::WatchChanged,
                                 trace::kinds::WatchFired>;

// What a step asks of the driver, which executes the members in this order.
struct MemberEffects {
    std::vector<MemberEvent> events;  // for the trace
    std::vector<Output> outputs;
    std::vector<Closing> closings;  // the member has already removed these connections
    std::vector<Command> submit;    // for the leader's log; they may be lost or repeated
    std::vector<Command> propose;   // for this leader's own log only; never repeated
    std::vector<SessionId> renew;   // for Member::renew on the leader
};

}  // namespace glasslog::zookeeper
