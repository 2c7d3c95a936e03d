#include "gui/app/parts/timeline.hpp"

#include "gui/app/parts/stage_pane.hpp"
#include "gui/controls/shapes.hpp"
#include "gui/controls/widgets.hpp"
#include "gui/stage/model/moment_text.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

constexpr double labelled_mark_distance = 150;
constexpr double bare_mark_distance = 44;

// Maps times to the line: the times of `stations` are evenly spaced from `left` to `right`.
struct StationAxis {
    std::vector<Instant> stations;  // ascending; at least two
    double left = 0;
    double right = 0;

    double distance() const { return (right - left) / double(stations.size() - 1); }

    double x_of(Instant time) const {
        if (time >= stations.back()) return right;
        const auto next = std::ranges::upper_bound(stations.begin() + 1, stations.end(), time);
        const double part =
            double((time - next[-1]).nanoseconds()) / double((*next - next[-1]).nanoseconds());
        return left + (double(next - stations.begin() - 1) + part) * distance();
    }

    Instant time_at(double x) const {
        const double place = (std::clamp(x, left, right) - left) / distance();
        const auto index = std::size_t(place);
        if (index + 1 >= stations.size()) return stations.back();
        const auto length = double((stations[index + 1] - stations[index]).nanoseconds());
        return stations[index] +
               Duration::nanoseconds(std::int64_t(length * (place - double(index))));
    }

    // Returns the nearest station after or before a time.
    Instant neighbour_of(Instant time, int by) const {
        const auto next = by > 0 ? std::ranges::upper_bound(stations, time)
                                 : std::ranges::lower_bound(stations, time);
        if (by > 0) return next == stations.end() ? stations.back() : *next;
        return next == stations.begin() ? stations.front() : next[-1];
    }
};

}  // namespace

void add_timeline(Surface& surface, Box box, const TimelineView& view) {
    Scene& scene = surface.scene;
    const bool is_roomy = box.height > 50;
    const double y = box.center().y;
    const auto count_max = std::size_t(
        std::max(box.width / (is_roomy ? labelled_mark_distance : bare_mark_distance) - 1, 0.0));
    const std::span<const Moment> moments =
        view.moments.last(std::min(view.moments.size(), count_max));
    StationAxis axis{{Instant()}, box.x + 10, box.right() - 18};
    for (const Moment& moment : moments)
        axis.stations.push_back(std::clamp(moment.time,
                                           axis.stations.back(),
                                           std::max(view.edge, axis.stations.back())));
    axis.stations.push_back(std::max(view.edge, axis.stations.back()));

    const double knob = axis.x_of(view.now);
    const bool is_at_edge = view.now >= view.edge;
    scene.rectangle({axis.left, y - 2, axis.right - axis.left, 4}, Look::solid(Color::edge, 2));
    scene.rectangle({axis.left, y - 2, knob - axis.left, 4}, Look::solid(Color::accent, 2));
    surface.add({.id = "time",
                 .role = Role::slider,
                 .box = {box.x, y - 16, box.width, 32},
                 .name = surface.tr("Go back in time"),
                 .value = is_at_edge ? surface.tr("now") : seconds_text(view.now, 1, surface.tr),
                 .step = [axis, move = view.move, now = view.now](
                             int by) { move(axis.neighbour_of(now, by), true); },
                 .drag = [axis, move = view.move](
                             const Drag& drag) { move(axis.time_at(drag.to.x), drag.is_done); }});
    for (std::size_t i = 0; i < moments.size(); ++i) {
        const Moment& moment = moments[i];
        // A mark keeps its name while newer ones push it to the left, so it glides there.
        const std::string name =
            "moment/" + std::to_string(view.moments.size() - moments.size() + i);
        const double x = double(i + 1) * axis.distance();
        const Point at(axis.left + surface.easing.of(name, x + axis.distance() / 2, x), y);
        const Letters letters{color_of(moment), 14, Weight::medium, Align::centre};
        scene.ellipse(Box::around(at, {12, 12}), Look::framed(letters.color, 3, Color::card));
        if (is_roomy && at.x + axis.distance() / 2 < axis.right - 20)
            draw_text(scene,
                      at - Point(0, 21),
                      letters.elide(label_of(moment, *view.cast, surface.tr), axis.distance() - 4),
                      letters);
        surface.add({.id = name,
                     .box = Box::around(at, {24, 24}),
                     .name = sentence_of(moment, *view.cast, surface.tr),
                     .corner = 12,
                     .is_tab_stop = false,
                     .press = [move = view.move, time = moment.time] { move(time, true); }});
    }
    scene.ellipse(Box::around({knob, y}, {18, 18}), Look::solid(Color::accent));
    const Letters now{is_at_edge ? Color::text : Color::text_soft, 14, Weight::bold, Align::centre};
    if (is_roomy) draw_text(scene, {axis.right - 4, y - 21}, surface.tr("now"), now);
}

void add_caption(Surface& surface, Box box, const std::string& sentence, Color color) {
    Letters letters{color, 16, Weight::semibold, Align::centre};
    while (letters.pixels > type::pixels_min && letters.width(sentence) > box.width)
        --letters.pixels;
    std::vector<std::string> lines = letters.wrap(sentence, box.width);
    const auto count_max =
        std::max<std::size_t>(1, std::size_t(box.height / letters.line_height()));
    if (lines.size() > count_max) {
        lines[count_max - 1] =
            letters.elide(lines[count_max - 1] + " " + lines[count_max], box.width);
        lines.resize(count_max);
    }
    Point at = box.center() - Point(0, letters.line_height() * (double(lines.size()) - 1) / 2);
    for (const std::string& line : lines) {
        draw_text(surface.scene, at, line, letters);
        at.y += letters.line_height();
    }
    describe(surface, "caption", box, sentence);
}

}  // namespace glasslog::gui
