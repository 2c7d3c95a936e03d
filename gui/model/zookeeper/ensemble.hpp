#pragma once

// What the pane, the map and the inspector derive from the picture of ZooKeeper.

#include "core/timeline/snapshot/snapshot.hpp"
#include "core/timeline/snapshot/zookeeper_picture.hpp"
#include "gui/model/text/language.hpp"

namespace glasslog::gui {

bool is_zookeeper_server(const trace::Snapshot& snapshot, NodeId id);

// True if a server or a client of ZooKeeper is part of the run.
bool has_zookeeper(const trace::Snapshot& all);

// "leader z2 · 3 of 3 servers running"; empty if the trace has no server.
std::string ensemble_text(const trace::Snapshot& now, Translator tr);

// Only the leader expires sessions, and a new one gives each its whole timeout again.
bool lacks_leader(const trace::Snapshot& now);

// Returns a name such as "z2" for the id of a server in session_changed.
std::string server_name(const trace::Snapshot& snapshot, std::int32_t server);

// The name of its client, or else the server and the last digits of its id: "0x1…002a".
std::string session_name(const trace::Snapshot& snapshot, std::int64_t session);

// Returns "alive", "✕ expired" or "ended".
std::string session_state_text(const trace::SessionPicture& session, Translator tr);

// Empty if it is unknown, or if the session has ended.
std::optional<Duration> time_left(const trace::SessionPicture& session, Instant time);

// Returns a text such as "4.2 s".
std::string seconds_text(Duration duration, Translator tr);

// The sessions that have a watch on this path, each once.
std::vector<std::int64_t> watchers_of(const trace::Snapshot& now, const std::string& path);

// The oldest watch event that is on its way to the client of the session, or null. A client without
// a trace has none, because it does not report what it receives.
const trace::NotificationPicture* notification_in_flight(const trace::Snapshot& now,
                                                         std::int64_t session);

// "highest token: 1"; empty if the node has received no command with a token.
std::string highest_token_text(const trace::Snapshot& now, NodeId node, Translator tr);

// A client is stale if it acts as the holder, although its session has ended.
enum class Standing : std::uint8_t { waiting, holding, stale };

// What a client believes about being the controller or holding a lock.
struct ClaimedRole {
    Standing standing = Standing::waiting;
    std::string text;   // "controller, epoch 2"
    std::string label;  // shorter, for the map; empty while it waits
    trace::EventId event;
    std::string narrow_label = {};  // without the token
};

// Returns nothing if the node has not tried to get a role. Among several, it prefers one that the
// node holds.
std::optional<ClaimedRole> role_of(const trace::Snapshot& now, NodeId node, Translator tr);

}  // namespace glasslog::gui
