#pragma once

// The sheet "Export": it lets the user choose a format and how much of the run, and shows the
// progress of the platform's Exporter.

#include "gui/app/course/course.hpp"
#include "gui/app/exporter.hpp"
#include "gui/app/parts/screen.hpp"

#include <set>

namespace glasslog::gui {

// The size in which the present picture of a stage is exported.
inline constexpr Size exported_stage_size{1366, 768};

class ExportSheet {
public:
    ExportSheet(Navigator& navigator, const Course& course)
        : navigator_(navigator), course_(course) {}

    // The screen must have an exportable run, and the platform an Exporter. `lesson` is the name of
    // the lesson on the screen, which is empty for a file. The workshop has none.
    void open(Screen& screen, std::optional<std::string> lesson);

    // Returns false if it was not open. An export goes on, and its end is then a notice.
    bool close();

    bool is_open() const { return screen_ != nullptr; }

    Progress advance();
    void lay_out(Composer& composer);

private:
    enum class Scope : std::uint8_t { step, run };

    Exporter& exporter() const { return *navigator_.platform().exporter(); }

    bool is_picture() const { return format_ == ExportFormat::png || format_ == ExportFormat::svg; }

    bool is_document() const {
        return format_ == ExportFormat::deck || format_ == ExportFormat::handout;
    }

    // Returns the lessons that can be ticked: for a document, those in the part of the open one.
    std::vector<const CourseEntry*> offered_lessons() const;

    std::string name_of(Scope scope, const Translator& tr) const;
    Expected<ExportOrder, Phrase> order() const;
    Expected<ExportOrder, Phrase> with_ticked_lessons(ExportOrder wanted) const;
    void save();
    double add_formats(Surface& surface, Box box);
    double add_scopes(Surface& surface, Box box);
    double add_lessons(Surface& surface, Box box);
    double add_result(Surface& surface, Box box);
    void add_footer(Surface& surface, Box box);

    Navigator& navigator_;
    const Course& course_;
    Screen* screen_ = nullptr;
    std::optional<std::string> lesson_;
    ExportFormat format_ = ExportFormat::deck;
    Scope scope_ = Scope::run;
    std::set<std::string> ticked_;
    ExportStatus status_;
    bool shows_result_ = false;
};

}  // namespace glasslog::gui
