#pragma once

// The monotonic clock and the wall clock of one machine, with their errors, and the timers that
// depend on them.

#include "core/runtime/clock.hpp"
#include "core/runtime/executor.hpp"
#include "sim/world/active_fault.hpp"
#include "sim/world/engine.hpp"

#include <vector>

namespace glasslog::sim {

class NodeClock final : public runtime::Clock {
public:
    NodeClock(Engine& engine, NodeId node, const WorldConfig& world, const ClockConfig& config);

    // --- runtime::Clock

    Instant now() const override;
    WallTime wall() const override;

    // --- called by the world

    // The monotonic clock restarts at 0; the wall clock continues.
    void boot();

    // The first Instant of the world at which now() is at least `local`.
    Instant world_time_of(Instant local) const;

    void inject(ActiveFault& fault);
    void heal(ActiveFault& fault);

    // A timer that is planned again when the rate of the clock changes.
    class Timer final : public runtime::Timer::Pending {
    public:
        Timer(NodeClock& clock, Owner owner, Instant when, runtime::Task task);
        ~Timer() override;

    private:
        friend class NodeClock;
        void plan();
        void fire();

        NodeClock& clock_;
        Owner owner_;
        Instant when_;  // by the node's clock
        runtime::Task task_;
        trace::EventId cause_;
        Lane lane_;
        Engine::Ticket ticket_;
        Timer* next_ = nullptr;
        Timer* previous_ = nullptr;
    };

private:
    void follow_drifts();
    void set_drift(std::int32_t parts_per_million);
    void plan_timers();
    std::int64_t elapsed(Instant world) const;
    void link(Timer& timer);
    void unlink(Timer& timer);

    Instant fire_time(Instant due) const;

    Engine& engine_;
    NodeId node_;
    TimerConfig timers_;
    std::uint64_t timer_key_;
    std::int64_t configured_drift_;
    std::int64_t drift_;  // parts per million

    // Since this moment, local time has advanced at the current rate.
    Instant anchor_world_;
    std::int64_t anchor_local_ = 0;
    std::int64_t booted_at_local_ = 0;
    std::int64_t jumped_ = 0;  // the sum of the jumps of the monotonic clock since boot

    std::int64_t wall_base_ns_;  // at local 0

    // The faults that change the time that now() or wall() returns. Each call is an effect.
    std::vector<ActiveFault*> drifts_;
    ActiveFault* drifting_ =
        nullptr;  // the one in force; nullptr also when it does not change the rate
    std::vector<ActiveFault*> jumps_;  // those that hit the monotonic clock since boot
    std::vector<ActiveFault*> wall_faults_;
    std::uint64_t timers_made_ = 0;
    Timer* first_ = nullptr;
    Timer* last_ = nullptr;
};

}  // namespace glasslog::sim
