#pragma once

// The workload that `glasslog sim direct elections` measures.

#include "sim/direct/raft/pacer.hpp"

#include <cstdint>
#include <optional>

namespace glasslog::sim::kraft {

// How leadership ends: the leader resigns and sends EndQuorumEpoch, or its process crashes and
// restarts.
enum class LeaderEnd : std::uint8_t { resigns, crashes };

struct ElectionOptions {
    std::uint64_t seed = 1;
    int voters = 5;
    Ratio loss{3, 10};  // the share of messages that are lost
    LeaderEnd end = LeaderEnd::resigns;
};

// The time and the number of epochs from the end of one leader until the next leader.
struct Election {
    Duration time;
    std::int32_t epochs = 0;  // 1 if the first candidate wins
};

// Repeated elections with message loss: each leader ends as soon as it has committed the first
// record of its epoch. If a leader loses its role before that, the election continues.
class LossyElections {
public:
    explicit LossyElections(const ElectionOptions& options);

    // Runs until the next election is complete. Returns nothing after `steps_max` steps without
    // one.
    std::optional<Election> next(std::uint64_t steps_max = 1'000'000);

    std::uint64_t steps() const { return world_.steps(); }

private:
    void end_leader(std::size_t leader);

    ElectionOptions options_;
    World world_;
    Pacer pacer_;
    std::uint64_t drawn_ = 0;
    Instant last_end_;  // when the last leader ended
    LeaderEpoch epoch_{0};
    Election election_;  // the one that the current leader has won
};

}  // namespace glasslog::sim::kraft
