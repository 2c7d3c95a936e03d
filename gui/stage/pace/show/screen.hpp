#pragma once

// Applies the cues that are due, and keeps the StageModel up to date.

#include "gui/stage/details/annotator.hpp"
#include "gui/stage/pace/plan/schedule.hpp"

#include <map>
#include <vector>

namespace glasslog::gui::pace {

class Screen {
public:
    Screen(Cast cast, Timing timing, const StageDetails& details);

    // True if it wants events of this kind as Observations.
    bool observes(trace::EventKind kind) const;

    void introduce(const std::string& client, const ClientPlan& plan);

    // `now` is the time of the cue.
    void show(const Cue& cue, ScreenTime now);

    // Takes the sentence of the last moment off the screen.
    void end_moment();

    // Brings the model up to date with the cues and the flights. Returns true if it has changed.
    bool refresh(std::vector<Launch>& airborne, ScreenTime now);

    // True if refresh() has something to do, now or later.
    bool is_busy() const { return is_stale_ || model_.moment || !model_.flights.empty(); }

    StageModel& model() { return model_; }

    const Facts& facts() const { return facts_; }

    const std::vector<Moment>& moments() const { return moments_; }

private:
    void show_moment(Moment moment, ScreenTime now);
    void observe(const Observation& observation);
    void annotate();
    void show_stop();
    void show_launch(const Flight& flight);
    void show_lingering(const Lingering& lingering);
    void show_lag(const LagMark& mark);
    void complete(Launch& launch, ScreenTime now) const;

    Facts facts_;
    std::vector<std::unique_ptr<Annotator>> annotators_;
    StageModel model_;
    std::map<PartitionName, std::uint64_t> revisions_;  // what `model_` shows of each log
    std::vector<Moment> moments_;
    ScreenTime moment_end_;
    Instant last_stop_ = Instant::never();
    bool is_stale_ = false;
};

}  // namespace glasslog::gui::pace
