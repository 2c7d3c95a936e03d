#include "core/zookeeper/tree/tree.hpp"

#include "core/base/check.hpp"
#include "core/zookeeper/tree/membership.hpp"
#include "core/zookeeper/wire/codec.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::zookeeper {
namespace {

bool is_unused(const Znode& znode, std::int64_t time) {
    if (znode.child_count > 0) return false;
    // A client creates a container for a lock, and then its own znode in it. If the empty container
    // were deleted between the two, the second request would fail. So one that has never had a
    // child stays. The property `replies-match-model` checks it.
    if (znode.kind == ZnodeKind::container) return znode.created_count != 0;
    return znode.kind == ZnodeKind::ttl && time > znode.mtime &&
           std::uint64_t(time) - std::uint64_t(znode.mtime) > std::uint64_t(znode.ttl_ms);
}

// Takes the same time wherever the first difference is.
bool is_same_password(std::string_view a, std::string_view b) {
    if (a.size() != b.size()) return false;
    int difference = 0;
    for (std::size_t i = 0; i < a.size(); ++i)
        difference |= a[i] ^ b[i];
    return difference == 0;
}

std::string failed_path_of(const Request& request, const Reply& reply) {
    for (std::size_t i = 0; i < reply.parts.size(); ++i) {
        if (reply.parts[i].error != Error::ok) return request.parts[i].path;
    }
    return reply.error == Error::ok ? "" : request.path;
}

}  // namespace

Tree::Tree(const Rules& rules) : rules_(rules) {
    const std::vector<Acl> readable{
        {static_cast<std::int32_t>(Permission::read), {"world", "anyone"}}};
    state_.znodes.put("/", {.data = "", .child_count = 1});
    state_.znodes.put("/zookeeper", {.data = "", .child_count = 2});
    state_.znodes.put(quota_root, {.data = ""});
    state_.znodes.put(config_path, {.data = "", .acl = readable, .version = -1, .aversion = -1});
}

void Tree::enter_epoch(LeaderEpoch epoch) {
    // The zxid is the epoch and a counter of 32 bits, which carries into the epoch after 2^32
    // transactions. Suppose that epoch 5 has counted up to 6:100 in this way. If the leader of
    // epoch 6 began at 6:0, its writes would look older than earlier ones: a resource would refuse
    // the fencing token of a lock's new holder, and servers would refuse the clients that have seen
    // 6:100. `Member::apply_command` asserts that the zxid never goes back.
    state_.zxid = std::max(state_.zxid, Zxid(std::int64_t{epoch.value()} << 32));
}

Outcome Tree::apply(const Command& command, const Stamp& stamp) {
    enter_epoch(stamp.epoch);
    switch (command.kind) {
        case CommandKind::open_session:
            return open_session(command, stamp);
        case CommandKind::resume_session:
            return resume_session(command, stamp);
        case CommandKind::request:
            return execute(command, stamp);
        case CommandKind::expire_session:
            return close_session(command, stamp);
        case CommandKind::remove_unused:
            return remove_unused(command, stamp);
        case CommandKind::configure:
            return configure(command, stamp);
    }
    UNREACHABLE();
}

Transaction Tree::begin(const Command& command, const Stamp& stamp) {
    return Transaction(state_.znodes, {command, rules_, ++state_.zxid, stamp.time});
}

// A duplicate opens a second session, which has no client and expires.
Outcome Tree::open_session(const Command& command, const Stamp& stamp) {
    const bool is_full = std::ssize(state_.sessions) >= command.policy.session_count_max;
    if (is_full || command.payload.size() != password_bytes) return {Verdict::rejected};
    // The id is made of the zxid, so every server computes the same one, and none is used twice.
    // With a counter that began again at a restart, a new session could get the id of an ended one,
    // and a client that finds this id as the owner of a lock would mistake who holds it. The
    // property `trees-equal` checks that the servers agree.
    const auto zxid = static_cast<std::uint64_t>((++state_.zxid).value());
    const auto server = static_cast<std::uint64_t>(command.server.value());
    const SessionId id(static_cast<std::int64_t>(server << 56 | (zxid << 8 >> 8)));
    const Session session{std::string(as_text(command.payload.view())),
                          command.timeout_ms,
                          command.connection,
                          stamp.offset};
    if (id == no_session || !state_.sessions.emplace(id, session).second)
        return {Verdict::rejected};
    return {Verdict::attached, id};
}

Outcome Tree::resume_session(const Command& command, const Stamp& stamp) {
    const auto found = state_.sessions.find(command.session);
    // Suppose that a client is paused, its session expires, and another client takes its lock. If
    // the session could be resumed, the first would wake up and go on as the holder. An ended
    // session is removed, and its id is never given out again, so it cannot return. The property
    // `ephemeral-iff-session` checks it.
    if (found == state_.sessions.end()) return {Verdict::rejected, command.session};
    Session& session = found->second;
    // Session ids are public, as the owners of ephemeral znodes. Without the password, a stranger
    // could read the owner of a lock, resume that session, and close it: the lock would go to
    // another client while its holder still uses it. The password is random, and only the session's
    // client has received it. The test `OnlyThePasswordResumesASession` checks it.
    if (!is_same_password(session.password, as_text(command.payload.view())))
        return {Verdict::rejected, command.session};
    // A server has submitted this resumption twice, and its client may be writing since the first
    // copy. Those writes carry the offset of the first, so a new offset would reject them, and cost
    // the client a healthy connection. The test `ACopyOfTheNewestResumptionFencesNothing` checks
    // it.
    if (session.connection == command.connection) return {};
    // The new offset fences the writes of the former connection (execute). The connection's id
    // could not do that. Suppose that a late copy of an old resumption attaches the old connection
    // again, and the sequence starts at 0: late copies of its requests would be executed a second
    // time. An offset is never used twice, so they stay fenced. The property `session-monotonic`
    // checks it.
    session = {session.password, command.timeout_ms, command.connection, stamp.offset};
    return {Verdict::attached, command.session};
}

