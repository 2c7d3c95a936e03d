#pragma once

// The parts of the course, the search for lessons, and the user's progress.

#include "gui/app/platform.hpp"

#include <set>
#include <span>

namespace glasslog::gui {

// The texts are English, and are translated where they are shown.
struct CoursePart {
    const char* name;
    const char* topics;

    // Draws its picture into a box of 216 by 112 at the origin.
    void (*draw)(Scene& scene, const Translator& tr);
};

inline constexpr Size part_picture_size{216, 112};

// The part with the number N of a `course N.M` line has the index N - 1. The last one has the
// exercises.
std::span<const CoursePart> course_parts();

// Returns null if there is no part with this number.
const CoursePart* course_part(int number);

// Stands for the lessons that a teacher has added without a place in the course.
inline constexpr int no_part = 0;

// Returns the number of the part in which the course lists an entry, or no_part.
int part_of(const CourseEntry& entry);

class Course {
public:
    explicit Course(Platform& platform);

    const std::vector<CourseEntry>& entries() const { return platform_.course(); }

    // Each returns null if there is no such entry.
    const CourseEntry* find(const std::string& name) const;
    const CourseEntry* after(const std::string& name) const;
    const CourseEntry* first_unfinished() const;

    std::vector<const CourseEntry*> in_part(int number) const;

    // True if a teacher has chosen some lessons: a part has none, or the very first is missing.
    bool is_selection() const;

    // Returns the entries that have all words of the query in their name, title, description or
    // part, in either language. Case and accents do not matter.
    std::vector<const CourseEntry*> search(const std::string& query) const;

    bool is_finished(const std::string& name) const { return finished_.contains(name); }

    // Returns false, once, if the mark cannot be stored.
    bool mark_finished(const std::string& name);

private:
    void read_marks();

    Platform& platform_;
    std::set<std::string> finished_;
};

}  // namespace glasslog::gui
