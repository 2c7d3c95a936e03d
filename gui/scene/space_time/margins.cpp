#include "gui/scene/space_time/margins.hpp"

#include "gui/model/roles.hpp"
#include "gui/scene/space_time/arrows.hpp"
#include "gui/scene/space_time/election_marks.hpp"
#include "gui/scene/space_time/space_time_layout.hpp"

#include <algorithm>
#include <cmath>
#include <functional>

namespace glasslog::gui {
namespace {

constexpr double tick_distance_min = 36;
constexpr double lane_name_height = 22;
constexpr double diagram_button_height = 22;

// Returns the smallest of 1, 2, 5, 10, 20 and so on microseconds that is at least `span`.
std::int64_t round_step_ns(Duration span) {
    constexpr std::int64_t decade_max = 100'000'000'000'000'000;
    std::int64_t decade = 1000;
    for (; decade < decade_max; decade *= 10) {
        for (const std::int64_t factor : {1, 2, 5}) {
            if (decade * factor >= span.nanoseconds()) return decade * factor;
        }
    }
    return decade;
}

// Returns seconds, with the decimals that a step of this size needs.
std::string tick_text(Instant time, std::int64_t step_ns) {
    constexpr std::int64_t second = 1'000'000'000;
    std::string text =
        fmt::format("{}.{:09}", time.nanoseconds() / second, time.nanoseconds() % second);
    for (std::int64_t unit = 10; unit <= std::min(step_ns, second); unit *= 10)
        text.pop_back();
    if (text.ends_with('.')) text.pop_back();
    return text.size() > 6 ? text : text + " s";
}

void add_lane_name(Scene& scene, const View& view, NodeId id, Box box) {
    const auto found = view.now.nodes->find(id);
    const trace::NodePicture* const node =
        found == view.now.nodes->end() ? nullptr : &*found->second;
    const bool is_up = node != nullptr && node->state == trace::NodeState::up;
    const bool is_server = trace::is_server(view.all.nodes->at(id)->role);
    Look look = Look::framed(Color::outline, 1, is_server ? Color::panel : Color::paper);
    look.corner = is_server ? 5 : box.height / 2;
    Color ink = is_up ? Color::ink : Color::secondary;
    if (!is_up) look.dash = Dash::dashed;
    if (node != nullptr && has_crashed(*node)) ink = look.line = Color::trouble;
    if (is_up && node->quorum.role == trace::QuorumRole::leader)
        look = Look::framed(Color::quorum, 2, Color::leading, look.corner);
    if (view.selected == node_id(id)) scene.rectangle(box.grown(3), Look::solid(Color::halo, 8));
    scene.rectangle(box, look, node_id(id));
    const Letters letters = Letters::small(ink, true).centred();
    scene.text(box, letters.elide(view.all.node_name(id), box.width - 2), letters);
}

// Draws the buttons from the right, and returns the left end of the row.
double add_diagram_buttons(Scene& scene, const DiagramView& diagram, double y) {
    const Translator tr = diagram.view.tr;
    double right = diagram.view.size.width - 8;
    const auto add = [&](const char* id, const std::string& text, bool is_on) {
        const Letters letters{is_on ? Color::accent : Color::ink,
                              sizes::small,
                              Weight::medium,
                              Align::centre};
        const double width = std::max(26.0, letters.width(text) + (is_on ? 26 : 14));
        const Box box(right - width, y, width, diagram_button_height);
        if (box.x < 0) return;
        scene.rectangle(box, Look::solid(is_on ? Color::accent_pale : Color::panel, 6), id);
        scene.text(box, is_on ? "✓ " + text : text, letters);
        right = box.x - 4;
    };
    add(diagram_button::zoom_in, "+", false);
    add(diagram_button::zoom_out, "−", false);
    add(diagram_button::routine, tr("Routine"), diagram.shows_routine);
    add(diagram_button::spread, tr("Even time"), diagram.window.is_even());
    if (!diagram.causes.steps.empty()) add(diagram_button::causes, tr("Fit the causes"), false);
    return right;
}

void add_diagram_legend(Scene& scene, const DiagramView& diagram, double y) {
    const Translator tr = diagram.view.tr;
    const Letters letters = Letters::small(Color::secondary);
    double x = 10;
    const auto explain =
        [&](double width, const std::string& text, const std::function<void(Box)>& draw) {
            if (x + width + 4 + letters.width(text) > diagram.view.size.width) return;
            draw({x, y - 5, width, 10});
            x = scene.text_at({x + width + 4, y}, text, letters).x + 10;
        };
    const auto arrow = [&](const std::string& text, const Passage& passage) {
        explain(22, text, [&](Box box) {
            const Line line{{box.x, y}, {box.right() - (passage.fate == Fate::lost ? 5 : 1), y}};
            add_arrow(scene, line, passage, Look::stroke(Color::secondary, 1.3), {});
        });
    };
    arrow(tr("request"), {.fate = Fate::delivered});
    arrow(tr("response"), {.fate = Fate::delivered, .is_response = true});
    arrow(tr("lost"), {.fate = Fate::lost});
    explain(8, tr("down"), [&](Box box) {
        scene.rectangle(box, Look::solid(Color::trouble_pale, 2));
    });
    explain(4, tr("link cut"), [&](Box box) {
        scene.line({box.x + 2, y - 7},
                   {box.x + 2, y + 7},
                   Look::stroke(Color::trouble, 2, Dash::dotted));
    });
    if (diagram.view.voters.size() < 2) return;
    explain(8, tr("timer runs down"), [&](Box box) {
        scene.polygon({box.top_left(), box.top_right(), box.bottom_right()},
                      Look::solid(Color::warning_bar));
    });
}

}  // namespace

// Each tick is chosen for the pace of time at its place, which can vary.
void add_time_scale(Scene& scene, const DiagramView& diagram, const DiagramFrame& frame) {
    const Box& plot = frame.plot();
    const double cursor = frame.y_of(diagram.view.time);
    const Letters letters = Letters::small(Color::secondary).right_aligned();
    const std::int64_t step_shown_max = diagram.window.is_even() ? INT64_MAX : 1'000'000;
    for (double y = plot.y; y < plot.bottom();) {
        const Instant from = std::max(frame.time_at(y), Instant());
        const std::int64_t step =
            round_step_ns(frame.time_at(y + tick_distance_min) - frame.time_at(y));
        const Instant time =
            from + Duration::nanoseconds((step - from.nanoseconds() % step) % step);
        const double at = std::round(frame.y_of(time)) + 0.5;
        const bool is_far = !diagram.window.is_even() && at > y + 2 * tick_distance_min;
        y = is_far ? y + tick_distance_min / 2 : std::max(y, at) + tick_distance_min * 0.8;
        if (is_far || at > plot.bottom() - 4 || at < plot.y + 4) continue;
        scene.line({plot.x - 2, at}, {plot.right(), at}, Look::stroke(Color::panel));
        if (std::abs(at - cursor) > 16)
            scene.text({0, at - 8, plot.x - 6, 16},
                       diagram.view.tr.decimal(tick_text(time, std::min(step, step_shown_max))),
                       letters);
    }
}

void add_time_cursor(Scene& scene, const DiagramView& diagram, const DiagramFrame& frame) {
    const Box& plot = frame.plot();
    const double y = frame.y_of(diagram.view.time);
    if (y < plot.y || y > plot.bottom()) return;
    scene.line({plot.x - 4, y}, {plot.right(), y}, Look::stroke(Color::ink, 1.2));
    const Box tag(3, y - 9, plot.x - 6, 18);
    scene.rectangle(tag, Look::solid(Color::ink, 5));
    const Letters letters{Color::paper, sizes::small, Weight::semibold, Align::centre};
    const bool is_short = diagram.view.time < Instant() + Duration::seconds(100);
    const Duration step = Duration::milliseconds(is_short ? 1 : 100);
    scene.text(tag,
               diagram.view.tr.decimal(tick_text(diagram.view.time, step.nanoseconds())),
               letters);
}

void add_lane_names(Scene& scene, const DiagramView& diagram, const DiagramFrame& frame) {
    const View& view = diagram.view;
    const Box& plot = frame.plot();
    const double room = frame.lane_width() * (frame.is_staggered() ? 2 : 1) - 4;
    const std::size_t voter_count = view.now.voters().size();
    for (std::size_t i = 0; i < frame.lanes().size(); ++i) {
        const NodeId id = frame.lanes()[i];
        const double x = frame.x_of(id).value();
        const double needed = Letters::small(Color::ink, true).width(view.all.node_name(id)) + 14;
        const double y = 16 + (frame.is_staggered() && i % 2 == 1 ? lane_name_height + 2 : 0);
        Box box = Box::around({x, y}, {std::min(room, std::max(needed, 38.0)), lane_name_height});
        box.x = std::min(box.x, view.size.width - box.width - 2);
        add_lane_name(scene, view, id, box);
        const auto voter = view.voters.find(id);
        if (voter == view.voters.end() || view.voters.size() < 2) continue;
        const double width = std::min(34.0, frame.lane_width() - 4);
        if (const auto& timer = voter->second.timer; timer && timer->left)
            add_timer_bar(scene, Box::around({x, plot.y - 13.5}, {width, 5}), *timer);
        if (const auto& tally = voter->second.tally)
            add_ballots(scene, {x, plot.y - 5.5}, *tally, voter_count);
    }
    scene.line({0, plot.y - 0.5}, {view.size.width, plot.y - 0.5}, Look::stroke(Color::grid));
}

void add_diagram_footer(Scene& scene,
                        const DiagramView& diagram,
                        const DiagramFrame& frame,
                        bool is_sample) {
    const Translator tr = diagram.view.tr;
    const double top = frame.plot().bottom();
    scene.line({0, top + 0.5}, {diagram.view.size.width, top + 0.5}, Look::stroke(Color::grid));
    add_diagram_legend(scene, diagram, top + 14);
    const double right = diagram.has_buttons ? add_diagram_buttons(scene, diagram, top + 26)
                                             : diagram.view.size.width;
    const std::size_t missing = frame.left_out_count();
    const std::string note =
        missing > 0 ? tr(plural("No room for %1 node", "No room for %1 nodes", missing))
        : diagram.run.traffic().all().empty() ? tr("No messages were recorded")
        : !diagram.window.is_even()           ? tr("Busy moments are stretched")
        : is_sample                           ? tr("Zoom in to see every message")
                                              : "";
    const Box box(10, top + 26, right - 12, diagram_button_height);
    const Letters letters = Letters::small(Color::secondary);
    if (letters.width(note) <= box.width) scene.text(box, note, letters);
}

}  // namespace glasslog::gui
