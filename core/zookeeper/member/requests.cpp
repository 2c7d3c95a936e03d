// The requests that do not go through the log: reads, pings, watches and authentication.

#include "core/base/check.hpp"
#include "core/zookeeper/member/member.hpp"
#include "core/zookeeper/tree/acl.hpp"
#include "core/zookeeper/wire/watch_rules.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::zookeeper {
namespace {

// These limits exist because every write of a connection carries its identities into the log.
constexpr std::size_t identity_count_max = 32;
constexpr std::size_t identity_bytes_max = 512;

Error add_identity(std::vector<Identity>& identities, Identity identity) {
    if (std::ranges::find(identities, identity) != identities.end()) return Error::ok;
    if (identities.size() >= identity_count_max || identity.id.size() > identity_bytes_max)
        return Error::auth_failed;
    identities.push_back(std::move(identity));
    return Error::ok;
}

bool has_scheme(const std::vector<Identity>& identities, std::string_view scheme) {
    return std::ranges::find(identities, scheme, &Identity::scheme) != identities.end();
}

std::vector<Identity> users_of(std::vector<Identity> identities) {
    for (Identity& one : identities) {
        if (one.scheme == "digest") one.id.resize(one.id.find(':'));
    }
    return identities;
}

bool is_only_connection(const MemberState& state, SessionId session, ConnectionId id) {
    auto at = state.by_session.lower_bound({session, ConnectionId(0)});
    if (at == state.by_session.end() || *at != std::pair(session, id)) return false;
    return ++at == state.by_session.end() || at->first != session;
}

}  // namespace

// If SASL is required, a client that has not logged in may only log in, ping and leave. Otherwise a
// stranger could skip the login, and read or change every znode whose ACL is open. The exempt
// requests show no znode, and a closing deletes only the session's own. `receive` keeps such a
// client's writes from the log, and `execute_locally` rejects them and its reads. `read` asserts it
// for reads.
bool Member::lacks_sasl(const ClientConnection& connection, OpCode op) const {
    const bool is_exempt = op == OpCode::sasl || op == OpCode::auth || op == OpCode::ping ||
                           op == OpCode::close_session;
    return options_.authentication.requires_sasl && !is_exempt &&
           !has_scheme(connection.identities, "sasl");
}

void Member::execute_locally(const Client& client, const RequestHeader& header, ByteView frame) {
    const auto request = decode_request(frame);
    Reply result{.error = Error::marshalling_error};
    Zxid zxid = tree_.state().zxid;
    std::optional<std::string> close_reason;
    if (!is_known(header.op) || header.op == OpCode::check) {
        result.error = Error::unimplemented;
        zxid = Zxid(-1);
        close_reason = fmt::format("operation {} is not supported", name(header.op));
    } else if (lacks_sasl(client.connection, header.op)) {
        result.error = Error::sasl_required;
        close_reason = "the client has not authenticated with SASL";
    } else if (request) {
        result = answer(client, *request);
    }
    if (header.op == OpCode::auth || header.op == OpCode::sasl) zxid = Zxid(0);
    if (header.op == OpCode::close_session) close_reason = "";
    if (result.error == Error::auth_failed)
        close_reason = fmt::format("authentication failed: {}", result.path);
    result.op = header.op;
    result.xid = header.xid;
    result.zxid = zxid;
    reply(client, result);
    if (close_reason) close(client.id, std::move(*close_reason));
}

// With auth_failed, Reply::path is the reason.
Reply Member::answer(const Client& client, const Request& request) {
    const OpCode op = request.op;
    if (op == OpCode::ping || op == OpCode::close_session) return {};
    // A write arrives here only in the read-only mode, where no log can commit it. Applied to this
    // tree alone, it would be confirmed to its client, and yet be missing on all other servers.
    // `read` asserts that none gets past this.
    if (is_logged(op)) return {.error = Error::not_read_only};
    if (op == OpCode::sasl) return continue_sasl(client, request);
    if (op == OpCode::who_am_i) return {.identities = users_of(client.connection.identities)};
    if (op == OpCode::auth) {
        return {.error = authenticate(client, request),
                .path = "unknown scheme, or too many or too long credentials"};
    }
    if (op == OpCode::check_watches || op == OpCode::remove_watches)
        return {.error = remove_watches(client, request)};
    if (op == OpCode::set_watches || op == OpCode::set_watches2) {
        restore_watches(client, request);
        return {};
    }
    if (op != OpCode::add_watch) return read(client, request);
    if (request.mode != 0 && request.mode != 1) return {.error = Error::marshalling_error};
    set_watch(client, {request.path, client.id, *watch_set_by(request, Error::ok)});
    return {};
}

