#pragma once

// How the records of a decision reach the log and the machine of a Shard.

#include "core/base/check.hpp"
#include "core/shard/decision.hpp"
#include "core/shard/leader_log.hpp"
#include "core/shard/options.hpp"

#include <optional>

namespace glasslog::shard {

// Appends the batches of a decision, and returns why the log has refused one, if it has. If any
// batch is too large, the log stays unchanged. The machine replays only what the log has accepted;
// otherwise it would act on a record that its successor will never find. The test
// `ARefusedAppendChangesNothing` checks it.
template <typename Machine>
std::optional<Refusal> append(const Decision<Machine>& decision,
                              Machine& machine,
                              LeaderLog<typename Machine::Batch>& log,
                              const ShardOptions& options,
                              LeaderEpoch epoch) {
    if (decision.is_too_large) return Refusal::too_large;
    for (const auto& batch : decision.batches) {
        if (batch.size_bytes() > options.batch_bytes_max) return Refusal::too_large;
    }
    for (const auto& batch : decision.batches) {
        const auto appended = log.propose(batch);
        if (!appended) return appended.error();
        CHECK(appended->epoch == epoch, "epoch {}, leader since {}", appended->epoch, epoch);
        machine.replay(batch, *appended);
    }
    return std::nullopt;
}

}  // namespace glasslog::shard
