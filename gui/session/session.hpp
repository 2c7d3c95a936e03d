#pragma once

// The state of the window: its runs and their branches, the time shown, the selection, the answers
// of the class. Snapshots are computed for a time; there is no other animation state.

#include "gui/model/lesson.hpp"
#include "gui/scene/time_layout.hpp"
#include "gui/scene/view.hpp"
#include "gui/session/branch.hpp"
#include "gui/sources/simulator.hpp"

#include <deque>
#include <functional>
#include <optional>

namespace glasslog::gui {

// Seconds of the run for each thousand seconds of playing.
inline constexpr std::int64_t speeds[] = {
    1, 2, 5, 10, 20, 50, 100, 200, 500, 1'000, 2'000, 5'000, 10'000, 100'000};
inline constexpr int default_speed = 6;  // 1/10
inline constexpr int real_speed = 9;     // 1

inline constexpr std::size_t branches_max = 100;

enum class Direction : std::uint8_t { back, forward };

// All that the window shows. It uses no Qt type, and has no timer: the window calls receive() and
// advance() for each frame.
class Session {
public:
    explicit Session(std::unique_ptr<Source> source, Simulator simulator = Simulator("glasslog"));

    // Adds new events from the sources, for about `budget_ms`; true if anything has changed.
    bool receive(int budget_ms);

    // Receives until the run has passed `time` or ended, or until a file stops growing.
    void wait_for(Instant time);

    // --- time (playing.cpp)

    // While playing, moves the time shown by `elapsed` times the speed; true when it moved. Pauses
    // at each stop of a lesson, unless `has_stops` is false.
    bool advance(Duration elapsed);

    void play(bool is_playing);

    // Plays up to the next stop; when already playing, gets there within a second.
    void go_on();

    // Shows the stop before the current one.
    void go_back();

    // Plays to the stop that answers the question, without pausing before it.
    void reveal();

    // Without a chosen speed, a lesson plays faster where its stops are far apart.
    void set_speed(int index) { speed_ = index; }

    void seek(Instant time);

    // Shows the state after the first `count` events.
    void seek_event(std::size_t count);

    // Pauses at the nearest event that is wanted; false if there is no such event.
    bool step(Direction direction, const std::function<bool(const trace::Event&)>& is_wanted);

    // Pauses at this event, and selects it; false if the run does not have it.
    bool go_to(trace::EventId event);

    // "3.2s", "#1202" for an event, "orders-0@52" for the first append of an offset.
    bool go_to(const std::string& place);

    // Goes to the first violation, or else to the verdict.
    void go_to_failure();

    // Multiplies the length of the timeline by `factor`, around a time.
    void zoom(double factor, Instant around);

    // --- branches

    // Runs the steps of the scenario language one millisecond after the time shown, in a new
    // branch, and shows that branch as soon as the simulator gets there. An empty name is replaced
    // by the first step. Has no effect if there is an act_refusal().
    void act(const std::vector<std::string>& steps, const std::string& name = {});

    // As act(), for a branch that was made elsewhere. There must be no act_refusal().
    void add_branch(std::string name, Origin origin);

    // Why act() is not possible now; empty if it is.
    std::string act_refusal() const;

    // The steps that end the lasting faults which the user has injected so far.
    std::vector<std::string> heal_steps() const;

    // Adds another run, such as the twin of a lesson, and shows it beside the current one.
    void add_run(std::string name, std::unique_ptr<Source> source);

    void switch_to(std::size_t branch);

    // To the neighbour on the timeline.
    void switch_to(Direction direction);

    // Shows the parent of the branch, or its newest child. No branch is discarded.
    void undo();
    void redo();

    // The branches on the timeline that have acts which are in no file.
    std::size_t unsaved_count() const;

    void mark_saved() { branches_[current_].is_saved = true; }

    // The run that is compared with the current one: the one that was shown before it.
    std::optional<std::size_t> other() const { return other_; }

    // Of the first event in which the two differ; empty while they are equal.
    std::optional<std::size_t> difference() const;

    // --- queries

    const std::deque<Branch>& branches() const { return branches_; }

    std::size_t current() const { return current_; }

    const Branch& branch() const { return branches_[current_]; }

    std::string name_of(std::size_t branch) const;

    const Run& run() const { return branch().run(); }

    // A branch is being simulated up to its first act.
    bool is_branching() const { return pending_.has_value(); }

    bool is_playing() const { return is_playing_; }

    int speed_index() const { return speed_.value_or(default_speed); }

    // As `speeds`, at the time shown.
    std::int64_t speed() const;

    Instant time() const { return time_; }

    std::size_t count() const { return std::size_t(now_.event_count); }

    const trace::Snapshot& now() const { return now_; }

    LessonState lesson() const { return lesson_at(run(), time_); }

    // True from the first act of the user on.
    bool is_changed() const { return time_ >= run().head().changed_at; }

    bool is_at_end() const { return branch().is_ended() && time_ >= run().story_end(); }

    // The verdict of the scenario or, for a changed or failed run, its outcome. Empty before the
    // end.
    std::string result() const;

    // To the question that is shown; null without one.
    Answers* answers();

    View view(Size size) const;
    TimeView time_view(Size size) const;

    // The messages at the time shown that are too fast to see at this speed; see flights.hpp.
    std::vector<trace::MessagePicture> moving() const;

    // Why the last branch or the source has failed; empty otherwise.
    std::string problem() const;

    const Simulator& simulator() const { return simulator_; }

    std::string selected;  // an id of objects.hpp
    Translator tr;
    bool has_stops = true;
    bool is_detailed = false;  // also shows what a lesson leaves out
    std::optional<Instant> bookmark;

private:
    void finish_branching();
    void show(std::size_t count);
    std::size_t event_count() const;
    std::size_t root_of(std::size_t branch) const;
    Instant known_until(const Branch& one) const;
    std::vector<std::size_t> listed_branches() const;
    std::pair<Instant, Instant> axis() const;

    Duration scaled(Duration elapsed) const { return elapsed * speed() / 1000; }

    // The last moment that can be shown while playing. For a running cluster it is a little in the
    // past, so that requests are known before they arrive.
    Instant playable_until() const;

    Simulator simulator_;
    std::deque<Branch> branches_;
    std::size_t current_ = 0;
    std::optional<std::size_t> other_;
    std::optional<std::size_t> pending_;
    Bilingual problem_;  // of the last act
    AnswerSheet answers_;
    mutable std::size_t equal_count_ = 0;  // of the first events of the compared runs

    Instant time_;
    trace::Snapshot now_;
    std::optional<std::pair<Instant, Instant>> zoomed_;
    std::optional<int> speed_;
    bool is_playing_ = false;
    bool is_hurried_ = false;        // until the next stop
    std::optional<Instant> reveal_;  // no stop before it pauses
};

}  // namespace glasslog::gui
