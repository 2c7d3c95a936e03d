#pragma once

// A lesson on the stage: its stops above, and below them a dark band with the sentence and the
// question.

#include "gui/app/course/course.hpp"
#include "gui/app/parts/stage_pane.hpp"
#include "gui/workshop/workshop.hpp"

namespace glasslog::gui {

class LessonScreen final : public Screen {
public:
    LessonScreen(Navigator& navigator, Course& course)
        : navigator_(navigator), course_(course), stage_(navigator, Tools::none) {}

    // The screen may be shown only after this has succeeded.
    Expected<void, Phrase> open(const CourseEntry& entry, std::optional<std::size_t> stop);

    const std::string& name() const { return entry_.name; }

    Progress advance(Duration elapsed) override;
    void lay_out_bars(Composer& composer) override;

    void lay_out_sheet(Composer& composer) override { stage_.lay_out_why(composer); }

    void lay_out_body(Composer& composer) override;
    bool key(Key key) override;
    std::vector<MenuEntry> menu(const Translator& tr) override;
    std::string announcement(const Translator& tr) const override;

    StagePane& stage() override { return stage_; }

private:
    void add_heading(Surface& surface, Box box);
    void add_stops(Surface& surface, Box box);
    double add_band(Surface& surface, Size size);
    void add_commands(Surface& surface, Box box);
    double add_question(Surface& surface, Box box, int pixels);
    void add_choice(Surface& surface, Box box, std::size_t index, int pixels);
    bool is_at_end() const;
    void go_on();
    void go_back();
    void watch_again();
    void leave_for_workshop();

    Navigator& navigator_;
    Course& course_;
    CourseEntry entry_;
    std::unique_ptr<Workshop> run_;
    std::vector<Bilingual> beats_;
    std::map<std::string, std::size_t> answers_;  // by the English text of the question
    bool goes_on_at_stop_ = false;
    StagePane stage_;
};

}  // namespace glasslog::gui
