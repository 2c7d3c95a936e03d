#pragma once

// What the App and its screens know of each other.

#include "gui/app/app.hpp"
#include "gui/app/parts/composer.hpp"
#include "gui/controls/icons.hpp"

namespace glasslog::gui {

class StagePane;
class Workshop;

// The choices of the top bar.
enum class Tab : std::uint8_t { course, workshop, cluster };

// The step of a lesson from which the user has gone to the workshop.
struct LessonPlace {
    std::string name;  // empty outside the course
    std::string scenario;
    std::size_t step = 0;
    Bilingual suggestion;
};

// What a screen can ask of the App.
class Navigator {
public:
    virtual Platform& platform() = 0;
    virtual const Appearance& appearance() const = 0;
    virtual void set_appearance(const Appearance& appearance) = 0;

    virtual void show(Tab tab) = 0;

    // Opens a lesson on the stage if it is staged, and otherwise in the layout Debug.
    virtual void open_lesson(const CourseEntry& entry) = 0;

    // Continues the run of a lesson in the workshop, which shows the suggestion if there is one.
    virtual void play_with(std::unique_ptr<Workshop> workshop, const LessonPlace& origin) = 0;
    virtual void return_to(const LessonPlace& place) = 0;

    // Shows a sentence for a few seconds, beside the control that was used last.
    virtual void notify(const Phrase& sentence) = 0;

    virtual void move_focus(const std::string& id) = 0;
    virtual void toggle_menu() = 0;
    virtual bool is_menu_open() const = 0;

    // Closes the menu or the sheet "Export", which would hide a sheet of the screen.
    virtual void close_sheet() = 0;

    // A presentation fills the screen, and magnifies everything.
    virtual void present(bool is_presenting) = 0;
    virtual bool is_presenting() const = 0;

    // Opens the sheet "Export". Where only a picture can be exported, it saves that.
    virtual void export_stage() = 0;
    virtual bool is_export_open() const = 0;

protected:
    ~Navigator() = default;
};

// A command in the menu, which closes when it is chosen.
struct MenuEntry {
    std::string id;
    Icon icon = Icon::onward;
    std::string text;
    std::function<void()> run;
    std::string refusal = {};
};

class Screen {
public:
    virtual ~Screen() = default;

    virtual Progress advance(Duration elapsed) = 0;

    // The App calls this first. The menu then takes its place, or else the screen's own sheet.
    virtual void lay_out_bars(Composer& composer) = 0;
    virtual void lay_out_sheet(Composer& composer) = 0;
    virtual void lay_out_body(Composer& composer) = 0;

    // Gets the keys that the control with the focus does not take. Returns true if it takes one.
    virtual bool key(Key key) = 0;

    virtual std::vector<MenuEntry> menu(const Translator& tr) = 0;

    // Returns what a screen reader should say about the newest turn of events.
    virtual std::string announcement(const Translator& tr) const = 0;

    virtual StagePane& stage() = 0;

    // Returns the run that can be exported for a talk, or null.
    virtual const Workshop* exportable_run() const { return nullptr; }

    // Returns the index of the step of a lesson that is shown. The result counts as a step.
    virtual std::size_t step() const { return 0; }
};

}  // namespace glasslog::gui
