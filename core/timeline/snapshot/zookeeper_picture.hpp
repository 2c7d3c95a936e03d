#pragma once

// ZooKeeper in a snapshot: the tree as the most advanced server has applied it, sessions, watches,
// and what the clients believe.

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/timeline/snapshot/copy_on_write.hpp"
#include "core/trace/event.hpp"
#include "core/trace/kinds/zookeeper.hpp"

#include <compare>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::trace {

// What is beyond one of these limits is left out.
inline constexpr std::size_t pictured_znodes_max = 100'000;
inline constexpr std::size_t pictured_depth_max = 32;
inline constexpr std::size_t pictured_sessions_max = 4'096;
inline constexpr std::size_t pictured_watches_max = 20'000;
inline constexpr std::size_t pictured_claims_max = 1'024;
inline constexpr std::size_t pictured_seen_max = 1'024;
inline constexpr std::size_t pictured_receivers_max = 256;  // for each watch event

// Beyond these limits, the oldest entry is removed.
inline constexpr std::size_t ended_sessions_max = 256;
inline constexpr std::size_t zookeeper_history_max = 32;
inline constexpr std::size_t pictured_values_max = 5;  // for each client

// A znode with its subtree. A change copies only the znodes on its path. A parent that the trace
// has not reported has no event.
struct ZnodePicture {
    std::string data;  // its first 256 bytes
    std::int32_t version = 0;
    std::int64_t owner = 0;  // the session of an ephemeral znode
    EventId event;
    std::optional<Instant> changed;  // empty: before the trace
    std::size_t descendant_count = 0;
    std::size_t ephemeral_count = 0;  // in the subtree, with this znode
    std::map<std::string, CopyOnWrite<ZnodePicture>, std::less<>> children;

    // Returns the znode at a path below this one, such as "/brokers/ids", or null if it does not
    // exist.
    const ZnodePicture* find(std::string_view path) const;

    friend bool operator==(const ZnodePicture&, const ZnodePicture&) = default;
};

// The names in a path, without empty ones.
std::vector<std::string_view> split_path(std::string_view path);

// A znode that was deleted and not created again.
struct DeletedZnodePicture {
    std::string path;
    std::int64_t owner = 0;
    Instant time;
    EventId event;

    friend bool operator==(const DeletedZnodePicture&, const DeletedZnodePicture&) = default;
};

// A session, as the ensemble and as its client see it.
struct SessionPicture {
    NodeId client = no_node;  // unknown if the client has no trace
    std::int32_t server = -1;
    Duration timeout;            // zero if unknown
    Word<SessionChange> change;  // the last one of session_changed
    std::int64_t zxid = 0;
    Instant since;
    EventId event;
    std::optional<Instant> expires;  // unless the client sends something
    Word<SeenState> seen;            // the last state of session_seen

    bool has_ended() const {
        return change.is_one_of(SessionChange::closed, SessionChange::expired, SessionChange::gone);
    }

    friend bool operator==(const SessionPicture&, const SessionPicture&) = default;
};

// After a reconnection, two servers can have the same watch for a moment.
struct WatchKey {
    std::string path;
    std::int64_t session = 0;
    std::string type;
    NodeId server = no_node;

    friend auto operator<=>(const WatchKey&, const WatchKey&) = default;
};

// A watch event is lost if the connection or the process of its client has ended first.
enum class Delivery : std::uint8_t { sent, received, lost };

// The watch events that one change of a znode has fired.
struct NotificationPicture {
    std::int64_t zxid = 0;
    std::string path;
    std::string type;  // "NodeDeleted"
    Instant time;
    EventId event;
    std::map<std::int64_t, Delivery> receivers;  // by session

    friend bool operator==(const NotificationPicture&, const NotificationPicture&) = default;
};

// The last role_claimed of a node for one path. session: the one that the node had then.
struct ClaimPicture {
    Word<ClaimState> state;
    std::int64_t token = 0;
    std::int64_t session = 0;
    EventId event;

    friend bool operator==(const ClaimPicture&, const ClaimPicture&) = default;
};

// What the process of a client has seen.
struct SeenPicture {
    std::vector<std::string> values;    // its znode's values, the oldest first
    std::optional<std::int64_t> token;  // the highest in the commands that it has received

    friend bool operator==(const SeenPicture&, const SeenPicture&) = default;
};

// A place in the order of all changes of znodes: a transaction, and the number of a change in it.
struct ChangePosition {
    std::int64_t zxid = 0;
    std::int64_t count = 0;

    friend auto operator<=>(const ChangePosition&, const ChangePosition&) = default;
};

// The parts are shared separately, because the frequent events change only one of them.
struct ZookeeperPicture {
    ChangePosition newest;
    std::map<NodeId, ChangePosition> applied;  // by each server, since its start
    CopyOnWrite<ZnodePicture> root;
    std::size_t child_count_max = 0;  // the most children that any znode has had
    CopyOnWrite<std::deque<DeletedZnodePicture>> deleted;
    CopyOnWrite<std::map<std::int64_t, SessionPicture>> sessions;
    CopyOnWrite<std::deque<std::int64_t>> ended_sessions;
    CopyOnWrite<std::map<NodeId, std::int64_t>> session_of;  // the newest one of each client
    CopyOnWrite<std::map<WatchKey, EventId>> watches;
    CopyOnWrite<std::deque<NotificationPicture>> notifications;
    CopyOnWrite<std::map<std::pair<NodeId, std::string>, ClaimPicture>> claims;
    CopyOnWrite<std::map<NodeId, SeenPicture>> seen;

    // The events that explain an election: crashes and pauses, leaders of the ensemble, expired
    // sessions, deleted ephemeral znodes, winners and losers, changes of data, fenced writes, and
    // commands with an old token.
    CopyOnWrite<std::deque<Event>> history;

    // Null if it is unknown.
    const SessionPicture* session(std::int64_t id) const;

    friend bool operator==(const ZookeeperPicture&, const ZookeeperPicture&) = default;
};

}  // namespace glasslog::trace
