#include "gui/model/session.hpp"

#include "core/trace/fold.hpp"
#include "gui/model/flights.hpp"
#include "gui/model/language.hpp"
#include "gui/model/sentences.hpp"
#include "gui/model/verdict.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::gui {
namespace {

namespace kinds = trace::kinds;

constexpr Duration flight_length = Duration::milliseconds(350);  // of playing time
constexpr Duration lookahead = Duration::milliseconds(20);       // of playing time

// So far the simulator may be ahead on the way to a sentence: faults can still be injected there.
constexpr Duration hurried_step = Duration::milliseconds(200);

constexpr std::size_t marks_max = 200;  // with the elections of all partitions

// With so many requests unanswered, the simulator gets no new ones.
constexpr std::int64_t unanswered_max = 4;

bool is_controller(const trace::Snapshot& snapshot, NodeId id) {
    const auto found = snapshot.nodes->find(id);
    return found != snapshot.nodes->end() && found->second->role == "controller";
}

}  // namespace

Instant Session::edge() const {
    return timeline_.events().empty() ? Instant() : timeline_.events().back().time;
}

bool Session::receive(int budget_ms) {
    QElapsedTimer timer;
    timer.start();
    const bool was_ended = is_ended();
    if (waiting_at_ == waiting_.size()) {
        Batch batch = source_->take();
        waiting_ = std::move(batch.events);
        waiting_at_ = 0;
        if (batch.header) take_header(*batch.header);
        const bool is_over = is_live() && !waiting_.empty();  // a cluster can be reached again
        if (!batch.problem.empty() || is_over) problem_ = shown(batch.problem);
        is_ended_ = batch.is_ended;
    }
    const std::size_t before = timeline_.events().size();
    const bool is_stepped = count_ < timeline_.count_at(time_);
    while (waiting_at_ < waiting_.size() && timer.elapsed() < budget_ms)
        append_some();
    if (timeline_.events().size() == before) return is_ended() != was_ended;
    last_news_.restart();
    show(is_stepped ? count_ : timeline_.count_at(time_));
    if (follow_ && edge() >= *follow_) seek(std::max(time_, *std::exchange(follow_, {})));
    return true;
}

// The configuration of a simulated run is its scenario.
void Session::take_header(const trace::TraceHeader& header) {
    if (header_) return;
    header_ = header;
    for (const QString& line : shown(header.configuration).split(QLatin1Char('\n'))) {
        const QStringList words = line.simplified().split(QLatin1Char(' '));
        if (words.size() == 2 && words[0] == QLatin1String("focus")) focus_ = words[1];
        const QString step = line.section(QLatin1Char('#'), 0, 0).simplified();
        if (step.contains(QLatin1String("say \""))) has_narration_ = true;
    }
}

// Appends a number of events that takes less than a frame.
void Session::append_some() {
    constexpr std::size_t chunk = 500;
    const std::size_t end = std::min(waiting_.size(), waiting_at_ + chunk);
    std::vector<trace::Event> events;
    for (; waiting_at_ < end; ++waiting_at_) {
        note(waiting_[waiting_at_]);
        events.push_back(std::move(waiting_[waiting_at_]));
    }
    if (!timeline_.append(std::move(events)))
        problem_ = tr("The trace has too many events for this window; its end is not shown.");
}

void Session::note(const trace::Event& event) {
    const auto mark = [&](MarkKind what, const QString& text) {
        const auto is_earlier = [](Instant time, const Mark& m) { return time < m.time; };
        const auto place = std::upper_bound(marks_.begin(), marks_.end(), event.time, is_earlier);
        marks_.insert(place, {event.time, what, text});
    };
    trace::decode(event).match(
        [&](const kinds::Said& k) {
            has_narration_ = true;
            mark(MarkKind::said, spoken(k.en, k.pt));
        },
        [&](const kinds::FaultInjected& k) {
            const std::string verb = k.text.substr(0, k.text.find(' '));
            const bool is_cure = verb == "restart" || verb == "resume" || verb == "heal";
            mark(is_cure ? MarkKind::cure : MarkKind::fault, shown(k.text));
        },
        [&](const kinds::RecoveryCut&) { mark(MarkKind::fault, tr("log truncated")); },
        [&](const kinds::QuorumRoleChanged& k) {
            if (k.role != "leader") return;
            const QString& name = names_[event.node];
            mark(MarkKind::election, tr("%1 is leader, epoch %2").arg(name).arg(k.epoch.value()));
        },
        [&](const kinds::LeaderChanged& k) {
            const QString name = shown(k.topic) + QStringLiteral("-%1").arg(k.partition.value());
            const bool is_wanted = focus_.isEmpty() ? marks_.size() < marks_max : name == focus_;
            if (event.node != k.leader || !is_wanted) return;  // the new leader reports it
            NodeId& known = leaders_.try_emplace(name, k.leader).first->second;
            if (std::exchange(known, k.leader) == k.leader) return;
            mark(MarkKind::election, tr("%1 leads %2").arg(names_[event.node], name));
        },
        [&](const kinds::NodeCrashed&) {  // in other traces, the fault has a mark
            if (is_live()) mark(MarkKind::fault, tr("%1 crashed").arg(names_[event.node]));
        },
        [&](const kinds::NodeStarted& k) { names_[event.node] = shown(k.name); },
        [&](const kinds::InvariantViolated& k) {
            mark(MarkKind::fault, violation_text(k.name, k.text));
        },
        [&](const kinds::Verdict& k) {
            mark(MarkKind::verdict, k.is_held ? tr("as expected") : tr("violated"));
        },
        [&](const kinds::TimeReached&) {
            if (!is_steerable()) return;
            // Earlier than requested: the scenario has ended.
            const bool is_over = --unanswered_ == 0 && event.time < wanted_;
            if (is_over) source_->send("end");
        });
}

