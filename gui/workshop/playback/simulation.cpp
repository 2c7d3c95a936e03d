#include "gui/workshop/playback/simulation.hpp"

#include "core/config/settings/topics.hpp"
#include "core/config/values.hpp"
#include "core/trace/kinds/stage.hpp"
#include "gui/workshop/gestures/refusals.hpp"
#include "gui/workshop/limits.hpp"
#include "gui/workshop/text/whole_time.hpp"
#include "sim/language/setup.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace glasslog::gui::workshop {
namespace {

// Without optimization, a slice takes about a millisecond.
constexpr std::uint64_t slice_event_count = 24;
constexpr std::uint64_t all_events = UINT64_MAX;

// Nobody waits for a longer timer than this, and the margin covers the broker's periodic checks.
constexpr Duration awaited_timer_max = Duration::seconds(600);
constexpr Duration timer_margin = Duration::seconds(10);

sim::Scenario without_end(sim::Scenario scenario) {
    scenario.end = std::max(scenario.end, run_max + tick);
    return scenario;
}

template <typename Kind>
bool is_kind(const trace::Event& event) {
    return event.kind.value() == Kind::kind.number;
}

Duration timer_of(const sim::LoadSpec& load) {
    if (const auto* member = std::get_if<sim::MemberLoad>(&load.work)) return member->work;
    const auto* const producer = std::get_if<sim::ProduceLoad>(&load.work);
    return producer == nullptr ? Duration() : producer->every.value_or(Duration());
}

Duration timer_of(const sim::TopicSpec& topic) {
    const std::map<std::string, std::string> values(topic.configs.begin(), topic.configs.end());
    return config::configured_time(config::value_in(values, settings::retention_ms));
}

}  // namespace

Simulation::Simulation(const Script& script, Audience& audience)
    : audience_(audience),
      outline_(script.outline),
      moves_(script.moves.begin(), script.moves.end()),
      parsed_setup_(sim::with_additions(outline_->scenario)),
      run_(without_end(outline_->scenario), outline_->scenario.seed, run_options()),
      inventory_(run_, outline_->scenario) {}

sim::RunOptions Simulation::run_options() {
    sim::RunOptions options;
    options.checks_only_named = true;
    options.observe = [this](const trace::Event& event) { see(event); };
    return options;
}

void Simulation::see(const trace::Event& event) {
    if (is_kind<trace::kinds::RecordOffered>(event)) ++offered_count_;
    if (is_kind<trace::kinds::RecordStored>(event)) ++stored_count_;
    if (is_kind<trace::kinds::FaultInjected>(event)) has_step_run_ = true;
    audience_.see(event);
}

bool Simulation::has_move_until(Instant time) const {
    return !moves_.empty() && moves_.front()->time <= time;
}

void Simulation::run_slice(Instant limit, UniqueFunction<bool()> should_stop) {
    if (obstacle_) return;
    if (has_move_until(limit)) limit = moves_.front()->time;
    run_.run_slice(std::min(limit, Instant() + run_max), slice_event_count, std::move(should_stop));
    finish_tick();
}

void Simulation::finish_tick() {
    now_ = tick_at_or_after(run_.world().now());
    while (has_move_until(now_) && run_.run_slice(moves_.front()->time, all_events) &&
           !run_.is_aborted()) {
        audience_.expect_move();
        for (const sim::Step& step : moves_.front()->steps)
            add_step(step);
        moves_.pop_front();
    }
    run_.run_slice(now_, all_events);
    take_stock();
}

void Simulation::add_step(const sim::Step& step) {
    if (!run_.refusal_of(step)) inventory_.note(step);
    if (const auto* fault = std::get_if<sim::FaultStep>(&step))
        faults_end_ = std::max(faults_end_, now_ + fault->lasting.value_or(Duration()));
    sim::change_setup(parsed_setup_, step);
    run_.add_branch(step);
}

std::uint64_t Simulation::disk_bytes() {
    std::uint64_t bytes = 0;
    for (std::int32_t node = 1; node <= run_.world().node_count(); ++node)
        bytes += run_.world().disk(NodeId(node)).used_bytes();
    return bytes;
}

void Simulation::take_stock() {
    if (std::exchange(has_step_run_, false)) inventory_.refresh();
    const bool has_grown = std::exchange(weighed_count_, stored_count_) != stored_count_;
    const bool is_full = std::max(offered_count_, stored_count_) >= records_max ||
                         (has_grown && disk_bytes() >= disk_bytes_max);
    if (!run_.refusal().empty()) {
        obstacle_ = phrase("A guest cannot be simulated: %1", run_.refusal());
    } else if (run_.is_aborted()) {
        obstacle_ = phrase(
            "The run has stopped, because a server has broken one of its own rules. "
            "The layout Debug shows which.");
    } else if (is_full || now_ >= Instant() + run_max) {
        obstacle_ = run_is_full();
    }
}

Expected<sim::Step, Phrase> Simulation::read_step(const std::string& text) {
    auto step = run_.parse_step(text);
    const std::optional<std::string> reason =
        step ? run_.refusal_of(*step) : std::optional(step.error().message());
    if (reason) return Unexpected{refused_by_simulator(*reason)};
    if (const auto conflict = sim::setup_conflict(parsed_setup_, *step)) {
        return Unexpected{
            phrase("That depends on a step of the scenario, so it could not be saved. Without the "
                   "step: %1",
                   conflict->text())};
    }
    return std::move(*step);
}

Expected<MovePtr, Phrase> Simulation::make_move(const std::vector<std::string>& steps) {
    const sim::Step first = TRY(read_step(steps.front()));
    moves_.clear();
    run_.run_slice(now_ + tick, all_events);
    finish_tick();
    if (run_.is_aborted()) return Unexpected{*obstacle_};
    audience_.expect_move();
    Move move{now_, {}, {}};
    for (const std::string& text : steps) {
        const auto step = move.steps.empty() ? Expected<sim::Step, Phrase>(first) : read_step(text);
        if (!step) continue;
        add_step(*step);
        move.lines += branch_line(now_, text);
        move.steps.push_back(*step);
    }
    take_stock();
    return MovePtr(std::make_shared<const Move>(std::move(move)));
}

Instant Simulation::timers_end(Instant idle_since) const {
    Duration longest;
    const auto consider = [&](Duration timer) {
        if (timer <= awaited_timer_max) longest = std::max(longest, timer);
    };
    for (const sim::LoadSpec& load : inventory_.setup().loads)
        consider(timer_of(load));
    for (const sim::TopicSpec& topic : inventory_.setup().topics)
        consider(timer_of(topic));
    return std::max(faults_end_, idle_since + longest) + timer_margin;
}

std::optional<Phrase> Simulation::finding() const {
    if (run_.violations().empty()) return std::nullopt;
    return Phrase::unpack(run_.violations().back().event().summary);
}

}  // namespace glasslog::gui::workshop
