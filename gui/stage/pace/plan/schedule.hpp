#pragma once

// The screen's clock, the cues that wait for it, and the flights that are in the air.

#include "gui/stage/pace/facts/fold.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <variant>
#include <vector>

namespace glasslog::gui::pace {

// A time on the screen's clock, which is unrelated to the times of the run.
using ScreenTime = Instant;

// An event, or the part of it that concerns one tile.
struct Happening {
    Origin origin;
    trace::AnyKind kind;
};

// An event for the annotators.
struct Observation {
    Origin origin;
    trace::EventKind number;
    trace::AnyKind kind;
};

struct Launch {
    Flight flight;
    ScreenTime start;
    ScreenTime landing;
};

// The record joins the queue of its producer, unless it has left by then.
struct Lingering {
    NodeId producer = no_node;
    std::int64_t number = 0;
};

// The records below this offset count as lag, unless their consumer has processed them.
struct LagMark {
    PartitionName partition;
    Offset end;
};

struct LossReview {
    Instant time;
};

struct LessonStop {};

using Cue = std::
    variant<Happening, Observation, Launch, Lingering, LagMark, LossReview, Moment, LessonStop>;

// Moves times towards `center` without changing their order.
struct Squeeze {
    Duration operator()(Duration length) const;

    void apply(ScreenTime& time) const { time = center + (*this)(time - center); }

    ScreenTime center;
    double factor = 1;
};

class Schedule {
public:
    ScreenTime now() const { return now_; }

    // Returns when the next event may be shown, which is after the last moment.
    ScreenTime earliest() const { return std::max(now_, floor_); }

    // Returns when all that is planned will have been shown.
    ScreenTime horizon() const { return std::max(earliest(), last_); }

    std::size_t size() const { return cues_.size(); }

    // Cues with the same time are taken in the order in which they were added.
    void add(ScreenTime due, Cue cue);

    // Reserves the screen for this long after all that is planned. Returns when that begins.
    ScreenTime reserve(Duration length);

    // Moves the clock to the next cue and returns it. If none is due by `limit`, it moves the clock
    // there.
    std::optional<Cue> take(ScreenTime limit);

    // Returns the time of the next cue, or now() if no cue waits.
    ScreenTime next_due() const { return cues_.empty() ? now_ : cues_.begin()->first; }

    // Makes all that is planned end within this time. The caller must apply the result to the
    // times that it has kept.
    Squeeze squeeze_into(Duration length);

    // A launch that take() has returned is here until it lands, unless the air was full.
    std::vector<Launch>& airborne() { return airborne_; }

private:
    // The clock starts late, so that a time that was never set lies in the past.
    ScreenTime now_ = ScreenTime() + Duration::seconds(60);
    ScreenTime floor_;
    ScreenTime last_;
    std::multimap<ScreenTime, Cue> cues_;
    std::vector<Launch> airborne_;
};

}  // namespace glasslog::gui::pace
