#pragma once

// A lesson, a twin or an exercise on the stage, between a header with its steps and a band with
// the sentence and the question. This class decides what those two say and do.

#include "gui/app/course/course.hpp"
#include "gui/app/lesson/class_poll.hpp"
#include "gui/app/lesson/hand_in_sheet.hpp"
#include "gui/app/lesson/header.hpp"
#include "gui/app/lesson/lesson_run.hpp"
#include "gui/app/parts/stage_pane.hpp"

#include <map>
#include <set>

namespace glasslog::gui {

class LessonScreen final : public Screen {
public:
    LessonScreen(Navigator& navigator, Course& course)
        : navigator_(navigator),
          course_(course),
          stage_(navigator, Tools::none),
          poll_(navigator),
          hand_in_sheet_(navigator, [this](const std::string& student) { save_answer(student); }) {}

    // The screen may be shown only after one of these has succeeded. `name` is that of an entry of
    // the course, or of its twin.
    Expected<void, Phrase> open(const std::string& name);
    Expected<void, Phrase> open_text(const std::string& scenario, const std::string& name = {});

    void go_to(std::size_t step) { run_->go_to(step); }

    // It is empty outside the course.
    const std::string& name() const { return name_; }

    // The poll of the students outlasts a lesson.
    ClassPoll& poll() { return poll_; }

    Progress advance(Duration elapsed) override;
    void lay_out_bars(Composer& composer) override;
    void lay_out_sheet(Composer& composer) override;
    void lay_out_body(Composer& composer) override;
    bool key(Key key) override;
    std::vector<MenuEntry> menu(const Translator& tr) override;
    std::string announcement(const Translator& tr) const override;

    StagePane& stage() override { return stage_; }

    const Workshop* exportable_run() const override { return run_ ? &run_->workshop() : nullptr; }

    std::size_t step() const override { return run_->step(); }

private:
    Expected<void, Phrase> play(const std::string& scenario);
    void report(const Expected<void, Phrase>& outcome);
    void go_on();
    void go_back();
    void open_twin();
    void leave_for_workshop();
    void toggle_invitation();
    std::string file_name() const;
    void save();
    void save_answer(const std::string& student);
    std::string answer_text(std::size_t offer) const;

    LessonPlace place() const;
    const CourseEntry* next_entry() const;
    bool is_choosing_offer() const;
    bool is_solved() const;
    std::optional<std::size_t> answer() const;
    std::optional<std::size_t> chosen_offer() const;
    BandSentence sentence(const Translator& tr) const;
    std::string advice(const Translator& tr) const;
    ClassBallot ballot() const;
    LessonHeader header(const Translator& tr);
    LessonBand band(const Translator& tr);
    void put_choices(LessonBand& band, const Translator& tr);
    void put_aside(LessonBand& band, const Translator& tr) const;
    std::vector<LessonBand::Command> commands(const Translator& tr);

    Navigator& navigator_;
    Course& course_;
    std::string name_;
    bool has_twin_ = false;
    std::unique_ptr<LessonRun> run_;
    std::optional<LessonPlace> previous_;         // the end of the lesson that has led to this one
    std::map<std::string, std::size_t> answers_;  // by the English text of the question
    std::set<std::size_t> failed_offers_;
    StagePane stage_;
    ClassPoll poll_;
    HandInSheet hand_in_sheet_;
};

}  // namespace glasslog::gui
