#include "gui/scene/space_time/time_window.hpp"

#include <algorithm>
#include <cmath>

namespace glasslog::gui {
namespace {

constexpr Duration window_length_min = Duration::microseconds(50);
constexpr Duration lone_instant_margin = Duration::milliseconds(5);
constexpr double offset_ns_max = 1e18;  // a trace can have any time
constexpr double story_margin = 0.07;   // above the first knot and below the last one, in parts
constexpr double run_margin = 0.05;     // above the start of the run

}  // namespace

TimeWindow::TimeWindow(Instant begin, Instant end)
    : knots_{begin, std::max(end, begin + window_length_min)} {}

TimeWindow TimeWindow::stretched(std::vector<Instant> instants) {
    const auto is_close = [](Instant a, Instant b) { return b - a < window_length_min; };
    instants.erase(std::unique(instants.begin(), instants.end(), is_close), instants.end());
    const Instant first = instants.empty() ? Instant() : instants.front();
    TimeWindow window(first - lone_instant_margin, first + lone_instant_margin);
    if (instants.size() < 2) return window;
    window.length_ = double(instants.size() - 1) / (1 - 2 * story_margin);
    window.top_ = -story_margin * window.length_;
    window.knots_ = std::move(instants);
    return window;
}

// Beyond the knots, time runs at their mean pace.
double TimeWindow::mean_interval_ns() const {
    return double((knots_.back() - knots_.front()).nanoseconds()) / double(knots_.size() - 1);
}

double TimeWindow::knot_at(Instant time) const {
    const auto next = std::size_t(std::ranges::upper_bound(knots_, time) - knots_.begin());
    const std::size_t knot = next == 0 ? 0 : next - 1;
    const double interval = next == 0 || next == knots_.size()
                                ? mean_interval_ns()
                                : double((knots_[next] - knots_[knot]).nanoseconds());
    return double(knot) +
           (double(time.nanoseconds()) - double(knots_[knot].nanoseconds())) / interval;
}

double TimeWindow::part_at(Instant time) const {
    return (knot_at(time) - top_) / length_;
}

Instant TimeWindow::time_at(double part) const {
    const double place = top_ + part * length_;
    const auto knot = std::size_t(std::clamp(place, 0.0, double(knots_.size() - 1)));
    const double interval = place < 0 || knot + 1 == knots_.size()
                                ? mean_interval_ns()
                                : double((knots_[knot + 1] - knots_[knot]).nanoseconds());
    const double offset =
        std::clamp((place - double(knot)) * interval, -offset_ns_max, offset_ns_max);
    return knots_[knot] + Duration::nanoseconds(std::llround(offset));
}

void TimeWindow::zoom(double factor, double around_part, Instant edge) {
    if (factor < 1 && end() - begin() <= window_length_min) return;
    const double whole_run = (knot_at(edge) - knot_at(Instant())) / (1 - 2 * run_margin);
    const double length = std::min(length_ * factor, std::max(length_, whole_run));
    top_ += around_part * (length_ - length);
    length_ = length;
    scroll(0, edge);
}

void TimeWindow::scroll(double parts, Instant edge) {
    const double first = knot_at(Instant()) - run_margin * length_;
    const double last = knot_at(edge) - (1 - 2 * story_margin) * length_;
    top_ = std::clamp(top_ + parts * length_, first, std::max(first, last));
}

void TimeWindow::place(Instant time, double part) {
    top_ = std::max(knot_at(time) - part * length_, knot_at(Instant()) - run_margin * length_);
}

}  // namespace glasslog::gui
