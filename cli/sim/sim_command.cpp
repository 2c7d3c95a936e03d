// glasslog sim: the commands of the deterministic simulator.

#include "cli/common/commands.hpp"
#include "cli/sim/course/course.hpp"
#include "cli/sim/explore/commands.hpp"
#include "cli/sim/lab/lab_command.hpp"

namespace glasslog::cli {

void add_sim_command(CLI::App& app, Action& action) {
    CLI::App* command =
        app.add_subcommand("sim", "Run brokers in a deterministic simulator, and read traces");
    command->require_subcommand(1);
    add_testing_commands(*command, action, {});
    add_example_command(*command, action);

    command->begin_section("Test an election");
    add_lab_command(*command, action);
    add_direct_command(*command, action);

    command->begin_section("Teach a class");
    add_play_command(*command, action);
    add_course_command(*command, action);
    add_exhibits_command(*command, action);
    command->footer(
        "Examples:\n"
        "  glasslog sim run power-loss --seed 7\n"
        "  glasslog sim fuzz --minutes 5\n"
        "  glasslog sim test -- python3 shop.py\n"
        "  glasslog sim trace why run.trace\n"
        "  glasslog sim lab mine.cpp --new\n"
        "  glasslog sim play leader-crash --quiz");
}

}  // namespace glasslog::cli
