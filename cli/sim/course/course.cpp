#include "cli/sim/course/course.hpp"

#include <algorithm>
#include <filesystem>
#include <tuple>
#include <unistd.h>
#include <utility>

namespace glasslog::cli {
namespace {

namespace fs = std::filesystem;

auto course_order(const Lesson& lesson) {
    const sim::CoursePosition& course = lesson.scenario.course;
    return std::tuple(course.session == 0, course.session, course.position, lesson.name);
}

}  // namespace

Expected<Lesson, InputError> read_lesson(const std::string& path) {
    ScenarioFile file = TRY(read_scenario_file(path));
    file.scenario = TRY(admit_guests(std::move(file.scenario), {path}, GuestPolicy::refused));
    const fs::path own(path);
    const std::string twin = own.parent_path() / "twins" / own.filename();
    return Lesson{own.stem(),
                  path,
                  os::path_exists(twin) ? twin : "",
                  std::move(file.text),
                  std::move(file.scenario)};
}

Expected<Course, InputError> read_course(const std::string& directory) {
    Course course;
    std::error_code error;
    for (fs::directory_iterator entry(directory, error), end; !error && entry != end;
         entry.increment(error)) {
        if (entry->path().extension() != ".scenario") continue;
        auto lesson = read_lesson(entry->path());
        if (lesson) {
            course.lessons.push_back(std::move(*lesson));
        } else {
            course.errors.push_back(lesson.error());
        }
    }
    if (error) {
        return Unexpected{InputError{directory,
                                     error.message(),
                                     "a directory with .scenario files",
                                     "for example glasslog sim course lessons scenarios/lessons"}};
    }
    std::ranges::sort(course.lessons, {}, course_order);
    return course;
}

Expected<std::vector<Lesson>, InputError> read_valid_course(const std::string& directory) {
    Course course = TRY(read_course(directory));
    if (!course.errors.empty()) return Unexpected{course.errors.front()};
    return std::move(course.lessons);
}

Expected<void, IoError> write_output(const std::string& path, std::string_view text) {
    if (path == "-") return os::write_all(STDOUT_FILENO, as_bytes(text));
    // Renaming would replace a device or a link itself, such as /dev/stdout.
    std::error_code error;
    const fs::file_status status = fs::symlink_status(path, error);
    if (fs::exists(status) && !fs::is_regular_file(status))
        return os::write_file(path, as_bytes(text));
    return os::replace_file(path, as_bytes(text));
}

void add_course_command(CLI::App& sim, Action& action) {
    CLI::App* const course =
        sim.add_subcommand("course", "List the lessons, publish them, and grade answers");
    course->require_subcommand(1);
    add_lessons_command(*course, action);
    add_page_command(*course, action);
    add_grade_command(*course, action);
    course->footer(
        "Examples:\n"
        "  glasslog sim course lessons\n"
        "  glasslog sim course page --out course.html\n"
        "  glasslog sim course grade answers --out grades.csv");
}

}  // namespace glasslog::cli
