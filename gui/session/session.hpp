#pragma once

// The state of the window: its runs and their branches, the time shown, the selection, the answers
// of the class. Snapshots are computed for a time; there is no other animation state.

#include "gui/model/lesson.hpp"
#include "gui/scene/comparison_layout.hpp"
#include "gui/scene/space_time/diagram_view.hpp"
#include "gui/scene/time_layout.hpp"
#include "gui/scene/view.hpp"
#include "gui/session/branch.hpp"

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
    // `simulate` runs the branches. A session that gets no acts does not need it.
    explicit Session(std::unique_ptr<Source> source, Simulate simulate = {}, Origin origin = {});

    // Simulates the text of a scenario.
    Session(const std::string& scenario, const Simulate& simulate)
        : Session(simulate(scenario), simulate, origin_of(scenario)) {}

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

    // Plays to the end within a few seconds, without pausing.
    void hurry_to_end();

    // Without a chosen speed, a lesson plays faster where its stops are far apart, and an election
    // takes a few seconds where the quorum is shown.
    void set_speed(int index) { speed_ = index; }

    void seek(Instant time);

    // Shows the state after the first `count` events.
    void seek_event(std::size_t count);

    // Pauses at the nearest event that is wanted; false if there is no such event.
    bool step(Direction direction, const std::function<bool(const trace::Event&)>& is_wanted);

    // Pauses at this event, and selects it; false if the run does not have it.
    bool go_to(trace::EventId event);

    // Accepts a time such as "3.2s", an event such as "#1202", or "orders-0@52" for the first
    // append of an offset.
    bool go_to(const std::string& place);

    // Goes to the first violation, or else to the verdict, and fits the diagram to its causes.
    void go_to_failure();

    // Multiplies the length of the timeline by `factor`, around a time.
    void zoom(double factor, Instant around);

    // What a click on an object does: a choice, offer, stop, branch or event is chosen or shown;
    // any other object is selected.
    void press(const std::string& id);

    // --- the space-time diagram (diagram.cpp)

    // A cluster that is only sampled has no messages to draw.
    bool has_diagram() const { return !run().traffic().all().empty(); }

    DiagramView diagram_view(Size size) const;

    // The parts are those of TimeWindow.
    void zoom_diagram(double factor, double around_part);
    void scroll_diagram(double parts);

    // Stretches the time so that each cause of the selected event can be read.
    void fit_diagram_to_causes();

    // Lets the diagram follow the time shown again: evenly while it plays, and otherwise with room
    // for each message.
    void reset_diagram();

    // --- branches

    // Runs the steps of the scenario language one millisecond after the time shown, in a new
    // branch, and shows that branch as soon as the simulator gets there. An empty name is replaced
    // by the first step. Has no effect if there is an act_refusal().
    void act(const std::vector<std::string>& steps, const std::string& name = {});

    // As act(), for a branch that was made elsewhere. There must be no act_refusal().
    void add_branch(std::string name, Origin origin);

    // The scenario of the current branch, with its acts up to the time shown.
    Origin past() const;

    // Why act() is not possible now; empty if it is.
    std::string act_refusal() const;

    // The steps that end the lasting faults which the user has injected so far.
    std::vector<std::string> heal_steps() const;

    // Adds another run, such as the twin of a lesson, and shows it beside the current one.
    void add_run(std::string name, std::unique_ptr<Source> source);

    // Adds a run from the text of a scenario.
    void add_run(std::string name, const std::string& scenario);

    // The changes that an exercise offers; empty for other scenarios.
    const std::vector<std::string>& offers() const { return branches_.front().run().head().offers; }

    // The branch that has this offer as its only change; empty if it was not tried.
    std::optional<std::size_t> branch_of(const std::string& offer) const;

    // Plays the exercise with one of its offers, beside the runs so far.
    void try_offer(std::size_t index);

    // Removes the oldest branch but the first one and the two that are compared, to free its
    // memory. Its children get its parent. False if there is no such branch.
    bool discard_oldest();

    void switch_to(std::size_t branch);

    // Switches to the neighbouring branch on the timeline.
    void switch_to(Direction direction);

    // Shows the parent of the branch, or its newest child. No branch is discarded.
    void undo();
    void redo();

    // The branches on the timeline that have acts which are in no file.
    std::size_t unsaved_count() const;

    void mark_saved() { branches_[current_].is_saved = true; }

    // The run that is compared with the current one: the one that was shown before it.
    std::optional<std::size_t> other() const { return other_; }

    // Returns the position of the first event in which the two runs differ, or nothing while they
    // are equal.
    std::optional<std::size_t> difference() const;

    // --- queries

    const std::deque<Branch>& branches() const { return branches_; }

    std::size_t current() const { return current_; }

    const Branch& branch() const { return branches_[current_]; }

    // Counts the events of all branches.
    std::size_t event_count() const;

    std::string name_of(std::size_t branch) const;

    const Run& run() const { return branch().run(); }

    // A branch is being simulated up to its first act.
    bool is_branching() const { return pending_.has_value(); }

    bool is_playing() const { return is_playing_; }

    bool has_speed() const { return speed_.has_value(); }

    int speed_index() const { return speed_.value_or(default_speed); }

    // Returns the speed at the time shown, in the unit of `speeds`.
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

    // True if result() reports a failure.
    bool is_result_bad() const;

    // True at the end of an exercise that holds by its change alone.
    bool is_solved() const;

    // To the question that is shown; null without one.
    Answers* answers();

    View view(Size size) const;

    // With more branches than rows, the oldest ones have no row. rows_max: at least 2.
    TimeView time_view(Size size, std::size_t rows_max = 4) const;

    // The older run is on the left, whichever is the current one.
    Comparison comparison() const;

    // The messages at the time shown that are too fast to see at this speed; see flights.hpp.
    std::vector<trace::MessagePicture> moving() const;

    // What the lesson suggests to try. It stays while the user tries it in a branch.
    Bilingual suggestion() const;

    // Why the last branch or the source has failed; empty otherwise.
    std::string problem() const;

    std::string selected;    // an id of objects.hpp
    std::string pointed_at;  // by the teacher, in a page that follows the window
    Translator tr;
    bool has_stops = true;
    bool is_detailed = false;  // also shows what a lesson leaves out
    std::optional<Instant> bookmark;