// The session and its ephemeral znodes go in one transaction. If a znode outlived its session,
// nobody would ever delete it, and the lock that it stands for would be held forever. No new one
// can appear afterwards, because `execute` rejects the writes of an ended session. The property
// `ephemeral-iff-session` checks it.
Outcome Tree::close_session(const Command& command, const Stamp& stamp) {
    if (state_.sessions.erase(command.session) == 0) return {};
    Transaction transaction = begin(command, stamp);
    for (const std::string& path : state_.znodes.ephemerals_of(command.session))
        transaction.erase(path);
    return {.verdict = Verdict::closed,
            .session = command.session,
            .changes = transaction.take_changes()};
}

Outcome Tree::execute(const Command& command, const Stamp& stamp) {
    const auto found = state_.sessions.find(command.session);
    // Suppose that a client sends "set x=1" through server 1, loses that connection, resumes on
    // server 2 and sets x=2. If the first write reached the leader late and were applied, it would
    // undo the second. The write of an ended session could create an ephemeral znode without owner.
    // The client sends x=2 only after its resumption is committed, so the old write is either
    // before that in the log, or carries an outdated offset. The properties `session-monotonic` and
    // `ephemeral-iff-session` check it.
    if (found == state_.sessions.end() || found->second.attached_at != command.attached_at)
        return {Verdict::rejected, command.session};
    // After a lost message or a change of the leader, a server submits all unanswered commands
    // again. A lower number is a duplicate, which would create a second sequential znode. A higher
    // one has overtaken a lost command: "create /ready" would take effect without the "write the
    // settings" before it. It is skipped, and its server submits both again. The counter is part of
    // the replicated state, so every server skips the same copies. The property `session-monotonic`
    // checks it.
    if (command.sequence != found->second.next_sequence) return {};
    ++found->second.next_sequence;

    const RequestHeader header = peek_request(command.payload.view()).value_or(RequestHeader{});
    const auto request = decode_request(command.payload.view());
    Outcome outcome{Verdict::executed, command.session};
    // The receiving server has read only the header, so a client can get any bytes committed. They
    // must have an error as their result: a command that stopped this server would stop all of
    // them, at every replay. The test `AppliesEveryDamagedCommandThatCanBeDecoded` checks it.
    if (!request || !is_logged(request->op)) {
        ++state_.zxid;
        outcome.reply.error = Error::marshalling_error;
    } else if (request->op == OpCode::close_session) {
        outcome = close_session(command, stamp);
    } else if (request->op == OpCode::sync) {
        // A sync changes nothing, and works by passing through the log: when its server replies,
        // that server has applied every write that was confirmed before the sync was sent.
        outcome.reply.path = request->path;
    } else {
        Transaction transaction = begin(command, stamp);
        outcome.reply = transaction.execute(*request);
        outcome.failed_path = failed_path_of(*request, outcome.reply);
        outcome.changes = transaction.take_changes();
        CHECK(outcome.changes.empty() || outcome.reply.first_error() == Error::ok,
              "a write that fails changes nothing");
    }
    outcome.reply.op = header.op;
    outcome.reply.xid = header.xid;
    outcome.reply.zxid = state_.zxid;
    return outcome;
}

// Suppose that the leader finds a znode whose TTL has passed and proposes its deletion, but a
// client's write to it gets into the log first. Deleting it would lose that confirmed write. So the
// condition is checked again at this place in the log, and with the log's time, so that all servers
// decide alike. The property `replies-match-model` checks it, and `Transaction::erase` asserts that
// the znode has not got a child.
Outcome Tree::remove_unused(const Command& command, const Stamp& stamp) {
    const std::string path(as_text(command.payload.view()));
    const Znode* const znode = state_.znodes.find(path);
    if (znode == nullptr || !is_unused(*znode, stamp.time)) return {};
    Transaction transaction = begin(command, stamp);
    transaction.erase(path);
    return {.verdict = Verdict::executed, .changes = transaction.take_changes()};
}

// This copies the servers from the leader's zoo.cfg. Like the first configuration of ZooKeeper, it
// has no zxid and fires no watch. With reconfigEnabled, no client can miss it, because the first
// leader logs it before it opens any session.
Outcome Tree::configure(const Command& command, const Stamp& stamp) {
    const auto servers = parse_servers(as_text(command.payload.view()), '\n');
    if (!servers) return {};
    state_.znodes.set_data(config_path, config_text(*servers, Zxid(0)));
    state_.znodes.edit(config_path).mtime = stamp.time;
    return {Verdict::executed};
}

std::vector<std::string> Tree::unused_paths(std::int64_t time) const {
    std::vector<std::string> paths;
    for (const std::string& path : state_.znodes.perishable()) {
        if (is_unused(*state_.znodes.find(path), time)) paths.push_back(path);
    }
    return paths;
}

std::string Tree::config() const {
    const Znode* const znode = state_.znodes.find(config_path);
    CHECK(znode != nullptr, "/zookeeper/config is never deleted");
    return znode->data.value_or("");
}

}  // namespace glasslog::zookeeper
