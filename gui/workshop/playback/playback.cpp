#include "gui/workshop/playback/playback.hpp"

#include "gui/workshop/playback/additions.hpp"
#include "gui/workshop/text/whole_time.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui::workshop {
namespace {

// The Director is asked again after this much of the run, so that a skip does not overshoot.
constexpr Duration skip_slice = Duration::milliseconds(20);

// A computer that is too slow for the cluster does not try to make up for more than this.
constexpr Duration arrears_max = Duration::milliseconds(500);

// While only the clock runs, the next record can be this late on the screen.
constexpr Duration idle_wait = Duration::milliseconds(80);

// A cluster that has not started by then is shown as it is.
constexpr Duration start_up_max = Duration::seconds(5);

bool has_all_leaders(const StageModel& model, const sim::TopicSpec& topic) {
    std::int32_t count = 0;
    for (const StageBroker& broker : model.brokers) {
        for (const StageLog& log : broker.logs)
            count += log.partition.topic == topic.name && log.role == ReplicaRole::leader ? 1 : 0;
    }
    return count >= topic.partitions;
}

double share_of(Duration part, Duration whole) {
    return whole <= Duration() ? 0 : double(part.nanoseconds()) / double(whole.nanoseconds());
}

}  // namespace

std::vector<const sim::Block*> stops_of(const sim::Scenario& scenario) {
    std::vector<const sim::Block*> stops;
    for (const sim::Block& block : scenario.blocks) {
        const bool has_say = std::ranges::any_of(block.steps, [](const sim::Step& step) {
            return std::holds_alternative<sim::SayStep>(step);
        });
        if (has_say) stops.push_back(&block);
    }
    return stops;
}

Playback::Playback(const Script& script, Goal goal)
    : director_(cast_of(script.scenario()), Timing::simulated, details_of(script.scenario())),
      steps_end_(script.steps_end()),
      simulation_(script, *this) {
    director_.expect_stops(stops_of(script.scenario()).size());
    set_goal(goal);
}

void Playback::set_goal(Goal goal) {
    goal_ = goal;
    goal_set_at_ = simulation_.now();
    director_.set_instant(true);
}

std::optional<double> Playback::catching_up() const {
    if (!goal_) return std::nullopt;
    const double by_stops = goal_->stop ? double(stop_count_) / double(*goal_->stop + 1) : 0;
    const double by_time = share_of(simulation_.now() - goal_set_at_, goal_->time - goal_set_at_);
    return std::min(std::max(by_stops, by_time), 1.0);
}

// The Director passes every stop while it is instant, so that ends just before the wanted one.
void Playback::see(const trace::Event& event) {
    if (event.kind.value() == trace::kinds::Said::kind.number && last_stop_ != event.time) {
        if (goal_ && goal_->stop == stop_count_) director_.set_instant(false);
        last_stop_ = event.time;
        ++stop_count_;
    }
    if (!director_.see(event)) return;
    has_news_ = true;
    active_ = event.time;
}

void Playback::expect_move() {
    has_moved_ = true;
    is_ready_ = true;
    active_ = simulation_.now();
    if (!goal_) director_.hurry();
}

// The clients begin when the controller has the topics, and the brokers follow a little later.
bool Playback::has_started_up() {
    if (simulation_.now() >= Instant() + start_up_max) return true;
    const Inventory& cluster = simulation_.inventory();
    const auto is_running = [&](const sim::LoadSpec& load) {
        return cluster.is_running(load.client);
    };
    const std::vector<sim::LoadSpec>& loads = cluster.setup().loads;
    if (!loads.empty() && std::ranges::none_of(loads, is_running)) return false;
    director_.advance(Duration());
    const StageModel& model = director_.model();
    return std::ranges::all_of(cluster.setup().topics, [&](const sim::TopicSpec& topic) {
        return has_all_leaders(model, topic);
    });
}

