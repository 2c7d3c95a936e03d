#pragma once

// A workshop with a host that draws 25 frames a second, and does not depend on real time.

#include "gui/workshop/workshop.hpp"
#include "sim/run/run.hpp"

#include <functional>

namespace glasslog::gui {

inline constexpr Duration bench_frame = Duration::milliseconds(40);

class Bench {
public:
    // Opens the scenario, and lets it catch up.
    explicit Bench(const std::string& scenario = first_workshop_scenario());

    Workshop* operator->() const { return workshop_.get(); }

    const StageModel& model() const { return workshop_->model(); }

    // Fails the test if the gesture is refused.
    Bench& make(const Gesture& gesture);

    // Returns the English sentence with which apply() refuses the gesture, or an empty one.
    std::string refusal(const Gesture& gesture);

    Bench& catch_up();
    Bench& play(Duration time);

    // Plays for at most five minutes. Returns false if the condition never holds.
    bool play_until(const std::function<bool()>& condition);

    // Plays until the workshop needs no further frame. Fails the test if it always does.
    Bench& settle();

    // Builds three brokers, and gives `orders` this many partitions with three replicas.
    Bench& with_three_brokers(int partition_count);

    // Returns the steps of the `branch` lines, one in each line.
    std::string steps() const;

    // Returns the keys of the tiles of a log on the stage, separated by blanks.
    std::string keys_on(const std::string& broker, int partition = 0) const;

    // Returns the name of the broker that leads this partition of the first topic.
    std::string leader_of(int partition) const;

    // Returns an empty text if a new run of text() has the same trace up to now(), and else what
    // differs. The new run goes on to its verdict, as in `glasslog sim run`.
    std::string difference_from_saved_run() const;

private:
    std::unique_ptr<Workshop> workshop_;
};

}  // namespace glasslog::gui
