#pragma once

// Repairs looks after the damaged replicas of a reactor. It fetches the lost batches from the other
// replicas, and carries out the decisions of repair_policy.hpp.
//
// It asks with the replica id -2, which every replica answers, even one without a leader. So
// replicas whose damage is in different places repair each other before any of them may lead.

#include "core/replication/maintenance/repair_policy.hpp"
#include "core/replication/replica_set.hpp"

#include <map>
#include <memory>

namespace glasslog::rpc {
class Client;
}

namespace glasslog::replication {

class Repairs {
public:
    Repairs(const runtime::Runtime& runtime, ReplicaSet& replicas, ReplicaListener& listener);
    ~Repairs();

    // The log of this replica has new damage. It is looked at in a later task.
    void notice(const PartitionId& id);

    // Returns the leader epoch that must end before this replica can give up records, or
    // no_leader_epoch.
    LeaderEpoch epoch_to_end(const PartitionId& id) const;

    void stop();

private:
    struct Case {
        storage::Damage damage = {};
        Instant progressed_at;
        Instant not_before;
        Duration backoff;
        bool has_failed = false;
        NodeId refusing_leader = no_node;
        bool has_warned = false;
        LeaderEpoch fetched_epoch = no_leader_epoch;
        LeaderEpoch epoch_to_end = no_leader_epoch;
        // The callback of a running repair owns it, and is dropped with a replica that is removed.
        std::weak_ptr<char> running = {};
    };

    struct Peer {
        runtime::Endpoint endpoint;
        std::unique_ptr<rpc::Client> client;
    };

    void visit_at(Instant when);
    void visit_all();
    bool visit(Replica& replica, Case& known);
    void attempt(Replica& replica, Case& known);
    void attempted(const PartitionId& id, const Expected<void, IoError>& outcome);
    void warn(const Replica& replica, const storage::Damage& damage);
    void warn_of_obstacle(Case& known, const std::string& obstacle);
    void ask(const PartitionId& id,
             Offset from,
             std::uint32_t attempt,
             runtime::IoDone<Bytes> done);
    void ask_itself(const PartitionId& id, Offset from, runtime::IoDone<Bytes> done);
    rpc::Client* client_to(NodeId node);

    const runtime::Runtime& runtime_;
    ReplicaSet& replicas_;
    ReplicaListener& listener_;
    std::map<PartitionId, Case> cases_;
    std::map<NodeId, Peer> peers_;
    bool is_stopped_ = false;
    Instant visit_at_ = Instant::never();
    runtime::Timer timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::replication
