#include "cli/sim/program.hpp"

#include "cli/common/optimization.hpp"
#include "cli/sim/aborts.hpp"
#include "cli/sim/explore/commands.hpp"
#include "cli/sim/explore/results.hpp"

#include <fmt/format.h>

namespace glasslog::cli {

int simulator_main(int argc, char** argv, const sim::Extensions& extensions) {
    std::string footer = "Extensions, for the lines `use NAME WORD…` of a scenario:";
    for (const sim::Extension& extension : extensions)
        footer += fmt::format("\n  {:<18} {}", extension.name, extension.about);
    CLI::App app("Glasslog's simulator, with extensions.", program_name());
    app.require_subcommand(1)->footer(footer);
    const bool asks_version = argc > 1 && std::string_view(argv[1]) == "--version";
    app.set_version_flag("--version", version_text(asks_version ? build_name() : GLASSLOG_VERSION));
    CLI::App* command = app.add_subcommand("sim", "Run, explore, shrink and replay scenarios");
    command->require_subcommand(1)->footer(footer);
    Action action;
    add_testing_commands(*command, action, extensions);
    const auto [is_parsed, exit_code] = app.parse(argc, argv);
    if (!is_parsed) return exit_code == 0 ? 0 : static_cast<int>(ExitCode::unusable);
    exit_on_abort();
    return static_cast<int>(action());
}

}  // namespace glasslog::cli
