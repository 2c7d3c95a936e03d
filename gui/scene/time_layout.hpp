#pragma once

// The timeline: a row for each branch with its faults and elections, and the stops of the lesson.

#include "gui/model/run.hpp"
#include "gui/scene/scene.hpp"

#include <optional>
#include <vector>

namespace glasslog::gui {

// One branch. Marks after `known` are hidden, because they would answer the question of a lesson.
struct TimeRow {
    const Run* run = nullptr;
    std::size_t branch = 0;
    std::string name;
    Instant from;
    Instant known = Instant::never();
    std::optional<std::size_t> parent_row;
};

// The input of layout_time(). The axis shows [begin, end].
struct TimeView {
    std::vector<TimeRow> rows;
    std::size_t current_row = 0;
    Instant time;
    Instant begin;
    Instant end;
    std::optional<Instant> bookmark;
    Size size;
    Translator tr;
};

// Converts between times and pixels. Times outside of the axis are at its ends.
class TimeAxis {
public:
    explicit TimeAxis(const TimeView& view);

    double x_of(Instant time) const;
    Instant time_at(double x) const;

    // The distance of labelled ticks.
    Duration tick() const;

private:
    double left_;
    double width_;
    Instant begin_;
    Duration length_;
};

double time_height(std::size_t row_count);

// The ids are "stop:INDEX", "branch:INDEX", and "event:EVENT" for the marks of the current run.
Scene layout_time(const TimeView& view);

}  // namespace glasslog::gui
