#pragma once

// LeaderLog: the partition that a shard (shard.hpp) appends to, on its leader. The implementation
// also notifies the shard when this node gains or loses leadership, and when the high watermark
// changes.

#include "core/base/expected.hpp"
#include "core/base/ids.hpp"

#include <cstdint>
#include <optional>

namespace glasslog::shard {

// Why a request was not executed. The machine converts it to an error code.
enum class Refusal : std::uint8_t {
    not_leader,
    loading,          // the node is the leader, but has not finished reading the log
    log_unavailable,  // the log rejects appends for now: too few in-sync replicas
    too_large,        // a batch exceeds the limit
    overloaded,       // too many requests wait
    timed_out,        // appended, but not committed before the timeout; may still be committed
    stopping,
};

// Where a batch was appended.
struct Appended {
    Offset base;
    LeaderEpoch epoch;
};

// A Batch holds records that the log appends atomically.
template <typename Batch>
class LeaderLog {
public:
    virtual ~LeaderLog() = default;

    // Appends the batch at end(). After a refusal the log is unchanged.
    virtual Expected<Appended, Refusal> propose(const Batch& batch) = 0;

    // The offset after the last record, committed or not.
    virtual Offset end() const = 0;

    // The current leader epoch if this node is the leader and can append; otherwise nullopt.
    virtual std::optional<LeaderEpoch> leader_epoch() const = 0;
};

}  // namespace glasslog::shard
