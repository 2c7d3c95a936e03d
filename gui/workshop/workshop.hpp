#pragma once

// A simulated cluster that runs while the user watches and changes it. The start screen, lessons
// and the workshop each have one.

#include "core/base/errors.hpp"
#include "gui/controls/control.hpp"
#include "gui/stage/pace/director.hpp"
#include "gui/stage/staged_cluster.hpp"
#include "gui/workshop/guest_consent.hpp"

#include <memory>

namespace glasslog::sim {
class Run;
struct Scenario;
}  // namespace glasslog::sim

namespace glasslog::gui {

enum class Speed : std::uint8_t { slow, normal, fast };

// A setting of a part of the cluster, from the catalogue of settings.
struct Setting {
    std::string key;
    std::string value;  // what applies now
    std::string usual;  // the default
    std::string sentence;
    std::vector<std::string> choices;  // empty unless it has only a few values
};

// Returns the colours of one line of a scenario.
std::vector<ColoredSpan> scenario_colors(std::string_view line);

// Returns the scenario with which the workshop opens: one broker, one topic and one producer.
std::string first_workshop_scenario();

// Each gesture adds a line to the scenario and continues the run, so text() repeats the run
// exactly. Going back runs it again from the start, a part in each call of advance().
class Workshop final : public StagedCluster {
public:
    // A scenario with `branch` lines opens at its last one, and others open once their cluster is
    // ready. It catches up to there first. A document() also gets back its history.
    static Expected<std::unique_ptr<Workshop>, InputError> open(const std::string& scenario,
                                                                const GuestConsent& consent = {});
    ~Workshop() override;

    Progress advance(Duration elapsed) override;
    const StageModel& model() const override;
    std::optional<Phrase> refusal_of(const Gesture& gesture) const override;
    std::optional<Phrase> warning_of(const Gesture& gesture) const override;
    Expected<void, Phrase> apply(const Gesture& gesture) override;
    void set_layer(Layer layer) override;
    Explanation why(const Subject& subject, const Translator& tr) const override;
    const std::vector<Moment>& moments() const override;

    // --- time

    // A gesture also ends a pause.
    void play(bool is_playing);
    bool is_playing() const;
    void set_speed(Speed speed);
    Speed speed() const;

    // The time of the run, and the latest time that this branch has reached.
    Instant now() const;
    Instant edge() const;

    // Pauses at an earlier or later time, up to edge(). Playing repeats the gestures that follow
    // it, whereas a new gesture begins a branch.
    void rewind(Instant time);

    // While it runs again from the start, returns how much is done, from 0 to 1. Meanwhile
    // the old picture stays, and gestures are refused.
    std::optional<double> catching_up() const;

    // Why the run cannot go on, or what a checker of the simulator has found.
    std::optional<Phrase> problem() const;

    // Limits the work of advance() by counting instead of by the computer's clock, so that equal
    // calls give equal pictures. It is for exports and tests.
    void ignore_real_time(bool is_ignored = true);

    // For checks that compare the stage with the simulator. It is valid until the next change.
    sim::Run& run();

    // --- gestures

    bool can_undo() const;
    bool can_redo() const;
    void undo();
    void redo();

    // Returns the time at which each branch left its parent. The first is the original run.
    std::vector<Instant> branches() const;
    std::size_t branch() const;
    void switch_to(std::size_t branch);

    // Those that a beginner is likely to want come first.
    std::vector<Setting> settings_of(const Part& part) const;

    // Returns the value that applies to a topic now.
    int min_in_sync_replicas(const std::string& topic) const;

    // --- the scenario

    // Returns a scenario for `glasslog sim run`, which ends at edge(), or later if the text
    // that was opened says so.
    std::string text() const;

    // Returns text(), followed by comments with the other branches, undo, redo and this text of
    // the editor; see gui/workshop/text/appendix.hpp.
    std::string document(const std::optional<std::string>& draft) const;

    // Returns the parsed scenario, without the gestures.
    const sim::Scenario& scenario() const;

    // The run does not depend on the title, so it goes on. A new one lasts until replace().
    Bilingual title() const;
    void set_title(const std::string& title);

    // Changes whenever text() gets or loses a line.
    std::uint64_t revision() const;

    // Runs this scenario instead; undo() brings the old one back. After an error, nothing has
    // changed.
    Expected<void, InputError> replace(const std::string& scenario);

    static std::optional<InputError> error_in(const std::string& scenario,
                                              const GuestConsent& consent = {});

    // That with which it was opened. It also applies to replace().
    const GuestConsent& consent() const;

    // The layer of the `stage` line.
    Layer first_layer() const;

    // --- a lesson

    // One for each stop. It is empty for a stop without a `beat` step.
    std::vector<Bilingual> beats() const;

    const Narration* narration() const;
    bool is_at_stop() const;

    // Plays to the next stop. If it is called on the way there, it hurries.
    void go_on();

    // Shows this stop, counted from 0.
    void go_to_stop(std::size_t index);

    // From now on, the run does not wait at stops. A gesture has this effect too.
    void pass_stops();

    // Drops the steps of the lesson that have not run, so that the user can go on with its cluster.
    void leave_lesson();

private:
    struct Parts;
    explicit Workshop(std::unique_ptr<Parts> parts);
    std::unique_ptr<Parts> parts_;
};

}  // namespace glasslog::gui
