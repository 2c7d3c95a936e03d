#pragma once

// The commands of `glasslog sim course`, and what they share: reading a directory of lessons or
// exercises, and writing the result.

#include "cli/common/commands.hpp"
#include "cli/sim/scenario_file.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace glasslog::cli {

// A valid scenario file.
struct Lesson {
    std::string name;  // the file's name, without directory and ending
    std::string path;
    std::string twin;  // the path of its twin, or ""
    std::string text;  // with `from` expanded
    sim::Scenario scenario;
};

// The scenario files of one directory.
struct Course {
    std::vector<Lesson> lessons;     // by their `course` lines; those without one come last
    std::vector<InputError> errors;  // one for each invalid file
};

Expected<Lesson, InputError> read_lesson(const std::string& path);

// Fails only if the directory cannot be read.
Expected<Course, InputError> read_course(const std::string& directory);

// Also fails if a file is invalid.
Expected<std::vector<Lesson>, InputError> read_valid_course(const std::string& directory);

// Replaces a file atomically. "-" is standard output.
Expected<void, IoError> write_output(const std::string& path, std::string_view text);

// Adds `course`, with the three commands below.
void add_course_command(CLI::App& sim, Action& action);

void add_lessons_command(CLI::App& course, Action& action);
void add_page_command(CLI::App& course, Action& action);
void add_grade_command(CLI::App& course, Action& action);

}  // namespace glasslog::cli
