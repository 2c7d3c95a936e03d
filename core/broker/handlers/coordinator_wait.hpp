#pragma once

// AddOffsetsToTxn and TxnOffsetCommit wait briefly for a group coordinator that is starting. Kafka
// answers at once with an error that asks for another attempt. KafkaJS does not make one, so its
// first transaction on a new cluster would fail.

#include "core/base/time.hpp"
#include "core/runtime/runtime.hpp"

#include <cstdint>

namespace glasslog::broker {

class Reactor;

// After this time, the request gets the error that Kafka sends.
constexpr Duration coordinator_wait_max = Duration::seconds(3);

// Runs `attempt` after a short pause, unless the connection has been closed by then. Its client may
// have gone on to another transaction, which the request must not join.
void try_again_soon(Reactor& reactor, std::uint64_t connection, runtime::Task attempt);

}  // namespace glasslog::broker
