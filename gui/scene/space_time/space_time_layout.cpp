#include "gui/scene/space_time/space_time_layout.hpp"

#include "core/trace/kinds/partition.hpp"
#include "core/trace/kinds/quorum.hpp"
#include "gui/model/text/sentences.hpp"
#include "gui/scene/space_time/arrows.hpp"
#include "gui/scene/space_time/margins.hpp"

#include <algorithm>
#include <cmath>
#include <ranges>
#include <set>

namespace glasslog::gui {
namespace {

constexpr double outage_width = 12;
constexpr double wedge_width = 11;        // when its timer has just started
constexpr double wedge_height_min = 8;    // shorter ones are left out
constexpr double landmark_distance = 10;  // on one lane
constexpr std::size_t landmarks_in_band_max = 32;
constexpr std::size_t outages_drawn_max = 200;
constexpr double step_radius = 8;
constexpr std::size_t short_story_events_max = 1'000;

Color landmark_color(LandmarkSort sort) {
    switch (sort) {
        case LandmarkSort::violation:
        case LandmarkSort::crash:
        case LandmarkSort::loss:
        case LandmarkSort::fault:
            return Color::trouble;
        case LandmarkSort::leader:
        case LandmarkSort::candidacy:
            return Color::quorum;
        case LandmarkSort::cure:
            return Color::cure;
        case LandmarkSort::change:
            break;
    }
    return Color::secondary;
}

// Each sort has its own shape: a cross, a square, a diamond, a triangle or a dot.
void add_landmark_shape(Scene& scene, LandmarkSort sort, Point at, const std::string& id) {
    const Color color = landmark_color(sort);
    const Look filled = Look::framed(Color::paper, 1, color);
    const Point x(6.5, 0);
    const Point y(0, 6.5);
    if (sort == LandmarkSort::crash || sort == LandmarkSort::violation) {
        scene.ellipse(Box::around(at, {15, 15}), filled, id);
        for (const Point arm : {Point(3, 3), Point(3, -3)})
            scene.line(at - arm, at + arm, Look::stroke(Color::paper, 1.8));
    } else if (sort == LandmarkSort::loss || sort == LandmarkSort::fault) {
        scene.rectangle(Box::around(at, {10, 10}), filled, id);
    } else if (sort == LandmarkSort::leader) {
        scene.polygon({at - y * 1.2, at + x * 1.2, at + y * 1.2, at - x * 1.2}, filled, id);
    } else if (sort == LandmarkSort::candidacy) {
        scene.polygon({at - y * 0.8, at + x * 0.8, at + y * 0.8, at - x * 0.8},
                      Look::framed(color, 1.6, Color::paper),
                      id);
    } else if (sort == LandmarkSort::cure) {
        scene.polygon({at - x - y * 0.7, at + x - y * 0.7, at + y}, filled, id);
    } else {
        scene.ellipse(Box::around(at, {9, 9}), filled, id);
    }
}

// True for a verdict that only repeats the first violation, which has a mark of its own.
bool repeats_violation(const Run& run, const Landmark& landmark) {
    if (landmark.sort != LandmarkSort::violation || !run.violation()) return false;
    const auto event = [&run](trace::EventId id) -> const trace::Event& {
        return run.events()[run.timeline().find(id).value()];
    };
    const auto verdict = trace::decode<trace::kinds::Verdict>(event(landmark.event));
    const auto first = trace::decode<trace::kinds::InvariantViolated>(event(*run.violation()));
    return verdict && first && verdict->summary == first->summary;
}

bool is_append_or_commit(const trace::Event& event) {
    namespace kinds = trace::kinds;
    if (const auto moved = trace::decode<kinds::HighWatermarkMoved>(event))
        return moved->to > Offset(0);
    if (const auto moved = trace::decode<kinds::QuorumCommitted>(event))
        return moved->to > Offset(0);
    return event.kind.value() == kinds::BatchAppended::kind.number;
}

class SpaceTimeLayout {
public:
    explicit SpaceTimeLayout(const DiagramView& diagram)
        : diagram_(diagram),
          run_(diagram.run),
          frame_(diagram),
          plot_(frame_.plot()),
          begin_(diagram.window.begin()),
          end_(std::min({diagram.window.end(), diagram.known, run_.edge()})),
          scene_(diagram.view.size),
          labels_(plot_) {}

