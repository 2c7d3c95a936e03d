#include "gui/scene/time_layout.hpp"

#include "gui/model/objects.hpp"
#include "gui/model/text/verdict.hpp"

#include <algorithm>
#include <cmath>

namespace glasslog::gui {
namespace {

constexpr double narrow_timeline_width = 500;
constexpr double axis_margin = 30;
constexpr double ticks_height = 18;
constexpr double branch_height = 33;
constexpr double stops_height = 22;
constexpr double label_shift_max = 120;  // to the right, to avoid the label before
constexpr std::int64_t tick_width = 110;

constexpr Color mark_colors[] = {Color::trouble, Color::cure, Color::quorum};

// Returns the width of the names left of the axis.
double names_width(const TimeView& view) {
    return view.rows.size() > 1 ? std::min(150.0, view.size.width / 4) : 0;
}

// Draws an X, a triangle or a diamond, in the order of MarkKind.
void add_mark_shape(Scene& scene, const Mark& mark, Point at) {
    const Look look = Look::framed(Color::paper, 1, mark_colors[int(mark.kind)]);
    const Box box = Box::around(at, {13, 13});
    const Point top(at.x, box.top());
    switch (mark.kind) {
        case MarkKind::fault:
            return scene.cross(at, 5.5);
        case MarkKind::cure:
            return scene.polygon({box.bottom_left(), top, box.bottom_right()}, look);
        case MarkKind::election:  // below the mark of a crash at the same time
            return scene.polygon({at, at + Point(6, 6), at + Point(0, 12), at + Point(-6, 6)},
                                 look);
    }
}

std::string tick_text(Instant at, Duration tick) {
    const double seconds = double(at.nanoseconds()) / 1e9;
    return tick >= Duration::seconds(60) ? fmt::format("{:.9g} min", seconds / 60)
                                         : fmt::format("{:.9g} s", seconds);
}

// Draws the timeline.
class TimeLayout {
public:
    explicit TimeLayout(const TimeView& view) : view_(view), axis_(view), scene_(view.size) {}

    Scene build() {
        draw_ticks();
        if (view_.bookmark) {
            const double x = axis_.x_of(*view_.bookmark);
            scene_.line({x, 4},
                        {x, view_.size.height},
                        Look::stroke(Color::ink, 1.4, Dash::dashed));
        }
        const double x = axis_.x_of(view_.time);
        scene_.line({x, 8}, {x, y_of(view_.rows.size()) - 24}, Look::stroke(Color::ring, 2));
        scene_.polygon({{x - 7, 1}, {x + 7, 1}, {x, 13}}, Look::solid(Color::ring));
        for (std::size_t row = 0; row < view_.rows.size(); ++row)
            draw_branch(row);
        draw_stops();
        return std::move(scene_);
    }

private:
    static double y_of(std::size_t row) { return ticks_height + branch_height * double(row) + 22; }

    // What follows the end of the scenario is drawn at the end of the axis, unless it is zoomed.
    bool is_visible(const Run& run, Instant time) const {
        return time >= view_.begin && (time <= view_.end || view_.end >= run.head().end);
    }

    // Draws the label above the line of a row, and on top of the lines that cross it.
    void draw_label(Point at, const std::string& text, const Letters& letters) {
        scene_.rectangle({at.x - 1, at.y - 22, letters.width(text), 14}, Look::solid(Color::paper));
        scene_.text_at(at - Point(0, 15), text, letters);
    }

    void draw_ticks();
    void draw_branch(std::size_t row);
    double draw_outcome(const TimeRow& row, double y);
    void draw_marks(const TimeRow& row, double y, double limit);
    void draw_stops();

