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
    add_play_command(*command, action);
    add_exhibits_command(*command, action);
    add_lessons_command(*command, action);
    add_page_command(*command, action);
    add_grade_command(*command, action);
    add_trace_command(*command, action);
    add_import_command(*command, action);
    add_print_command(*command, action);
    add_message_command(*command, action);
    add_direct_command(*command, action);
    add_lab_command(*command, action);
    add_bench_command(*command, action);
    add_elections_command(*command, action);
    add_history_command(*command, action);
    command->footer(
        "Examples:\n"
        "  glasslog sim run scenarios/lessons/power-loss.scenario --seed 7\n"
        "  glasslog sim test -- python3 shop.py\n"
        "  glasslog sim fuzz --minutes 5\n"
        "  glasslog sim explore scenarios/regressions --minutes 5\n"
        "  glasslog sim exhibits run unclean-election\n"
        "  glasslog sim direct raft --seeds 1..1000");
}

}  // namespace glasslog::cli
