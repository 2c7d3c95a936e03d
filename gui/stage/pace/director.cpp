#include "gui/stage/pace/director.hpp"

#include "gui/stage/pace/plan/chatter.hpp"
#include "gui/stage/pace/plan/narrator.hpp"
#include "gui/stage/pace/plan/planner.hpp"
#include "gui/stage/pace/plan/timeouts.hpp"
#include "gui/stage/pace/show/screen.hpp"
#include "gui/stage/pace/show/why.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui {
namespace {

// These are times of the run without anything to see. The first one is just over a second, so that
// a producer with one record a second keeps its rhythm.
constexpr Duration skip_after = Duration::milliseconds(1'200);
constexpr Duration skip_after_with_work = Duration::seconds(10);
constexpr Duration rest_after = Duration::seconds(15);

// After a cut, the user needs time to send a record across it before the timeouts run out. The
// longest of them are those of a follower that lags, and of a member.
constexpr Duration skip_after_with_cut = Duration::seconds(6);
constexpr Duration rest_after_with_cut = Duration::seconds(50);

// A gesture that has no effect within this time of the run has none that can be seen.
constexpr Duration gesture_skip_max = Duration::milliseconds(300);

// A simulation waits while more than this is planned. A record alone takes half of it.
constexpr Duration simulated_backlog_max = Duration::seconds(4);

// A real cluster cannot wait, so its backlog is squeezed.
constexpr Duration real_backlog_max = Duration::milliseconds(2'300);
constexpr Duration real_backlog_squeezed = Duration::milliseconds(1'900);

constexpr std::size_t waiting_cues_max = 4'096;

}  // namespace

struct Director::Parts {
    Parts(Cast cast, Timing timing, const StageDetails& details)
        : planner(schedule, timing), chatter(schedule), screen(std::move(cast), timing, details) {}

    // Shows the cues up to this time. The clock stands still at a stop, unless stops are passed.
    void play(pace::ScreenTime limit, bool passes_stops);

    bool is_waiting() const { return reached < pace::awaited_until(planner.facts()); }

    Demand demand_when_idle() const;

    pace::Schedule schedule;
    pace::Planner planner;
    pace::Chatter chatter;
    pace::Narrator narrator;
    pace::Screen screen;
    Layer layer = Layer::replicas;
    bool draws_replicas = false;  // a lesson has asked for them, whatever the layer is
    bool is_instant = false;
    bool is_at_stop = false;
    std::size_t expected_stops = 0;
    Instant reached;
    Instant active;                // when there was last something to see
    Instant effect_awaited_until;  // how long the last gesture may take to show
    pace::ScreenTime shown_by;     // when that will be over on the screen
};

void Director::Parts::play(pace::ScreenTime limit, bool passes_stops) {
    if (passes_stops) is_at_stop = false;
    while (!is_at_stop) {
        const std::optional<pace::Cue> cue = schedule.take(limit);
        if (!cue) return;
        screen.show(*cue, schedule.now());
        if (!std::holds_alternative<pace::LessonStop>(*cue)) continue;
        narrator.reach_next();
        is_at_stop = !passes_stops;
    }
}

Demand Director::Parts::demand_when_idle() const {
    const pace::Facts& facts = planner.facts();
    const bool is_in_lesson = narrator.count() < expected_stops;
    const bool has_cut = !facts.cuts.empty();
    const bool has_work = std::ranges::any_of(facts.nodes, [](const pace::NodeFacts& node) {
        return node.is_up() && node.consumer.is_working();
    });
    Duration patience = has_cut && !is_in_lesson ? skip_after_with_cut : skip_after;
    if (has_work) patience = skip_after_with_work;

    const Duration idle = reached - active;
    if (idle < patience || schedule.now() < shown_by) return Demand::flow;
    if (is_in_lesson) return Demand::skip;
    if (layer == Layer::protocol) return Demand::flow;  // the heartbeats go on
    return idle < (has_cut ? rest_after_with_cut : rest_after) ? Demand::skip : Demand::rest;
}

Director::Director(Cast cast, Timing timing, const StageDetails& details)
    : parts_(std::make_unique<Parts>(std::move(cast), timing, details)) {}

Director::~Director() = default;

void Director::introduce(const std::string& client, const ClientPlan& plan) {
    pace::introduce(parts_->planner.facts(), client, plan);
    parts_->screen.introduce(client, plan);
}

void Director::expect_stops(std::size_t count) {
    parts_->expected_stops = count;
}

bool Director::see(const trace::Event& event) {
    Parts& p = *parts_;
    reach(event.time);
    pace::Salience salience = p.planner.see(event);
    if (p.screen.observes(event.kind)) {
        p.schedule.add(
            p.schedule.horizon(),
            pace::Observation{{event.time, event.node}, event.kind, trace::decode(event)});
    }
    const auto change = trace::decode<trace::kinds::DetailChanged>(event);
    if (change && change->detail == StageDetail::replicas) {
        p.draws_replicas = change->is_drawn;
        set_layer(p.layer);
    }
    if (p.narrator.see(event)) {
        p.planner.stop();
        salience = pace::Salience::news;
    }
    if (p.layer == Layer::protocol && !p.is_instant) p.chatter.see(event, p.planner.facts());

    if (p.is_instant && p.schedule.size() > 0) p.play(p.schedule.horizon(), true);
    while (p.schedule.size() > waiting_cues_max)
        p.play(p.schedule.next_due(), true);
    if (salience == pace::Salience::none) return false;
    p.active = p.reached;
    p.effect_awaited_until = {};
    p.shown_by = p.schedule.horizon();
    return salience == pace::Salience::news || p.is_instant || !p.is_waiting();
}

void Director::reach(Instant time) {
    parts_->reached = std::max(parts_->reached, time);
}

bool Director::advance(Duration elapsed) {
    Parts& p = *parts_;
    const bool is_real = p.planner.facts().timing == Timing::real;
    if (is_real && p.schedule.horizon() - p.schedule.now() > real_backlog_max)
        p.planner.squeeze_into(real_backlog_squeezed);
    p.play(p.schedule.now() + std::clamp(elapsed, Duration(), Duration::seconds(3'600)), false);
    return p.screen.refresh(p.schedule.airborne(), p.schedule.now());
}

Demand Director::demand() const {
    const Parts& p = *parts_;
    if (p.is_instant) return Demand::skip;
    if (p.is_at_stop || p.narrator.has_unreached()) return Demand::hold;
    if (p.reached < p.effect_awaited_until) return Demand::skip;
    if (p.reached < p.planner.gathering_until()) return Demand::flow;
    const pace::ScreenTime now = p.schedule.now();
    if (p.schedule.earliest() > now || p.schedule.horizon() - now > simulated_backlog_max)
        return Demand::hold;
    return p.is_waiting() ? Demand::skip : p.demand_when_idle();
}

bool Director::is_busy() const {
    const Parts& p = *parts_;
    if (p.is_at_stop) return false;
    return p.schedule.size() > 0 || p.schedule.horizon() > p.schedule.now() || p.screen.is_busy();
}

void Director::hurry() {
    Parts& p = *parts_;
    p.planner.hurry(p.reached);
    p.chatter.clear();
    p.active = p.reached;
    p.effect_awaited_until = p.reached + gesture_skip_max;
}

void Director::set_instant(bool is_instant) {
    Parts& p = *parts_;
    if (std::exchange(p.is_instant, is_instant) == is_instant) return;
    p.planner.set_instant(is_instant);
    p.chatter.clear();
    p.play(p.schedule.horizon(), true);
    p.screen.end_moment();
}

void Director::set_layer(Layer layer) {
    parts_->layer = layer;
    parts_->planner.set_layer(parts_->draws_replicas ? std::max(layer, Layer::replicas) : layer);
}

const Narration* Director::narration() const {
    return parts_->narrator.reached();
}

bool Director::is_at_stop() const {
    return parts_->is_at_stop;
}

void Director::go_on() {
    parts_->is_at_stop = false;
}

StageModel& Director::model() {
    return parts_->screen.model();
}

const std::vector<Moment>& Director::moments() const {
    return parts_->screen.moments();
}

Explanation Director::why(const Subject& subject, const Translator& tr) const {
    return pace::explain(subject, parts_->screen.facts(), parts_->screen.model().cast, tr);
}

}  // namespace glasslog::gui
