// The servers and the log.

#include "sim/direct/zookeeper/world.hpp"

#include "sim/properties/zookeeper/ensemble.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::sim::zk {
namespace {

using zookeeper::Role;

constexpr std::size_t outbox_count_max = 24;   // `resubmit` does not apply beyond it
constexpr std::uint32_t timer_count_max = 40;  // in one `wait` or `stall`

// Only the leader makes these, for its own epoch.
bool is_proposal(const Forwarded& message) {
    return message.command && message.command->kind > zookeeper::CommandKind::request;
}

}  // namespace

World::World(const WorldOptions& options)
    : options_(options),
      clients_(static_cast<std::size_t>(options.clients)),
      history_(options.rules.ensemble),
      checks_(options.watched) {
    for (int id = 1; id <= options.servers; ++id)
        servers_.push_back({NodeId(id), new_member(NodeId(id))});
    lead(servers_.front());
    create_recipe_znodes();
    deliver();
}

zookeeper::Member World::new_member(NodeId id) const {
    zookeeper::MemberOptions options;
    options.id = id;
    options.tick = tick_time;
    options.session_timeout_min = session_timeout;
    options.unused_check_interval = tick_time;
    options.policy.allows_ttl = true;
    options.rules = options_.rules.ensemble;
    return zookeeper::Member(std::move(options));
}

void World::create_recipe_znodes() {
    zookeeper::Command command;
    command.kind = zookeeper::CommandKind::open_session;
    command.server = leader_;
    command.connection = zookeeper::ConnectionId(last_link_.value());
    command.payload = Bytes::copy_of(as_bytes(std::string(zookeeper::password_bytes, 's')));
    append(command);

    Request request = zookeeper::multi({zookeeper::create(lock_path, ""),
                                        zookeeper::create(controller_epoch_path, "0"),
                                        zookeeper::create(partition_state_path, "0")});
    request.xid = 1;
    command.kind = zookeeper::CommandKind::request;
    command.session = history_.state().sessions.begin()->first;
    command.attached_at = log_.back().stamp.offset;
    command.payload = encode(request);
    append(command);

    command.kind = zookeeper::CommandKind::expire_session;
    append(command);
}

std::optional<Finding> World::finding() const {
    std::optional<Finding> result = checks_.finding();
    if (result) result->event = steps_;
    return result;
}

bool World::apply(const Command& command) {
    const std::size_t index = command.who - std::size_t{1};
    if (is_of_client(command.verb))
        return index < clients_.size() && apply_to_client(clients_[index], command);
    if (is_of_server(command.verb))
        return index < servers_.size() && apply_to_server(servers_[index], command);
    if (command.verb == Verb::deliver) return deliver();
    if (command.verb == Verb::settle) settle();
    for (std::uint32_t i = 0; command.verb == Verb::wait && i < timer_count_max; ++i) {
        if (i <= command.count && !checks_.finding()) wait();
    }
    return true;
}

bool World::apply_to_server(Server& server, const Command& command) {
    switch (command.verb) {
        case Verb::forward:
            return forward(server, command.count);
        case Verb::drop:
            if (server.outbox.empty() || is_proposal(server.outbox.front())) return false;
            server.outbox.pop_front();
            return true;
        case Verb::resubmit:
            return server.outbox.size() < outbox_count_max && resubmit(server);
        case Verb::apply:
            return apply_log(server, command.count == 0 ? log_.size() : command.count);
        case Verb::snapshot:
            if (server.snapshot.end == server.applied_end) return false;
            server.snapshot = {server.applied_end, server.member.tree().snapshot()};
            return true;
        case Verb::install:
            return install(server);
        case Verb::restart:
            restart(server);
            return true;
        case Verb::look:
            look(server);
            return true;
        case Verb::lead:
            lead(server);
            return true;
        default:
            server.stalled_count = std::min(command.count, timer_count_max) + 1;
            return true;
    }
}

// ------------------------------------------------------------------------------ effects and log

void World::execute(Server& server, zookeeper::MemberEffects effects) {
    ++steps_;
    for (zookeeper::Output& output : effects.outputs) {
        digest_.add(output.connection.value()).add(output.frame.view());
        if (Connection* const connection = find_connection(output.connection))
            connection->to_client.push_back(std::move(output));
    }
    for (const zookeeper::Closing& closing : effects.closings) {
        if (Connection* const connection = find_connection(closing.connection))
            connection->is_closed = true;
    }
    for (zookeeper::Command& command : effects.submit)
        server.outbox.push_back({std::move(command), {}});
    if (!effects.renew.empty()) server.outbox.push_back({std::nullopt, std::move(effects.renew)});
    // The log rejects what a former leader proposes.
    if (server.id != leader_) return;
    for (zookeeper::Command& command : effects.propose) {
        if (command.kind == zookeeper::CommandKind::expire_session)
            checks_.report(property::no_early_expiry,
                           no_early_expiry_.see_expiry(command.session, now_, session_timeout));
        server.outbox.push_back({std::move(command), {}});
    }
}

void World::append(std::optional<zookeeper::Command> command) {
    const zookeeper::Stamp stamp{Offset(std::ssize(log_)), epoch_, wall_time().milliseconds()};
    history_.enter_epoch(epoch_);
    if (command) {
        // The command is encoded as in the real log, so that a field which the encoding omits is
        // lost here, too.
        command = *zookeeper::decode_command(encode(*command).view());
        history_.apply(*command, stamp);
        checks_.see_transaction(transaction_of(*command, stamp, history_.state()));
        check_controller_write();
    }
    log_.push_back({std::move(command), stamp, history_.state().zxid});
}

