#pragma once

// A pure function that elects the leader of a partition. Sources: Kafka replication design,
// KIP-966; docs/explanation/controller.md, "Elections".

#include "core/base/ids.hpp"

#include <cstdint>
#include <vector>

namespace glasslog::metadata {

// online: keeps the leader if it is valid. preferred: elects replicas[0] if it is valid, and
// otherwise keeps a valid leader. unclean: like online, but elects any live replica if there is no
// valid one.
enum class ElectionKind : std::uint8_t { online, preferred, unclean };

// Input of an election. eligible and last_known are empty without eligible leader replicas.
struct Ballot {
    std::vector<NodeId> replicas;    // the preferred leader first
    std::vector<NodeId> isr;         // after the change
    std::vector<NodeId> eligible;    // the ELR after the change
    std::vector<NodeId> last_known;  // the winner of unclean recovery, or else the last leader
    std::vector<NodeId> acceptable;  // alive, not shutting down, directory online
    NodeId leader = no_node;         // before the change
    NodeId longest = no_node;        // the first choice of an unclean election
};

// The replicas from which the leader was elected. An election from last_known is also unclean: the
// log of the leader may lack committed records.
enum class ElectedFrom : std::uint8_t { nobody, isr, eligible, last_known, any_replica };

struct Election {
    NodeId leader = no_node;
    ElectedFrom from = ElectedFrom::nobody;

    bool is_unclean() const {
        return from == ElectedFrom::last_known || from == ElectedFrom::any_replica;
    }

    friend bool operator==(const Election&, const Election&) = default;
};

// A valid leader is acceptable, and in the ISR or, if the ISR is empty, in the ELR.
Election choose_leader(const Ballot& ballot, ElectionKind kind);

}  // namespace glasslog::metadata
