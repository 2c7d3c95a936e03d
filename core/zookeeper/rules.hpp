#pragma once

// Known mistakes of coordination services, which a simulation can plant. The first enumerator is
// always correct. docs/reference/mistakes.md lists the property that each mistake breaks.

#include <cstdint>

namespace glasslog::zookeeper {

// When a watch event is sent.
enum class EventRule : std::uint8_t {
    before_replies,
    after_next_reply,  // zk-event-after-reply
};

// When a read sets its watch.
enum class WatchRule : std::uint8_t {
    with_the_read,
    after_next_write,  // zk-watch-after-read
};

// A client has seen a newer zxid than this server has applied.
enum class LastZxidRule : std::uint8_t {
    closes_connection,
    ignored,  // zk-last-zxid-ignored
};

// Who decides whether a session can be resumed.
enum class ResumeRule : std::uint8_t {
    the_log,
    own_state,  // zk-resume-from-own-state
};

// What a server knows about the owners of ephemeral znodes after loading a snapshot.
enum class SnapshotRule : std::uint8_t {
    restores_owners,
    drops_owners,  // zk-ephemeral-survives-restart (ZOOKEEPER-1367)
};

enum class RollbackRule : std::uint8_t {
    complete,
    keeps_counter,  // zk-multi-keeps-counter (ZOOKEEPER-1624)
};

// A write arrives on a connection whose session was resumed elsewhere.
enum class MovedRule : std::uint8_t {
    closes_connection,
    keeps_connection,  // zk-moved-session-stuck (ZOOKEEPER-710)
};

// A createTTL request without a TTL mode.
enum class InvalidWriteRule : std::uint8_t {
    rejected,
    stops_replica,  // zk-unappliable-write
};

// Who ends a session that sends nothing.
enum class ExpiryRule : std::uint8_t {
    the_leader,
    each_server,  // zk-local-expiry
};

// When the timeouts of the sessions begin for a new leader.
enum class NewLeaderRule : std::uint8_t {
    restarts_timeouts,
    keeps_timeouts,  // zk-timeouts-not-renewed
};

struct Rules {
    EventRule event = EventRule::before_replies;
    WatchRule watch = WatchRule::with_the_read;
    LastZxidRule last_zxid = LastZxidRule::closes_connection;
    ResumeRule resume = ResumeRule::the_log;
    SnapshotRule snapshot = SnapshotRule::restores_owners;
    RollbackRule rollback = RollbackRule::complete;
    MovedRule moved = MovedRule::closes_connection;
    InvalidWriteRule invalid_write = InvalidWriteRule::rejected;
    ExpiryRule expiry = ExpiryRule::the_leader;
    NewLeaderRule new_leader = NewLeaderRule::restarts_timeouts;
};

}  // namespace glasslog::zookeeper
