#pragma once

// The part of a run that the space-time diagram shows, and where each instant lies in it.

#include "core/base/time.hpp"

#include <vector>

namespace glasslog::gui {

// A *part* is 0 at the top of the diagram, and 1 at its bottom. Time runs evenly between knots,
// which are equally far apart. With more than two knots, a story of milliseconds and of long
// silences fits into one picture.
class TimeWindow {
public:
    // Shows the time from `begin` to `end` evenly.
    TimeWindow(Instant begin, Instant end);

    // Gives the same room to each interval between these instants, which must be sorted.
    static TimeWindow stretched(std::vector<Instant> instants);

    double part_at(Instant time) const;
    Instant time_at(double part) const;

    Instant begin() const { return time_at(0); }

    Instant end() const { return time_at(1); }

    bool is_even() const { return knots_.size() == 2; }

    // The distance, in parts, of the top from a fixed instant. Whatever is sampled by it stays the
    // same while the diagram scrolls.
    double scrolled() const { return top_ / length_; }

    // Both keep a part of the run, which ends at `edge`, in sight. A factor above 1 shows more.
    void zoom(double factor, double around_part, Instant edge);
    void scroll(double parts, Instant edge);

    // Shows this many intervals between knots.
    void show_intervals(double count) { length_ = count; }

    // Scrolls until the time is at this part.
    void place(Instant time, double part);

private:
    double knot_at(Instant time) const;
    double mean_interval_ns() const;

    std::vector<Instant> knots_;
    double top_ = 0;  // both count intervals between knots
    double length_ = 1;
};

}  // namespace glasslog::gui
