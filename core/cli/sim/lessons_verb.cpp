// glasslog sim lessons: lists the lessons in the order of the course.

#include "core/cli/sim/scenario_file.hpp"
#include "core/cli/verbs.hpp"
#include "core/os/trace_files.hpp"
#include "core/trace/json.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <tuple>
#include <vector>

namespace glasslog::cli {
namespace {

namespace fs = std::filesystem;

struct LessonsFlags {
    std::string directory;
    bool is_json = false;
    std::string language = "en";
};

struct Lesson {
    std::string name;
    std::string path;
    std::string twin;  // empty: it has no twin
    sim::Scenario scenario;
};

// That of an installation, or else that of the source tree.
std::string default_lessons_directory() {
    const fs::path bin = fs::path(os::executable_path()).parent_path();
    const fs::path installed = (bin / "../share/glasslog/lessons").lexically_normal();
    if (os::is_directory(installed)) return installed;
    return (bin / "../../../scenarios/lessons").lexically_normal();
}

// Lessons without a `course` line come last.
auto course_order(const Lesson& lesson) {
    const sim::CoursePosition& course = lesson.scenario.course;
    return std::tuple(course.session == 0, course.session, course.position, lesson.name);
}

// Reports an invalid file and skips it, so that the other lessons can still be used.
Expected<std::vector<Lesson>, InputError> read_lessons(const fs::path& directory) {
    std::vector<Lesson> lessons;
    std::error_code error;
    for (fs::directory_iterator entry(directory, error), end; !error && entry != end;
         entry.increment(error)) {
        const fs::path& path = entry->path();
        if (path.extension() != ".scenario") continue;
        auto scenario = read_scenario(path);
        if (!scenario) {
            complain("sim lessons", scenario.error());
            continue;
        }
        const std::string twin = directory / "twins" / path.filename();
        lessons.push_back({path.stem(), path, os::path_exists(twin) ? twin : "", *scenario});
    }
    if (error) {
        return Unexpected{InputError{directory,
                                     error.message(),
                                     "a directory with .scenario files",
                                     "for example glasslog sim lessons scenarios/lessons"}};
    }
    std::ranges::sort(lessons, {}, course_order);
    return lessons;
}

std::string lesson_json(const Lesson& lesson) {
    const sim::Scenario& scenario = lesson.scenario;
    return fmt::format(R"({{"name":{},"path":{},"twin":{},"session":{},"title":{},"title_pt":{},)"
                       R"("about":{},"about_pt":{},"level":{},"minutes":{}}})",
                       trace::json_string(lesson.name),
                       trace::json_string(lesson.path),
                       trace::json_string(lesson.twin),
                       scenario.course.session,
                       trace::json_string(scenario.title),
                       trace::json_string(scenario.title_pt),
                       trace::json_string(scenario.about),
                       trace::json_string(scenario.about_pt),
                       trace::json_string(scenario.level),
                       scenario.minutes);
}

std::string lesson_line(const Lesson& lesson, const std::string& language) {
    const sim::Scenario& scenario = lesson.scenario;
    const auto [session, position] = scenario.course;
    const bool is_portuguese = language == "pt_BR" && !scenario.title_pt.empty();
    return fmt::format("{:<5} {:<20} {:>2} min  {}\n",
                       session == 0 ? "-" : fmt::format("{}.{}", session, position),
                       lesson.name,
                       scenario.minutes,
                       is_portuguese ? scenario.title_pt : scenario.title);
}

ExitCode list_lessons(const LessonsFlags& flags) {
    const auto lessons =
        read_lessons(flags.directory.empty() ? default_lessons_directory() : flags.directory);
    if (!lessons) return complain("sim lessons", lessons.error());
    std::vector<std::string> items;
    for (const Lesson& lesson : *lessons)
        items.push_back(flags.is_json ? lesson_json(lesson) : lesson_line(lesson, flags.language));
    if (flags.is_json) {
        fmt::print("[{}]\n", fmt::join(items, ",\n "));
    } else {
        fmt::print("{}", fmt::join(items, ""));
    }
    return ExitCode::done;
}

}  // namespace

void add_lessons_verb(CLI::App& sim, Action& action) {
    auto flags = std::make_shared<LessonsFlags>();
    CLI::App* verb = sim.add_subcommand("lessons", "List the lessons in the order of the course");
    verb->add_option("directory",
                     flags->directory,
                     "Directory of scenario files (default: the lessons of this program)");
    verb->add_option("--lang LANGUAGE", flags->language, "Language of the titles: en or pt_BR")
        ->check(CLI::IsMember({"en", "pt_BR"}));
    verb->add_flag("--json", flags->is_json, "Print a JSON array, with paths and both languages");
    verb->footer(
        "Examples:\n"
        "  glasslog sim lessons\n"
        "  glasslog sim lessons my-lessons --lang pt_BR");
    verb->callback([flags, &action] { action = [flags] { return list_lessons(*flags); }; });
}

}  // namespace glasslog::cli
