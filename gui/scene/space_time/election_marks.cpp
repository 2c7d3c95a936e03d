#include "gui/scene/space_time/election_marks.hpp"

#include <algorithm>

namespace glasslog::gui {

void add_timer_bar(Scene& scene, Box box, const TimerReading& timer) {
    const double corner = box.height / 2;
    if (!timer.left) {
        scene.rectangle(box, {.line = Color::outline, .dash = Dash::dotted, .corner = corner});
        return;
    }
    scene.rectangle(box, Look::solid(Color::grid, corner));
    box.width = std::max(box.height, box.width * timer.part_left());
    scene.rectangle(box, Look::solid(Color::warning_bar, corner));
}

void add_ballots(Scene& scene, Point center, const Tally& tally, std::size_t voter_count) {
    constexpr double width_max = 44;
    const std::size_t count = std::max(voter_count, tally.granted + tally.refused);
    const double step = std::min(10.0, width_max / double(count));
    const double r = step * 0.34;
    for (std::size_t i = 0; i < count; ++i) {
        const Point at = center + Point(step * (double(i) - double(count - 1) / 2), 0);
        const bool is_granted = i < tally.granted;
        if (is_granted || i >= tally.granted + tally.refused) {
            scene.ellipse(
                Box::around(at, {2 * r, 2 * r}),
                Look::framed(Color::quorum, 1, is_granted ? Color::quorum : Color::paper));
            continue;
        }
        scene.line(at - Point(r, r), at + Point(r, r), Look::stroke(Color::trouble, 1.6));
        scene.line(at - Point(r, -r), at + Point(r, -r), Look::stroke(Color::trouble, 1.6));
    }
}

std::string timer_text(const TimerReading& timer, Translator tr) {
    return timer.left ? tr("fires in %1", tr.decimal(span_text(*timer.left)))
                      : tr("started %1 ago", tr.decimal(span_text(timer.waited)));
}

std::string tally_text(const Tally& tally, std::size_t voter_count, Translator tr) {
    return tally.ballot == Ballot::pre_vote ? tr("%1 of %2 pre-votes", tally.granted, voter_count)
                                            : tr("%1 of %2 votes", tally.granted, voter_count);
}

std::string span_text(Duration span) {
    const std::int64_t us = span.nanoseconds() / 1000;
    if (us >= 1'000'000) return fmt::format("{}.{:02} s", us / 1'000'000, us / 10'000 % 100);
    if (us >= 10'000) return fmt::format("{} ms", us / 1000);
    return fmt::format("{}.{:02} ms", us / 1000, us / 10 % 100);
}

}  // namespace glasslog::gui
