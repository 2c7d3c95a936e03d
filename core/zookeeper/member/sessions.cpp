// Sessions: opening and resuming them, their timeouts, and what a change of the role does to them.

#include "core/base/check.hpp"
#include "core/base/security/secret.hpp"
#include "core/zookeeper/member/member.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::zookeeper {
namespace {

// One timer deletes at most so many unused znodes; the following timers delete the others.
constexpr std::size_t unused_per_timer_max = 10'000;

// The log never makes such an id: its epoch would be above 2^23.
constexpr std::int64_t local_session_mark = 0x00ff'ff00'0000'0000;

bool is_local_session(SessionId session) {
    return (session.value() & local_session_mark) == local_session_mark;
}

// True for a greeting with the password of its session. Without a majority, the resumption waits in
// the log. If it did not renew the session meanwhile, the leader would append the expiry behind it.
// The property `sessions-kept` checks it. `blinding` is random.
bool is_sign_of_life(const ConnectRequest& request, const Tree& tree, std::string_view blinding) {
    const auto known = tree.state().sessions.find(request.session);
    return known != tree.state().sessions.end() &&
           is_same_secret(blinding,
                          as_bytes(known->second.password),
                          as_bytes(request.password.value_or("")));
}

}  // namespace

// A resumption goes through the log like a write, because this server's tree can lag. Suppose that
// the session has expired and another client has its lock, but this server has not applied that
// yet: it would tell the client that its session is alive. It could also report a session that was
// just opened as expired. When the command comes back, this server has applied all that was
// committed before the greeting. The property `ephemeral-iff-session` checks it. The command also
// fences the writes that are still on their way from the former connection (Tree::execute).
MemberEffects Member::greet(Instant now,
                            ConnectionId id,
                            ByteView frame,
                            const std::string& password) {
    const auto client = find(id);
    if (!client) return {};
    ClientConnection& connection = client->connection;
    ++connection.traffic.received_count;
    ++state_.traffic.received_count;
    const auto request = decode_connect_request(frame);
    const bool checks_zxid = options_.rules.last_zxid == LastZxidRule::closes_connection;
    if (!request) {
        close(id, "the first frame is not a ConnectRequest");
        return finish();
    }
    // Without a leader, this server can neither ask the log whether the session has expired, nor
    // keep it alive. The client would wait here until it does expire, although the majority may be
    // serving, so it must try another server. `receive` asserts that no session is served in this
    // role.
    if (state_.role == Role::looking) {
        close(id);
        return finish();
    }
    // Suppose that a client reads x=2 on one server, and reconnects to another that still has x=1.
    // It would see a write undone. The client names the newest zxid that it has seen, and a tree's
    // zxid never decreases, so one comparison covers the whole connection. With a quorum, the wait
    // for the log (below) would let a lagging server catch up, too. But a read-only server does not
    // wait, and an ensemble whose data was deleted has lost the client's writes. `answer_greeting`
    // asserts it. The planted mistake (`checks_zxid` false) skips the test and the wait.
    if (checks_zxid && request->last_zxid_seen > tree_.state().zxid) {
        close(id,
              fmt::format("the client has seen zxid {}, and this server only {}; it must try "
                          "another server, or be restarted if the data was deleted",
                          hex(request->last_zxid_seen),
                          hex(tree_.state().zxid)));
        return finish();
    }
    connection.greeting = *request;
    // The extra byte keeps a password that is too long from being cut to a right one.
    connection.greeting.password = request->password.value_or("").substr(0, password_bytes + 1);
    connection.last_received = now;
    connection.timeout = std::clamp(Duration::milliseconds(request->timeout_ms),
                                    options_.session_timeout_min,
                                    options_.session_timeout_max);
    if (state_.role == Role::read_only) {
        begin_local_session(*client, password);
        return finish();
    }
    // The client gets its answer when the log has decided (answer_attachment).
    const bool is_new = request->session == no_session;
    connection.stage = Stage::attaching;
    connection.session = request->session;
    submit(
        now,
        *client,
        {.kind = is_new ? CommandKind::open_session : CommandKind::resume_session,
         .timeout_ms = static_cast<std::int32_t>(connection.timeout.milliseconds()),
         .payload = Bytes::copy_of(as_bytes(is_new ? password : *connection.greeting.password))});
    if (is_sign_of_life(*request, tree_, password))
        state_.active_sessions.push_back(request->session);
    // With either planted mistake, the server answers from its own tree at once.
    const bool waits_for_log = checks_zxid && options_.rules.resume == ResumeRule::the_log;
    if (!waits_for_log && tree_.state().sessions.contains(request->session)) {
        attach(*client, request->session);
        answer_greeting(*client, *connection.greeting.password);
    }
    return finish();
}

