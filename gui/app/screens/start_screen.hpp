#pragma once

// The first screen: a restaurant that runs at once and can be played with, and the course below it.

#include "gui/app/course/course_list.hpp"
#include "gui/app/parts/stage_pane.hpp"
#include "gui/workshop/workshop.hpp"

namespace glasslog::gui {

class StartScreen final : public Screen {
public:
    StartScreen(Navigator& navigator, const Course& course)
        : navigator_(navigator),
          course_(course),
          list_(navigator, course),
          stage_(navigator, Tools::playful) {}

    Progress advance(Duration elapsed) override;
    void lay_out_bars(Composer& composer) override;

    void lay_out_sheet(Composer& composer) override { stage_.lay_out_why(composer); }

    void lay_out_body(Composer& composer) override;

    bool key(Key key) override { return key == Key::escape && (stage_.escape() || list_.escape()); }

    std::vector<MenuEntry> menu(const Translator& tr) override;

    std::string announcement(const Translator& tr) const override {
        return stage_.moment_sentence(tr);
    }

    StagePane& stage() override { return stage_; }

private:
    void open_restaurant();
    double add_headline(Surface& surface, Box box);
    double add_first_steps(Surface& surface, Box box);
    double add_restaurant(Surface& surface, Box box);

    Navigator& navigator_;
    const Course& course_;
    CourseList list_;
    std::unique_ptr<Workshop> restaurant_;  // it begins to run when the screen is first shown
    StagePane stage_;
};

}  // namespace glasslog::gui
