#pragma once

// The bytes that the members of a classic group exchange through their coordinator: an int16
// version, then a ConsumerProtocolSubscription or a ConsumerProtocolAssignment. Later versions only
// append fields, so an unknown version is decoded as the last known one.

#include "core/base/bytes.hpp"
#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/client/group/assignors.hpp"

namespace glasslog::client {

// The claim of `member` is written where the Java client has it. sticky: in the user data.
// cooperative_sticky: in the owned partitions, with the generation in the user data as well.
Bytes encode_subscription(Assignor assignor, const Subscriber& member);

// The ids of the result are empty. User data that cannot be decoded is ignored.
Expected<Subscriber, DecodeError> decode_subscription(Assignor assignor, const Bytes& bytes);

Bytes encode_assignment(const PartitionSet& partitions);

// Empty bytes are an empty assignment.
Expected<PartitionSet, DecodeError> decode_assignment(const Bytes& bytes);

}  // namespace glasslog::client
