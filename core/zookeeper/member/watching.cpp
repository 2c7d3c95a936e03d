// Setting, removing and firing watches.

#include "core/zookeeper/member/member.hpp"
#include "core/zookeeper/tree/acl.hpp"
#include "core/zookeeper/wire/watch_rules.hpp"

#include <algorithm>
#include <map>

namespace glasslog::zookeeper {
namespace {

// The event that a watch has missed since `seen`, while its client had no connection.
std::optional<EventType> missed_event(WatchType type, const Znode* znode, Zxid seen) {
    if (!fires_once(type)) return std::nullopt;
    if (type == WatchType::exists) return znode ? std::optional(EventType::created) : std::nullopt;
    if (znode == nullptr) return EventType::deleted;
    if (type == WatchType::data && znode->mzxid > seen) return EventType::data_changed;
    if (type == WatchType::children && znode->pzxid > seen) return EventType::children_changed;
    return std::nullopt;
}

}  // namespace

void Member::set_watch(const Client& client, WatchEntry watch) {
    if (state_.watches.add(watch)) trace_watch(watch, client.connection.session, true);
}

void Member::remove_watch(const WatchEntry& watch, SessionId session) {
    if (state_.watches.remove(watch)) trace_watch(watch, session, false);
}

void Member::trace_watch(const WatchEntry& watch, SessionId session, bool is_set) {
    if (!is_traced_) return;
    effects_.events.emplace_back(
        trace::kinds::WatchChanged{session.value(), watch.path, name(watch.type), is_set});
}

// Also handles checkWatches, which only looks for the watches.
Error Member::remove_watches(const Client& client, const Request& request) {
    const std::span<const WatchType> types = watch_types_of(request.mode);
    Error result = types.empty() ? Error::marshalling_error : Error::no_watcher;
    for (const WatchType type : types) {
        const WatchEntry watch{request.path, client.id, type};
        if (state_.watches.all().contains(watch)) result = Error::ok;
        if (request.op == OpCode::remove_watches) remove_watch(watch, client.connection.session);
    }
    return result;
}

// Watches end with their connection. Suppose that a znode changes while its watcher reconnects: a
// watch that was simply set again would never report this. So the client names the last zxid that
// it has seen, and a watch whose znode is newer fires at once. A setData stamps its znode with its
// zxid, and a creation or deletion the parent, so the comparison finds them. The property
// `watch-before-value` checks it. As in ZooKeeper, a znode that was created and deleted in between
// goes unnoticed, and persistent watches report nothing. The client chooses paths and zxid, so
// a znode that it may not read reports nothing either; clients log in before they restore watches.
// That a znode is missing is no secret, because every read shows it. The test
// `RestoredWatchesRevealNoChangeOfAZnodeThatTheClientMayNotRead` checks it.
void Member::restore_watches(const Client& client, const Request& request) {
    for (std::size_t index = 0; index < request.watches.size(); ++index) {
        const auto type = static_cast<WatchType>(index);
        for (const std::string& path : request.watches[index]) {
            const Znode* const znode = tree_.state().znodes.find(path);
            const auto missed = missed_event(type, znode, request.zxid);
            const bool is_visible =
                znode == nullptr || options_.policy.skips_acl ||
                permits(znode->acl, Permission::read, client.connection.identities);
            if (missed && is_visible) {
                const WatchEvent event{*missed, path, Zxid(-1)};
                notify(client, event, encode(notification(event)));
            } else {
                set_watch(client, {path, client.id, type});
            }
        }
    }
}

// Suppose that a multi creates a secret /a, deletes it, and creates a public /a. The tree then has
// only the public ACL, which would reveal the first two changes to any watcher. So a change that is
// followed by a deletion of its znode is judged by the ACL that this deletion has recorded. The
// test `ChecksTheAclThatAZnodeHadAtThatPartOfAMulti` checks it.
void Member::fire_watches(const std::vector<Change>& changes) {
    std::multimap<std::string_view, const std::vector<Acl>*> deletions;  // in order for each path
    for (const Change& change : changes) {
        if (change.type == EventType::deleted) deletions.emplace(change.path, &change.acl);
    }
    for (const Change& change : changes) {
        const auto next = deletions.lower_bound(change.path);
        const bool is_deleted = next != deletions.end() && next->first == change.path;
        fire_watches(change, is_deleted ? next->second : nullptr);
        if (change.type == EventType::deleted) deletions.erase(next);
    }
}

// A connection gets one event, however many of its watches fire.
void Member::fire_watches(const Change& change, const std::vector<Acl>* deleted_acl) {
    const std::vector<WatchEntry> fired = state_.watches.fired_by(change.type, change.path);
    if (fired.empty()) return;
    const WatchEvent event{change.type, change.path, tree_.state().zxid};
    const Bytes frame = encode(notification(event));
    const auto& acl = deleted_acl ? *deleted_acl : tree_.state().znodes.find(change.path)->acl;
    std::optional<ConnectionId> notified;
    for (const WatchEntry& watch : fired) {
        const Client client = *find(watch.connection);
        const std::vector<Identity>& identities = client.connection.identities;
        // Anyone can set a recursive watch on the root. Without this test, its events would reveal
        // the name and every change of znodes that the client may not read (CVE-2024-23944). The
        // test `ReportsNoChangeOfAZnodeThatTheClientMayNotRead` checks it. The watch stays, or
        // checkWatches would reveal the change.
        if (!options_.policy.skips_acl && !permits(acl, Permission::read, identities)) continue;
        if (fires_once(watch.type)) remove_watch(watch, client.connection.session);
        if (std::exchange(notified, client.id) != client.id) notify(client, event, frame);
    }
}

void Member::notify(const Client& client, const WatchEvent& event, Bytes frame) {
    if (is_traced_) {
        effects_.events.emplace_back(trace::kinds::WatchFired{event.zxid.value(),
                                                              client.connection.session.value(),
                                                              event.path,
                                                              name(event.type)});
    }
    // This planted mistake lets a reply overtake the event; apply_command() shows the harm.
    if (options_.rules.event == EventRule::after_next_reply)
        return client.connection.late_events.push_back(event);
    send(client, {notification_xid, OpCode::notification}, std::move(frame));
}

// The whole connection is closed, because a client whose watch was silently dropped would wait
// forever for its event. The test `ClosesTheConnectionWithTheMostWatchesAtTheLimit` checks it.
void Member::limit_watches() {
    while (state_.watches.bytes() > options_.watch_bytes_max) {
        const auto largest = std::ranges::max_element(state_.connections, {}, [&](const auto& one) {
            return state_.watches.bytes_of(one.first);
        });
        close(largest->first, "the server has too many watches, and this client has the most");
    }
}

}  // namespace glasslog::zookeeper
