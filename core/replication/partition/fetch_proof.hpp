#pragma once

// A follower proves that its Fetch comes from the broker that it names. Any client can put a
// replica id in its request, and could then commit records that only the leader has. So a follower
// adds the id of its incarnation, which is in the metadata log and in no response to a client. It
// is sent as rack_id, which Kafka ignores in the Fetch of a follower. See
// docs/explanation/replication.md, "Followers".

#include "core/base/ids.hpp"
#include "core/base/uuid.hpp"

#include <cstdint>
#include <string_view>

namespace glasslog::replication {

// Returns the incarnation id of a broker that sends the proof: a UUID of version 8 (RFC 9562, for
// uses of a vendor). Those of Kafka's brokers have version 4.
inline Uuid proving_incarnation(const Uuid& random) {
    constexpr std::uint64_t version_bits = 0xF000;
    return {(random.high & ~version_bits) | 0x8000, random.low};
}

// True if the broker with this incarnation can be the sender of a Fetch with this rack_id.
inline bool may_be_sender(const Uuid& incarnation, std::string_view rack_id) {
    const bool sends_proof = incarnation == proving_incarnation(incarnation);
    return !sends_proof || Uuid::parse(rack_id) == incarnation;
}

// The epoch -1 is unknown, and matches every other: old followers send no broker epoch, and in
// ZooKeeper mode only the controller has those of other brokers.
inline bool may_be_same(BrokerEpoch one, BrokerEpoch other) {
    return one == no_broker_epoch || other == no_broker_epoch || one == other;
}

}  // namespace glasslog::replication