// A read-only server accepts only sessions of its own, which own no znodes, and only from clients
// that have asked for possibly stale data. Suppose that it resumed a session of the log. The
// majority would hear nothing of that session, expire it and give its lock to another client, while
// the first still gets replies here. A local session needs no password, because it has nothing to
// take over: identities and watches belong to the connection. `receive` asserts that this role
// serves only local sessions.
void Member::begin_local_session(const Client& client, const std::string& password) {
    const ConnectRequest& request = client.connection.greeting;
    const bool is_new = request.session == no_session;
    if (request.accepts_read_only != true || !(is_new || is_local_session(request.session)))
        return close(client.id);
    const auto own = static_cast<std::int64_t>(client.id.value() >> 24) | local_session_mark;
    client.connection.is_local = true;
    client.connection.session = is_new ? SessionId(own) : request.session;
    answer_greeting(client, password);
}

// A session has one connection on this server. Suppose that a client gives up a connection without
// the server noticing, and resumes here. Closing the former one frees its watches at once; `read`
// asserts it. No data depends on this: the log rejects the former connection's writes
// (Tree::execute), and the client has stopped listening to it. So one on another server may stay
// until it writes or falls silent.
void Member::attach(const Client& client, SessionId session) {
    close_connections_of(session, client.id);
    client.connection.session = session;
    state_.by_session.emplace(session, client.id);
}

void Member::answer_greeting(const Client& client, const std::string& password) {
    CHECK(options_.rules.last_zxid != LastZxidRule::closes_connection ||
              client.connection.greeting.last_zxid_seen <= tree_.state().zxid,
          "a client never goes back in time");
    ClientConnection& connection = client.connection;
    connection.stage = Stage::open;
    ConnectResponse response{static_cast<std::int32_t>(connection.timeout.milliseconds()),
                             connection.session,
                             password};
    if (connection.greeting.accepts_read_only) response.is_read_only = connection.is_local;
    send(client, {0, OpCode::connect}, encode(response));
}

void Member::answer_attachment(const Command& command, const Outcome& outcome, Offset offset) {
    const auto client = command.server == options_.id ? find(command.connection) : std::nullopt;
    // After a change of the leader, open_session can be in the log twice, and opens two sessions.
    // Suppose that the client has learned the id of the first and sent a write when the copy is
    // applied. The copy would remove that write from `unanswered`, so that it gets no reply, and
    // move the connection to the second session. The client's pings would renew that one, and its
    // own would expire. Only the first answer finds `attached_at` unset. The test
    // `ACopyOfAnOpeningLeavesTheConnectionInItsSession` checks it.
    if (!client || client->connection.attached_at != no_offset) return;
    ClientConnection& connection = client->connection;
    if (connection.unanswered.empty()) return;
    take_unanswered(*client);
    if (outcome.verdict == Verdict::attached) {
        connection.attached_at = offset;
        attach(*client, outcome.session);
        if (connection.stage == Stage::open) return;
        return answer_greeting(*client, std::string(as_text(command.payload.view())));
    }
    if (command.kind == CommandKind::open_session)
        return close(client->id, "the ensemble has too many sessions");
    // Only a planted mistake opens a connection before the log has decided.
    if (connection.stage == Stage::open) {
        if (options_.rules.resume == ResumeRule::the_log) close(client->id);
        return;
    }
    // The session's other connections are closed even if the password is wrong, as in ZooKeeper. A
    // stranger can thus make the owner reconnect, but the session and its znodes stay.
    close_connections_of(command.session, client->id);
    ConnectResponse expired;
    if (connection.greeting.accepts_read_only) expired.is_read_only = false;
    send(*client, {0, OpCode::connect}, encode(expired));
    close(client->id);
}

void Member::close_connections_of(SessionId session, ConnectionId except) {
    std::vector<ConnectionId> others;
    auto at = state_.by_session.lower_bound({session, ConnectionId(0)});
    for (; at != state_.by_session.end() && at->first == session; ++at) {
        if (at->second != except) others.push_back(at->second);
    }
    for (const ConnectionId id : others)
        close(id);
}

// ------------------------------------------------------------------------------ time and roles

MemberEffects Member::enter(Instant now, Role role) {
    const Role before = std::exchange(state_.role, role);
    // A server without a leader cannot renew sessions, nor learn that they have expired. If it went
    // on answering pings, its client would stay here, and keep using a lock after the majority has
    // expired its session and given the lock to another. A closed connection warns the client, and
    // sends it to another server. Sessions of the read-only mode are unknown to the log, and end
    // with that mode. `receive` asserts it.
    if (role != before && (role <= Role::read_only || before == Role::read_only)) close_all();
    if (role != Role::leader) return finish();
    // Suppose that a client has pinged through another server for an hour. Those signs of life went
    // to the last leader only, so the deadline that this server has is long past, and its first
    // timer would expire a healthy session. A whole new timeout also covers an election during
    // which the client reached no server at all. The property `no-early-expiry` checks it. Any
    // other rule is that planted mistake.
    if (options_.rules.new_leader == NewLeaderRule::restarts_timeouts) {
        for (const auto& [id, session] : tree_.state().sessions)
            restart_timeout(now, id);
    }
    state_.next_unused_check = now + options_.unused_check_interval;
    return finish();
}

