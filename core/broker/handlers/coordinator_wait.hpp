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

// False once the deadline has passed. A reactor that is stopping lets no request wait.
bool may_wait(const Reactor& reactor, Instant deadline);

// Runs `attempt` after a short pause, unless the broker has dropped the connection by then.
void try_again_soon(Reactor& reactor, std::uint64_t connection, runtime::Task attempt);

}  // namespace glasslog::broker
