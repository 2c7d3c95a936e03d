// Connections, and the path of a write: from the client to the log, and from the log to the client.

#include "core/zookeeper/member/member.hpp"

#include "core/base/check.hpp"
#include "core/zookeeper/tree/acl.hpp"
#include "core/zookeeper/wire/secret_paths.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::zookeeper {
namespace {

constexpr std::size_t traced_data_bytes_max = 256;
constexpr std::size_t small_write_bytes_max = 4096;

trace::ZnodeChange znode_change(EventType type) {
    if (type == EventType::created) return trace::ZnodeChange::created;
    return type == EventType::deleted ? trace::ZnodeChange::deleted : trace::ZnodeChange::changed;
}

trace::SessionChange session_change(CommandKind kind) {
    using trace::SessionChange;
    if (kind == CommandKind::open_session) return SessionChange::opened;
    if (kind == CommandKind::resume_session) return SessionChange::resumed;
    return kind == CommandKind::expire_session ? SessionChange::expired : SessionChange::closed;
}

}  // namespace

void Traffic::count_reply(Duration latency) {
    latency_last = latency.milliseconds();
    latency_min = reply_count++ == 0 ? latency_last : std::min(latency_min, latency_last);
    latency_max = std::max(latency_max, latency_last);
    latency_sum += latency_last;
}

Member::Member(MemberOptions options)
    : options_(std::move(options)),
      tree_(options_.rules),
      state_{.expiry = Expiry(options_.tick)} {}

MemberEffects Member::finish() {
    return std::exchange(effects_, {});
}

std::optional<Member::Client> Member::find(ConnectionId id) {
    const auto found = state_.connections.find(id);
    if (found == state_.connections.end()) return std::nullopt;
    return Client{id, found->second};
}

// ---------------------------------------------------------------------------------- connections

void Member::open(Instant now, ConnectionId id, Peer peer) {
    ClientConnection& connection = state_.connections[id];
    connection.identities = {{"ip", peer.host}};
    if (peer.certificate) connection.identities.push_back({"x509", *peer.certificate});
    connection.peer = std::move(peer);
    connection.timeout = options_.greeting_timeout;
    connection.opened_at = connection.last_received = now;
}

MemberEffects Member::disconnect(ConnectionId id) {
    close(id);
    effects_.closings.clear();
    return finish();
}

void Member::close(ConnectionId id, std::string reason) {
    const auto client = find(id);
    if (!client) return;
    const SessionId session = client->connection.session;
    while (!client->connection.unanswered.empty())
        take_unanswered(*client);
    for (const WatchEntry& watch : state_.watches.of(id))
        remove_watch(watch, session);
    state_.by_session.erase({session, id});
    state_.connections.erase(id);
    effects_.closings.push_back({id, std::move(reason)});
}

void Member::close_all() {
    while (!state_.connections.empty())
        close(state_.connections.begin()->first);
}

void Member::reset_connection_traffic() {
    for (auto& [id, connection] : state_.connections)
        connection.traffic = {};
}

void Member::send(const Client& client, RequestHeader header, Bytes frame) {
    ++client.connection.traffic.sent_count;
    ++state_.traffic.sent_count;
    effects_.outputs.push_back({client.id, header, std::move(frame)});
}

void Member::reply(const Client& client, const Reply& answer, Duration latency) {
    ClientConnection& connection = client.connection;
    connection.last_request = {answer.xid, answer.op};
    connection.last_zxid = answer.zxid;
    connection.traffic.count_reply(latency);
    state_.traffic.count_reply(latency);
    send(client, connection.last_request, encode(answer));
    // Only a planted mistake leaves events until after a reply.
    for (const WatchEvent& event : std::exchange(connection.late_events, {}))
        send(client, {notification_xid, OpCode::notification}, encode(notification(event)));
}

// -------------------------------------------------------------------------- from client to log