bool Playback::is_at_goal() const {
    if (simulation_.obstacle() || (goal_->stop && stop_count_ > *goal_->stop)) return true;
    return simulation_.now() >= goal_->time && !simulation_.has_move_until(goal_->time) &&
           is_ready_;
}

void Playback::catch_up(Budget budget) {
    while (!is_at_goal()) {
        if (!budget.allows_slice()) return;
        const Instant now = simulation_.now();
        const std::size_t stops_before = stop_count_;
        simulation_.run_slice(now < goal_->time ? goal_->time : now + tick,
                              [&] { return stop_count_ > stops_before; });
        if (!is_ready_) is_ready_ = has_started_up();
    }
    goal_.reset();
    is_ready_ = true;
    due_ = simulation_.now();
    director_.reach(due_);
    director_.set_instant(false);
    has_moved_ = true;
    show(Duration());
}

// The Director knows only the trace. The script knows what is still to come.
Demand Playback::demand(Instant edge) const {
    if (simulation_.obstacle()) return Demand::rest;
    const Demand wanted = director_.demand();
    if (wanted != Demand::rest) return wanted;
    const Instant end = std::max({edge, steps_end_, simulation_.timers_end(active_)});
    return simulation_.now() < end ? Demand::skip : Demand::rest;
}

void Playback::run_slice(Instant limit) {
    has_news_ = false;
    simulation_.run_slice(limit, [this] { return has_news_; });
    director_.reach(simulation_.now());
}

void Playback::follow_demand(Duration elapsed, Instant edge, Budget& budget) {
    Demand wanted = demand(edge);
    due_ = std::clamp(due_, simulation_.now(), simulation_.now() + arrears_max);
    if (wanted == Demand::flow) due_ = due_ + elapsed;
    const Instant due = tick_at_or_before(due_);
    while ((wanted == Demand::skip || (wanted == Demand::flow && simulation_.now() < due)) &&
           budget.allows_slice()) {
        run_slice(wanted == Demand::skip ? simulation_.now() + skip_slice : due);
        if (wanted == Demand::skip && has_news_) break;
        wanted = demand(edge);
    }
    if (wanted != Demand::flow) due_ = simulation_.now();
}

bool Playback::show(Duration elapsed) {
    for (const sim::LoadSpec& load : simulation_.inventory().setup().loads) {
        if (!introduced_.insert(load.client).second) continue;
        const std::string* const group = group_of(load);
        if (!load.topic.empty())
            director_.introduce(load.client, {.topic = load.topic, .group = group ? *group : ""});
    }
    const bool has_advanced = director_.advance(elapsed);
    if (passes_stops_) director_.go_on();
    const bool has_changed = std::exchange(has_moved_, false) || has_advanced;
    if (has_changed) complete_model(director_.model(), simulation_.inventory());
    return has_changed;
}

Progress Playback::play(Duration elapsed, Instant edge, Budget budget) {
    // A stop whose condition never holds must not keep the cluster running.
    if (simulation_.now() >= steps_end_) director_.expect_stops(0);
    follow_demand(elapsed, edge, budget);
    Progress progress{show(elapsed)};
    if (director_.is_at_stop()) return progress;
    const Demand wanted = demand(edge);
    const bool is_behind = simulation_.now() + tick <= due_;
    if (wanted == Demand::flow) progress.wait = is_behind ? Duration() : idle_wait;
    if (director_.is_busy() || wanted == Demand::skip || wanted == Demand::hold)
        progress.wait = Duration();
    return progress;
}

Expected<MovePtr, Phrase> Playback::make_move(const std::vector<std::string>& steps) {
    MovePtr move = TRY(simulation_.make_move(steps));
    pass_stops();
    director_.reach(simulation_.now());
    show(Duration());
    return move;
}

void Playback::pass_stops() {
    passes_stops_ = true;
    director_.expect_stops(0);
    director_.go_on();
}

}  // namespace glasslog::gui::workshop
