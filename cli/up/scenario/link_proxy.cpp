#include "cli/up/scenario/link_proxy.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <fstream>
#include <sstream>

namespace glasslog::cli {
namespace {

constexpr std::size_t relay_count_max = 2'000;
constexpr std::size_t relay_read_bytes = 64 * 1024;

// Limits the bytes that wait in each direction. A chunk counts as at least 256 bytes.
constexpr std::size_t relay_bytes_max = 1 << 20;

std::size_t cost_of(const Bytes& bytes) {
    return bytes.size() + 256;
}

// "socket:[1234]" of the connecting end; empty if it has been closed.
std::string socket_of(const runtime::Connection& accepted) {
    const std::string ports =
        fmt::format(":{:04X} 0100007F:{:04X} ", accepted.peer().port, accepted.local().port);
    std::ifstream table("/proc/net/tcp");
    for (std::string line; std::getline(table, line);) {
        if (line.find(ports) == std::string::npos) continue;
        constexpr int inode_column = 10;
        std::istringstream columns(line);
        std::string inode;
        for (int i = 0; i < inode_column; ++i)
            columns >> inode;
        return "socket:[" + inode + "]";
    }
    return {};
}

bool has_descriptor(int pid, const std::string& target) {
    namespace fs = std::filesystem;
    std::error_code error;
    fs::directory_iterator at(fmt::format("/proc/{}/fd", pid), error);
    for (; !error && at != fs::directory_iterator(); at.increment(error)) {
        std::error_code closed;
        if (fs::read_symlink(at->path(), closed).native() == target) return true;
    }
    return false;
}

}  // namespace

runtime::Endpoint hidden(const runtime::Endpoint& advertised) {
    return {"127.0.0.2", advertised.port};
}

Expected<void, IoError> LinkProxy::set_process(const NodePlan& node, int pid) {
    pids_[node.id] = pid;
    for (const auto& endpoint : {node.broker, node.controller}) {
        if (endpoint && pid < 0) listeners_.erase(*endpoint);
        if (!endpoint || pid < 0 || listeners_.contains(*endpoint)) continue;
        auto listener = TRY(runtime_.transport.listen({"PROXY", *endpoint}));
        listeners_[*endpoint] = std::move(listener);
        accept(*endpoint, node.id);
    }
    return {};
}

void LinkProxy::accept(const runtime::Endpoint& endpoint, NodeId node) {
    const auto listener = listeners_.find(endpoint);
    if (listener == listeners_.end()) return;
    listener->second->accept(gate_.wrap([this, endpoint, node](auto accepted) {
        if (!accepted) {
            // This happens when descriptors run out, for example. set_process() then listens again.
            retries_[endpoint] = runtime_.executor.at(runtime_.clock.now(), [this, endpoint] {
                listeners_.erase(endpoint);
            });
            return;
        }
        if (relays_.size() < relay_count_max) {
            Relay& relay = relays_[++relay_count_];
            relay.target = hidden(endpoint);
            relay.ends[0].node = owner_of(**accepted);
            relay.ends[0].connection = std::move(*accepted);
            relay.ends[1].node = node;
            pump(relay_count_);
        }
        accept(endpoint, node);
    }));
}

NodeId LinkProxy::owner_of(const runtime::Connection& connection) const {
    const std::string socket = socket_of(connection);
    if (socket.empty()) return clients_node;
    for (const auto& [node, pid] : pids_) {
        if (pid >= 0 && has_descriptor(pid, socket)) return node;
    }
    return clients_node;
}

void LinkProxy::update() {
    for (const auto& [id, relay] : relays_)
        pump_later(id);
}

void LinkProxy::reset(const std::function<bool(NodeId, NodeId)>& is_chosen) {
    std::erase_if(relays_, [&](const auto& one) {
        const auto& [first, second] = one.second.ends;
        return is_chosen(first.node, second.node) || is_chosen(second.node, first.node);
    });
}

// A connection must not be destroyed in its own callback.
void LinkProxy::pump_later(std::uint64_t id) {
    runtime_.executor.post(gate_.wrap([this, id] { pump(id); }));
}

void LinkProxy::pump(std::uint64_t id) {
    const auto found = relays_.find(id);
    if (found == relays_.end()) return;
    Relay& relay = found->second;
    std::size_t finished_count = 0;
    for (std::size_t side = 0; side < 2; ++side) {
        const End& end = relay.ends[side];
        const bool is_drained = end.chunks.empty() && !end.is_forwarding;
        const bool is_cut = state_of_(end.node, relay.ends[1 - side].node).is_cut;
        const bool is_stuck = relay.ends[1 - side].is_broken || !relay.ends[1].connection;
        if (end.is_broken && (is_stuck || (is_drained && !is_cut))) finished_count = 2;
        if (end.has_ended && is_drained) ++finished_count;
    }
    if (finished_count >= 2) {
        relays_.erase(found);
        return;
    }
    connect(id, relay);
    for (std::size_t side = 0; side < 2; ++side) {
        read(id, relay, side);
        forward(id, relay, side);
    }
}

void LinkProxy::connect(std::uint64_t id, Relay& relay) {
    const auto& [caller, node] = relay.ends;
    if (relay.is_connecting || state_of_(caller.node, node.node).is_cut) return;
    relay.is_connecting = true;
    runtime_.transport.connect(relay.target, relay.gate.wrap([this, id, &relay](auto connected) {
        relay.ends[1].is_broken = !connected;
        if (connected) relay.ends[1].connection = std::move(*connected);
        pump_later(id);
    }));
}

void LinkProxy::read(std::uint64_t id, Relay& relay, std::size_t side) {
    End& end = relay.ends[side];
    if (!end.connection || end.is_reading || end.has_ended || end.is_broken) return;
    if (end.bytes >= relay_bytes_max) return;
    end.is_reading = true;
    const NodeId to = relay.ends[1 - side].node;
    end.connection->read(relay_read_bytes, relay.gate.wrap([this, id, to, &end](auto bytes) {
        end.is_reading = false;
        end.is_broken |= !bytes;
        pump_later(id);
        if (!bytes) return;
        end.has_ended = bytes->empty();
        end.bytes += cost_of(*bytes);
        // The bytes are copied, because a few of them would keep the whole read buffer alive.
        const Instant due = runtime_.clock.now() + state_of_(end.node, to).delay;
        end.chunks.push_back({due, Bytes::copy_of(bytes->view())});
    }));
}

void LinkProxy::forward(std::uint64_t id, Relay& relay, std::size_t side) {
    End& from = relay.ends[side];
    End& to = relay.ends[1 - side];
    if (from.chunks.empty() || from.is_forwarding || !to.connection || to.is_broken) return;
    if (state_of_(from.node, to.node).is_cut) return;
    if (from.chunks.front().due > runtime_.clock.now()) {
        from.timer = runtime_.executor.at(from.chunks.front().due, [this, id] { pump_later(id); });
        return;
    }
    Bytes bytes = std::move(from.chunks.front().bytes);
    from.chunks.pop_front();
    from.bytes -= cost_of(bytes);
    if (bytes.empty()) {
        to.connection->close();
        return pump_later(id);
    }
    from.is_forwarding = true;
    auto written = [this, id, &from, &to](const Expected<void, IoError>& result) {
        from.is_forwarding = false;
        to.is_broken |= !result;
        pump_later(id);
    };
    to.connection->write(Payload(std::move(bytes)), {}, relay.gate.wrap(std::move(written)));
}

}  // namespace glasslog::cli
