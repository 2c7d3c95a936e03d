// The commands `deliver` and `settle`, and the liveness property ensemble-serves: after the faults
// have ended, every client can write, the sessions of clients that send pings live on, and all
// others expire.

#include "sim/direct/zookeeper/world.hpp"

#include <algorithm>

namespace glasslog::sim::zk {
namespace {

constexpr int delivery_rounds_max = 1'000;

// A late resume can close one connection, and the end of the session the next.
constexpr int write_attempts_max = 4;

// A session ends within three ticks, but each stall of the leader can add to that.
constexpr int timeout_timer_count = 14;
constexpr int expiry_timer_count_max = 200;

}  // namespace

bool World::deliver() {
    for (int round = 0; round < delivery_rounds_max; ++round) {
        bool has_delivered = false;
        for (Client& client : clients_) {
            while (serve(client, client.connection) || take(client))
                has_delivered = true;
            if (checks_.finding()) return true;
        }
        for (Server& server : servers_) {
            while (forward(server, 0))
                has_delivered = true;
        }
        for (Server& server : servers_)
            has_delivered |= apply_log(server, log_.size());
        if (!has_delivered) return round > 0;
    }
    checks_.report(property::ensemble_serves, "the clients and servers never stop sending");
    return true;
}

void World::settle() {
    heal();
    // A session may be about to expire; its client then begins a new one.
    for (int i = 0; i < 2; ++i)
        keep_alive();
    for (std::size_t i = 0; i < clients_.size() && !checks_.finding(); ++i) {
        if (can_write(clients_[i])) continue;
        checks_.report(property::ensemble_serves,
                       fmt::format("client {} cannot write after the faults have ended", i + 1));
    }
    check_sessions();
    // Finds differences from the model that no client has read yet.
    for (std::uint8_t who = 1; who <= clients_.size() && !checks_.finding(); ++who) {
        for (std::uint8_t path = 0; path < static_cast<std::uint8_t>(paths.size()); ++path)
            apply({Verb::reads, who, path, 0});
        deliver();
    }
}

void World::heal() {
    if (leader_ == no_node) lead(servers_.front());
    for (Client& client : clients_)
        end_connection(client.abandoned);
    deliver();
    for (Server& server : servers_) {
        server.stalled_count = 0;
        resubmit(server);
    }
    deliver();
}

bool World::can_write(Client& client) {
    const std::uint64_t before = client.written_count;
    for (int i = 0; i < write_attempts_max && client.written_count == before; ++i) {
        const auto index = static_cast<std::size_t>(&client - clients_.data());
        if (!client.connection) connect(client, index % servers_.size());
        deliver();
        send(client, zookeeper::set_data(lock_path, "alive"), Sender::command);
        deliver();
    }
    return client.written_count > before;
}

void World::keep_alive() {
    if (checks_.finding()) return;
    for (Client& client : clients_)
        send(client, Request{}, Sender::command);
    deliver();
    wait();
    deliver();
}

void World::check_sessions() {
    std::set<SessionId> alive;
    for (const Client& client : clients_)
        alive.insert(client.session.id);
    const auto& open = history_.state().sessions;
    for (int i = 0; i < expiry_timer_count_max; ++i) {
        if (i < timeout_timer_count || open.size() > alive.size()) keep_alive();
    }
    for (const SessionId session : alive) {
        if (open.contains(session)) continue;
        checks_.report(property::ensemble_serves,
                       fmt::format("session {} expires although it sends pings", hex(session)));
    }
    for (const auto& [session, unused] : open) {
        if (alive.contains(session)) continue;
        checks_.report(property::ensemble_serves,
                       fmt::format("session {} has no client, but does not expire", hex(session)));
    }
}

}  // namespace glasslog::sim::zk
