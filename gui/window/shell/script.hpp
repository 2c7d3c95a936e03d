#pragma once

// Plays the steps of --press, and writes what the window then shows. On the screens, time passes
// in frames of a fixed length, so the same script gives the same pictures on every machine.

#include "gui/window/export/files.hpp"
#include "gui/window/shell/shell.hpp"

#include <climits>

namespace glasslog::gui {

// The error is a sentence for the user of the command line.
using Success = Expected<void, QString>;

// A film has 25 frames in each second of the screen.
inline constexpr Duration film_frame = Duration::milliseconds(40);

// Handles events for this long in real time.
void run_event_loop(Duration time);

// In the layout Debug, a step is the name of a command. On the screens, it is one of these:
//   ID         presses a control
//   ID=TEXT    types into a field or an editor, or moves a slider by so many steps
//   focus=ID   gives a control the keyboard's focus, which also scrolls to it
//   hover=ID   puts the pointer on a control
//   key=NAME   presses a key, such as Tab, Escape or Ctrl+Z
//   wait=TIME  lets time pass
//   film       begins the frames of an export, which otherwise follow the last step
class Script {
public:
    // `wanted` is the export, if there is one. The screens have no clock while the script lives.
    Script(Shell& shell, Export wanted);
    ~Script();

    Success play(const QStringList& steps);

    // Lets time pass until nothing moves, but at most for `longest`.
    Success settle(Duration longest);

    Success write_export();

    // An open dialog is shown instead of the window. A directory gets each stop of a lesson:
    // 01.png, …
    Success write_screenshot(const QString& path);

private:
    Success play_on_screens(const QString& name, const std::optional<QString>& value);
    Success use_control(const std::string& id, const std::optional<QString>& value);
    Success wait_for_control(const std::string& id);
    Success wait(Duration time);
    Success pass_frame(bool is_shown);
    Success settle_for_picture();
    Success write_each_stop(const std::string& directory);
    Screens& screens();

    bool is_filming() const { return frames_written_.value_or(INT_MAX) < wanted_.frame_count; }

    Shell& shell_;
    Export wanted_;
    std::optional<int> frames_written_;  // empty before the film begins
    bool has_just_waited_ = false;
    bool is_moving_ = true;
};

}  // namespace glasslog::gui
