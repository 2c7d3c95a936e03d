// The clients and their connections. Like ZooKeeper's Java client, they resume their session on a
// new connection, set their watches again, and do not repeat requests.

#include "core/zookeeper/wire/watch_rules.hpp"
#include "sim/direct/zookeeper/requests.hpp"
#include "sim/direct/zookeeper/world.hpp"

#include <utility>

namespace glasslog::sim::zk {
namespace {

constexpr std::size_t unanswered_count_max = 6;  // further requests of commands do not apply

zookeeper::ConnectionId id_of(const Connection& connection) {
    return zookeeper::ConnectionId(connection.link.value());
}

std::optional<Request> set_watches_request(const ClientSession& session) {
    if (session.watches.empty()) return std::nullopt;
    Request request;
    request.op = OpCode::set_watches2;
    request.zxid = session.last_zxid_seen;
    request.watches.resize(zookeeper::watch_type_count);
    for (const auto& [type, path] : session.watches)
        request.watches.at(static_cast<std::size_t>(type)).push_back(path);
    return request;
}

void note_watches(ClientSession& session, const Request& request, const Reply& reply) {
    if (const auto type = watch_set_by(request, reply.error))
        session.watches.emplace(*type, request.path);
    for (std::size_t i = 0; i < std::min(reply.parts.size(), request.parts.size()); ++i)
        note_watches(session, request.parts[i], reply.parts[i]);
    if (request.op != OpCode::remove_watches || reply.error != Error::ok) return;
    for (const WatchType type : zookeeper::watch_types_of(request.mode))
        session.watches.erase({type, request.path});
}

}  // namespace

bool World::apply_to_client(Client& client, const Command& command) {
    const Verb verb = command.verb;
    if (verb == Verb::connect) return connect(client, command.count - std::size_t{1});
    if (verb == Verb::serve) return serve(client, client.connection);
    if (verb == Verb::late) return serve(client, client.abandoned);
    if (verb == Verb::take) return take(client);
    if (verb == Verb::cut) return cut(client);
    if (verb > Verb::close) return apply_to_recipe(client, verb);
    if (client.unanswered.size() >= unanswered_count_max) return false;
    const std::string_view path = paths.at(command.path);
    const std::string data = std::to_string(client.session.last_xid * 3 + command.who);
    return send(client,
                request_of(command, path == "last" ? client.last_created : std::string(path), data),
                Sender::command);
}

// `act` and `direct` need no connection, so the client may have lost its session long ago.
bool World::apply_to_recipe(Client& client, Verb verb) {
    LockRecipe& lock = client.session.lock;
    ElectionRecipe& election = client.election;
    namespace kafka = zookeeper::kafka;
    const kafka::Rules& mode = options_.rules.zookeeper_mode;
    if (verb == Verb::act) {
        const Fencing fencing = fencing_unless(options_.rules.ignores_lock_tokens);
        if (lock.token() && resource_.accepts(lock.token()->value(), fencing))
            checks_.report(property::lock_exclusion, lock_exclusion_.see_accepted(*lock.token()));
        return lock.token().has_value();
    }
    if (verb == Verb::direct) {
        const std::optional<std::int32_t> epoch = election.epoch();
        const bool is_ignored = mode.controller_epoch == kafka::ControllerEpochRule::ignored;
        if (epoch && broker_.accepts(*epoch, fencing_unless(is_ignored)))
            checks_.report(property::controller_fencing, controller_fencing_.see_accepted(*epoch));
        return epoch.has_value();
    }
    if (!client.is_connected || client.unanswered.size() >= unanswered_count_max) return false;
    if (verb == Verb::lock) return send(client, lock.acquire(client.session.id), Sender::lock);
    if (verb == Verb::unlock) return send(client, lock.release(), Sender::lock);
    if (verb == Verb::elect) return send(client, election.run(client.session.id), Sender::election);
    const Fencing fencing = fencing_unless(mode.writes == kafka::WriteRule::unconditional);
    return send(client, election.write(fencing), Sender::election);
}

// ---------------------------------------------------------------------------------- connections

bool World::connect(Client& client, std::size_t server) {
    if (server >= servers_.size()) return false;
    if (client.connection) {
        end_connection(client.abandoned);
        client.abandoned = std::exchange(client.connection, std::nullopt);
    }
    client.is_connected = false;
    client.unanswered.clear();
    client.connection = Connection{++last_link_, server};
    servers_[server].member.open(now_, id_of(*client.connection), {"10.0.0.1"});

    zookeeper::ConnectRequest request;
    request.last_zxid_seen = client.session.last_zxid_seen;
    request.timeout_ms = static_cast<std::int32_t>(session_timeout.milliseconds());
    request.session = client.session.id;
    request.password = client.session.password;
    checks_.see_connect(last_link_, request);
    client.connection->to_server.push_back(encode(request));
    return true;
}

void World::end_connection(std::optional<Connection>& connection) {
    if (!connection) return;
    Server& server = servers_[connection->server];
    execute(server, server.member.disconnect(id_of(*connection)));
    connection.reset();
}

bool World::cut(Client& client) {
    if (!client.connection) return false;
    end_connection(client.connection);
    client.is_connected = false;
    client.unanswered.clear();
    return true;
}

Connection* World::find_connection(zookeeper::ConnectionId id) {
    for (Client& client : clients_) {
        if (client.connection && id_of(*client.connection) == id) return &*client.connection;
        if (client.abandoned && id_of(*client.abandoned) == id) return &*client.abandoned;
    }
    return nullptr;
}

// ------------------------------------------------------------------------------------- requests

bool World::send(Client& client, std::optional<Request> request, Sender sender) {
    if (!request || !client.is_connected) return false;
    request->xid = request->op == OpCode::ping ? zookeeper::ping_xid : ++client.session.last_xid;
    checks_.see_request(client.connection->link, *request);
    client.connection->to_server.push_back(encode(*request));
    client.unanswered.emplace_back(std::move(*request), sender);
    return true;
}

bool World::serve(Client& client, std::optional<Connection>& connection) {
    if (!connection || connection->is_closed || connection->to_server.empty()) return false;
    Server& server = servers_[connection->server];
    const zookeeper::ConnectionId id = id_of(*connection);
    const Bytes frame = connection->to_server.front();
    if (!server.member.is_ready_for(id, frame.view())) return false;
    connection->to_server.pop_front();
    if (!std::exchange(connection->is_greeted, true)) {
        const std::string password = fmt::format("{:016}", id);
        execute(server, server.member.greet(now_, id, frame.view(), password));
        return true;
    }
    if (server.id == leader_ && &connection == &client.connection)
        no_early_expiry_.see_active(client.session.id, now_);
    execute(server, server.member.receive(now_, id, frame));
    return true;
}

// -------------------------------------------------------------------------------------- replies

bool World::take(Client& client) {
    if (!client.connection) return false;
    Connection& connection = *client.connection;
    if (connection.to_client.empty()) return connection.is_closed && cut(client);
    const zookeeper::Output output = std::move(connection.to_client.front());
    connection.to_client.pop_front();
    if (!client.is_connected) {
        take_greeting(client, output.frame.view());
        return true;
    }
    const auto reply = zookeeper::decode_reply(output.frame.view(), output.header.op);
    if (!reply) {
        checks_.report(property::replies_match_model, "invalid reply: " + reply.error().text());
        return cut(client);
    }
    checks_.see_reply(connection.link, *reply);
    if (reply->xid == zookeeper::notification_xid) {
        take_event(client, *reply);
    } else if (!client.unanswered.empty()) {
        take_reply(client, *reply);
    }
    return true;
}

void World::take_greeting(Client& client, ByteView frame) {
    const zookeeper::ConnectResponse response = *zookeeper::decode_connect_response(frame);
    checks_.see_connected(client.connection->link, response);
    if (response.timeout_ms == 0) {
        cut(client);
        client.session = {};
        return;
    }
    client.is_connected = true;
    client.session.id = response.session;
    client.session.password = response.password;
    send(client, set_watches_request(client.session), Sender::command);
    send(client, client.session.lock.on_reconnection(), Sender::lock);
}

void World::take_event(Client& client, const Reply& reply) {
    const WatchEvent event{static_cast<EventType>(reply.number), reply.path, reply.zxid};
    for (const WatchType type : zookeeper::all_watch_types) {
        if (fires_once(type) && is_fired_by(type, event.type))
            client.session.watches.erase({type, event.path});
    }
    send(client, client.session.lock.on_event(event), Sender::lock);
}

void World::take_reply(Client& client, const Reply& reply) {
    const auto [request, sender] = std::move(client.unanswered.front());
    client.unanswered.pop_front();
    ClientSession& session = client.session;
    session.last_zxid_seen = std::max(session.last_zxid_seen, reply.zxid);
    note_watches(session, request, reply);
    if (sender == Sender::lock) {
        send(client, session.lock.on_reply(request, reply), sender);
        if (request.op == OpCode::exists && session.lock.token())
            checks_.report(property::lock_exclusion,
                           lock_exclusion_.see_granted(checks_.model(), request.path, reply.zxid));
    } else if (sender == Sender::election) {
        const std::optional<std::int32_t> before = client.election.epoch();
        send(client, client.election.on_reply(request, reply), sender);
        if (const auto epoch = client.election.epoch(); epoch && epoch != before)
            checks_.report(property::controller_exclusion,
                           sole_controller_.see_elected(session.id, *epoch));
    } else if (reply.error == Error::ok && request.op == OpCode::close_session) {
        cut(client);
        session = {};
    } else if (reply.error == Error::ok) {
        if (request.op == OpCode::set_data) ++client.written_count;
        if (request.acl && request.op != OpCode::set_acl) client.last_created = reply.path;
    }
}

}  // namespace glasslog::sim::zk
