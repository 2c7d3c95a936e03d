#pragma once

// Types of ids that the whole project uses, with the widths of Kafka's protocol.

#include "core/base/strong.hpp"

#include <cstdint>

namespace glasslog {

using NodeId = Strong<struct NodeIdTag, std::int32_t>;        // broker.id / node.id; -1: none
using ReactorId = Strong<struct ReactorIdTag, std::int32_t>;  // 0 .. N-1 within one broker
using Offset = Strong<struct OffsetTag, std::int64_t>;        // a record's place in its partition
using LeaderEpoch =
    Strong<struct LeaderEpochTag, std::int32_t>;  // counts a partition's leaders; -1: unknown
using PartitionIndex = Strong<struct PartitionIndexTag, std::int32_t>;
using ProducerId = Strong<struct ProducerIdTag, std::int64_t>;        // -1: none
using ProducerEpoch = Strong<struct ProducerEpochTag, std::int16_t>;  // -1: none
// Numbers the records of one producer in one partition.
using Sequence = Strong<struct SequenceTag, std::int32_t>;
using BrokerEpoch =
    Strong<struct BrokerEpochTag, std::int64_t>;  // offset of the registration record
using CorrelationId = Strong<struct CorrelationIdTag, std::int32_t>;

inline constexpr NodeId no_node{-1};
inline constexpr Offset no_offset{-1};
inline constexpr LeaderEpoch no_leader_epoch{-1};
inline constexpr ProducerId no_producer_id{-1};
inline constexpr ProducerEpoch no_producer_epoch{-1};
inline constexpr Sequence no_sequence{-1};
inline constexpr BrokerEpoch no_broker_epoch{-1};

// A reader with this replica id is answered by every replica, not only by the leader. It is Kafka's
// DEBUGGING_REPLICA_ID.
inline constexpr NodeId debugging_replica{-2};

}  // namespace glasslog
