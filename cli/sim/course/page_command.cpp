// glasslog sim course page: writes lessons and exercises into one HTML file that plays them.

#include "cli/common/messages.hpp"
#include "cli/sim/course/course.hpp"
#include "core/base/text/json.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <utility>

namespace glasslog::cli {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view marker = "@SCENARIOS@";
constexpr std::size_t template_bytes_max = 64 << 20;
constexpr std::size_t page_bytes_goal = 5'000'000;

struct PageFlags {
    std::vector<std::string> lessons;
    std::string out;
    std::string template_path;
};

// A scenario of the page.
struct Entry {
    std::string name;
    bool is_installed = false;
    Lesson lesson;
};

Entry entry_of(Lesson lesson, const std::string& own_prefix) {
    for (const char* folder : {"", "twins/", "exercises/"}) {
        const std::string name = folder + lesson.name;
        const auto installed = read_scenario_file(lessons_directory() + "/" + name + ".scenario");
        if (installed && installed->text == lesson.text) return {name, true, std::move(lesson)};
    }
    return {own_prefix + lesson.name, false, std::move(lesson)};
}

// Skips a scenario that the page has already.
Expected<void, InputError> add_entry(std::vector<Entry>& entries, Entry entry) {
    const auto found = std::ranges::find(entries, entry.name, &Entry::name);
    if (found == entries.end()) {
        entries.push_back(std::move(entry));
    } else if (found->lesson.text != entry.lesson.text) {
        return Unexpected{
            InputError{entry.lesson.path,
                       fmt::format("{} also has the name '{}'", found->lesson.path, entry.name),
                       "a different name for each scenario of a page",
                       "rename one of the files"}};
    }
    return {};
}

Expected<void, InputError> add_with_twin(std::vector<Entry>& entries, const Lesson& lesson) {
    TRY(add_entry(entries, entry_of(lesson, "")));
    if (lesson.twin.empty()) return {};
    Lesson twin = TRY(read_lesson(lesson.twin));
    twin.scenario.course = lesson.scenario.course;
    return add_entry(entries, entry_of(std::move(twin), "twins/"));
}

// Returns the scenarios that one argument names, or all installed lessons for "".
Expected<std::vector<Lesson>, InputError> lessons_of(const std::string& argument) {
    if (argument.empty() || argument == "exercises")
        return read_valid_course(fs::path(lessons_directory()) / argument);
    std::string path = argument;
    if (!argument.ends_with(".scenario")) {
        auto installed = installed_path(argument);
        if (!installed) installed.error().where = "LESSON";
        path = TRY(std::move(installed));
    }
    Lesson lesson = TRY(read_lesson(path));
    return std::vector{std::move(lesson)};
}

bool is_exercise(const sim::Scenario& scenario) {
    return !scenario.offers.empty() || !scenario.task.empty();
}

const char* kind_of(const sim::Scenario& scenario) {
    if (is_exercise(scenario)) return "exercise";
    return scenario.twin_of.empty() ? "lesson" : "twin";
}

// Returns "3 lessons, 3 variants, 1 exercise". A teacher knows a twin by its button, Variant.
std::string contents_of(const std::vector<Entry>& entries) {
    std::uint64_t lessons = 0;
    std::uint64_t twins = 0;
    std::uint64_t exercises = 0;
    for (const Entry& entry : entries) {
        const sim::Scenario& scenario = entry.lesson.scenario;
        ++(is_exercise(scenario) ? exercises : scenario.twin_of.empty() ? lessons : twins);
    }
    return fmt::format("{}, {}, {}",
                       counted(lessons, "lesson"),
                       counted(twins, "variant"),
                       counted(exercises, "exercise"));
}

std::string entry_json(const Entry& entry) {
    const sim::Scenario& scenario = entry.lesson.scenario;
    return JsonObject()
        .text("name", entry.name)
        .text("kind", kind_of(scenario))
        .value("is_installed", entry.is_installed)
        .value("session", scenario.course.session)
        .value("position", scenario.course.position)
        .value("is_staged", scenario.stage.has_value())
        .text("title", scenario.title)
        .text("title_pt", scenario.title_pt)
        .text("about", scenario.about)
        .text("about_pt", scenario.about_pt)
        .text("level", scenario.level)
        .value("minutes", scenario.minutes)
        .text("text", entry.lesson.text)
        .done();
}

// The result contains no "<", so that no text can end the script element around it.
std::string entries_json(const std::vector<Entry>& entries) {
    std::string out = "[";
    for (const Entry& entry : entries) {
        if (out.size() > 1) out += ",\n";
        for (const char c : entry_json(entry))
            out += c == '<' ? std::string_view("\\u003c") : std::string_view(&c, 1);
    }
    return out + "]";
}

Expected<std::vector<Entry>, InputError> read_entries(std::vector<std::string> arguments) {
    if (arguments.empty()) arguments = {"", "exercises"};
    std::vector<Entry> entries;
    for (const std::string& argument : arguments) {
        const std::vector<Lesson> lessons = TRY(lessons_of(argument));
        for (const Lesson& lesson : lessons)
            TRY(add_with_twin(entries, lesson));
    }
    return entries;
}

// Returns the template of an installation, or else the one in the source tree.
std::string default_template() {
    const fs::path bin = fs::path(os::executable_path()).parent_path();
    const fs::path installed = (bin / "../share/glasslog/page.html").lexically_normal();
    const auto root = source_tree();
    if (os::path_exists(installed) || !root) return installed;
    return *root + "/build/wasm/bin/page.html";
}

Expected<std::string, InputError> read_template(const std::string& path) {
    const std::string hint = "run ./run page in the source tree to build it";
    const auto content = os::read_file(path, template_bytes_max);
    if (!content) {
        InputError error = unreadable(content.error(), "the template of the page");
        error.hint = hint;
        return Unexpected{std::move(error)};
    }
    const std::string_view text = as_text(content->view());
    if (text.find(marker) != std::string::npos && text.find(marker) == text.rfind(marker))
        return std::string(text);
    return Unexpected{InputError{path,
                                 "the file is not a template of the page",
                                 fmt::format("exactly one marker {}", marker),
                                 hint}};
}

ExitCode write_page(const PageFlags& flags) {
    auto page =
        read_template(flags.template_path.empty() ? default_template() : flags.template_path);
    if (!page) return complain("sim course page", page.error());
    const auto entries = read_entries(flags.lessons);
    if (!entries) return complain("sim course page", entries.error());
    page->replace(page->find(marker), marker.size(), entries_json(*entries));
    if (const auto written = write_output(flags.out, *page); !written)
        return complain("sim course page", fmt::format("--out: {}", written.error().text()));
    const bool is_piped = flags.out == "-";
    fmt::print(is_piped ? stderr : stdout,
               "wrote {}: {}, {} bytes\n",
               is_piped ? "standard output" : flags.out,
               contents_of(*entries),
               page->size());
    if (page->size() > page_bytes_goal) {
        fmt::print(
            stderr,
            "glasslog sim course page: warning: the page is larger than {} bytes, so phones load "
            "it slowly; name fewer lessons\n",
            page_bytes_goal);
    }
    return ExitCode::done;
}

}  // namespace

void add_page_command(CLI::App& course, Action& action) {
    auto flags = std::make_shared<PageFlags>();
    CLI::App* command = course.add_subcommand("page", "Write one HTML file that plays lessons");
    command->add_option(
        "lesson",
        flags->lessons,
        "Name of a lesson, a .scenario file, or the word exercises; a lesson brings "
        "its twin (default: all lessons and exercises)");
    command->add_option("--out FILE", flags->out, "The HTML file; - is standard output")
        ->required();
    command->add_option("--template FILE",
                        flags->template_path,
                        "The page without scenarios (default: that of this program)");
    command->footer(
        "Examples:\n"
        "  glasslog sim course page --out course.html\n"
        "  glasslog sim course page acks leader-crash exercises/one-copy --out week-5.html\n"
        "  glasslog sim course page my.scenario exercises --out homework.html");
    command->callback([flags, &action] { action = [flags] { return write_page(*flags); }; });
}

}  // namespace glasslog::cli
