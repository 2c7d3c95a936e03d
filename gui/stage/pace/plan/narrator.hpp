#pragma once

// Collects the steps of a lesson into its stops. The steps of one stop have the same time.

#include "gui/stage/pace/director.hpp"

#include <deque>
#include <optional>

namespace glasslog::gui::pace {

class Narrator {
public:
    // Returns true if the event begins a stop.
    bool see(const trace::Event& event);

    // Moves on to the oldest stop that the screen has not reached.
    void reach_next();

    // Returns the last stop that the screen has reached, or null.
    const Narration* reached() const { return has_reached_ ? &stops_.front() : nullptr; }

    bool has_unreached() const { return stops_.size() > (has_reached_ ? 1U : 0U); }

    // Counts the stops that the trace has had so far.
    std::size_t count() const { return count_; }

private:
    Narration& stop_at(Instant time);
    void begin_stop(Instant time);

    std::deque<Narration> stops_;
    bool has_reached_ = false;
    std::optional<Instant> time_;  // when the newest stop was reached
    Narration draft_;              // the steps before the next `say`
    std::size_t count_ = 0;
};

}  // namespace glasslog::gui::pace
