#include "cli/sim/scenario_file.hpp"

#include "cli/common/embedded_scenarios.hpp"
#include "core/base/encoding/form_encoding.hpp"
#include "core/base/text/nearest_word.hpp"
#include "core/os/trace/trace_files.hpp"
#include "core/trace/file/reader.hpp"
#include "sim/checkers/parse.hpp"
#include "sim/language/parser/token_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <optional>
#include <utility>
#include <vector>

namespace glasslog::cli {
namespace {

namespace fs = std::filesystem;

// The `from` line of a file.
struct From {
    std::string path;  // where the installed scenario is
    std::int32_t line = 0;
    std::string_view rest;  // the lines after it
};

// Returns the names in order. A name in a file is only compared with these, so it cannot refer to
// any other file.
std::vector<std::string> installed_names() {
    const fs::path directory = lessons_directory();
    std::vector<std::string> names;
    std::error_code error;
    for (fs::recursive_directory_iterator entry(directory, error), end; !error && entry != end;
         entry.increment(error)) {
        if (entry.depth() > 1 || entry->path().extension() != ".scenario") continue;
        names.push_back(entry->path().lexically_relative(directory).replace_extension());
    }
    std::ranges::sort(names);
    return names;
}

Expected<std::string, InputError> read_content(const std::string& path) {
    TRY(check_is_no_trace(path, "a scenario"));
    const auto content = os::read_file(path, scenario_bytes_max);
    if (!content) return Unexpected{unreadable(content.error(), "a readable scenario file")};
    return std::string(as_text(content->view()));
}

std::string_view without_byte_order_mark(std::string_view content) {
    constexpr std::string_view mark = "\xEF\xBB\xBF";
    return content.substr(content.starts_with(mark) ? mark.size() : 0);
}

// Empty if the first statement is not `from`.
Expected<std::optional<From>, InputError> find_from(std::string_view text,
                                                    const std::string& path) {
    for (std::int32_t number = 1; !text.empty(); ++number) {
        const std::size_t end = std::min(text.find('\n'), text.size());
        sim::TokenReader line = TRY(sim::TokenReader::split(text.substr(0, end), path, number));
        text.remove_prefix(std::min(end + 1, text.size()));
        if (line.is_empty()) continue;
        if (!line.skip("from")) break;
        const sim::TextPlace place = line.place();
        const std::string name = TRY(line.take_word(phrase("the name of a lesson, such as acks")));
        TRY(line.take_end());
        const auto found = installed_path(name);
        if (found) return std::optional(From{*found, number, text});
        const InputError& error = found.error();
        return Unexpected{line.error_at(place, wording_of(error))};
    }
    return std::optional<From>();
}

Expected<ScenarioFile, InputError> expand(const From& from, const std::string& path) {
    std::string text = scenario_text(TRY(read_content(from.path)));
    if (!text.ends_with('\n')) text += '\n';
    const auto line_count = static_cast<std::int32_t>(std::ranges::count(text, '\n'));
    text += from.rest;
    auto scenario = sim::parse_scenario(text, "");
    if (scenario) return ScenarioFile{std::move(text), std::move(*scenario)};

    // The line of the error is counted in the joined text.
    InputError error = scenario.error();
    const bool is_in_own_lines = error.line > line_count;
    error.where = is_in_own_lines ? path : from.path;
    if (is_in_own_lines) error.line += from.line - line_count;
    return Unexpected{std::move(error)};
}

bool is_lesson_number(std::string_view text) {
    return text.find_first_of("0123456789") == 0 &&
           text.find_first_not_of("0123456789.") == text.npos;
}

// Finds a lesson or an exercise by its number in the course, such as "2.1".
Expected<std::string, InputError> numbered_path(const std::string& number) {
    for (const std::string& name : installed_names()) {
        if (name.starts_with("twins/")) continue;
        const std::string path = fmt::format("{}/{}.scenario", lessons_directory(), name);
        const auto file = read_scenario_file(path);
        const sim::CoursePosition course = file ? file->scenario.course : sim::CoursePosition();
        if (course.session > 0 && fmt::format("{}.{}", course.session, course.position) == number)
            return path;
    }
    return Unexpected{InputError{.what = fmt::format("no lesson has the number {}", number),
                                 .hint = "glasslog sim course lessons lists them"}};
}

}  // namespace

std::optional<std::string> source_tree() {
    const fs::path preset = fs::path(os::executable_path()).parent_path().parent_path();
    const fs::path builds = preset.parent_path();
    if (builds.filename() != "build" || !os::path_exists(preset / "CMakeCache.txt"))
        return std::nullopt;
    return builds.parent_path();
}

std::string lessons_directory() {
    const fs::path bin = fs::path(os::executable_path()).parent_path();
    const fs::path installed = (bin / "../share/glasslog/lessons").lexically_normal();
    if (os::is_directory(installed)) return installed;
    // In a source tree, a lesson that is being written needs no build.
    if (const auto root = source_tree(); root && os::is_directory(*root + "/scenarios/lessons"))
        return *root + "/scenarios/lessons";
    const auto unpacked = unpack_scenarios();
    if (unpacked) return *unpacked + "/lessons";
    fmt::print(stderr,
               "glasslog: cannot unpack the lessons: {}; "
               "set XDG_CACHE_HOME to a writable directory\n",
               unpacked.error().text());
    return installed;
}

Expected<std::string, InputError> installed_path(const std::string& name) {
    if (is_lesson_number(name)) return numbered_path(name);
    const std::vector<std::string> names = installed_names();
    if (std::ranges::binary_search(names, name))
        return fmt::format("{}/{}.scenario", lessons_directory(), name);
    const std::string exercise = "exercises/" + name;
    const std::string meant =
        std::ranges::binary_search(names, exercise) ? exercise : nearest_word(name, names);
    return Unexpected{InputError{{},
                                 fmt::format("there is no installed scenario '{}'", name),
                                 "a name such as acks, twins/acks or exercises/one-copy",
                                 meant.empty() ? "glasslog sim course lessons lists them"
                                               : fmt::format("did you mean '{}'?", meant)}};
}

std::string scenario_text(std::string_view content) {
    content = without_byte_order_mark(content);
    return scenario_in_link(content).value_or(std::string(content));
}

// A pipe is left alone, because its bytes could not be read a second time.
std::optional<trace::TraceHeader> trace_header_in(const std::string& path) {
    std::error_code error;
    if (!fs::is_regular_file(path, error)) return std::nullopt;
    std::ifstream file(path, std::ios::binary);
    trace::TraceReader reader;
    std::string piece(4'096, '\0');
    while (file && !reader.header()) {
        file.read(piece.data(), std::ssize(piece));
        reader.feed(as_bytes(piece).first(static_cast<std::size_t>(file.gcount())));
        if (!reader.next()) break;
    }
    return reader.header();
}

Expected<void, InputError> check_is_no_trace(const std::string& path, const char* expected) {
    if (!trace_header_in(path)) return {};
    return Unexpected{InputError{path,
                                 "this is a trace",
                                 expected,
                                 "glasslog sim trace why explains it, and glasslog-gui shows it"}};
}

Expected<ScenarioFile, InputError> read_scenario_file(const std::string& path) {
    const std::string content = TRY(read_content(path));
    const std::string text = scenario_text(content);
    const std::optional<From> from = TRY(find_from(text, path));
    ScenarioFile file{text, {}};
    if (from) {
        file = TRY(expand(*from, path));
    } else {
        file.scenario = TRY(sim::parse_scenario(text, path));
    }
    file.is_link = text != without_byte_order_mark(content);
    return file;
}

Expected<sim::Scenario, InputError> read_scenario(const std::string& given, GuestPolicy policy) {
    std::error_code error;
    const bool is_file = fs::exists(given, error) && !os::is_directory(given);
    Expected<std::string, InputError> path = given;
    const bool is_name = given.find('.') == given.npos && !given.starts_with('/');
    if (!is_file && (is_name || is_lesson_number(given))) path = installed_path(given);
    if (!path) {
        const InputError& unknown = path.error();
        return Unexpected{InputError{"SCENARIO", unknown.what, unknown.expected, unknown.hint}};
    }
    ScenarioFile file = TRY(read_scenario_file(*path));
    return admit_guests(std::move(file.scenario), {*path, file.is_link}, policy);
}

}  // namespace glasslog::cli
