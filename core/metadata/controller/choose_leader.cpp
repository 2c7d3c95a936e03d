#include "core/metadata/controller/choose_leader.hpp"

#include "core/base/check.hpp"
#include "core/metadata/image/node_sets.hpp"

namespace glasslog::metadata {

namespace {

// Returns why the node is a valid leader; `nobody` if it is not. Only ISR and ELR are known to have
// all committed records. Suppose that A and B have committed offsets 0 to 9, and C is out of sync
// at 6. If C were elected, A and B would truncate to its log, and 6 to 9 would be lost.
// choose_leader() asserts it.
ElectedFrom validity(const Ballot& ballot, NodeId node) {
    if (node == no_node || !contains(ballot.acceptable, node)) return ElectedFrom::nobody;
    if (contains(ballot.isr, node)) return ElectedFrom::isr;
    // An eligible replica has all committed records, because nothing was committed since it left
    // the ISR (next_elr). It is only the second choice: its election makes it the whole ISR, which
    // would drop replicas that are in sync.
    const bool counts = ballot.isr.empty() && contains(ballot.eligible, node);
    return counts ? ElectedFrom::eligible : ElectedFrom::nobody;
}

// The first valid leader among `nodes`.
Election first_valid(const Ballot& ballot, const std::vector<NodeId>& nodes) {
    for (const NodeId node : nodes) {
        const ElectedFrom from = validity(ballot, node);
        if (from != ElectedFrom::nobody) return {node, from};
    }
    return {};
}

// This is the last resort when every candidate has restarted uncleanly: the replica with the most
// complete log, or the last leader if the logs cannot be compared. It needs no operator's consent,
// because no replica is left that is known to be complete. While an eligible replica exists, even
// one that is down, the partition waits for it, because it has all committed records and the last
// leader may have lost some. This election counts as unclean. choose_leader() asserts that it
// waits.
Election last_known_leader(const Ballot& ballot) {
    if (!ballot.isr.empty() || !ballot.eligible.empty()) return {};
    // This controller stores only the last leader here. A longer list would not say who that was.
    if (ballot.last_known.size() != 1) return {};
    const NodeId node = ballot.last_known.front();
    if (!contains(ballot.acceptable, node) || !contains(ballot.replicas, node)) return {};
    return {node, ElectedFrom::last_known};
}

// Gives up committed records for availability, which only an operator may choose, and only if no
// valid leader is alive. choose_leader() asserts both.
Election any_replica(const Ballot& ballot) {
    if (contains(ballot.acceptable, ballot.longest))
        return {ballot.longest, ElectedFrom::any_replica};
    for (const NodeId node : ballot.replicas) {
        if (contains(ballot.acceptable, node)) return {node, ElectedFrom::any_replica};
    }
    return {};
}

Election find_leader(const Ballot& ballot, ElectionKind kind) {
    std::vector<NodeId> order;
    if (kind == ElectionKind::preferred && !ballot.replicas.empty()) {
        order.push_back(ballot.replicas.front());
    }
    // A leader that the reassignment removes must not be kept.
    if (contains(ballot.replicas, ballot.leader)) order.push_back(ballot.leader);
    order.insert(order.end(), ballot.replicas.begin(), ballot.replicas.end());
    if (const Election clean = first_valid(ballot, order); clean.leader != no_node) return clean;
    if (const Election last = last_known_leader(ballot); last.leader != no_node) return last;
    return kind == ElectionKind::unclean ? any_replica(ballot) : Election{};
}

}  // namespace

Election choose_leader(const Ballot& ballot, ElectionKind kind) {
    const Election election = find_leader(ballot, kind);
    const NodeId leader = election.leader;
    CHECK(leader == no_node || contains(ballot.acceptable, leader), "a leader is alive");
    CHECK(leader == no_node || contains(ballot.replicas, leader), "a leader is a replica");
    const std::vector<NodeId>& complete = ballot.isr.empty() ? ballot.eligible : ballot.isr;
    CHECK(leader == no_node || election.is_unclean() || contains(complete, leader),
          "a clean election chooses a replica that has all committed records");
    for (const NodeId node : ballot.replicas) {
        CHECK(!election.is_unclean() || !contains(complete, node) ||
                  !contains(ballot.acceptable, node),
              "a clean election comes first");
    }
    CHECK(election.from != ElectedFrom::last_known || ballot.eligible.empty(),
          "the partition waits for an eligible replica");
    CHECK(election.from != ElectedFrom::any_replica || kind == ElectionKind::unclean,
          "only an operator gives up committed records");
    return election;
}

}  // namespace glasslog::metadata
