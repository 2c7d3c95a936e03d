// The part of Session that moves the time shown.

#include "core/base/text/parse.hpp"
#include "core/timeline/fold/fold.hpp"
#include "core/timeline/query/event_index.hpp"
#include "gui/model/flights.hpp"
#include "gui/model/partitions.hpp"
#include "gui/model/text/sentences.hpp"
#include "gui/session/session.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

// A message flies for this long in playing time.
constexpr Duration flight_length = Duration::milliseconds(350);
constexpr Duration stretch_length_max = Duration::seconds(7);  // between two stops
constexpr Duration hurried_stretch_length = Duration::milliseconds(600);
constexpr Duration election_length = Duration::seconds(6);
constexpr Duration frame_length_max = Duration::seconds(100);  // so that no product overflows

constexpr std::int64_t speed_max = 10'000'000;
constexpr std::size_t folded_events_max = 512;  // beyond it, a keyframe is nearer

bool has_role(const trace::Snapshot& snapshot, NodeId id, trace::NodeRole role) {
    const auto found = snapshot.nodes->find(id);
    return found != snapshot.nodes->end() && found->second->role == role;
}

}  // namespace

void Session::show(std::size_t count) {
    const auto& events = run().events();
    const bool is_ahead = count >= this->count() && count - this->count() < folded_events_max;
    // Inserting an earlier event moves all later ones.
    if (is_ahead && (this->count() == 0 || events[this->count() - 1].id == now_.last)) {
        for (std::size_t at = this->count(); at < count; ++at)
            trace::apply(now_, events[at]);
    } else {
        now_ = run().timeline().after(count);
    }
    branches_[current_].seen = std::max(branch().seen, time_);
    follow_with_diagram();
}

std::int64_t Session::speed() const {
    const std::int64_t chosen = speeds[speed_index()];
    if (const auto election = next_slow_election(); election && election->begin <= time_) {
        const Duration length = election->end - election->begin;
        const std::int64_t slow = length.nanoseconds() / (election_length.nanoseconds() / 1000);
        return std::clamp<std::int64_t>(slow, 1, chosen);
    }
    const std::vector<Stop>& stops = run().stops();
    if (!is_hurried_ && (stops.empty() || speed_)) return chosen;
    const std::size_t passed = run().stop_count_at(time_);
    const Instant begin = passed == 0 ? Instant() : stops[passed - 1].time;
    const Instant end = passed < stops.size() ? stops[passed].time : run().story_end();
    const Duration length =
        is_hurried_ || passed == 0 ? hurried_stretch_length : stretch_length_max;
    const std::int64_t needed = (end - begin).milliseconds() * 1000 / length.milliseconds();
    return std::clamp(needed, chosen, speed_max);
}

bool Session::advance(Duration elapsed) {
    if (!is_playing_ || pending_) return false;
    const Instant target = time_ + scaled(std::min(elapsed, frame_length_max));
    Instant reached = std::min(target, std::max(playable_until(), time_));
    if (const auto election = next_slow_election(); election && election->begin > time_)
        reached = std::min(reached, election->begin);
    const std::size_t next = run().stop_count_at(time_);
    if (next < run().stops().size() && run().stops()[next].time <= reached) {
        reached = run().stops()[next].time;
        if (reveal_ ? reached >= *reveal_ : has_stops) play(false);
        if (!reveal_) is_hurried_ = false;
    } else if (target > run().story_end() && reached >= playable_until() && branch().is_ended()) {
        play(false);
    }
    if (reached == time_) return !is_playing_;
    seek(reached);
    return true;
}

Instant Session::playable_until() const {
    if (!branch().is_live()) return run().story_end();
    return std::max(Instant(), run().edge() - scaled(flight_length) - Duration::milliseconds(250));
}

std::vector<trace::MessagePicture> Session::moving() const {
    constexpr Duration slowed_max = Duration::milliseconds(70);  // longer would be misleading
    const Duration length = flight_length * std::min(speed(), speeds[speed_index()]) / 1000;
    const bool is_real = run().header() && !run().header()->origin.machine.empty();
    if (is_real) return flights(run().timeline(), now_, time_, length);
    // A class reads the picture of a stop beside its sentence, so both must be of the same instant.
    const Stop* const stop = lesson().stop;
    if (stop != nullptr && stop->time == time_) return {};
    auto slowed = slowed_flights(run().timeline(), now_, time_, std::min(length, slowed_max));
    // A still picture would show a response on its way, and also its effect at the receiver.
    std::erase_if(slowed, [this](const trace::MessagePicture& message) {
        return !is_playing_ && message.is_response && !now_.in_flight->contains(message.key);
    });
    const std::string& focus = run().head().focus;
    if (focus.empty() || focus == trace::quorum_focus) return slowed;
    // The messages of the controllers would draw attention away from the partition.
    std::erase_if(slowed, [this](const trace::MessagePicture& message) {
        return has_role(now_, message.from, trace::NodeRole::controller) ||
               has_role(now_, message.to, trace::NodeRole::controller);
    });
    return slowed;
}

