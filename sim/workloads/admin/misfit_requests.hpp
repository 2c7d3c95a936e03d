#pragma once

// The requests of a misfit. Each would change the cluster, if it were not for one flaw: an outdated
// epoch, the id of another cluster, a repeated name. No later state of the cluster can mend that
// flaw, so the server must refuse the request whenever it arrives.

#include "core/metadata/image/image.hpp"
#include "core/raft/machine/state.hpp"
#include "core/rpc/client.hpp"

#include <cstdint>
#include <string>

namespace glasslog::sim {

// A controller, or a broker in ZooKeeper mode, and what it knows at this instant.
struct MisfitTarget {
    NodeId node = no_node;
    runtime::Endpoint endpoint;
    std::string cluster_id;
    metadata::ImagePtr image;
    const raft::State* quorum = nullptr;  // null in ZooKeeper mode
};

// Gets "Vote with a negative log end" if the server has accepted that, and otherwise an empty text.
using MisfitDone = UniqueFunction<void(std::string accepted)>;

// Sends the request that `random` selects. Returns false, and never calls `done`, if the target
// lacks what that request needs.
bool send_misfit_request(rpc::Client& client,
                         const MisfitTarget& target,
                         std::uint64_t random,
                         MisfitDone done);

}  // namespace glasslog::sim
