#pragma once

// Plays a run frame by frame as the Director demands, and checks what must hold in every frame.

#include "gui/stage/pace/director.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <string>
#include <vector>

namespace glasslog::gui {

constexpr Duration ms(std::int64_t count) {
    return Duration::milliseconds(count);
}

class Viewer {
public:
    static constexpr Duration frame = ms(20);
    static constexpr int skipped_slices_max = 100;  // in one frame

    explicit Viewer(Timing timing = Timing::simulated) : director({}, timing), timing_(timing) {}

    virtual ~Viewer() = default;

    void step() {
        const Demand demand = timing_ == Timing::real ? Demand::flow : director.demand();
        has_seen_ = false;
        if (demand == Demand::flow) run_for(frame);
        for (int i = 0; i < skipped_slices_max && demand == Demand::skip; ++i) {
            if (!has_seen_ && director.demand() == Demand::skip) run_for(frame);
        }
        director.advance(frame);
        screen_time = screen_time + frame;
        check_frame();
    }

    // Returns the time on the screen at which the condition holds.
    Duration until(const std::function<bool()>& condition) {
        const Duration limit = screen_time + Duration::seconds(60);
        while (!condition() && screen_time < limit)
            step();
        EXPECT_TRUE(condition()) << "it has not happened within a minute";
        return screen_time;
    }

    Duration until_moment(MomentKind kind) {
        return until([&] { return model().moment && model().moment->kind == kind; });
    }

    Duration until_rest() {
        return until([&] { return director.demand() == Demand::rest && !director.is_busy(); });
    }

    const StageModel& model() { return director.model(); }

    const StageLog* log(NodeId broker, int partition = 0) {
        for (const StageBroker& one : model().brokers) {
            for (const StageLog& its : one.logs) {
                if (one.node.id == broker && its.partition.partition == PartitionIndex(partition))
                    return &its;
            }
        }
        return nullptr;
    }

    std::int64_t flying(FlightKind kind) {
        return std::ranges::count(model().flights, kind, &Flight::kind);
    }

    std::vector<MomentKind> moment_kinds() const {
        std::vector<MomentKind> kinds;
        for (const Moment& moment : director.moments())
            kinds.push_back(moment.kind);
        return kinds;
    }

    // Returns the whole answer, with a line for each sentence.
    std::string why(const Subject& subject) const {
        const Explanation answer = director.why(subject, {});
        std::string text = answer.title + "\n" + answer.summary + "\n";
        for (const Cause& cause : answer.causes)
            text += cause.text + "\n";
        return text;
    }

    Director director;
    Duration screen_time;
    Instant run_time;

protected:
    // Passes the events up to this time to see().
    virtual void run_until(Instant time) = 0;

    void see(const trace::Event& event) { has_seen_ = director.see(event) || has_seen_; }

private:
    void run_for(Duration length) {
        run_time = run_time + length;
        run_until(run_time);
        director.reach(run_time);
    }

    void check_frame() {
        for (const Flight& flight : model().flights) {
            ASSERT_TRUE(flight.progress >= 0 && flight.progress < 1) << flight.progress;
            const int partition = flight.record.partition.partition.value();
            if (flight.kind != FlightKind::replicate && flight.kind != FlightKind::consume)
                continue;
            const StageLog* const source = log(flight.from, partition);
            ASSERT_TRUE(source != nullptr && flight.record.offset < source->end)
                << "a tile leaves a log that does not have it, at " << screen_time.milliseconds();
        }
        for (const StageBroker& broker : model().brokers) {
            for (const StageLog& its : broker.logs) {
                ASSERT_LE(its.tiles.size(), tiles_max);
                ASSERT_TRUE(std::ranges::is_sorted(its.tiles, {}, &Tile::offset));
            }
        }
    }

    Timing timing_;
    bool has_seen_ = false;
};

}  // namespace glasslog::gui
