#pragma once

// Turns the events of a run into what the stage shows, at a pace that a person can follow.
//
//     trace -> Planner -> Schedule -> Screen -> StageModel
//
// The Planner gives each event a time on the screen's clock, after those of its causes. When that
// time has come, the Screen applies the event. Both fold events into Facts with the same function,
// so the Screen arrives at exactly what the Planner knows, only later.

#include "gui/model/run.hpp"
#include "gui/stage/model/subject.hpp"

#include <memory>
#include <span>

namespace glasslog::gui {

// A simulation can wait for the screen. A real cluster cannot, so what does not fit is shown at
// once.
enum class Timing : std::uint8_t { simulated, real };

// What the Director wants from a simulation.
enum class Demand : std::uint8_t {
    hold,  // nothing: it shows a moment, has enough to show, or is at a stop of a lesson
    flow,  // events at the speed of the screen's clock
    skip,  // events as fast as possible, up to the next one that it shows
    rest,  // nothing: the cluster has been idle for longer than its timeouts
};

// A `say` step of a lesson, with the steps of its block.
struct Narration {
    std::size_t index = 0;  // counts the stops from 0
    Bilingual text;
    std::optional<Question> question;  // the last one, up to the stop that reveals it
    bool is_revealed = false;
    std::vector<std::string> highlights;  // ids of gui/model/objects.hpp
    Bilingual suggestion;
    Bilingual stressed = {};  // the words of `text` that stand out
};

// What a client is going to do. The trace shows that only once the client has done it.
struct ClientPlan {
    std::string topic;
    std::string group = {};  // empty for a producer, and for a consumer without a group
};

// Its memory is bounded, however long the run is.
class Director {
public:
    // It follows the events of `details`, which the run may draw at some time.
    Director(Cast cast, Timing timing, const StageDetails& details = {});
    ~Director();

    // Gives the client with this name its place on the stage as soon as it starts.
    void introduce(const std::string& client, const ClientPlan& plan);

    // Prevents a rest until a lesson has reached this number of stops.
    void expect_stops(std::size_t count);

    // Takes the next event of the trace. Returns true if a skip should end here, because the stage
    // will show it. Records do not end the wait for a timeout.
    bool see(const trace::Event& event);

    // Says that the trace is complete up to this time.
    void reach(Instant time);

    // Moves the screen's clock. Returns true if the model has changed.
    bool advance(Duration elapsed);

    Demand demand() const;

    // True while events wait to be shown, or tiles fly.
    bool is_busy() const;

    // Announces a gesture, before its events. All that its effect would have to wait for is shown
    // within a fifth of a second. It also ends a rest.
    void hurry();

    // While it is set, events are shown at once and stops are passed. It is for running again from
    // the start.
    void set_instant(bool is_instant);

    void set_layer(Layer layer);

    // The last stop that was reached; null before the first.
    const Narration* narration() const;

    // True once all that happened before a stop is shown, until go_on() is called.
    bool is_at_stop() const;
    void go_on();

    // Only advance() changes it. The caller may add what the trace does not say, which the next
    // change can discard.
    StageModel& model();

    const std::vector<Moment>& moments() const;

    Explanation why(const Subject& subject, const Translator& tr) const;

private:
    struct Parts;
    std::unique_ptr<Parts> parts_;
};

}  // namespace glasslog::gui
