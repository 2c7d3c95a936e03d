// glasslog sim course lessons: lists the lessons in the order of the course.

#include "cli/common/commands.hpp"
#include "cli/sim/course/course.hpp"
#include "cli/sim/explore/commands.hpp"
#include "core/base/text/json.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <memory>
#include <vector>

namespace glasslog::cli {
namespace {

struct LessonsFlags {
    std::string directory;
    bool lists_exercises = false;
    bool is_json = false;
    std::string language;
};

std::string lesson_json(const Lesson& lesson) {
    const sim::Scenario& scenario = lesson.scenario;
    return JsonObject()
        .text("name", lesson.name)
        .text("path", lesson.path)
        .text("twin", lesson.twin)
        .value("session", scenario.course.session)
        .value("position", scenario.course.position)
        .text("title", scenario.title)
        .text("title_pt", scenario.title_pt)
        .text("about", scenario.about)
        .text("about_pt", scenario.about_pt)
        .text("level", scenario.level)
        .value("minutes", scenario.minutes)
        .value("is_staged", scenario.stage.has_value())
        .done();
}

// Other commands accept the name as it is printed.
std::string lesson_line(const Lesson& lesson, const LessonsFlags& flags) {
    const sim::Scenario& scenario = lesson.scenario;
    const auto [session, position] = scenario.course;
    const bool is_portuguese = flags.language == "pt_BR" && !scenario.title_pt.empty();
    return fmt::format("{:<5} {}{:<20} {:>2} min  {}\n",
                       session == 0 ? "-" : fmt::format("{}.{}", session, position),
                       flags.lists_exercises ? "exercises/" : "",
                       lesson.name,
                       scenario.minutes,
                       is_portuguese ? scenario.title_pt : scenario.title);
}

ExitCode list_lessons(const LessonsFlags& flags) {
    const std::string directory = flags.directory.empty() ? lessons_directory() : flags.directory;
    const auto course = read_course(flags.lists_exercises ? directory + "/exercises" : directory);
    if (!course) return complain("sim course lessons", course.error());
    // An invalid file is only reported, so that the other lessons can still be used.
    for (const InputError& error : course->errors)
        complain("sim course lessons", error);
    std::vector<std::string> items;
    for (const Lesson& lesson : course->lessons)
        items.push_back(flags.is_json ? lesson_json(lesson) : lesson_line(lesson, flags));
    if (flags.is_json) {
        fmt::print("[{}]\n", fmt::join(items, ",\n "));
    } else {
        fmt::print("{}", fmt::join(items, ""));
    }
    return ExitCode::done;
}

}  // namespace

void add_lessons_command(CLI::App& course, Action& action) {
    auto flags = std::make_shared<LessonsFlags>();
    CLI::App* command =
        course.add_subcommand("lessons", "List the lessons in the order of the course");
    command->add_option("directory",
                        flags->directory,
                        "Directory of scenario files (default: the lessons of this program)");
    add_language_option(*command, flags->language);
    command->add_flag("--exercises", flags->lists_exercises, "List the exercises instead");
    command->add_flag("--json",
                      flags->is_json,
                      "Print a JSON array, with paths and both languages");
    command->footer(
        "Examples:\n"
        "  glasslog sim course lessons\n"
        "  glasslog sim course lessons my-lessons --lang pt_BR");
    command->callback([flags, &action] { action = [flags] { return list_lessons(*flags); }; });
}

}  // namespace glasslog::cli
