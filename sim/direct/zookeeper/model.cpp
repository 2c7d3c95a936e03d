#include "sim/direct/zookeeper/model.hpp"

#include <fmt/format.h>

namespace glasslog::sim::zk {
namespace {

using Field = direct::HeaderField<WorldOptions>;

constexpr Field header_fields[]{
    Field::of<&WorldOptions::servers>("servers", 1, servers_max, direct::Shrinking::lower),
    Field::of<&WorldOptions::clients>("clients", 1, clients_max, direct::Shrinking::lower)};

Command without_count(Command command) {
    command.count = 0;
    return command;
}

}  // namespace

std::span<const Field> Model::header() {
    return header_fields;
}

// Any number of servers can serve any number of clients.
std::string Model::flaw_of(const Options&) {
    return {};
}

std::string Model::describe(const World& world) {
    constexpr std::array roles{"looking", "read-only", "follower", "leader"};
    std::string lines;
    for (const Server& server : world.servers()) {
        const zookeeper::MemberState& state = server.member.state();
        const zookeeper::TreeState& tree = server.member.tree().state();
        lines += fmt::format(
            "    server {}: {}, zxid {}, znodes {}, sessions {}, connections {}, watches {}\n",
            server.id,
            roles.at(static_cast<std::size_t>(state.role)),
            hex(tree.zxid),
            tree.znodes.size(),
            tree.sessions.size(),
            state.connections.size(),
            state.watches.all().size());
    }
    int number = 0;
    for (const Client& client : world.clients()) {
        lines += fmt::format("    client {}: {}, session {}, has seen zxid {}, unanswered {}\n",
                             ++number,
                             client.is_connected ? "connected" : "not connected",
                             hex(client.session.id),
                             hex(client.session.last_zxid_seen),
                             client.unanswered.size());
    }
    return lines;
}

std::span<const direct::Simplification<Command>> Model::simplifications() {
    static constexpr direct::Simplification<Command> all[]{without_count};
    return all;
}

}  // namespace glasslog::sim::zk
