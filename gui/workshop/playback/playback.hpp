#pragma once

// Joins a Simulation and a Director: it runs the one as fast as the other can show it. It has two
// states. While it catches up, it runs as fast as it can and shows everything at once. Afterwards
// it plays, and follows the Director's demand.

#include "gui/stage/pace/director.hpp"
#include "gui/stage/staged_cluster.hpp"
#include "gui/workshop/playback/budget.hpp"
#include "gui/workshop/playback/simulation.hpp"

#include <set>

namespace glasslog::gui::workshop {

// Catching up ends at the stop of a lesson with this index, or else at `time`, but not before the
// cluster is ready.
struct Goal {
    Instant time;
    std::optional<std::size_t> stop = {};
};

// Returns the blocks that have a `say` step.
std::vector<const sim::Block*> stops_of(const sim::Scenario& scenario);

class Playback final : private Simulation::Audience {
public:
    Playback(const Script& script, Goal goal);

    // The goal must lie ahead.
    void set_goal(Goal goal);

    // Returns how much of the way to the goal is done, or nothing if it plays.
    std::optional<double> catching_up() const;

    void catch_up(Budget budget);

    // Moves the screen's clock. An idle cluster does not come to rest before `edge`.
    Progress play(Duration elapsed, Instant edge, Budget budget);

    // See Simulation::make_move().
    Expected<MovePtr, Phrase> make_move(const std::vector<std::string>& steps);

    // From now on, the stops of a lesson do not hold the run.
    void pass_stops();

    // Says that the blocks of the scenario have all run.
    void end_steps() { steps_end_ = {}; }

    // The number of stops that the run has come to. The screen may be behind.
    std::size_t stop_count() const { return stop_count_; }

    Simulation& simulation() { return simulation_; }

    Director& director() { return director_; }

private:
    void see(const trace::Event& event) override;
    void expect_move() override;
    bool has_started_up();
    bool is_at_goal() const;
    Demand demand(Instant edge) const;
    void run_slice(Instant limit);
    void follow_demand(Duration elapsed, Instant edge, Budget& budget);
    bool show(Duration elapsed);

    Director director_;
    std::optional<Goal> goal_;
    Instant goal_set_at_;
    Instant steps_end_;
    Instant active_;  // the last event that the stage shows, or the last move
    Instant due_;     // the time of the run according to the screen's clock
    std::size_t stop_count_ = 0;
    std::optional<Instant> last_stop_;
    std::set<std::string> introduced_;
    bool has_news_ = false;   // in the present slice
    bool has_moved_ = false;  // since the model was last completed
    bool is_ready_ = false;   // the start-up of the cluster is over
    bool passes_stops_ = false;
    Simulation simulation_;  // last, because it calls see() while it is constructed
};

}  // namespace glasslog::gui::workshop
