#pragma once

// The installed lessons, and the scenario files that may refer to them.

#include "gui/app/platform.hpp"
#include "gui/window/input.hpp"

#include <optional>
#include <string_view>

namespace glasslog::gui {

// True if the scenario has a `stage` line, whether it is valid or not.
bool has_stage_line(std::string_view scenario);

// It lists the lessons once, and only if somebody needs them.
class CourseFiles {
public:
    explicit CourseFiles(Simulator simulator) : simulator_(std::move(simulator)) {}

    const Simulator& simulator() const { return simulator_; }

    // Lets the listing run in the background until lessons() or entries() waits for it.
    void begin_listing();

    // Leaves the course empty unless it is listed already, for pictures that do not show it.
    void omit_listing() {
        if (!lessons_) lessons_.emplace();
    }

    const std::vector<Lesson>& lessons();
    const std::vector<CourseEntry>& entries();

    // Returns null if there is no lesson or exercise with this name, full name or number ("1.4").
    const Lesson* find(const std::string& name);

    // Returns the scenario in a file, as expanded() does.
    Expected<std::string, Phrase> read(const QString& path);

    // Takes the scenario out of a link, and replaces its `from` line by the installed scenario. A
    // line with an unknown name stays, so that the parser reports it.
    std::string expanded(std::string_view text);

    // Returns the file that a `from` line with this name stands for; empty if there is no such one.
    QString installed_path(const std::string& name);

private:
    Simulator simulator_;
    std::optional<LessonListing> listing_;
    std::optional<std::vector<Lesson>> lessons_;
    std::vector<CourseEntry> entries_;
};

}  // namespace glasslog::gui