    Scene build();

private:
    bool is_step(trace::EventId event) const {
        return std::ranges::any_of(diagram_.causes.steps, [&](std::size_t position) {
            return run_.events()[position].id == event;
        });
    }

    // What happens to no node is marked at the left edge.
    Point place_of(NodeId node, Instant time) const {
        return {frame_.x_of(node).value_or(plot_.x + step_radius + 1), frame_.y_of(time)};
    }

    Box span_box(double x, double width, Instant begin, Instant end) const {
        const double top = frame_.clamped_y_of(begin);
        return {x - width / 2, top, width, frame_.clamped_y_of(std::min(end, end_)) - top};
    }

    std::string text_of(const trace::Event& event) const;
    std::vector<Landmark> choose_landmarks() const;
    void add_appends_and_commits(std::vector<Landmark>& chosen) const;
    void draw_lanes();
    void draw_timers(NodeId voter);
    void draw_outages();
    void draw_cuts(const std::vector<Outage>& cuts);
    void draw_landmark(const Landmark& landmark);
    void draw_steps();

    const DiagramView& diagram_;
    const Run& run_;
    DiagramFrame frame_;
    Box plot_;
    Instant begin_;
    Instant end_;  // where the drawing ends, which can be above the bottom
    Scene scene_;
    DiagramLabels labels_;
};

Scene SpaceTimeLayout::build() {
    add_time_scale(scene_, diagram_, frame_);
    draw_lanes();
    draw_outages();
    const Arrows arrows(diagram_, frame_);
    arrows.draw(scene_);
    add_time_cursor(scene_, diagram_, frame_);
    std::vector<Landmark> landmarks = choose_landmarks();
    if (is_short_story(run_)) add_appends_and_commits(landmarks);
    for (const Landmark& landmark : landmarks)
        draw_landmark(landmark);
    draw_steps();
    arrows.label(labels_, true);
    std::ranges::stable_sort(landmarks, {}, &Landmark::sort);
    // Beside the causes, only harm is named.
    const LandmarkSort last =
        diagram_.causes.steps.empty() ? LandmarkSort::change : LandmarkSort::fault;
    for (const Landmark& one : landmarks) {
        if (labels_.is_full() || one.sort > last) break;
        labels_.add({.anchor = place_of(one.node, one.time),
                     .text = text_of(run_.events()[run_.timeline().find(one.event).value()]),
                     .color = landmark_color(one.sort),
                     .id = event_id("event", one.event),
                     .is_strong = one.sort == LandmarkSort::violation});
    }
    arrows.label(labels_, false);
    scene_.add(labels_.take_scene());
    add_lane_names(scene_, diagram_, frame_);
    add_diagram_footer(scene_, diagram_, frame_, arrows.is_sample());
    return std::move(scene_);
}

// The lane already says who it is, so the commonest events have shorter texts than in a list.
std::string SpaceTimeLayout::text_of(const trace::Event& event) const {
    namespace kinds = trace::kinds;
    const Translator tr = diagram_.view.tr;
    const trace::Snapshot& names = diagram_.view.all;
    std::string text =
        frame_.x_of(event.node) ? sentence(event, names, tr) : event_text(event, names, tr);
    trace::decode(event).match(
        [&](const kinds::QuorumRoleChanged& k) {
            using enum trace::QuorumRole;
            if (k.role == prospective) text = tr("timer fires: asks for pre-votes");
            if (k.role == candidate) text = tr("candidate, epoch %1", k.epoch);
            if (k.role == leader) text = tr("elected, epoch %1", k.epoch);
        },
        [&](const kinds::LeaderChanged& k) {
            if (k.leader == event.node)
                text = tr("leads %1", trace::PartitionName{k.topic, k.partition}.text());
        },
        [&](const kinds::InvariantViolated& k) { text = tr(Phrase::unpack(k.summary)); },
        [&](const kinds::Verdict& k) {
            text = k.summary.empty() ? k.text : tr(Phrase::unpack(k.summary));
        });
    return text;
}

void SpaceTimeLayout::draw_lanes() {
    for (const NodeId id : frame_.lanes()) {
        const double top = frame_.clamped_y_of(Instant());
        const Box lane(frame_.x_of(id).value() - 1, top, 2, frame_.clamped_y_of(run_.edge()) - top);
        if (lane.height > 0) scene_.rectangle(lane, Look::solid(Color::faint));
        if (diagram_.view.voters.size() > 1) draw_timers(id);
    }
}

// A timer is a wedge left of the lane, as wide as the time that is left. Without a known deadline
// it is a dotted line.
void SpaceTimeLayout::draw_timers(NodeId voter) {
    const Elections& elections = run_.elections();
    const double x = frame_.x_of(voter).value() - 2;
    const double full = std::min(wedge_width, frame_.lane_width() / 2);
    const std::span<const Wait> waits = elections.waits_of(voter, begin_, end_);
    for (auto wait = waits.begin(); wait != waits.end();) {
        const Box box = span_box(x, 0, wait->begin, wait->end);
        const auto deadline = elections.deadline_of(*wait);
        const bool is_visible = box.height >= wedge_height_min;
        if (is_visible && deadline) {
            const double first = frame_.y_of(wait->begin);
            const double last = std::max(frame_.y_of(*deadline), box.bottom());
            const auto edge = [&](double y) {
                return Point(x - full * (last - y) / (last - first), y);
            };
            scene_.polygon({box.top_left(), edge(box.top()), edge(box.bottom()), box.bottom_left()},
                           Look::solid(Color::warning_bar));
            scene_.fade(scene_.drawables().size() - 1, wait->has_fired ? 0.8 : 0.22);
        } else if (is_visible && wait->timeout == Timeout::election) {
            scene_.line(box.top_left() - Point(3, 0),
                        box.bottom_left() - Point(3, 0),
                        Look::stroke(Color::warning_bar, 1.5, Dash::dotted));
        }
        // A wait that is high enough to be seen cannot end before this time.
        const Instant next = frame_.time_at(box.y + wedge_height_min);
        wait = std::ranges::lower_bound(wait + 1, waits.end(), next, {}, &Wait::end);
    }
}

void SpaceTimeLayout::draw_outages() {
    std::vector<Outage> cuts;
    std::size_t count = 0;
    for (const Outage& outage : run_.landmarks().outages()) {
        if (outage.end < begin_ || outage.begin > end_) continue;
        const auto x = frame_.x_of(outage.node);
        const Box box = span_box(x.value_or(0), outage_width, outage.begin, outage.end);
        if (!x || box.height < 1) continue;
        if (++count > outages_drawn_max) break;
        if (outage.sort == OutageSort::link) {
            if (frame_.x_of(outage.peer)) cuts.push_back(outage);
        } else if (outage.sort == OutageSort::down) {
            scene_.rectangle(box, Look::solid(Color::trouble_pale, 4));
        } else {
            scene_.rectangle(box, Look::solid(Color::paper));
            scene_.rectangle(box, {Color::outline, 1, Dash::solid, Fill::hatched, Color::outline});
        }
    }
    draw_cuts(cuts);
}

// A cut is a wall beside the end of the link that has lost more links at that moment. So a node
// that is cut off from all others stands between two walls.
void SpaceTimeLayout::draw_cuts(const std::vector<Outage>& cuts) {
    std::map<std::pair<Instant, NodeId>, int> lost;
    for (const Outage& cut : cuts) {
        ++lost[{cut.begin, cut.node}];
        ++lost[{cut.begin, cut.peer}];
    }
    std::set<std::pair<Instant, double>> drawn;
    for (const Outage& cut : cuts) {
        const auto rank = [&](NodeId id) { return std::pair(lost[{cut.begin, id}], id); };
        const bool is_at_node = rank(cut.node) > rank(cut.peer);
        const double near = frame_.x_of(is_at_node ? cut.node : cut.peer).value();
        const double far = frame_.x_of(is_at_node ? cut.peer : cut.node).value();
        const double x = near + frame_.lane_width() * (far > near ? 0.4 : -0.4);
        if (!drawn.emplace(cut.begin, x).second) continue;
        const Box wall = span_box(x, 0, cut.begin, cut.end);
        scene_.line(wall.top_left(),
                    wall.bottom_left(),
                    Look::stroke(Color::trouble, 2, Dash::dotted),
                    link_id(cut.node, cut.peer));
    }
}

// Where landmarks crowd on a lane, the most important one stands for the others.
std::vector<Landmark> SpaceTimeLayout::choose_landmarks() const {
    std::vector<Landmark> chosen;
    const Instant after_end = end_ + Duration::nanoseconds(1);
    for (double y = plot_.y; y < plot_.bottom(); y += landmark_distance) {
        const Instant next = std::min(frame_.time_at(y + landmark_distance), after_end);
        const auto band = run_.landmarks().between(frame_.time_at(y), next);
        for (const Landmark& one : band.first(std::min(band.size(), landmarks_in_band_max))) {
            if ((one.node != no_node && !frame_.x_of(one.node)) || is_step(one.event)) continue;
            if (repeats_violation(run_, one)) continue;
            const Instant crowded_from = frame_.time_at(frame_.y_of(one.time) - landmark_distance);
            auto rival = chosen.rbegin();
            while (rival != chosen.rend() && rival->time > crowded_from && rival->node != one.node)
                ++rival;
            if (rival == chosen.rend() || rival->time <= crowded_from) {
                chosen.push_back(one);
            } else if (one.sort < rival->sort) {
                *rival = one;
            }
        }
    }
    return chosen;
}

// They take only the room that the landmarks leave. What has the time 0 is the initial state.
void SpaceTimeLayout::add_appends_and_commits(std::vector<Landmark>& chosen) const {
    for (const trace::Event& event : run_.events()) {
        const bool is_shown = event.time > std::max(begin_, Instant()) && event.time <= end_;
        if (!is_shown || !frame_.x_of(event.node) || is_step(event.id)) continue;
        const auto is_near = [&](const Landmark& one) {
            return one.node == event.node &&
                   std::abs(frame_.y_of(one.time) - frame_.y_of(event.time)) < landmark_distance;
        };
        if (is_append_or_commit(event) && std::ranges::none_of(chosen, is_near))
            chosen.push_back({event.time, event.id, event.node, LandmarkSort::change});
    }
}

void SpaceTimeLayout::draw_landmark(const Landmark& landmark) {
    const Point at = place_of(landmark.node, landmark.time);
    if (landmark.node == no_node) {
        const Look look = Look::stroke(landmark_color(landmark.sort), 1, Dash::dashed);
        scene_.line(at, {plot_.right(), at.y}, look);
    }
    add_landmark_shape(scene_, landmark.sort, at, event_id("event", landmark.event));
    labels_.reserve(Box::around(at, {13, 13}));
}

// The causes are numbered in their order. Those of the same moment stand side by side.
void SpaceTimeLayout::draw_steps() {
    std::vector<Callout> callouts;
    int number = 0;
    for (const std::size_t position : diagram_.causes.steps) {
        const trace::Event& event = run_.events()[position];
        if (run_.traffic().find(event) != nullptr) continue;  // it has an arrow
        ++number;
        if (event.time < begin_ || event.time > end_) continue;
        Point at = place_of(event.node, event.time);
        for (const Callout& other : callouts) {
            if (Line{at, other.anchor}.length() < 2 * step_radius) at.x += 2 * step_radius + 1;
        }
        const Color color = is_failure(event) ? Color::trouble : Color::accent;
        if (event.node == no_node)
            scene_.line(at, {plot_.right(), at.y}, Look::stroke(color, is_failure(event) ? 2 : 1));
        callouts.push_back({at, text_of(event), color, event_id("event", event.id), number, true});
    }
    for (const Callout& callout : callouts) {
        const Box disc = Box::around(callout.anchor, {2 * step_radius, 2 * step_radius});
        if (event_in(diagram_.view.selected) == event_in(callout.id))
            scene_.ellipse(disc.grown(3.5), Look::solid(Color::halo));
        scene_.ellipse(disc, Look::solid(callout.color), callout.id);
        scene_.text(disc.grown(3),
                    std::to_string(callout.number),
                    Letters::small(Color::paper, true).centred());
        labels_.reserve(disc);
    }
    for (const Callout& callout : callouts | std::views::reverse)
        labels_.add(callout);
}

}  // namespace

bool is_short_story(const Run& run) {
    return run.head().has_narration && !run.is_simulation() &&
           run.events().size() <= short_story_events_max;
}

Scene layout_space_time(const DiagramView& diagram) {
    return SpaceTimeLayout(diagram).build();
}

}  // namespace glasslog::gui
