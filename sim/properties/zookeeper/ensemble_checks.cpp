#include "sim/properties/zookeeper/ensemble_checks.hpp"

#include "sim/properties/zookeeper/ensemble.hpp"

#include <utility>

namespace glasslog::sim::zk {
namespace {

bool changes_tree(OpCode op) {
    return op == OpCode::create || op == OpCode::create2 || op == OpCode::create_container ||
           op == OpCode::create_ttl || op == OpCode::remove || op == OpCode::set_data ||
           op == OpCode::set_acl || op == OpCode::multi;
}

// A server can return these errors without the log, and without the tree.
bool is_refusal(Error error) {
    return error == Error::session_moved || error == Error::bad_arguments ||
           error == Error::marshalling_error || error == Error::unimplemented ||
           error == Error::not_read_only || error == Error::invalid_acl ||
           error == Error::throttled;
}

// The zxid of a server that has entered an epoch, but has applied none of its transactions.
bool is_epoch_start(Zxid zxid) {
    return (zxid.value() & 0xffff'ffff) == 0;
}

}  // namespace

void EnsembleChecks::see_transaction(const Transaction& transaction) {
    if (transaction.zxid <= model_.newest() || is_epoch_start(transaction.zxid)) return;
    report(property::history_contiguous, history_contiguous(model_.newest(), transaction.zxid));
    Reply result = model_.apply(transaction);
    if (transaction.session == zookeeper::no_session || !changes_tree(result.op)) return;
    Session& session = sessions_[transaction.session];
    report(property::session_monotonic, session.order.see_committed(result.xid));
    session.results[transaction.request.xid] = std::move(result);
}

void EnsembleChecks::see_server(NodeId server, Zxid applied, const Ephemerals& ephemerals) {
    if (const auto violation = ephemeral_iff_session(model_, applied, ephemerals))
        report(property::ephemeral_iff_session, fmt::format("server {} {}", server, *violation));
}

void EnsembleChecks::see_connect(Link link, const zookeeper::ConnectRequest& request) {
    connections_[link] = {request.session, model_.newest(), {}};
    if (request.session == zookeeper::no_session) return;
    Session& session = sessions_[request.session];
    connections_.erase(std::exchange(session.link, link));
    session.watches.see_disconnect();
}

void EnsembleChecks::see_connected(Link link, const zookeeper::ConnectResponse& response) {
    const auto found = connections_.find(link);
    if (found == connections_.end()) return;
    Connection& connection = found->second;
    if (connection.session != zookeeper::no_session)
        return report(
            property::ephemeral_iff_session,
            resumed_iff_open(model_, connection.session, connection.requested_at, response));
    connection.session = response.session;
    sessions_[response.session].link = link;
}

void EnsembleChecks::see_request(Link link, const Request& request) {
    const auto found = connections_.find(link);
    const bool authenticates = request.op == OpCode::auth || request.op == OpCode::sasl;
    if (found == connections_.end()) return;
    if (request.op == OpCode::auth) model_.log_in(found->second.session, request.data.value_or(""));
    if (request.op == OpCode::ping || authenticates) return;
    found->second.sent.push_back({request, model_.newest()});
}

void EnsembleChecks::see_reply(Link link, const Reply& reply) {
    const auto found = connections_.find(link);
    if (found == connections_.end() || reply.op == OpCode::auth || reply.op == OpCode::sasl) return;
    Connection& connection = found->second;
    Session& session = sessions_[connection.session];
    if (reply.xid == zookeeper::notification_xid) {
        const WatchEvent event{static_cast<EventType>(reply.number), reply.path, reply.zxid};
        return report(property::watch_before_value, session.watches.see_event(model_, event));
    }
    Sent sent;  // a ping, whose reply can overtake others
    if (reply.op != OpCode::ping) {
        if (connection.sent.empty() || connection.sent.front().request.xid != reply.xid)
            return report(property::session_monotonic,
                          fmt::format("the reply to request {} is out of order", reply.xid));
        sent = std::move(connection.sent.front());
        connection.sent.pop_front();
    }
    report(property::session_monotonic, session.order.see_reply(reply));
    // The watches of a session end with it.
    if (reply.op == OpCode::close_session) return;
    report(property::ephemeral_iff_session, served_while_open(model_, connection.session, reply));
    const bool has_watches = session.watches.has_watches();
    auto missed = session.watches.see_reply(model_, sent.request, reply);
    if (missed || has_watches) report(property::watch_before_value, std::move(missed));
    report(property::replies_match_model, compare(connection.session, sent, reply));
}

std::optional<std::string> EnsembleChecks::compare(SessionId id,
                                                   const Sent& sent,
                                                   const Reply& reply) {
    const Request& request = sent.request;
    if (reply.zxid > model_.newest() && !is_epoch_start(reply.zxid))
        return fmt::format("a reply has zxid {}, which is not committed", hex(reply.zxid));
    if (request.op == OpCode::sync && reply.error == Error::ok && reply.zxid < sent.newest)
        return fmt::format("sync returns at zxid {}, but {} was committed before it was sent",
                           hex(reply.zxid),
                           hex(sent.newest));
    if (!changes_tree(request.op)) {
        const auto expected = model_.read(request, id, reply.zxid);
        return expected ? replies_match_model(request, reply, *expected) : std::nullopt;
    }
    const auto result = sessions_.at(id).results.extract(request.xid);
    if (result && result.mapped().zxid <= reply.zxid)
        return replies_match_model(request, reply, result.mapped());
    if (!result && is_refusal(reply.error)) return std::nullopt;
    return fmt::format("{} {} returns {} at zxid {}, before it is committed",
                       name(request.op),
                       request.path,
                       name(reply.error),
                       hex(reply.zxid));
}

void EnsembleChecks::report(const Property& property, std::optional<std::string> violation) {
    if (reporter_) (*reporter_)(property, violation);
    if (finding_ || !violation || !watched_.contains(property)) return;
    finding_ = Finding{&property, std::move(*violation), 0};
}

}  // namespace glasslog::sim::zk
