#pragma once

// Pacer: runs a direct world in virtual time without faults. Messages and syncs take a random time;
// timers expire on time. It also executes the commands with a duration (run, steady, alone, settle)
// and checks the liveness properties.
//
// Each random time depends only on the link, the kind and the number of the message, so an
// additional message does not change the times of others.

#include "sim/direct/raft/world.hpp"
#include "sim/properties/quorum.hpp"

#include <optional>
#include <vector>

namespace glasslog::sim::kraft {

struct Pace {
    std::uint64_t seed = 1;
    Duration latency_min = Duration::microseconds(500);
    Duration latency_max = Duration::milliseconds(5);
    Ratio slow{0, 1};  // fraction of messages that take up to slow_max
    Duration slow_max = Duration::milliseconds(800);
    Duration sync_min = Duration::microseconds(500);
    Duration sync_max = Duration::milliseconds(4);
    Duration install_max = Duration::milliseconds(300);  // to install a snapshot
};

// The next event. For `deliver`, `index` is a position in World::flights(); otherwise it is the
// number of the node.
struct Due {
    Verb verb = Verb::tick;  // deliver, tick or sync
    std::size_t index = 0;
    Instant at = Instant::never();
};

class Pacer {
public:
    Pacer(World& world, const Pace& pace);

    Instant now() const { return now_; }

    // Advances the time to `at`; never moves it back.
    void advance(Instant at) { now_ = std::max(now_, at); }

    // Returns the earliest event, and ignores paused nodes. If there is no event, `at` is never().
    Due next();

    // Returns the event as a command with its time.
    Command command_of(const Due& due) const;

    void perform(const Due& due);

    // Applies any command, including those with a duration. Returns false if it does not apply.
    bool apply(const Command& command);

    Pace& pace() { return pace_; }

private:
    void plan();
    Duration draw(std::uint64_t key, std::uint64_t n, Duration min, Duration max) const;
    void reset_schedule();
    void run_for(Duration duration);
    bool apply_for_a_while(const Command& command);
    bool run_steady(Duration duration);
    bool run_isolated(std::size_t number, Duration duration);
    bool settle(Duration duration);
    bool run_until_settled(Instant end);
    bool run_until_committed(std::size_t leader, Instant end);
    std::vector<ReplicaView> views() const;

    World* world_;
    Pace pace_;
    Instant now_;
};

}  // namespace glasslog::sim::kraft
