#include "cli/reference/markdown.hpp"
#include "cli/reference/pages.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::cli {
namespace {

std::string command_section(const manual::Command& command) {
    const auto depth = std::max<std::ptrdiff_t>(1, std::ranges::count(command.path, ' '));
    std::string out = fmt::format("#{} {}\n\n```text\n{}\n```\n\n",
                                  std::string(static_cast<std::size_t>(depth), '#'),
                                  command.path,
                                  command.usage());
    out += command.about + (command.about.ends_with('.') ? "\n\n" : ".\n\n");
    std::vector<std::vector<std::string>> rows{{"option or argument", "meaning"}};
    for (const manual::Option& option : command.options) {
        if (std::ranges::count(option.names, "--help") == 0)
            rows.push_back({markdown::code(option.label()), option.about});
    }
    if (rows.size() > 1) out += markdown::table(rows);
    if (!command.notes.empty()) out += fmt::format("```text\n{}\n```\n\n", command.notes);
    return out;
}

}  // namespace

std::string commands_page(const manual::Command& program) {
    std::string out =
        "# Commands\n\n"
        "This page has the same texts as `glasslog COMMAND --help` and the manual pages. For the "
        "options of the window, run `glasslog-gui --help`.\n\n";
    for (const manual::Command* const command : program.with_descendants())
        out += command_section(*command);
    return out;
}

}  // namespace glasslog::cli
