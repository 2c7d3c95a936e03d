#pragma once

// The state of the window: the trace so far, the time shown, the selection. Snapshots are computed
// for a time; there is no other animation state.

#include "core/trace/timeline.hpp"
#include "gui/sources/source.hpp"

#include <QElapsedTimer>
#include <QString>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace glasslog::gui {

// Seconds of the run for each thousand seconds of playing.
inline constexpr std::int64_t speeds[] = {
    1, 2, 5, 10, 20, 50, 100, 200, 500, 1'000, 2'000, 5'000, 10'000, 100'000};
inline constexpr int default_speed = 6;   // 1/10
inline constexpr int real_speed = 9;      // 1
inline constexpr int hurried_speed = 12;  // on the way to the next sentence

// A mark on the time axis. said: narration. fault: also a truncated log and a violated invariant.
// cure: a restart, resume or heal. election: a controller became leader.
enum class MarkKind : std::uint8_t { said, fault, cure, verdict, election };

struct Mark {
    Instant time;
    MarkKind kind;
    QString text;
};

class Session {
public:
    explicit Session(std::unique_ptr<Source> source) : source_(std::move(source)) {
        last_news_.start();
    }

    // Adds new events from the source, for at most `budget_ms`; true when there were any.
    bool receive(int budget_ms);

    // While playing, moves the time shown by `elapsed` times the speed; true when it moved. Pauses
    // at each sentence of the narration, unless set_stops(false) was called.
    bool advance(Duration elapsed);

    // With stops, the start of the cluster is played fast, up to the first sentence.
    void play(bool is_playing);

    void set_stops(bool has_stops) { has_stops_ = has_stops; }

    // Plays up to the next sentence of the narration; when already playing, much faster. Without
    // narration: shows the next event.
    void go_on();

    // Shows the sentence before the current one; without narration, the previous event.
    void go_back();

    void set_speed(int index) { speed_ = index; }

    void seek(Instant time);

    // Shows the state after the first `count` events.
    void seek_event(std::size_t count);

    // Requests the simulation up to `time`. At the end of the scenario, also requests the verdict.
    // Has no effect for a file.
    void want(Instant time);

    // True when the simulator has reached the requested time.
    bool is_answered() const { return header_ && unanswered_ == 0; }

    // Sends a line of the scenario language to the simulator, to be applied at the end of the
    // trace, and then shows that time.
    void command(const QString& line);

    // The reason why command() is not possible now; empty if it is possible.
    QString command_refusal() const;

    bool is_playing() const { return is_playing_; }

    // Paused by a sentence of the narration.
    bool is_at_stop() const { return stop_ == time_ && !is_playing_; }

    bool is_ended() const { return is_ended_ && waiting_at_ == waiting_.size(); }

    // No new events for two seconds, although the trace has no end.
    bool is_quiet() const { return !is_ended_ && last_news_.hasExpired(2000); }

    // Also before the simulator has reached the first sentence.
    bool has_narration() const { return has_narration_; }

    bool is_steerable() const { return source_->is_steerable(); }

    // A running cluster, which is followed while playing.
    bool is_live() const { return source_->is_live(); }

    // What the scenario is about: a partition ("orders-0"), "quorum", or empty.
    const QString& focus() const { return focus_; }

    // The messages at the time shown that are too fast to see at this speed; see flights.hpp.
    std::vector<trace::MessagePicture> moving() const;

    int speed() const { return speed_; }

    Instant time() const { return time_; }

    Instant edge() const;  // time of the last event

    std::size_t count() const { return count_; }

    const trace::Timeline& timeline() const { return timeline_; }

    const trace::Snapshot& now() const { return now_; }

    trace::Snapshot all() const { return timeline_.after(timeline_.events().size()); }

    const std::vector<Mark>& marks() const { return marks_; }

    const std::optional<trace::TraceHeader>& header() const { return header_; }

    const QString& problem() const { return problem_; }

    QString selected;  // an id of a Scene

private:
    void take_header(const trace::TraceHeader& header);
    void append_some();
    void note(const trace::Event& event);

    Duration scaled(Duration d) const {
        const int speed = is_hurried_ ? std::max(speed_, hurried_speed) : speed_;
        return d * speeds[speed] / 1000;
    }

    // For how much time of the run a fast simulated message is shown.
    Duration slowed_length() const;

    void show(std::size_t count);

    // The last moment that can be shown while playing. For a running cluster it is a little in the
    // past, so that requests are known before they arrive.
    Instant playable_until() const;

    // The first sentence in (time_, until].
    std::optional<Instant> next_stop(Instant until) const;

    std::unique_ptr<Source> source_;
    trace::Timeline timeline_;
    std::vector<trace::Event> waiting_;  // from waiting_at_ on, not yet appended
    std::size_t waiting_at_ = 0;
    std::vector<Mark> marks_;
    std::map<NodeId, QString> names_;    // of nodes that have started
    std::map<QString, NodeId> leaders_;  // of partitions, for the marks
    std::optional<trace::TraceHeader> header_;
    QString focus_;
    bool has_narration_ = false;
    QString problem_;
    bool is_ended_ = false;

    Instant time_;
    std::size_t count_ = 0;
    trace::Snapshot now_;
    bool is_playing_ = false;
    bool has_stops_ = true;
    bool is_hurried_ = false;      // until the next sentence
    std::optional<Instant> stop_;  // the sentence that paused the play last
    int speed_ = default_speed;
    Instant wanted_ = Instant::from_nanoseconds(-1);
    std::int64_t unanswered_ = 0;    // `run until` commands without time_reached
    std::optional<Instant> follow_;  // time to show once the last command is applied
    QElapsedTimer last_news_;
};

}  // namespace glasslog::gui
