#pragma once

// The run of a script. It makes the moves of the script when their time comes, takes new ones, and
// goes on past the `end` line. Between calls its time is a whole millisecond, and all events up to
// that time have run, so a scenario that ends then has the same trace.

#include "core/base/text/phrase.hpp"
#include "gui/workshop/gestures/inventory.hpp"
#include "gui/workshop/text/script.hpp"

#include <deque>

namespace glasslog::gui::workshop {

class Simulation {
public:
    class Audience {
    public:
        virtual ~Audience() = default;
        virtual void see(const trace::Event& event) = 0;

        // Called before the first event of each move.
        virtual void expect_move() = 0;
    };

    Simulation(const Script& script, Audience& audience);

    Instant now() const { return now_; }

    // Runs a few events, up to `limit` at most. It ends early once `should_stop` is true.
    void run_slice(Instant limit, UniqueFunction<bool()> should_stop);

    // True if a move of the script is due at this time or before, and has not been made.
    bool has_move_until(Instant time) const;

    // Runs these steps in the next millisecond, and forgets the later moves of the script. After an
    // error in the first step, nothing has changed. Further steps are left out if they do not fit.
    Expected<MovePtr, Phrase> make_move(const std::vector<std::string>& steps);

    // Returns the time up to which timers of the scenario may have an effect, if the cluster has
    // been idle since `idle_since`.
    Instant timers_end(Instant idle_since) const;

    // Says why the run cannot go on.
    const std::optional<Phrase>& obstacle() const { return obstacle_; }

    // Returns the newest violation of a property.
    std::optional<Phrase> finding() const;

    const Inventory& inventory() const { return inventory_; }

    sim::Run& run() { return run_; }

private:
    sim::RunOptions run_options();
    void see(const trace::Event& event);
    Expected<sim::Step, Phrase> read_step(const std::string& text);
    void add_step(const sim::Step& step);
    void finish_tick();
    void take_stock();
    std::uint64_t disk_bytes();

    Audience& audience_;
    std::shared_ptr<const Outline> outline_;
    std::deque<MovePtr> moves_;  // that are still to be made

    // The set-up by which the parser judges the next `branch` line. It has all that the blocks add,
    // but nothing that they set or remove, because a branch may run before them.
    sim::Scenario parsed_setup_;

    Instant now_;
    Instant faults_end_;  // when the last move that has a duration ends
    std::int64_t offered_count_ = 0;
    std::int64_t stored_count_ = 0;
    std::int64_t weighed_count_ = 0;  // `stored_count_` when the disks were last measured
    bool has_step_run_ = false;
    std::optional<Phrase> obstacle_;
    sim::Run run_;  // it emits events while it is constructed
    Inventory inventory_;
};

}  // namespace glasslog::gui::workshop