bool Member::is_ready_for(ConnectionId id, ByteView frame) const {
    const auto found = state_.connections.find(id);
    if (found == state_.connections.end()) return true;
    const ClientConnection& connection = found->second;
    const bool has_room = state_.unanswered_count < options_.unanswered_count_max &&
                          state_.unanswered_bytes < options_.unanswered_bytes_max;
    // Until the log has decided, nobody has checked the password, or that the session still exists.
    // A client whose session has expired could read its lock from this server's lagging tree, and
    // take itself for the holder. The check of `has_writes` below would let that read pass. A write
    // must wait, too, because it carries the offset of the attachment, which is still unknown.
    // `receive` asserts that the connection is open.
    if (connection.stage == Stage::attaching) return false;
    if (connection.stage == Stage::greeting) return true;
    const auto header = peek_request(frame);
    // With a planted mistake, a connection is open before the log has resumed its session.
    const bool has_writes = !connection.unanswered.empty() && connection.attached_at != no_offset;
    // A client may send "set x=1" and "get x" without waiting for the first reply. The read is
    // answered at once from the tree, so it would overtake the write and return the old x. A write
    // leaves `unanswered` only when this server has applied it, so waiting for that is enough.
    // `read` asserts it.
    if (!header || !is_logged(header->op)) return !has_writes;
    // The limits only bound the memory. One small write per connection may pass them, so that a
    // client that floods the server cannot keep the others from releasing their locks.
    if (connection.unanswered.empty()) return has_room || frame.size() <= small_write_bytes_max;
    return has_room && connection.attached_at != no_offset;
}

MemberEffects Member::receive(Instant now, ConnectionId id, const Bytes& frame) {
    const auto client = find(id);
    if (!client) return {};
    ClientConnection& connection = client->connection;
    CHECK(connection.stage == Stage::open);
    CHECK(is_ready_for(id, frame.view()));
    CHECK(connection.is_local ? state_.role == Role::read_only : state_.role >= Role::follower,
          "a session of the log is served only while the server has a leader");
    ++connection.traffic.received_count;
    ++state_.traffic.received_count;
    connection.last_received = now;
    if (!connection.is_local && !std::exchange(connection.is_active, true))
        state_.active_sessions.push_back(connection.session);

    const auto header = peek_request(frame.view());
    if (!header) {
        close(id, "a frame is too short for a request");
    } else if (is_logged(header->op) && !connection.is_local &&
               !lacks_sasl(connection, header->op)) {
        submit(now,
               *client,
               {.kind = CommandKind::request,
                .attached_at = connection.attached_at,
                .sequence = connection.next_sequence++,
                .identities = connection.identities,
                .payload = Bytes::copy_of(frame.view())});
    } else {
        execute_locally(*client, *header, frame.view());
    }
    limit_watches();
    return finish();
}

void Member::submit(Instant now, const Client& client, Command command) {
    command.server = options_.id;
    command.connection = client.id;
    command.session = client.connection.session;
    command.policy = options_.policy;
    ++state_.unanswered_count;
    state_.unanswered_bytes += command.payload.size();
    client.connection.unanswered.push_back({command, now});
    effects_.submit.push_back(std::move(command));
}

// Returns when the request was received.
Instant Member::take_unanswered(const Client& client) {
    const Unanswered first = std::move(client.connection.unanswered.front());
    client.connection.unanswered.pop_front();
    --state_.unanswered_count;
    state_.unanswered_bytes -= first.command.payload.size();
    return first.received_at;
}

std::vector<Command> Member::unanswered() const {
    std::vector<Command> commands;
    for (const auto& [id, connection] : state_.connections) {
        for (const Unanswered& one : connection.unanswered)
            commands.push_back(one.command);
    }
    return commands;
}

// -------------------------------------------------------------------------- from log to client

MemberEffects Member::apply(Instant now, const Command& command, const Stamp& stamp) {
    apply_command(now, command, stamp);
    return finish();
}

void Member::apply_command(Instant now, const Command& command, const Stamp& stamp) {
    const Zxid before = tree_.state().zxid;
    const Outcome outcome = tree_.apply(command, stamp);
    CHECK(tree_.state().zxid >= before, "the zxid never goes back");
    if (outcome.verdict == Verdict::skipped) return;
    CHECK(outcome.changes.empty() || tree_.state().zxid > before, "every change has a new zxid");
    if (is_traced_) trace_outcome(command, outcome);
    // Events are sent before any reply that can show the change. Suppose that a client watches
    // /ready, and another one deletes it and rewrites the settings that it guards. If the event
    // were late, the first could read half-written settings and still believe that they are ready.
    // The event is queued in the step of the change, and a connection delivers its frames in order,
    // so no later reply can pass it. The property `watch-before-value` checks it.
    fire_watches(outcome.changes);
    // This planted mistake sets watches only after the change that they should have seen.
    if (options_.rules.watch == WatchRule::after_next_write) {
        for (auto& [id, connection] : state_.connections) {
            for (const WatchEntry& watch : std::exchange(connection.late_watches, {}))
                state_.watches.add(watch);
        }
    }
    if (command.kind == CommandKind::request) answer_write(now, command, outcome);
    if (command.kind == CommandKind::open_session || command.kind == CommandKind::resume_session)
        answer_attachment(command, outcome, stamp.offset);
    if (outcome.verdict == Verdict::attached) restart_timeout(now, outcome.session);
    if (outcome.verdict == Verdict::closed) {
        state_.expiry.remove(outcome.session);
        // The session's ephemeral znodes have just been deleted, so another client can take its
        // locks. If its connection stayed open, its pings and reads would still succeed, and it
        // would go on as their holder. Every server applies this command, so this reaches the
        // connection wherever it is. `read` asserts it.
        close_connections_of(outcome.session, ConnectionId());
    }
}

