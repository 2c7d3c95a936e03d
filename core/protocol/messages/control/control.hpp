#pragma once

// The control requests of ZooKeeper mode, in the versions since Kafka 2.8, which have topic ids.
// Kafka 4 has removed them: find_api() returns them, but apis() does not list them.

#include "core/protocol/controller_api_list.hpp"
#include "core/protocol/messages/control/controlled_shutdown.hpp"
#include "core/protocol/messages/control/leader_and_isr.hpp"
#include "core/protocol/messages/control/stop_replica.hpp"
#include "core/protocol/messages/control/update_metadata.hpp"

namespace glasslog::protocol {

using ControlApis = ApiList<LeaderAndIsrRequest,
                            StopReplicaRequest,
                            UpdateMetadataRequest,
                            ControlledShutdownRequest>;

// In place of a leader or a leader epoch: the topic is being deleted.
inline constexpr NodeId leader_during_deletion{-2};
inline constexpr LeaderEpoch epoch_during_deletion{-2};

}  // namespace glasslog::protocol
