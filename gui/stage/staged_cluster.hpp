#pragma once

// A cluster that the stage shows and that gestures change. gui/workshop has a simulated one, and
// gui/window/live one of real processes.

#include "core/base/expected.hpp"
#include "gui/stage/model/gesture.hpp"
#include "gui/stage/model/subject.hpp"

namespace glasslog::gui {

// The result of a frame. `wait` is the time until the next call is needed: zero while something
// moves, and Duration::max() if nothing happens before the next gesture.
struct Progress {
    bool has_changed = false;
    Duration wait = Duration::max();
};

class StagedCluster {
public:
    virtual ~StagedCluster() = default;

    // Moves the stage on by the time since the last call. It works for a few milliseconds at most.
    virtual Progress advance(Duration elapsed) = 0;

    virtual const StageModel& model() const = 0;

    // Returns why a gesture is not possible now, or nothing if it is. It is cheap, because the
    // stage asks for each of its controls in each frame.
    virtual std::optional<Phrase> refusal_of(const Gesture& gesture) const = 0;

    // Returns what a possible gesture would do beyond what its control shows, if anything.
    virtual std::optional<Phrase> warning_of(const Gesture& /*gesture*/) const { return {}; }

    // Returns the question that the user must answer first, if the gesture cannot be undone.
    virtual std::optional<Phrase> question_before(const Gesture& /*gesture*/) const { return {}; }

    // After an error, nothing has changed.
    virtual Expected<void, Phrase> apply(const Gesture& gesture) = 0;

    // What a layer does not show takes no time on the screen.
    virtual void set_layer(Layer layer) = 0;

    virtual Explanation why(const Subject& subject, const Translator& tr) const = 0;

    // The newest moments that have been shown, oldest first.
    virtual const std::vector<Moment>& moments() const = 0;
};

// A cluster of real processes.
class RealCluster : public StagedCluster {
public:
    enum class State : std::uint8_t { starting, running, failed };

    virtual State state() const = 0;

    // What it is waiting for, or why it has failed and what to do. It may be empty.
    virtual Phrase status() const = 0;

    // The bootstrap servers for other programs: "127.0.0.1:9092,127.0.0.1:9093".
    virtual std::string address() const = 0;

    // A cluster that the window has not started refuses all gestures until it is unlocked.
    virtual bool is_locked() const { return false; }

    virtual void set_locked(bool /*is_locked*/) {}
};

}  // namespace glasslog::gui
