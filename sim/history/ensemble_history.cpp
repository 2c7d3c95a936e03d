#include "sim/history/ensemble_history.hpp"

#include "core/base/check.hpp"
#include "core/base/text/parse.hpp"

#include <algorithm>

namespace glasslog::sim {

namespace kinds = trace::kinds;

std::int64_t number_in(std::string_view data) {
    return parse_number<std::int64_t>(data).value_or(-1);
}

bool EnsembleHistory::see(NodeId node, const trace::AnyKind& kind) {
    return kind.match([&](const kinds::ZnodeChanged& e) { see_znode(node, e); },
                      [&](const kinds::SessionChanged& e) { see_session(node, e); },
                      [&](const kinds::SessionSeen& e) { see_state(node, e); },
                      [&](const kinds::RoleClaimed& e) { see_role(node, e); },
                      [&](const kinds::TokenChecked& e) { see_token(node, e); },
                      [&](const kinds::ZnodeWriteRejected& e) {
                          if (rejected_.insert(e.zxid).second)
                              ++clients_[client_of(e.session)].rejected_count;
                      },
                      [&](const kinds::WatchFired& e) {
                          if (!e.is_received) return;
                          ++clients_[node].event_count;
                          ++events_[e.path];
                      },
                      [&](const kinds::NodeCrashed&) { see_end(node); },
                      [&](const kinds::NodeStopped&) { see_end(node); });
}

void EnsembleHistory::see_znode(NodeId server, const kinds::ZnodeChanged& change) {
    if (change.zxid < zxid_ || (change.zxid == zxid_ && server != reporter_)) return;
    zxid_ = change.zxid;
    reporter_ = server;
    ++change_count_;
    if (change.change == trace::ZnodeChange::deleted) {
        znodes_.erase(change.path);
    } else {
        znodes_[change.path] = {number_in(change.data), change.version, change.owner};
    }
}

void EnsembleHistory::see_session(NodeId server, const kinds::SessionChanged& change) {
    if (change.change == trace::SessionChange::expired) {
        if (expired_.insert(change.session).second)
            ++clients_[client_of(change.session)].expired_count;
    } else if (change.server == server.value()) {
        servers_[change.session] = server;
    }
}

void EnsembleHistory::see_state(NodeId node, const kinds::SessionSeen& seen) {
    SessionClient& client = clients_[node];
    client.server = no_node;
    if (seen.state == trace::SeenState::closed || seen.state == trace::SeenState::expired)
        client.session = 0;
    if (seen.state != trace::SeenState::connected) return;
    client.session = seen.session;
    client.server = servers_.try_emplace(seen.session, no_node).first->second;
    if (owners_.emplace(seen.session, node).second) ++client.session_count;
}

void EnsembleHistory::see_role(NodeId node, const kinds::RoleClaimed& claim) {
    SessionClient& client = clients_[node];
    client.role.clear();
    if (claim.state != trace::ClaimState::won) return;
    client.role = claim.path;
    client.token = claim.token;
    ++client.turn_count;
}

void EnsembleHistory::see_token(NodeId node, const kinds::TokenChecked& check) {
    SessionClient& client = clients_[node];
    ++(check.is_accepted ? client.accepted_count : client.fenced_count);
    if (!check.is_accepted) return;
    if (check.token < check.newest_token) ++client.stale_count;
    client.newest_token = std::max(client.newest_token, check.token);
}

void EnsembleHistory::see_end(NodeId node) {
    if (node == reporter_) reporter_ = no_node;  // it applies its log again
    SessionClient& client = clients_[node];
    client.session = 0;
    client.server = no_node;
    client.copy = -1;
    client.role.clear();
}

SessionClient EnsembleHistory::client(NodeId node) const {
    const auto found = clients_.find(node);
    return found == clients_.end() ? SessionClient() : found->second;
}

NodeId EnsembleHistory::client_of(std::int64_t session) const {
    const auto found = owners_.find(session);
    return found == owners_.end() ? no_node : found->second;
}

NodeId EnsembleHistory::holder(const std::string& path) const {
    NodeId found = no_node;
    std::int64_t newest = -1;
    for (const auto& [node, client] : clients_) {
        if (client.role != path || client.token <= newest) continue;
        found = node;
        newest = client.token;
    }
    return found;
}

EnsembleHistory::Znode EnsembleHistory::znode(const std::string& path) const {
    const auto found = znodes_.find(path);
    return found == znodes_.end() ? Znode() : found->second;
}

std::int64_t EnsembleHistory::holder_count(const std::string& path) const {
    return std::ranges::count_if(clients_,
                                 [&](const auto& entry) { return entry.second.role == path; });
}

std::int64_t EnsembleHistory::child_count(const std::string& path) const {
    const std::string prefix = path == "/" ? path : path + "/";
    std::int64_t count = 0;
    for (auto at = znodes_.lower_bound(prefix); at != znodes_.end(); ++at) {
        if (!at->first.starts_with(prefix)) break;
        if (at->first.find('/', prefix.size()) == std::string::npos) ++count;
    }
    return count;
}

std::int64_t EnsembleHistory::wake_up_count(const std::string& path) const {
    std::int64_t sum = 0;
    for (const auto& [one, count] : events_) {
        if (path == "/" || (one + "/").starts_with(path + "/")) sum += count;
    }
    return sum;
}

}  // namespace glasslog::sim
