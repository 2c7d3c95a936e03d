#pragma once

// The Scrubber reads all replicas of a reactor, again and again, at a limited rate. Followers and
// old segments are rarely read. Without it, their damage could stay unnoticed until the other
// copies are gone, too.

#include "core/replication/replica_set.hpp"

#include <deque>

namespace glasslog::replication {

class Scrubber {
public:
    Scrubber(const runtime::Runtime& runtime, ReplicaSet& replicas)
        : runtime_(runtime), replicas_(replicas) {}

    void start();

    void stop() { gate_.close(); }

private:
    void run_at(Instant when, void (Scrubber::*then)());
    void begin_pass();
    void step();
    std::int64_t bytes_per_second() const;

    const runtime::Runtime& runtime_;
    ReplicaSet& replicas_;
    Instant pass_began_;
    std::deque<PartitionId> left_;  // in this pass
    Offset next_{0};                // in the first of them
    runtime::Timer timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::replication
