#pragma once

// TreeChecks: checks the trees of the servers, the frames of the clients, and the locks against the
// properties in sim/properties/zookeeper; in ZooKeeper mode also what the controllers do.

#include "sim/checkers/checker.hpp"
#include "sim/checkers/zookeeper/mode_checks.hpp"
#include "sim/checkers/zookeeper/sessions_kept.hpp"
#include "sim/cluster/observed_transport.hpp"
#include "sim/cluster/scenario_ensemble.hpp"
#include "sim/properties/zookeeper/recipes.hpp"

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::sim {

class TreeChecks {
public:
    TreeChecks(const Scenario& scenario,
               World& world,
               const EnsembleHistory& history,
               Reporter report);

    EnsembleObservers observers();

    void see(NodeId node, const trace::AnyKind& kind);

    ModeChecks& mode() { return mode_; }

    // True if a running reader has a copy that differs from its znode.
    bool has_stale_copy() const;

    void conclude();

private:
    struct Lock {
        zk::LockExclusion exclusion;
        std::map<std::int64_t, zk::Zxid> czxids;  // by token
    };

    void see_applied(NodeId server,
                     const zookeeper::Command& command,
                     const zookeeper::Stamp& stamp,
                     const zookeeper::Tree& tree);
    void see_tree(NodeId server, const zookeeper::TreeState& tree);
    void see_granted(const std::string& znode, zk::Zxid at);
    void see_write(const trace::kinds::TokenChecked& write);
    void see_wake_up(const trace::kinds::WatchFired& event);
    const SessionLoad* load_of(NodeId client) const;
    std::vector<std::optional<Evidence>> compare_copies() const;

    const Scenario& scenario_;
    World& world_;
    const EnsembleHistory& history_;
    Reporter report_;
    zk::EnsembleChecks frames_;
    ModeChecks mode_;
    SessionsKept sessions_kept_;
    std::deque<ObservedTransport> transports_;  // one for each start of a client
    std::map<zk::Zxid, std::pair<NodeId, std::uint64_t>> digests_;  // the first tree with each zxid
    std::map<std::string, Lock> locks_;                             // by path
    std::map<std::string, std::int64_t> woken_;  // the session, by the deleted znode of a lock
};

}  // namespace glasslog::sim
