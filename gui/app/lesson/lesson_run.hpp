#pragma once

// A lesson, a twin or an exercise while it is played. Its steps are the stops of its scenario. A
// twin and an exercise have one more, the result, which keeps the picture of the last stop.

#include "core/trace/file/scenario_head.hpp"
#include "gui/app/lesson/sentence.hpp"
#include "gui/workshop/workshop.hpp"

#include <map>
#include <memory>
#include <optional>

namespace glasslog::gui {

enum class LessonKind : std::uint8_t { lesson, twin, exercise };

// True if the scenario is staged and narrated, and has no gestures of the workshop, not even
// undone ones.
bool is_lesson_text(const std::string& scenario);

// Returns the scenario without its explanation, speaker's notes, homework and comments. One that
// cannot be parsed is returned as it is.
std::string without_solution(const std::string& text);

class LessonRun {
public:
    // What `glasslog sim run` would say about the scenario.
    struct Result {
        bool is_held = false;
        Phrase reason = {};  // its arguments may be names of the scenario
    };

    static Expected<std::unique_ptr<LessonRun>, InputError> open(const std::string& scenario);
    LessonRun(std::string scenario, std::unique_ptr<Workshop> workshop);
    ~LessonRun();

    Progress advance(Duration elapsed);

    LessonKind kind() const { return kind_; }

    const trace::ScenarioHead& head() const { return head_; }

    // Returns the part of the course that its `course` line names, or 0.
    int part() const { return part_; }

    const std::string& text() const { return text_; }

    // Returns the scenario with this offer in place of the taken one. The other `change` lines
    // belong to the exercise itself, and stay, as they do for `glasslog sim course grade`.
    std::string text_with(const trace::SettingChange& offer) const;

    // Returns the index of the offer with which an exercise runs, which is its last change.
    std::optional<std::size_t> taken_offer() const;

    Bilingual offer_name(std::size_t index) const;

    // Returns what the setting of an offer does, or "" if there are no plain words for it.
    std::string offer_meaning(std::size_t index, const Translator& tr) const;

    Workshop& workshop() const { return *workshop_; }

    // Ends the lesson. Nothing else may be called afterwards.
    std::unique_ptr<Workshop> take_workshop();

    // Returns the title of each step.
    const std::vector<Bilingual>& steps() const { return steps_; }

    // Returns the index of the last step that was reached, or 0 before the first.
    std::size_t step() const;

    // True for the steps up to the answer of an open question. A title such as "Rejected" would
    // give that answer away.
    bool is_secret(std::size_t step) const;

    bool is_at_end() const;
    bool is_between_stops() const;

    // True if more records are lost, repeated or damaged at this stop than at the previous one.
    // Old harm stays on the stage, also while a sentence tells good news.
    bool has_new_harm() const;

    // Returns null unless the result is the present step.
    const Result* result() const;

    // Does a part of the work for the result, at any step. Returns null until that is done.
    const Result* judge_a_little();

    BandSentence sentence_about(const Result& result, const Translator& tr) const;

    void go_on();
    void go_back();
    void go_to(std::size_t step);

    // Plays the way to the present stop again.
    void watch_again();

private:
    std::string text_;
    std::unique_ptr<Workshop> workshop_;
    trace::ScenarioHead head_;
    LessonKind kind_ = LessonKind::lesson;
    int part_ = 0;
    std::vector<Bilingual> steps_;
    std::size_t stop_count_ = 0;
    std::map<std::size_t, std::int64_t> harm_counts_;  // by the stops that were shown
    bool goes_on_at_stop_ = false;

    // A verdict heals all faults first, which the stage must not show, so it has a run of its own.
    std::unique_ptr<sim::Run> judged_;
    std::optional<Result> result_;
    bool wants_result_ = false;
};

}  // namespace glasslog::gui
