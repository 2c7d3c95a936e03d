#pragma once

// The registration of a broker in these tests, and the heartbeat that unfences it.

#include "core/metadata/image/image.hpp"
#include "core/protocol/messages/cluster/broker_heartbeat.hpp"
#include "core/protocol/messages/cluster/broker_registration.hpp"

#include <cstdint>
#include <utility>
#include <vector>

namespace glasslog::metadata::test {

// previous: the epoch in the clean-shutdown file; -1 without such a file.
inline protocol::BrokerRegistrationRequest registration_of(NodeId id,
                                                           std::uint64_t incarnation,
                                                           std::vector<Uuid> directories,
                                                           BrokerEpoch previous = no_broker_epoch) {
    protocol::BrokerRegistrationRequest request;
    request.broker_id = id;
    request.cluster_id = "cluster";
    request.incarnation_id = {7, incarnation};
    request.listeners.push_back({"PLAINTEXT", "localhost", 9092, 0});
    request.features = {{"eligible.leader.replicas.version", 0, 1},
                        {"group.version", 0, 1},
                        {"kraft.version", 0, 1},
                        {"metadata.version", 7, 30},
                        {"share.version", 0, 2},
                        {"streams.version", 0, 1},
                        {"transaction.version", 0, 2}};
    request.log_dirs = std::move(directories);
    request.previous_broker_epoch = previous;
    return request;
}

// The broker has read the metadata log up to `offset`.
inline protocol::BrokerHeartbeatRequest heartbeat_of(NodeId id, BrokerEpoch epoch, Offset offset) {
    protocol::BrokerHeartbeatRequest request;
    request.broker_id = id;
    request.broker_epoch = epoch;
    request.current_metadata_offset = offset;
    return request;
}

}  // namespace glasslog::metadata::test
