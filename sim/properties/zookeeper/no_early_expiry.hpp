#pragma once

// Z9 "no_early_expiry": a leader ends a session only if a whole timeout has passed since it became
// the leader, and since it last received a sign of life of that session. Otherwise a fail-over
// would end the sessions of clients that are running.

#include "core/base/time.hpp"
#include "sim/properties/zookeeper/tree_model.hpp"

#include <fmt/format.h>

namespace glasslog::sim::zk {

// All times are those of the current leader.
class NoEarlyExpiry {
public:
    void see_leader(Instant now) {
        leads_since_ = now;
        last_active_.clear();
    }

    void see_active(SessionId session, Instant now) { last_active_[session] = now; }

    std::optional<std::string> see_expiry(SessionId session, Instant now, Duration timeout) const {
        const auto found = last_active_.find(session);
        const bool was_active = found != last_active_.end();
        const Duration silence = now - (was_active ? found->second : leads_since_);
        if (silence >= timeout) return std::nullopt;
        return fmt::format("session {} with a timeout of {} expires {} after {}",
                           hex(session),
                           timeout,
                           silence,
                           was_active ? "its last request" : "the election of the leader");
    }

private:
    Instant leads_since_;
    std::map<SessionId, Instant> last_active_;
};

}  // namespace glasslog::sim::zk
