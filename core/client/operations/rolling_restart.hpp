#pragma once
// RollingRestart restarts one node at a time, and only while the cluster can spare one.

#include "core/client/operations/operation.hpp"

namespace glasslog::client::operations {

// Returns the host of each broker and voter. That of a voter can be empty.
std::map<NodeId, std::string> hosts_of(const Inspection& now);

class RollingRestart final : public Operation {
public:
    // Without `nodes`, it restarts all brokers and voters.
    explicit RollingRestart(std::optional<std::set<NodeId>> nodes = {}) : left_(std::move(nodes)) {}

    Action next(const Inspection& now) override;
    void confirm(const Action& action) override;

    // The nodes that are not known to have restarted.
    std::set<NodeId> left() const { return left_.value_or(std::set<NodeId>()); }

private:
    struct Turn {
        NodeId node;
        BrokerEpoch epoch{-1};  // before the restart, if the node reports it
        std::optional<WallTime> ordered_at =
            {};  // by the clock of the quorum's leader, after the action
    };

    bool has_restarted(const Inspection& now);

    std::optional<std::set<NodeId>> left_;
    std::optional<Turn> turn_;
    bool has_elected_ = false;
};

}  // namespace glasslog::client::operations