    const TimeView& view_;
    TimeAxis axis_;
    Scene scene_;
};

void TimeLayout::draw_ticks() {
    const Letters letters = Letters::small(Color::secondary).centred();
    const Duration tick = axis_.tick();
    const std::int64_t last = view_.end.nanoseconds() / tick.nanoseconds();
    for (std::int64_t i = view_.begin.nanoseconds() / tick.nanoseconds(); i <= last; ++i) {
        const Instant at = Instant() + tick * i;
        if (at < view_.begin) continue;
        const double x = axis_.x_of(at);
        scene_.line({x, ticks_height}, {x, view_.size.height - 2}, Look::stroke(Color::grid));
        if (std::abs(x - axis_.x_of(view_.time)) > 26)  // the mark of the time shown covers it
            scene_.text({x - 50, 1, 100, 16}, tick_text(at, tick), letters);
    }
}

void TimeLayout::draw_branch(std::size_t index) {
    const TimeRow& row = view_.rows[index];
    const bool is_current = index == view_.current_row;
    const double y = y_of(index);
    const Point begin(axis_.x_of(row.from), y);
    const Look plain = Look::stroke(Color::outline, 1.6);
    if (row.parent_row) scene_.line({begin.x, y_of(*row.parent_row)}, begin, plain);
    scene_.line(begin, {axis_.x_of(row.run->edge()), y}, plain);
    if (is_current && view_.time > row.from)
        scene_.line(begin, {axis_.x_of(view_.time), y}, Look::stroke(Color::ink, 3));
    if (view_.rows.size() > 1) {
        const Box box{8, y - 11, names_width(view_) + 12, 22};
        const Look look = is_current ? Look::framed(Color::ink, 1.6, Color::halo, 5)
                                     : Look::framed(Color::outline, 1, Color::paper, 5);
        const Letters letters = Letters::small(Color::ink, is_current);
        scene_.rectangle(box, look, fmt::format("branch:{}", row.branch));
        scene_.text(box.adjusted(6, 0, -4, 0), letters.elide(row.name, box.width - 10), letters);
    }
    draw_marks(row, y, draw_outcome(row, y));
}

// Returns the x at which its text begins.
double TimeLayout::draw_outcome(const TimeRow& row, double y) {
    const std::string outcome = outcome_text(*row.run, view_.tr);
    const double right = view_.size.width - 6;
    const bool is_known =
        row.known >= row.run->story_end() && is_visible(*row.run, row.run->edge());
    if (!row.run->all().scenario->is_held || !is_known) return right;
    const Color color = has_bad_outcome(*row.run) ? Color::trouble : Color::ink;
    const Letters letters = Letters::small(color, true);
    const bool is_narrow = view_.size.width < narrow_timeline_width;  // only its sign
    const std::string text = is_narrow ? (color == Color::trouble ? "✕" : "✓")
                                       : letters.elide(outcome, view_.size.width / 3);
    const Point pole(axis_.x_of(row.run->edge()), y);
    scene_.line(pole + Point(0, -7), pole + Point(0, 7), Look::stroke(letters.color, 3));
    draw_label({right - letters.width(text), y}, text, letters);
    return right - letters.width(text) - 8;
}

// Labels do not overlap, and end before `limit`.
void TimeLayout::draw_marks(const TimeRow& row, double y, double limit) {
    const Run& current = *view_.rows[view_.current_row].run;
    double free_from = axis_.x_of(view_.begin) - 8;
    for (const Mark& mark : row.run->marks()) {
        if (mark.time < row.from || mark.time > row.known || !is_visible(*row.run, mark.time))
            continue;
        const double x = axis_.x_of(mark.time);
        // In another run, the same id can be that of another event.
        const auto position = current.timeline().find(mark.event);
        const bool is_shared =
            position &&
            current.events()[*position] == row.run->events()[*row.run->timeline().find(mark.event)];
        if (is_shared)
            scene_.rectangle(Box::around({x, y}, {13, 13}), {}, event_id("event", mark.event));
        add_mark_shape(scene_, mark, {x, y});
        const Letters letters = Letters::small(mark_colors[int(mark.kind)]);
        const std::string text = letters.elide(view_.tr(mark.text), 260);
        const double width = letters.width(text);
        const double begin = std::max(free_from, x + 4 + width < limit ? x + 4 : x - 4 - width);
        const bool is_outcome = mark.time > row.run->head().end;
        if (begin - x > label_shift_max || begin + width > limit || is_outcome) continue;
        draw_label({begin, y}, text, letters);  // its colour shows its mark
        free_from = begin + width + 8;
    }
}

// Stops that are close together are moved apart.
void TimeLayout::draw_stops() {
    const Run& run = *view_.rows[view_.current_row].run;
    const std::size_t reached = run.stop_count_at(view_.time);
    const double y = y_of(view_.rows.size()) - 10;
    double free_from = 0;
    for (std::size_t i = 0; i < run.stops().size(); ++i) {
        const Stop& stop = run.stops()[i];
        const double x = std::max(axis_.x_of(stop.time), free_from);
        if (!is_visible(run, stop.time) || x + 10 > view_.size.width) continue;
        const Box box = Box::around({x, y}, {20, 17});
        const Color fill = i + 1 == reached ? Color::halo : Color::paper;
        scene_.rectangle(box, Look::framed(Color::ink, 1, fill, 4), fmt::format("stop:{}", i));
        const std::string text = std::to_string(i + 1) + (stop.question ? "?" : "");
        scene_.text(box.grown(4), text, Letters::small(Color::ink, true).centred());
        free_from = x + 22;
    }
}

}  // namespace

TimeAxis::TimeAxis(const TimeView& view)
    : left_(axis_margin + names_width(view)),
      width_(std::max(50.0, view.size.width - left_ - axis_margin)),
      begin_(view.begin),
      length_(std::max(view.end - view.begin, Duration::milliseconds(1))) {}

double TimeAxis::x_of(Instant time) const {
    const double part = double((time - begin_).nanoseconds()) / double(length_.nanoseconds());
    return left_ + width_ * std::clamp(part, 0.0, 1.0);
}

Instant TimeAxis::time_at(double x) const {
    const double part = std::max(0.0, (x - left_) / width_);
    if (part >= 1) return begin_ + length_;
    return begin_ + Duration::nanoseconds(std::int64_t(part * double(length_.nanoseconds())));
}

// Returns 1, 2 or 5 times a power of ten, in seconds or in minutes.
Duration TimeAxis::tick() const {
    const auto pixels = std::int64_t(width_);
    const std::int64_t tick_count =
        std::max(std::min<std::int64_t>(8, pixels / 45), pixels / tick_width);
    const Duration wanted = length_ / tick_count;
    Duration step =
        wanted > Duration::seconds(20) ? Duration::seconds(60) : Duration::microseconds(100);
    for (int i = 0; step < wanted; ++i)
        step = i % 3 == 1 ? step / 2 * 5 : step * 2;
    return step;
}

double time_height(std::size_t row_count) {
    return ticks_height + branch_height * double(row_count) + stops_height;
}

Scene layout_time(const TimeView& view) {
    return TimeLayout(view).build();
}

}  // namespace glasslog::gui