Reply Member::read(const Client& client, const Request& request) {
    const ClientConnection& connection = client.connection;
    CHECK(!is_logged(request.op), "only the log executes writes");
    // Only with a planted mistake is a connection served before the log has attached it.
    CHECK(connection.unanswered.empty() || connection.attached_at == no_offset,
          "a read waits for the writes of its connection");
    CHECK(connection.is_local || tree_.state().sessions.contains(connection.session),
          "a session that has ended is not served");
    CHECK(connection.is_local || is_only_connection(state_, connection.session, client.id),
          "a session has one connection on a server");
    CHECK(!options_.authentication.requires_sasl || has_scheme(connection.identities, "sasl"),
          "a required login comes before any read");
    Reply result =
        tree_.read(request, {connection.session, connection.identities, options_.policy.skips_acl});
    const auto watch = [&](const Request& one, Error error) {
        const auto type = watch_set_by(one, error);
        if (!type) return;
        const WatchEntry entry{one.path.empty() ? "/" : one.path, client.id, *type};
        // The watch is set in the step of the read. Suppose that a client sees that a lock exists,
        // and the lock is deleted before the watch is set: the client would wait forever. No write
        // is applied within a step, so each change is either in the reply or fires the watch. The
        // property `watch-before-value` checks it.
        if (options_.rules.watch == WatchRule::with_the_read) return set_watch(client, entry);
        // This is that planted mistake.
        client.connection.late_watches.push_back(entry);
    };
    watch(request, result.error);
    for (std::size_t i = 0; i < result.parts.size(); ++i)
        watch(request.parts[i], result.parts[i].error);
    return result;
}

Error Member::authenticate(const Client& client, const Request& request) {
    std::vector<Identity>& identities = client.connection.identities;
    const std::string scheme = request.texts.at(0).value_or("");
    // The connection itself proves these two identities (`open`), so the credentials are ignored.
    // If they counted, any client could claim the address or the certificate that an ACL names. The
    // test `AClientCannotClaimAnAddressOrACertificate` checks it.
    if (scheme == "ip" || scheme == "x509")
        return has_scheme(identities, scheme) ? Error::ok : Error::auth_failed;
    // The client chooses the scheme, and the last line stores it. Without this guard, it could name
    // the scheme "super" with any password, and pass every ACL. The test
    // `AClientCannotClaimToBeTheSuperUser` checks it.
    if (scheme != "digest") return Error::auth_failed;
    const Authentication& how = options_.authentication;
    const std::string credentials = request.data.value_or("");
    const std::string user = credentials.substr(0, credentials.find(':'));
    const std::string digest =
        how.digest ? how.digest(credentials) : credentials.substr(credentials.find(':') + 1);
    const std::string id = fmt::format("{}:{}", user, digest);
    if (id == how.super_digest &&
        add_identity(identities, {std::string(super_scheme), ""}) != Error::ok)
        return Error::auth_failed;
    return add_identity(identities, {scheme, id});
}

Reply Member::continue_sasl(const Client& client, const Request& request) {
    const Authentication& how = options_.authentication;
    ClientConnection& connection = client.connection;
    if (!how.begin_sasl) return {};
    if (!connection.sasl) connection.sasl = how.begin_sasl();
    auto step = connection.sasl(request.data.value_or(""));
    if (!step) return {.error = Error::auth_failed, .path = std::move(step).error()};
    Reply result{.path = "too many or too long credentials", .data = std::move(step->token)};
    if (!step->user) return result;
    result.error = add_identity(connection.identities, {"sasl", *step->user});
    if (result.error == Error::ok && !how.super_user.empty() && *step->user == how.super_user)
        result.error = add_identity(connection.identities, {std::string(super_scheme), ""});
    return result;
}

}  // namespace glasslog::zookeeper