void World::check_controller_write() {
    const zookeeper::TreeState& tree = history_.state();
    const zookeeper::Znode* const state = tree.znodes.find(partition_state_path);
    if (state == nullptr || state->mzxid != tree.zxid) return;
    const zookeeper::Znode* const epoch = tree.znodes.find(controller_epoch_path);
    checks_.report(property::controller_exclusion,
                   written_in_own_epoch(*state->data, *epoch->data));
}

bool World::forward(Server& server, std::size_t index) {
    if (leader_ == no_node || index >= server.outbox.size()) return false;
    const auto at = server.outbox.begin() + static_cast<std::ptrdiff_t>(index);
    Forwarded message = std::move(*at);
    server.outbox.erase(at);
    if (message.command) {
        append(std::move(message.command));
        return true;
    }
    Server& leader = servers_.at(static_cast<std::size_t>(leader_.value() - 1));
    for (const SessionId session : message.active_sessions)
        no_early_expiry_.see_active(session, now_);
    execute(leader, leader.member.renew(now_, message.active_sessions));
    return true;
}

bool World::resubmit(Server& server) {
    zookeeper::MemberEffects effects;
    effects.submit = server.member.unanswered();
    if (effects.submit.empty()) return false;
    execute(server, std::move(effects));
    return true;
}

bool World::apply_log(Server& server, std::size_t count) {
    zookeeper::Member& member = server.member;
    const std::uint64_t steps_before = steps_;
    for (; count > 0 && server.applied_end < log_.size() && !checks_.finding(); --count) {
        const Record& record = log_[server.applied_end++];
        member.enter_epoch(record.stamp.epoch);
        if (record.command) {
            execute(server, member.apply(now_, *record.command, record.stamp));
        } else {
            const Role role = std::min(member.state().role, Role::follower);
            execute(server, member.enter(now_, role));
        }
    }
    const bool is_current = leader_ != no_node && server.applied_end == log_.size();
    if (is_current && member.state().role == Role::looking)
        execute(server, member.enter(now_, Role::follower));
    if (steps_ == steps_before) return false;
    check_tree(server);
    return true;
}

void World::check_tree(const Server& server) {
    const zookeeper::TreeState& tree = server.member.tree().state();
    const Zxid expected = server.applied_end == 0 ? Zxid(0) : log_[server.applied_end - 1].zxid;
    checks_.see_server(server.id, expected, ephemerals_of(tree));
    if (tree.zxid == expected) return;
    checks_.report(property::history_contiguous,
                   fmt::format("server {} has zxid {} after {} records, but the history has {}",
                               server.id,
                               hex(tree.zxid),
                               server.applied_end,
                               hex(expected)));
}

// --------------------------------------------------------------------- snapshots, roles and time

void World::load(Server& server, const Snapshot& snapshot) {
    auto tree = zookeeper::Tree::of_snapshot(snapshot.records, options_.rules.ensemble);
    if (!tree)
        return checks_.report(property::ensemble_serves,
                              "a snapshot cannot be loaded: " + tree.error().text());
    server.applied_end = snapshot.end;
    execute(server, server.member.load(now_, std::move(*tree)));
    check_tree(server);
}

bool World::install(Server& server) {
    const auto end_of = [](const Server& one) { return one.snapshot.end; };
    const Snapshot& newest = std::ranges::max_element(servers_, {}, end_of)->snapshot;
    if (newest.end <= server.applied_end || server.id == leader_) return false;
    server.snapshot = newest;
    if (server.member.state().role == Role::leader)
        execute(server, server.member.enter(now_, Role::follower));
    load(server, server.snapshot);
    return true;
}

// What it has sent to the leader is still in flight.
void World::restart(Server& server) {
    look(server);
    server.member = new_member(server.id);
    server.applied_end = 0;
    server.stalled_count = 0;
    if (server.snapshot.end > 0) load(server, server.snapshot);
    for (Client& client : clients_) {
        for (std::optional<Connection>* one : {&client.connection, &client.abandoned}) {
            if (*one && &servers_[(*one)->server] == &server) (*one)->is_closed = true;
        }
    }
}

void World::look(Server& server) {
    if (server.id == leader_) leader_ = no_node;
    execute(server, server.member.enter(now_, Role::looking));
}

// Raft elects only a server that has the whole log, and it leads after applying all of it.
void World::lead(Server& server) {
    for (Server& one : servers_)
        std::erase_if(one.outbox, is_proposal);
    leader_ = server.id;
    ++epoch_;
    append(std::nullopt);
    apply_log(server, log_.size());
    no_early_expiry_.see_leader(now_);
    execute(server, server.member.enter(now_, Role::leader));
    resubmit(server);
}

void World::wait() {
    now_ = now_ + servers_.front().member.timer_interval();
    for (Server& server : servers_) {
        if (server.stalled_count > 0) {
            --server.stalled_count;
            continue;
        }
        const Zxid before = server.member.tree().state().zxid;
        execute(server, server.member.on_timer(now_, wall_time()));
        if (server.member.tree().state().zxid != before) check_tree(server);
    }
}

WallTime World::wall_time() const {
    return WallTime::from_milliseconds(1'000'000) + (now_ - Instant());
}

}  // namespace glasslog::sim::zk
