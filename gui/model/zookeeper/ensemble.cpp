#include "gui/model/zookeeper/ensemble.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

ClaimedRole controller_role(const trace::ClaimPicture& claim, Standing standing, Translator tr) {
    ClaimedRole role{standing, tr("not the controller"), {}, claim.event};
    if (claim.state == trace::ClaimState::trying) role.text = tr("tries to create /controller");
    if (claim.state == trace::ClaimState::lost) role.text = tr("lost the race for /controller");
    if (standing == Standing::holding) {
        role.text = role.label = tr("controller, epoch %1", claim.token);
        role.narrow_label = tr("controller");
    } else if (standing == Standing::stale) {
        role.text = tr("still acts as controller, epoch %1", claim.token);
        role.label = tr("old controller, epoch %1", claim.token);
        role.narrow_label = tr("old controller");
    }
    return role;
}

ClaimedRole lock_role(const trace::ClaimPicture& claim, Standing standing, Translator tr) {
    ClaimedRole role{standing, tr("waits for the lock"), {}, claim.event};
    if (claim.state == trace::ClaimState::resigned) role.text = tr("no longer holds the lock");
    if (standing == Standing::holding) {
        role.text = tr("★ holds the lock, token %1", claim.token);
        role.label = tr("lock, token %1", claim.token);
        role.narrow_label = tr("lock");
    } else if (standing == Standing::stale) {
        role.text = tr("still uses the lock, token %1", claim.token);
        role.label = tr("old lock, token %1", claim.token);
        role.narrow_label = tr("old lock");
    }
    return role;
}

struct Servers {
    const trace::NodePicture* leader = nullptr;
    int count = 0;
    int running_count = 0;
    bool is_leader_unknown = false;  // a live server reports that it follows, but not whom
};

Servers servers_in(const trace::Snapshot& now) {
    Servers all;
    for (const auto& [id, node] : *now.nodes) {
        if (node->role != trace::NodeRole::zookeeper) continue;
        ++all.count;
        if (node->state != trace::NodeState::up) continue;
        ++all.running_count;
        const trace::QuorumPicture& quorum = node->quorum;
        if (quorum.role == trace::QuorumRole::follower && quorum.leader == no_node)
            all.is_leader_unknown = true;
        const bool is_newest = all.leader == nullptr || all.leader->quorum.epoch < quorum.epoch;
        if (quorum.role == trace::QuorumRole::leader && is_newest) all.leader = &*node;
    }
    return all;
}

}  // namespace

bool is_zookeeper_server(const trace::Snapshot& snapshot, NodeId id) {
    const auto found = snapshot.nodes->find(id);
    return found != snapshot.nodes->end() && found->second->role == trace::NodeRole::zookeeper;
}

bool has_zookeeper(const trace::Snapshot& all) {
    const auto is_server = [](const auto& entry) {
        return entry.second->role == trace::NodeRole::zookeeper;
    };
    return !all.zookeeper->sessions->empty() || std::ranges::any_of(*all.nodes, is_server);
}

std::string ensemble_text(const trace::Snapshot& now, Translator tr) {
    const Servers all = servers_in(now);
    if (all.count == 0) return {};
    const std::string servers = tr("servers running: %1 of %2", all.running_count, all.count);
    if (all.leader != nullptr) return tr("leader %1", all.leader->name) + " · " + servers;
    return all.is_leader_unknown ? servers : tr("no leader") + " · " + servers;
}

bool lacks_leader(const trace::Snapshot& now) {
    const Servers all = servers_in(now);
    return all.count > 0 && all.leader == nullptr && !all.is_leader_unknown;
}

std::string server_name(const trace::Snapshot& snapshot, std::int32_t server) {
    const NodeId node(server);
    return is_zookeeper_server(snapshot, node) ? snapshot.node_name(node)
                                               : fmt::format("z{}", server);
}

std::string session_name(const trace::Snapshot& snapshot, std::int64_t session) {
    const trace::SessionPicture* const known = snapshot.zookeeper->session(session);
    if (known != nullptr && known->client != no_node) return snapshot.node_name(known->client);
    const auto bits = std::uint64_t(session);
    return fmt::format("0x{:x}…{:04x}", bits >> 56, bits & 0xFFFF);
}

std::string session_state_text(const trace::SessionPicture& session, Translator tr) {
    if (session.change == trace::SessionChange::expired) return tr("✕ expired");
    return session.has_ended() ? tr("ended") : tr("alive");
}

std::optional<Duration> time_left(const trace::SessionPicture& session, Instant time) {
    if (session.has_ended() || !session.expires) return std::nullopt;
    return std::max(Duration(), *session.expires - time);
}

std::string seconds_text(Duration duration, Translator tr) {
    const std::int64_t tenths = duration.milliseconds() / 100;
    return tr("%1.%2 s", tenths / 10, tenths % 10);
}

std::vector<std::int64_t> watchers_of(const trace::Snapshot& now, const std::string& path) {
    const auto& watches = *now.zookeeper->watches;
    std::vector<std::int64_t> sessions;
    for (auto at = watches.lower_bound({path, INT64_MIN, {}, no_node});
         at != watches.end() && at->first.path == path;
         ++at) {
        if (sessions.empty() || sessions.back() != at->first.session)
            sessions.push_back(at->first.session);
    }
    return sessions;
}

const trace::NotificationPicture* notification_in_flight(const trace::Snapshot& now,
                                                         std::int64_t session) {
    const trace::SessionPicture* const known = now.zookeeper->session(session);
    if (known == nullptr || known->seen != trace::SeenState::connected) return nullptr;
    for (const trace::NotificationPicture& one : *now.zookeeper->notifications) {
        const auto found = one.receivers.find(session);
        if (found != one.receivers.end() && found->second == trace::Delivery::sent) return &one;
    }
    return nullptr;
}

std::string highest_token_text(const trace::Snapshot& now, NodeId node, Translator tr) {
    const auto seen = now.zookeeper->seen->find(node);
    if (seen == now.zookeeper->seen->end() || !seen->second.token) return {};
    return tr("highest token: %1", *seen->second.token);
}

std::optional<ClaimedRole> role_of(const trace::Snapshot& now, NodeId node, Translator tr) {
    const auto& claims = *now.zookeeper->claims;
    std::optional<ClaimedRole> role;
    for (auto at = claims.lower_bound({node, ""}); at != claims.end() && at->first.first == node;
         ++at) {
        const trace::ClaimPicture& claim = at->second;
        const trace::SessionPicture* const session = now.zookeeper->session(claim.session);
        Standing standing = Standing::waiting;
        if (claim.state == trace::ClaimState::won || claim.state == trace::ClaimState::found) {
            const bool has_ended = session == nullptr ? claim.session != 0 : session->has_ended();
            standing = has_ended ? Standing::stale : Standing::holding;
        }
        if (role && role->standing >= standing) continue;
        role = trace::is_controller_path(at->first.second) ? controller_role(claim, standing, tr)
                                                           : lock_role(claim, standing, tr);
    }
    return role;
}

}  // namespace glasslog::gui