void Session::show(std::size_t count) {
    const auto& events = timeline_.events();
    const bool is_ahead = count >= now_.event_count && count - now_.event_count < 512;
    // Inserting an earlier event moves all later ones.
    const bool is_same_past =
        now_.event_count == 0 ||
        (now_.event_count <= events.size() && events[now_.event_count - 1].id == now_.last);
    if (is_ahead && is_same_past) {
        for (auto at = static_cast<std::size_t>(now_.event_count); at < count; ++at)
            trace::apply(now_, events[at]);
    } else {
        now_ = timeline_.after(count);
    }
    count_ = count;
}

bool Session::advance(Duration elapsed) {
    if (!is_playing_) return false;
    const Instant target = time_ + scaled(elapsed);
    const Instant needed =
        is_hurried_ ? time_ + hurried_step : target + scaled(lookahead) + slowed_length();
    if (unanswered_ < unanswered_max) want(needed);
    if (target > edge() && is_ended()) is_playing_ = false;
    const Instant reached = std::min(target, std::max(playable_until(), time_));
    if (reached == time_) return false;
    const auto stop = has_stops_ || is_hurried_ ? next_stop(reached) : std::nullopt;
    if (stop) is_hurried_ = false;
    if (stop && has_stops_) {
        is_playing_ = false;
        stop_ = stop;
    }
    time_ = stop.value_or(reached);
    show(timeline_.count_at(time_));
    return true;
}

Instant Session::playable_until() const {
    const Duration delay = scaled(flight_length) + Duration::milliseconds(250);
    return is_live() ? std::max(Instant(), edge() + (Duration() - delay)) : edge();
}

Duration Session::slowed_length() const {
    constexpr Duration longest = Duration::milliseconds(70);  // delays injected faults
    return std::min(scaled(flight_length), longest);
}

std::vector<trace::MessagePicture> Session::moving() const {
    const bool is_real = header_ && !header_->origin.machine.empty();
    if (is_real) return flights(timeline_, now_, time_, scaled(flight_length));
    auto slowed = slowed_flights(timeline_, now_, time_, slowed_length());
    if (focus_.isEmpty() || focus_ == QLatin1String("quorum")) return slowed;
    // The messages of the controllers would draw attention away from the partition.
    std::erase_if(slowed, [this](const trace::MessagePicture& message) {
        return is_controller(now_, message.from) || is_controller(now_, message.to);
    });
    return slowed;
}

std::optional<Instant> Session::next_stop(Instant until) const {
    const auto is_next = [&](const Mark& mark) {
        return mark.kind == MarkKind::said && mark.time > time_ && mark.time <= until;
    };
    const auto found = std::ranges::find_if(marks_, is_next);
    return found == marks_.end() ? std::nullopt : std::optional(found->time);
}

void Session::play(bool is_playing) {
    if (is_playing && is_ended() && time_ >= edge()) seek(Instant());
    is_playing_ = is_playing;
    is_hurried_ = is_playing && has_stops_ && has_narration_ && now_.scenario->en.empty();
}

void Session::go_on() {
    if (!has_narration()) return seek_event(count_ + 1);
    if (!is_playing_) return play(true);
    is_hurried_ = true;
}

void Session::go_back() {
    const Mark* before = nullptr;  // the last sentence before the one that is shown
    const Mark* shown = nullptr;
    for (const Mark& mark : marks_) {
        if (mark.kind == MarkKind::said && mark.time <= time_) before = std::exchange(shown, &mark);
    }
    play(false);
    if (shown == nullptr) return seek_event(count_ - (count_ > 0 ? 1 : 0));
    seek(before == nullptr ? shown->time : before->time);
    stop_ = time_;
}

void Session::seek(Instant time) {
    time_ = std::clamp(time, Instant(), std::max(edge(), Instant()));
    show(timeline_.count_at(time_));
}

void Session::seek_event(std::size_t count) {
    const std::size_t bounded = std::min(count, timeline_.events().size());
    time_ = bounded == 0 ? Instant() : timeline_.events()[bounded - 1].time;
    show(bounded);
}

void Session::want(Instant time) {
    if (!is_steerable() || time <= wanted_ || is_ended_) return;
    wanted_ = time;
    ++unanswered_;
    source_->send(fmt::format("run until {}ns", time.nanoseconds()));
}

void Session::command(const QString& line) {
    if (!command_refusal().isEmpty()) return;
    const Instant when = std::max({time_, edge(), wanted_});
    source_->send(fmt::format("at {}ns {}", when.nanoseconds(), line.toStdString()));
    follow_ = when + Duration::milliseconds(1);
    want(*follow_);
}

QString Session::command_refusal() const {
    if (!is_steerable()) return tr("a recorded run cannot be changed; open a scenario instead");
    if (is_ended_) return tr("the run has ended");
    if (follow_) return tr("the previous fault has not been applied yet");
    if (edge() - time_ > Duration::milliseconds(250) + scaled(lookahead))
        return tr("this moment is in the past; press End to go to the live run");
    return {};
}

}  // namespace glasslog::gui
