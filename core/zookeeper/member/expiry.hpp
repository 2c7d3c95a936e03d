#pragma once

// Expiry: when each session ends unless its client sends something. Only the leader's counts. As in
// ZooKeeper, the end is rounded up to the next tick: with a tick of 2 s, 4 s last 4 to 6 s.

#include "core/base/time.hpp"
#include "core/zookeeper/wire/types.hpp"

#include <map>

namespace glasslog::zookeeper {

class Expiry {
public:
    explicit Expiry(Duration tick) : tick_(tick) {}

    // Begins the session's whole timeout, and returns its end.
    Instant restart(SessionId session, Instant now, Duration timeout);

    void remove(SessionId session) { deadlines_.erase(session); }

    // Moves all deadlines, by whole ticks.
    void postpone(Duration time);

    // Removes and returns the sessions whose time is over.
    std::vector<SessionId> take_expired(Instant now);

    const std::map<SessionId, Instant>& deadlines() const { return deadlines_; }

private:
    Duration tick_;
    std::map<SessionId, Instant> deadlines_;
};

}  // namespace glasslog::zookeeper
