#pragma once

// Events and effects of a leader that changes the in-sync replicas (ISR) of its partition. The
// controller decides: it accepts a change if it is based on the current partition epoch, and if all
// members can be in the ISR. Sources: KIP-497, KIP-841, KIP-903.

#include "core/base/ids.hpp"
#include "core/protocol/errors.hpp"

#include <cstdint>
#include <vector>

namespace glasslog::replication {

struct IsrMember {
    NodeId node;
    BrokerEpoch epoch{-1};  // -1: unknown

    friend bool operator==(const IsrMember&, const IsrMember&) = default;
};

// An effect: ask the controller for this ISR, until it answers.
struct AlterIsr {
    LeaderEpoch leader_epoch;
    std::int32_t partition_epoch = 0;  // that the change is based on
    std::vector<IsrMember> isr;
};

// The controller's answer to AlterIsr. Without an error, partition_epoch and isr are the new state.
// leader_epoch and based_on (the partition epoch) are those of the request: an answer to an earlier
// request must not end a later proposal.
struct IsrAltered {
    protocol::WireError error = protocol::WireError::none;
    LeaderEpoch leader_epoch;
    std::int32_t partition_epoch = 0;
    std::vector<NodeId> isr;
    std::int32_t based_on = 0;
};

// The registration of a broker has changed. is_active: it is not fenced, and not shutting down. Its
// replica can be in the ISR if it is active and has fetched in this epoch.
struct BrokerChanged {
    NodeId node;
    BrokerEpoch epoch{-1};
    bool is_active = false;
    bool is_offline = false;  // the log directory of its replica has failed
};

}  // namespace glasslog::replication
