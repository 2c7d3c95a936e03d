#pragma once

// The course below the restaurant: a teacher's own lessons, the path of the first hour, a card for
// each part, the lessons of the open part, and a search. A teacher's selection is a plain list.

#include "gui/app/course/course.hpp"
#include "gui/app/parts/screen.hpp"

namespace glasslog::gui {

class CourseList {
public:
    CourseList(Navigator& navigator, const Course& course)
        : navigator_(navigator), course_(course) {}

    // Draws from the top of the box, in its width. Returns the y below the list.
    double lay_out(Surface& surface, Box box);

    // Ends the search, or else closes the open part. Returns false if there is nothing to end.
    bool escape();

private:
    using Entries = std::vector<const CourseEntry*>;

    double add_heading(Surface& surface, Box box);
    double add_selection(Surface& surface, Box box);
    double add_parts(Surface& surface, Box box);
    double add_first_hour(Surface& surface, Box box, double card_width);
    void add_part(Surface& surface, Box box, int number);
    double add_lessons(Surface& surface, Box box, const Entries& entries);
    void add_lesson(Surface& surface, Box box, const CourseEntry& entry);
    void toggle_part(int number);

    Navigator& navigator_;
    const Course& course_;
    std::optional<int> open_part_;
    std::string query_;
    std::vector<std::string> found_;  // the names of the entries that match the query
};

}  // namespace glasslog::gui
