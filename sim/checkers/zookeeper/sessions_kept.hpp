#pragma once

// SessionsKept, the property "sessions-kept": no session expires while its client is healthy and
// can reach the ensemble. Servers may crash and stop at any time: their clients notice it at once,
// and nobody expires without a leader. Any other fault of the client or of the ensemble excuses an
// expiry that is decided within two session timeouts after its end. The next leader can commit it
// much later.

#include "sim/history/ensemble_history.hpp"
#include "sim/language/scenario.hpp"
#include "sim/world/world.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>

namespace glasslog::sim {

class SessionsKept {
public:
    // Looks at the faults ten times a second from now on.
    SessionsKept(const Scenario& scenario, World& world, const EnsembleHistory& history);

    // True if the client still uses this session, and may use every server.
    bool is_protected(std::int64_t session) const;

    void see_append(NodeId node, const trace::kinds::BatchAppended& batch);
    std::optional<std::string> see(const trace::kinds::SessionChanged& change);

private:
    // The last batch that the leader of an epoch has appended.
    struct LastAppend {
        Offset offset = no_offset;
        Instant at;
    };

    void look();
    bool disturbs(const FaultReport& report, NodeId client) const;

    bool is_restricted(NodeId client) const;

    const Scenario& scenario_;
    World& world_;
    const EnsembleHistory& history_;
    std::set<NodeId> servers_;
    std::map<FaultId, Instant> last_active_;     // for faults that have to be healed
    std::map<std::int64_t, Duration> timeouts_;  // by session
    std::map<LeaderEpoch, LastAppend> last_appends_;
};

}  // namespace glasslog::sim
