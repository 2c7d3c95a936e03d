#pragma once

// Reads the scenario files of `glasslog sim`. Resolves `from NAME` and links to the page, which the
// parser cannot, because it reads no files.

#include "cli/common/messages.hpp"
#include "cli/sim/guests/admission.hpp"
#include "core/os/process.hpp"
#include "core/trace/file/writer.hpp"
#include "sim/language/parser/scenario_parser.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace glasslog::cli {

inline constexpr std::size_t scenario_bytes_max = 1 << 20;

// A valid scenario and its text.
struct ScenarioFile {
    std::string text;        // with `from` expanded
    sim::Scenario scenario;  // without a host for its guests
    bool is_link = false;
};

// The root of the source tree, if this program is in its build/PRESET/bin. Above any other program,
// a folder with the right name could be anybody's.
std::optional<std::string> source_tree();

// Returns the lessons of an installation, or those of the source tree, or else a copy of the
// embedded ones.
std::string lessons_directory();

// The path of the installed scenario `name`: "acks", "twins/acks", "exercises/one-copy". The error
// has no `where`, and suggests a similar name.
Expected<std::string, InputError> installed_path(const std::string& name);

// Returns the content of a file without its byte order mark. If it is a link to the page, returns
// the scenario in the link.
std::string scenario_text(std::string_view content);

// Reads only the beginning of the file. Empty unless it is a regular file with a trace.
std::optional<trace::TraceHeader> trace_header_in(const std::string& path);

// Fails, and names the commands that take a trace, if the file is one.
Expected<void, InputError> check_is_no_trace(const std::string& path, const char* expected);

// An error has the name and the line of the file that contains the mistake.
Expected<ScenarioFile, InputError> read_scenario_file(const std::string& path);

// `given` is a path or, if there is no such file, the number of a lesson, or a name as for
// installed_path().
Expected<sim::Scenario, InputError> read_scenario(const std::string& given,
                                                  GuestPolicy policy = GuestPolicy::refused);

}  // namespace glasslog::cli
