#pragma once

// ChaosPlay: chooses the times and nodes of the faults that the `chaos` lines of a scenario
// request. Each kind of fault has its own random numbers, so removing one kind does not change the
// others.

#include "sim/language/event_words.hpp"
#include "sim/language/scenario.hpp"
#include "sim/world/world.hpp"

#include <deque>
#include <map>

namespace glasslog::sim {

// Returns a fault of one node, or of its links to all others, with the arguments of
// FaultKind::in_chaos.
FaultStep random_fault(const FaultKind& kind, const std::string& target, Duration lasting);

class ChaosPlay {
public:
    // happen: injects a fault that is due now.
    ChaosPlay(World& world, UniqueFunction<void(FaultStep)> happen)
        : world_(world), happen_(std::move(happen)) {}

    // The scenario must outlive this object.
    void begin(const Scenario& scenario);

    // Called with every event of the trace.
    void see(const trace::Event& event);

private:
    // Until when each node counts as faulty.
    using Budget = std::map<std::string, Instant>;

    struct Line {
        const Chaos& chaos;
        std::string key;  // selects its sequence of random numbers
        std::vector<std::string> nodes;
        Instant end;
        Budget* budget = nullptr;
        const EventWord* event = nullptr;
    };

    Budget* budget_of(const Chaos& chaos);
    void choose_kinds(const Line& line);
    void plan(const Line& line, const ChaosKind& kind, Instant after);
    std::optional<Duration> strike(const Line& line, const ChaosKind& kind, std::size_t target);
    void plan_second(const Line& line, const ChaosKind& kind, std::size_t first, Duration lasting);
    std::uint64_t draw(const Line& line,
                       const char* purpose,
                       const ChaosKind& kind,
                       std::uint64_t bound);

    World& world_;
    UniqueFunction<void(FaultStep)> happen_;
    std::deque<Line> lines_;
    std::deque<Budget> budgets_;
};

}  // namespace glasslog::sim