void Member::answer_write(Instant now, const Command& command, const Outcome& outcome) {
    // Every server applies the write, but only the one with its connection replies. It does so only
    // here, after the commit: a reply at the submission would confirm a write that a crash of the
    // leader can still lose. The reply belongs to the oldest unanswered request, because the tree
    // executes the requests of a connection in order, and skips duplicates (Tree::execute). The
    // properties `replies-match-model` and `session-monotonic` check it.
    const auto client = command.server == options_.id ? find(command.connection) : std::nullopt;
    if (!client || client->connection.unanswered.empty()) return;
    Reply answer = outcome.reply;
    if (outcome.verdict == Verdict::rejected) {
        // The session has ended, or has moved to another connection. All later writes on this one
        // would be rejected, too, and a client that stayed could never write again (ZOOKEEPER-710).
        // The closing makes it reconnect, and then it resumes its session or learns of its end. The
        // rest of this branch is the planted mistake of keeping it open.
        if (options_.rules.moved == MovedRule::closes_connection) return close(client->id);
        const RequestHeader header = peek_request(command.payload.view()).value_or(RequestHeader{});
        answer = {header.op, header.xid, tree_.state().zxid, Error::session_moved};
    }
    reply(*client, answer, now - take_unanswered(*client));
}

// Suppose that a client watches /x on a server that lags, and the leader sends that server a
// snapshot in which /x has changed. The write is never applied here, so the watch would not fire,
// and the client would read the new data without an event. A write of its own inside the snapshot
// would never be answered. So the clients must reconnect; restore_watches() then compares their
// watches with the new tree. The property `watch-before-value` checks it.
MemberEffects Member::load(Instant now, Tree tree) {
    close_all();
    tree_ = std::move(tree);
    state_.expiry = Expiry(options_.tick);
    for (const auto& [id, session] : tree_.state().sessions)
        restart_timeout(now, id);
    return finish();
}

void Member::trace_outcome(const Command& command, const Outcome& outcome) {
    const std::int64_t zxid = tree_.state().zxid.value();
    const std::int64_t session = outcome.session.value();
    if (outcome.verdict == Verdict::attached || outcome.verdict == Verdict::closed) {
        effects_.events.emplace_back(trace::kinds::SessionChanged{zxid,
                                                                  session,
                                                                  session_change(command.kind),
                                                                  command.timeout_ms,
                                                                  command.server.value()});
    }
    const Error error = outcome.reply.first_error();
    if (error != Error::ok && command.server == options_.id) {
        effects_.events.emplace_back(trace::kinds::ZnodeWriteRejected{zxid,
                                                                      session,
                                                                      name(outcome.reply.op),
                                                                      outcome.failed_path,
                                                                      name(error)});
    }
    for (const Change& change : outcome.changes) {
        if (change.type == EventType::children_changed) continue;
        trace::kinds::ZnodeChanged event{zxid, znode_change(change.type), change.path};
        event.by = session;
        if (const Znode* const znode = tree_.state().znodes.find(change.path)) {
            // Traces are passed on to others, so they omit secrets, and what an ACL protects.
            if (znode->data && !is_secret_path(change.path) &&
                permits(znode->acl, Permission::read, {}))
                event.data = znode->data->substr(0, traced_data_bytes_max);
            event.version = znode->version;
            event.owner = znode->owner.value();
        }
        effects_.events.emplace_back(std::move(event));
    }
}

}  // namespace glasslog::zookeeper
