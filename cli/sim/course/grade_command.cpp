// glasslog sim course grade: judges a directory of answers to exercises, and writes a table.

#include "cli/common/table.hpp"
#include "cli/sim/course/course.hpp"
#include "cli/sim/course/grader.hpp"
#include "core/base/text/json.hpp"
#include "core/os/trace/trace_files.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <memory>

namespace glasslog::cli {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t links_max = 30;  // in one file

struct GradeFlags {
    std::string directory;
    std::string out = "-";
    std::string exercises;
    bool is_json = false;
};

// The key is the path of a file, relative to the directory of the answers.
using Grades = std::multimap<std::string, Grade>;

const char* result_word(GradeResult result) {
    if (result == GradeResult::invalid) return "invalid";
    return result == GradeResult::passed ? "passed" : "failed";
}

// Returns each link to the page in a text or in HTML once, from its '#' on.
std::vector<std::string_view> links_in(std::string_view text) {
    std::vector<std::string_view> links;
    for (std::size_t at = 0; links.size() < links_max && (at = text.find("#s=")) != text.npos;) {
        text.remove_prefix(at);
        const std::string_view link = text.substr(0, text.find_first_of(" \t\r\n\"'<>"));
        if (std::ranges::count(links, link) == 0) links.push_back(link);
        text.remove_prefix(link.size());
    }
    return links;
}

// A grade for each link of the file, or else one for its text. Opens only regular files: a FIFO
// would block, and a symbolic link could lead to another student's answer.
std::vector<Grade> grade_file(Grader& grader, const fs::path& path, fs::file_status status) {
    if (fs::is_symlink(status)) return {Grade{.reason = "symbolic links are not followed"}};
    if (!fs::is_regular_file(status)) return {Grade{.reason = "not a regular file"}};
    const auto content = os::read_file(path, scenario_bytes_max);
    if (!content) return {Grade{.reason = unreadable(content.error(), {}).what}};
    std::vector<Grade> grades;
    for (const std::string_view link : links_in(as_text(content->view())))
        grades.push_back(grader.grade(link));
    if (grades.empty()) grades.push_back(grader.grade(as_text(content->view())));
    return grades;
}

// Returns true for the files that file managers add to a folder or an archive.
bool is_hidden(const fs::path& name) {
    return name.string().starts_with('.') || name == "__MACOSX";
}

// Skips the table of an earlier call. A directory that cannot be read gets a row of its own.
Grades grade_directory(Grader& grader, const GradeFlags& flags) {
    const fs::path root = flags.directory;
    Grades grades;
    std::vector<fs::path> pending{fs::path()};
    while (!pending.empty()) {
        const fs::path folder = pending.back();
        pending.pop_back();
        std::error_code error;
        for (fs::directory_iterator entry(root / folder, error), end; !error && entry != end;
             entry.increment(error)) {
            const fs::path name = folder / entry->path().filename();
            std::error_code ignored;
            const fs::file_status status = entry->symlink_status(ignored);
            if (is_hidden(name.filename())) continue;
            if (fs::is_directory(status)) {
                pending.push_back(name);
                continue;
            }
            if (flags.out != "-" && fs::equivalent(entry->path(), flags.out, ignored)) continue;
            for (const Grade& grade : grade_file(grader, entry->path(), status))
                grades.emplace(name, grade);
        }
        if (error)
            grades.emplace(folder.empty() ? fs::path(".") : folder,
                           Grade{.reason = error.message()});
    }
    return grades;
}

std::string grades_csv(const Grades& grades) {
    std::string out = "file,exercise,change,result,reason\n";
    for (const auto& [file, grade] : grades) {
        out += fmt::format("{},{},{},{},{}\n",
                           csv_cell(file),
                           csv_cell(grade.exercise),
                           csv_cell(grade.change),
                           result_word(grade.result),
                           csv_cell(grade.reason));
    }
    return out;
}

std::string grades_json(const Grades& grades) {
    std::vector<std::string> rows;
    for (const auto& [file, grade] : grades) {
        rows.push_back(JsonObject()
                           .text("file", file)
                           .text("exercise", grade.exercise)
                           .text("change", grade.change)
                           .text("result", result_word(grade.result))
                           .text("reason", grade.reason)
                           .done());
    }
    return fmt::format("[{}]\n", fmt::join(rows, ",\n "));
}

ExitCode grade_answers(const GradeFlags& flags) {
    if (!os::is_directory(flags.directory)) {
        return complain("sim course grade",
                        InputError{flags.directory,
                                   "not a directory",
                                   "a directory with the answers",
                                   "unpack an archive first"});
    }
    auto grader = Grader::open(flags.exercises.empty() ? lessons_directory() + "/exercises"
                                                       : flags.exercises);
    if (!grader) return complain("sim course grade", grader.error());
    const Grades grades = grade_directory(*grader, flags);
    // Without a byte order mark, Excel does not read a file as UTF-8.
    const std::string mark = flags.out == "-" ? "" : "\xEF\xBB\xBF";
    const std::string table = flags.is_json ? grades_json(grades) : mark + grades_csv(grades);
    if (const auto written = write_output(flags.out, table); !written)
        return complain("sim course grade", fmt::format("--out: {}", written.error().text()));
    std::map<GradeResult, std::size_t> counts;
    for (const auto& [file, grade] : grades)
        ++counts[grade.result];
    fmt::print(stderr,
               "{} answer{}: {} passed, {} failed, {} invalid\n",
               grades.size(),
               grades.size() == 1 ? "" : "s",
               counts[GradeResult::passed],
               counts[GradeResult::failed],
               counts[GradeResult::invalid]);
    return ExitCode::done;
}

}  // namespace

void add_grade_command(CLI::App& course, Action& action) {
    auto flags = std::make_shared<GradeFlags>();
    CLI::App* command =
        course.add_subcommand("grade", "Judge answers to exercises, and print a CSV table");
    command
        ->add_option("directory",
                     flags->directory,
                     "Directory of answers; all files in it and below it are judged")
        ->required();
    command->add_option("--out FILE", flags->out, "Write the table to FILE");
    command->add_flag("--json", flags->is_json, "Write a JSON array instead");
    command->add_option("--exercises DIR",
                        flags->exercises,
                        "Directory of the exercises (default: those of this program)");
    command->footer(
        "An answer is a file with links from the page, a scenario saved by the window, or:\n"
        "  from exercises/one-copy\n"
        "  change orders partitions 3\n"
        "Examples:\n"
        "  glasslog sim course grade answers --out grades.csv\n"
        "  glasslog sim course grade answers --exercises my-exercises --json\n"
        "Exit codes: 0 the table was written, 2 invalid directory or exercise.");
    command->callback([flags, &action] { action = [flags] { return grade_answers(*flags); }; });
}

}  // namespace glasslog::cli