private:
    void finish_branching();
    void show(std::size_t count);
    std::size_t root_of(std::size_t branch) const;
    Instant known_until(const Branch& one) const;
    std::vector<std::size_t> listed_branches() const;
    std::pair<Instant, Instant> axis() const;

    const Causes& causes() const;
    void press_diagram_button(const std::string& id);
    void follow_with_diagram();
    void show_even_time();
    void spread_messages();

    // These return the election that lasts at the time shown, or else the next one.
    std::optional<Election> next_election() const;
    std::optional<Election> next_slow_election() const;

    Duration scaled(Duration elapsed) const { return elapsed * speed() / 1000; }

    // The last moment that can be shown while playing. For a running cluster it is a little in the
    // past, so that requests are known before they arrive.
    Instant playable_until() const;

    Simulate simulate_;
    std::deque<Branch> branches_;
    std::size_t current_ = 0;
    std::optional<std::size_t> other_;
    std::optional<std::size_t> pending_;
    Bilingual problem_;  // what was wrong with the last act
    AnswerSheet answers_;
    mutable std::size_t equal_count_ = 0;  // the compared runs agree on this many events

    Instant time_;
    trace::Snapshot now_;
    std::optional<std::pair<Instant, Instant>> zoomed_;
    std::optional<int> speed_;
    bool is_playing_ = false;
    bool is_hurried_ = false;        // until the next stop
    std::optional<Instant> reveal_;  // no stop before it pauses

    TimeWindow window_{Instant(), Instant() + Duration::milliseconds(400)};
    Instant followed_;  // the time to which the diagram has last scrolled
    bool is_window_chosen_ = false;

    bool shows_routine_ = true;
    mutable std::optional<std::size_t> explained_;  // the position of the event of causes_
    mutable Causes causes_;
};

}  // namespace glasslog::gui