void Session::play(bool is_playing) {
    if (is_playing && is_at_end()) seek(Instant());
    is_playing_ = is_playing;
    is_hurried_ = false;
    reveal_.reset();
}

void Session::go_on() {
    if (is_at_end()) return;
    if (!is_playing_) return play(true);
    is_hurried_ = true;
}

void Session::go_back() {
    play(false);
    const std::size_t before = run().stop_count_at(time_ - Duration::nanoseconds(1));
    seek(before == 0 ? Instant() : run().stops()[before - 1].time);
}

void Session::reveal() {
    const LessonState state = lesson();
    if (state.question == nullptr || state.is_revealed) return;
    const bool was_revealing = reveal_.has_value();
    play(true);
    reveal_ = state.reveal;
    is_hurried_ = was_revealing;
}

void Session::hurry_to_end() {
    play(true);
    reveal_ = Instant::never();
    is_hurried_ = true;
}

void Session::seek(Instant time) {
    time_ = std::clamp(time, Instant(), std::max(run().edge(), Instant()));
    show(run().timeline().count_at(time_));
}

void Session::seek_event(std::size_t count) {
    const std::size_t bounded = std::min(count, run().events().size());
    time_ = bounded == 0 ? Instant() : run().events()[bounded - 1].time;
    show(bounded);
}

bool Session::step(Direction direction, const std::function<bool(const trace::Event&)>& is_wanted) {
    play(false);
    const auto& events = run().events();
    const std::ptrdiff_t by = direction == Direction::forward ? 1 : -1;
    for (std::ptrdiff_t at = std::ptrdiff_t(count()) - 1 + by; at >= 0 && at < ssize(events);
         at += by) {
        if (!is_wanted(events[std::size_t(at)])) continue;
        seek_event(std::size_t(at) + 1);
        return true;
    }
    return false;
}

bool Session::go_to(trace::EventId event) {
    const auto position = run().timeline().find(event);
    if (!position) return false;
    play(false);
    seek_event(*position + 1);
    const std::uint16_t kind = run().events()[*position].kind.value();
    const char* const name = kind == trace::kinds::MessageSent::kind.number     ? "message"
                             : kind == trace::kinds::BatchAppended::kind.number ? "batch"
                                                                                : "event";
    selected = event_id(name, event);
    return true;
}

bool Session::go_to(const std::string& place) {
    if (const auto time = parse_time(place)) {
        play(false);
        seek(*time);
        return true;
    }
    if (place.starts_with('#')) {
        const auto event = event_in("event:" + place.substr(1));
        return event && go_to(*event);
    }
    const std::vector<std::string> parts = split(place, '@');
    const auto partition = parts.size() == 2 ? partition_named(parts[0]) : std::nullopt;
    const auto offset = partition ? parse_number<std::int64_t>(parts[1]) : std::nullopt;
    if (!offset) return false;
    for (const trace::Event& event : run().events()) {
        const auto batch = trace::decode<trace::kinds::BatchAppended>(event);
        const bool has_it =
            batch && batch->base.value() <= *offset && *offset <= batch->last.value();
        if (has_it && trace::partition_of(event) == partition) return go_to(event.id);
    }
    return false;
}

void Session::go_to_failure() {
    if (run().events().empty()) return;
    go_to(run().violation().value_or(run().events().back().id));
    fit_diagram_to_causes();
}

void Session::press(const std::string& id) {
    const std::string_view kind = kind_in(id);
    const auto index = std::size_t(parse_number<std::int64_t>(name_in(id)).value_or(0));
    if (kind == "choice") {
        const LessonState state = lesson();
        const bool is_open = state.question != nullptr && !state.is_revealed;
        if (is_open && index < state.question->choices.size()) answers()->prediction = index;
    } else if (kind == "offer") {
        try_offer(index);
    } else if (kind == "stop") {
        play(false);
        if (index < run().stops().size()) seek(run().stops()[index].time);
    } else if (kind == "branch") {
        switch_to(index);
    } else if (kind == "diagram") {
        press_diagram_button(id);
    } else if (kind == "event") {
        go_to(event_in(id).value_or(trace::no_event));
    } else {
        selected = id;
    }
}

// What follows the end of a scenario is only its check, and can be much longer.
std::pair<Instant, Instant> Session::axis() const {
    if (zoomed_) return *zoomed_;
    const Instant end = run().head().end == Instant::never() ? run().edge() : run().head().end;
    return {Instant(), std::max(end, Instant() + Duration::milliseconds(10))};
}

void Session::zoom(double factor, Instant around) {
    const auto [begin, end] = axis();
    zoomed_.reset();
    const Instant last = axis().second;
    const double length = std::max(1e6, double((end - begin).nanoseconds()) * factor);
    if (length >= double(last.nanoseconds())) return;
    const double part =
        double((around - begin).nanoseconds()) / double((end - begin).nanoseconds());
    const Duration shown = Duration::nanoseconds(std::int64_t(length));
    const Duration before =
        Duration::nanoseconds(std::int64_t(length * std::clamp(part, 0.0, 1.0)));
    const Instant first = std::clamp(around - before, Instant(), last - shown);
    zoomed_ = {first, first + shown};
}

}  // namespace glasslog::gui
