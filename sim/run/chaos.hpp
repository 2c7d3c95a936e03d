#pragma once

// ChaosPlay: chooses the times and nodes of the faults that the `chaos` lines of a scenario
// request. Each kind of fault has its own random numbers, so removing one kind does not change the
// others.

#include "sim/language/event_words.hpp"
#include "sim/language/scenario.hpp"
#include "sim/run/chaos_counts.hpp"
#include "sim/run/rarity.hpp"
#include "sim/world/world.hpp"

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::sim {

// Returns a fault of one node, or of its links to all others, with the arguments of
// FaultKind::in_chaos.
FaultStep random_fault(const FaultKind& kind, const std::string& target, Duration lasting);

// Returns a name for reports, which the strategies of a search do not change: "from 1s …
// crash, pause … on brokers".
std::string name_of(const Chaos& chaos);
std::string name_of(const TimedFault& fault);
std::string name_of_frozen(const FaultStep& step);

class ChaosPlay {
public:
    // Injects a fault that is due now, or returns why it is skipped.
    using Happen = UniqueFunction<std::optional<Skip>(FaultStep)>;

    ChaosPlay(World& world, Happen happen) : world_(world), happen_(std::move(happen)) {}

    // The scenario must outlive this object.
    void begin(const Scenario& scenario);

    // Called with every event of the trace.
    void see(const trace::Event& event);

    // Counts a fault of the line with this name. Returns false if it is skipped.
    bool count(const std::string& line, const FaultKind& kind, std::optional<Skip> skip);

    const ChaosCounts& counts() const { return counts_; }

private:
    // Until when each node counts as faulty.
    using Budget = std::map<std::string, Instant>;

    struct Line {
        const Chaos& chaos;
        std::string key;  // selects its sequence of random numbers
        std::vector<std::string> nodes;
        std::vector<std::string> peers;  // at the other end of a faulty link
        Instant end;
        Budget* budget = nullptr;
        const EventWord* event = nullptr;
        bool is_of_rare_events = false;
        bool waits_for_message = false;
    };

    void watch_rare_events(const Scenario& scenario);
    Budget* budget_of(const Chaos& chaos);
    void choose_kinds(const Line& line);
    void plan(const Line& line, const ChaosKind& kind, Instant after);
    void see_message(Line& line, const trace::Event& event);
    std::optional<Duration> strike(const Line& line,
                                   const ChaosKind& kind,
                                   std::size_t target,
                                   const std::string& peer = {});
    void strike_together(const Line& line, const ChaosKind& kind, std::size_t first);
    Duration draw_lasting(const Line& line, const ChaosKind& kind);
    void plan_second(const Line& line, const ChaosKind& kind, std::size_t first, Duration lasting);
    void consider(const Line& line, const trace::Event& event, const RatedEvent& rated);
    void strike_transition(const Line& line, const std::string& node, const std::string& peer);
    void aim_at_next_steps(const Line& line, const ChaosKind& kind, FaultStep& step);
    bool has_room(const Line& line, const ChaosKind& kind, const std::string& node);
    bool inject(const std::string& line, FaultStep step);
    std::uint64_t draw(const Line& line,
                       const char* purpose,
                       const ChaosKind& kind,
                       std::uint64_t bound);

    World& world_;
    Happen happen_;
    ChaosCounts counts_;
    Instant end_;
    std::vector<Duration> timeouts_;  // empty unless a line needs them
    std::optional<Rarity> rarity_;    // empty unless a line needs it
    std::vector<std::string> names_;  // the nodes that a `chaos at` line can name
    Duration round_trip_;             // a slow one, with a sync at the far end
    std::deque<Line> lines_;
    std::deque<Budget> budgets_;
};

}  // namespace glasslog::sim
