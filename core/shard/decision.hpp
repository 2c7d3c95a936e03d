#pragma once

// The contract between a shard (shard.hpp) and its machine.
//
// A Machine has:
//   Request, Response, Batch    Batch: appended atomically; size_bytes() is its size
//   Reply                       {token, response}
//   Decision begin(Instant now)                             the first decision after loading
//   Decision handle(const Request&, Token, Instant now, Offset log_end)
//   Decision on_timer(Instant now, Offset log_end)
//   void replay(const Batch&, const Appended&)              the only function that changes the
//                                                           state derived from the log
//   static Response refuse(const Request&, Refusal)
// where Decision is shard::Decision<Machine>, and Token the type of Reply::token, an integer id.
// The reply to a request is in its own decision or in a later one.
//
// A machine may instead apply its records while it decides, if it returns at most one batch and has
//   Decision roll_back(Instant now)     undoes the last decision, whose batch was refused

#include "core/base/time.hpp"

#include <vector>

namespace glasslog::shard {

// The batches are appended in order. If the log refuses one, the earlier ones remain in the log, so
// a machine whose decisions have several batches must detect incomplete decisions. `wake_at` is the
// time of the next on_timer, and replaces that of earlier decisions.
template <typename Machine>
struct Decision {
    std::vector<typename Machine::Batch> batches;
    std::vector<typename Machine::Reply> replies;
    Instant wake_at = Instant::never();
    bool is_too_large = false;  // the records do not fit in a batch: refused like a large one
};

}  // namespace glasslog::shard
