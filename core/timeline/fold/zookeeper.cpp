// ZooKeeper. Every server reports each transaction, and after a restart it reports old ones again;
// only the first report changes the picture.

#include "core/trace/kinds/zookeeper.hpp"

#include "core/timeline/fold/rule.hpp"
#include "core/timeline/snapshot/zookeeper_picture.hpp"

#include <algorithm>
#include <array>
#include <ranges>

namespace glasslog::trace {
namespace {

constexpr std::size_t znode_data_bytes_max = 256;
constexpr std::int64_t session_time_ms_max = INT32_MAX;

template <typename T>
void append_to_history(CopyOnWrite<std::deque<T>>& history, T entry) {
    std::deque<T>& entries = history.edit();
    entries.push_back(std::move(entry));
    if (entries.size() > zookeeper_history_max) entries.pop_front();
}

// A command that is retried has one entry, so that it does not displace all others.
void add_to_history(const Step& step) {
    auto& history = step.snapshot.zookeeper.edit().history;
    std::erase_if(history.edit(), [&](const Event& old) {
        return old.node == step.event.node && old.kind == step.event.kind &&
               old.payload == step.event.payload;
    });
    append_to_history(history, step.event);
}

// --- znodes -------------------------------------------------------------------------------------

using Names = std::span<const std::string_view>;

// Adds what a change of `child` has added to its counts, or subtracts what it has removed.
template <typename Change>
void change_child(ZnodePicture& parent, ZnodePicture& child, const Change& change) {
    parent.descendant_count -= child.descendant_count;
    parent.ephemeral_count -= child.ephemeral_count;
    change();
    parent.descendant_count += child.descendant_count;
    parent.ephemeral_count += child.ephemeral_count;
}

// Creates the znode and its parents, if they do not exist.
void put_znode(const Step& step, const kinds::ZnodeChanged& k, ZnodePicture& znode, Names names) {
    if (names.empty()) {
        znode.ephemeral_count -= znode.owner == 0 ? 0U : 1U;
        znode.ephemeral_count += k.owner == 0 ? 0U : 1U;
        znode.data = k.data.substr(0, znode_data_bytes_max);
        znode.version = k.version;
        znode.owner = k.owner;
        znode.event = step.event.id;
        if (k.change != ZnodeChange::found) znode.changed = step.event.time;
        return;
    }
    const auto [entry, is_new] = znode.children.try_emplace(std::string(names.front()));
    if (is_new) ++znode.descendant_count;
    std::size_t& widest = step.snapshot.zookeeper.edit().child_count_max;
    widest = std::max(widest, znode.children.size());
    ZnodePicture& child = entry->second.edit();
    change_child(znode, child, [&] { put_znode(step, k, child, names.subspan(1)); });
}

// The znode must exist.
void erase_znode(ZnodePicture& parent, Names names) {
    const auto entry = parent.children.find(names.front());
    if (names.size() > 1) {
        ZnodePicture& child = entry->second.edit();
        return change_child(parent, child, [&] { erase_znode(child, names.subspan(1)); });
    }
    parent.descendant_count -= entry->second->descendant_count + 1;
    parent.ephemeral_count -= entry->second->ephemeral_count;
    parent.children.erase(entry);
}

// Changes are counted for each server, because the reports of a multi can interleave.
bool is_first_report(const Step& step, std::int64_t zxid) {
    ZookeeperPicture& picture = step.snapshot.zookeeper.edit();
    ChangePosition& at = picture.applied[step.event.node];
    at = {zxid, at.zxid == zxid ? at.count + 1 : 1};
    if (at <= picture.newest) return false;
    picture.newest = at;
    return true;
}

// Keeps only the last of several changes in a row, because a controller writes one for each
// partition.
void add_change_to_history(const Step& step) {
    std::deque<Event>& history = step.snapshot.zookeeper.edit().history.edit();
    const auto last = history.empty() ? std::nullopt : decode<kinds::ZnodeChanged>(history.back());
    if (last && last->change == ZnodeChange::changed) history.pop_back();
    add_to_history(step);
}

void znode_changed(const Step& step, const kinds::ZnodeChanged& k) {
    if (!is_first_report(step, k.zxid)) return;
    ZookeeperPicture& picture = step.snapshot.zookeeper.edit();
    const std::vector<std::string_view> names = split_path(k.path);
    if (names.empty() || names.size() > pictured_depth_max) return;
    const ZnodePicture* const before = picture.root->find(k.path);
    if (k.change != ZnodeChange::deleted) {
        if (before == nullptr && picture.root->descendant_count >= pictured_znodes_max) return;
        std::erase_if(picture.deleted.edit(), [&](const auto& old) { return old.path == k.path; });
        if (k.change == ZnodeChange::changed && k.owner == 0) add_change_to_history(step);
        return put_znode(step, k, picture.root.edit(), names);
    }
    if (before == nullptr) return;
    const std::int64_t owner = before->owner;
    erase_znode(picture.root.edit(), names);
    append_to_history(picture.deleted, {k.path, owner, step.event.time, step.event.id});
    if (owner != 0) add_to_history(step);
}

// Other errors are routine: every broker tries to create the same parents.
void znode_write_rejected(const Step& step, const kinds::ZnodeWriteRejected& k) {
    if (k.error == "BadVersion") add_to_history(step);
}

// --- sessions -----------------------------------------------------------------------------------

// Null if the session is new and there is no room.
SessionPicture* edit_session(ZookeeperPicture& picture, std::int64_t id) {
    const bool is_full = picture.sessions->size() >= pictured_sessions_max;
    return is_full && picture.session(id) == nullptr ? nullptr : &picture.sessions.edit()[id];
}

void note_end_of_session(ZookeeperPicture& picture, std::int64_t id) {
    std::deque<std::int64_t>& ended = picture.ended_sessions.edit();
    ended.push_back(id);
    if (ended.size() <= ended_sessions_max) return;
    picture.sessions.edit().erase(ended.front());
    ended.pop_front();
}

void session_changed(const Step& step, const kinds::SessionChanged& k) {
    ZookeeperPicture& picture = step.snapshot.zookeeper.edit();
    ChangePosition& at = picture.applied[step.event.node];
    at = std::max(at, {k.zxid, 0});
    if (k.zxid < picture.newest.zxid) return;
    picture.newest = std::max(picture.newest, {k.zxid, 0});
    SessionPicture* const session = edit_session(picture, k.session);
    if (session == nullptr || (session->has_ended() && k.change != SessionChange::found)) return;
    if (session->zxid == k.zxid && session->change == k.change && session->server == k.server)
        return;
    session->change = k.change;
    session->zxid = k.zxid;
    if (k.server >= 0) session->server = k.server;
    session->since = step.event.time;
    session->event = step.event.id;
    if (k.timeout_ms > 0) session->timeout = Duration::milliseconds(k.timeout_ms);
    if (k.change == SessionChange::opened && !session->expires)
        session->expires = step.event.time + session->timeout;
    if (k.change == SessionChange::expired) add_to_history(step);
    if (session->has_ended()) note_end_of_session(picture, k.session);
}

// A leader that is cut off renews sessions that its successor has already ended.
void session_renewed(const Step& step, const kinds::SessionRenewed& k) {
    const SessionPicture* const known = step.snapshot.zookeeper->session(k.session);
    if (known != nullptr && known->has_ended()) return;
    SessionPicture* const session = edit_session(step.snapshot.zookeeper.edit(), k.session);
    const std::int64_t left_ms = std::clamp<std::int64_t>(k.left_ms, 0, session_time_ms_max);
    if (session != nullptr) session->expires = step.event.time + Duration::milliseconds(left_ms);
}

void lose_notifications(ZookeeperPicture& picture, std::int64_t session) {
    for (NotificationPicture& notification : picture.notifications.edit()) {
        const auto found = notification.receivers.find(session);
        if (found != notification.receivers.end() && found->second == Delivery::sent)
            found->second = Delivery::lost;
    }
}

void session_seen(const Step& step, const kinds::SessionSeen& k) {
    if (k.session == 0) return;  // before the first connection
    ZookeeperPicture& picture = step.snapshot.zookeeper.edit();
    if (k.state != SeenState::connected && picture.session(k.session) == nullptr) return;
    SessionPicture* const session = edit_session(picture, k.session);
    if (session == nullptr) return;
    session->client = step.event.node;
    session->seen = k.state;
    if (k.state != SeenState::connected) return lose_notifications(picture, k.session);
    picture.session_of.edit()[step.event.node] = k.session;
}

// --- watches ------------------------------------------------------------------------------------

void watch_changed(const Step& step, const kinds::WatchChanged& k) {
    auto& watches = step.snapshot.zookeeper.edit().watches.edit();
    const WatchKey key{k.path, k.session, k.type, step.event.node};
    if (!k.is_set) watches.erase(key);
    if (k.is_set && watches.size() < pictured_watches_max) watches[key] = step.event.id;
}

void watch_fired(const Step& step, const kinds::WatchFired& k) {
    // A server can still have a connection that its client has given up.
    const SessionPicture* const session = step.snapshot.zookeeper->session(k.session);
    const bool is_away = session != nullptr && session->seen == SeenState::connecting;
    const Delivery fired = is_away ? Delivery::lost : Delivery::sent;
    auto& notifications = step.snapshot.zookeeper.edit().notifications;
    for (NotificationPicture& one : notifications.edit() | std::views::reverse) {
        if (one.zxid != k.zxid || one.path != k.path || one.type != k.event) continue;
        if (one.receivers.size() < pictured_receivers_max || one.receivers.contains(k.session))
            one.receivers[k.session] = k.is_received ? Delivery::received : fired;
        return;
    }
    if (k.is_received) return;
    append_to_history(
        notifications,
        {k.zxid, k.path, k.event, step.event.time, step.event.id, {{k.session, fired}}});
}

// --- roles --------------------------------------------------------------------------------------

void role_claimed(const Step& step, const kinds::RoleClaimed& k) {
    ZookeeperPicture& picture = step.snapshot.zookeeper.edit();
    const std::pair key(step.event.node, k.path);
    if (picture.claims->size() >= pictured_claims_max && !picture.claims->contains(key)) return;
    const auto found = picture.session_of->find(step.event.node);
    const std::int64_t session = found == picture.session_of->end() ? 0 : found->second;
    picture.claims.edit()[key] = {k.state, k.token, session, step.event.id};
    if (k.state != ClaimState::trying && k.state != ClaimState::found) add_to_history(step);
}

// Null if the node is new and there is no room.
SeenPicture* edit_seen(const Step& step) {
    auto& seen = step.snapshot.zookeeper.edit().seen.edit();
    const bool is_full = seen.size() >= pictured_seen_max;
    return is_full && !seen.contains(step.event.node) ? nullptr : &seen[step.event.node];
}

void znode_read(const Step& step, const kinds::ZnodeRead& k) {
    SeenPicture* const seen = edit_seen(step);
    if (seen == nullptr) return;
    if (seen->values.size() == pictured_values_max) seen->values.erase(seen->values.begin());
    seen->values.push_back(k.value.substr(0, znode_data_bytes_max));
}

void token_checked(const Step& step, const kinds::TokenChecked& k) {
    if (SeenPicture* const seen = edit_seen(step)) seen->token = std::max(k.token, k.newest_token);
    if (!k.is_accepted || k.token < k.newest_token) add_to_history(step);
}

}  // namespace

void note_for_zookeeper(const Step& step) {
    const bool is_client = step.snapshot.zookeeper->session_of->contains(step.event.node);
    if (is_client || step.node().role == NodeRole::zookeeper) add_to_history(step);
}

void end_zookeeper_process(const Step& step) {
    const NodeId node = step.event.node;
    if (step.snapshot.zookeeper->sessions->empty() && step.snapshot.zookeeper->applied.empty())
        return;
    ZookeeperPicture& picture = step.snapshot.zookeeper.edit();
    picture.applied.erase(node);
    picture.seen.edit().erase(node);
    std::erase_if(picture.watches.edit(),
                  [&](const auto& one) { return one.first.server == node; });
    std::erase_if(picture.claims.edit(), [&](const auto& one) { return one.first.first == node; });
    for (auto& [id, session] : picture.sessions.edit()) {
        if (session.client != node) continue;
        session.seen = {};
        lose_notifications(picture, id);
    }
}

std::span<const Rule> zookeeper_rules() {
    static constexpr std::array rules{rule<znode_changed>,
                                      rule<znode_write_rejected>,
                                      rule<session_changed>,
                                      rule<session_renewed>,
                                      rule<session_seen>,
                                      rule<watch_changed>,
                                      rule<watch_fired>,
                                      rule<role_claimed>,
                                      rule<znode_read>,
                                      rule<token_checked>};
    return rules;
}

}  // namespace glasslog::trace
