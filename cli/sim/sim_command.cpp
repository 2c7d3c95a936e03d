// glasslog sim: the verbs of the deterministic simulator.

#include "cli/common/commands.hpp"
#include "cli/sim/course/course.hpp"
#include "cli/sim/explore/commands.hpp"

namespace glasslog::cli {

void add_sim_verb(CLI::App& app, Action& action) {
    CLI::App* verb =
        app.add_subcommand("sim", "Run brokers in a deterministic simulator, and read traces");
    verb->require_subcommand(1);
    add_testing_verbs(*verb, action, {});
    add_play_verb(*verb, action);
    add_exhibits_verb(*verb, action);
    add_lessons_verb(*verb, action);
    add_page_verb(*verb, action);
    add_grade_verb(*verb, action);
    add_trace_verb(*verb, action);
    add_import_verb(*verb, action);
    add_print_verb(*verb, action);
    add_message_verb(*verb, action);
    add_direct_verb(*verb, action);
    add_partitions_verb(*verb, action);
    add_sim_zookeeper_verb(*verb, action);
    add_bench_verb(*verb, action);
    add_elections_verb(*verb, action);
    add_history_verb(*verb, action);
    verb->footer(
        "Examples:\n"
        "  glasslog sim run scenarios/lessons/power-loss.scenario --seed 7\n"
        "  glasslog sim explore scenarios/regressions --minutes 5\n"
        "  glasslog sim exhibits run unclean-election\n"
        "  glasslog sim direct --seeds 1..1000");
}

}  // namespace glasslog::cli