void Member::restart_timeout(Instant now, SessionId session) {
    const Duration timeout = Duration::milliseconds(tree_.state().sessions.at(session).timeout_ms);
    const Instant end = state_.expiry.restart(session, now, timeout);
    CHECK(end >= now + timeout, "a session gets its whole timeout");
    if (is_traced_ && state_.role == Role::leader)
        effects_.events.emplace_back(
            trace::kinds::SessionRenewed{session.value(), (end - now).milliseconds()});
}

MemberEffects Member::renew(Instant now, std::span<const SessionId> sessions) {
    for (const SessionId session : sessions) {
        // A session without a deadline has ended, or its expiry is on its way through the log. A
        // late sign of life cannot take that back. If the expiry is lost with this leadership, the
        // next leader gives the session a new deadline (`enter`).
        if (state_.expiry.deadlines().contains(session)) restart_timeout(now, session);
    }
    return finish();
}

MemberEffects Member::on_timer(Instant now, WallTime wall) {
    // Suppose that the leader's process is paused for a minute. The pings of that minute are still
    // unread when its timer fires, so it would expire every session, although all clients are
    // healthy. A timer that is late reveals the pause, and all deadlines move by its length. The
    // test `ALeaderThatWasPausedExpiresNobodyAtOnce` checks it.
    if (const Instant last = std::exchange(state_.last_timer, now); last + options_.tick < now) {
        state_.expiry.postpone(now - last);
        for (auto& [id, connection] : state_.connections)
            connection.last_received = now;
    }
    close_silent_connections(now);
    std::vector<SessionId> active = std::exchange(state_.active_sessions, {});
    for (const SessionId session : active) {
        if (state_.expiry.deadlines().contains(session)) restart_timeout(now, session);
    }
    if (state_.role == Role::follower) effects_.renew = std::move(active);
    expire_sessions(now);
    if (state_.role != Role::leader || now < state_.next_unused_check) return finish();

    const std::vector<std::string> unused = tree_.unused_paths(wall.milliseconds());
    for (std::size_t i = 0; i < std::min(unused.size(), unused_per_timer_max); ++i) {
        effects_.propose.push_back(
            {.kind = CommandKind::remove_unused, .payload = Bytes::copy_of(as_bytes(unused[i]))});
    }
    if (unused.size() <= unused_per_timer_max)
        state_.next_unused_check = now + options_.unused_check_interval;
    return finish();
}

// The end of a session closes its connections. This function closes the silent connections that
// have no session, or whose session lives on elsewhere.
void Member::close_silent_connections(Instant now) {
    std::vector<ConnectionId> silent;
    for (auto& [id, connection] : state_.connections) {
        // `receive` reports a session only while this flag is clear. If it stayed set, later pings
        // would never reach the leader, which would expire a healthy session. The property
        // `no-early-expiry` checks it.
        connection.is_active = false;
        const Duration grace = connection.stage == Stage::open ? options_.tick * 2 : Duration();
        if (connection.last_received + connection.timeout + grace < now) silent.push_back(id);
    }
    for (const ConnectionId id : silent)
        close(id);
}

// Only the leader hears of every session, and its decision takes effect through the log. If a
// follower expired a session by itself, it would delete ephemeral znodes that the others keep, and
// two clients could each see that they hold the same lock. In the log, the expiry has one place
// among the writes, which is the same for all servers. The property `ephemeral-iff-session` checks
// it.
void Member::expire_sessions(Instant now) {
    const bool is_leader = state_.role == Role::leader;
    if (!is_leader && options_.rules.expiry == ExpiryRule::the_leader) return;
    for (const SessionId session : state_.expiry.take_expired(now)) {
        const Command command{.kind = CommandKind::expire_session, .session = session};
        if (is_leader) {
            // Suppose that this leader was deposed without noticing. The signs of life go to its
            // successor, so healthy sessions look silent here. Its own log cannot commit their
            // expiry without a majority, but if the command were forwarded or repeated like a
            // client's write, the successor would commit it. The server's `submit` asserts that
            // this never happens.
            effects_.propose.push_back(command);
        } else {
            // This is the planted mistake of a follower that decides alone.
            apply_command(now, command, {});
        }
    }
}

}  // namespace glasslog::zookeeper
