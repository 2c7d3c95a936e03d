#pragma once

// The verbs of the `glasslog` command. Each function adds a verb and its options to the command
// line; when the user chooses that verb, `action` is set to the function that runs it.

#include "cli/common/exit_code.hpp"
#include "cli/common/options.hpp"

#include <functional>

namespace glasslog::cli {

namespace CLI = options;

// Runs the chosen verb.
using Action = std::function<ExitCode()>;

void add_broker_verb(CLI::App& app, Action& action);
void add_zookeeper_verb(CLI::App& app, Action& action);
void add_doctor_verb(CLI::App& app, Action& action);
void add_up_verb(CLI::App& app, Action& action);
void add_zk_verb(CLI::App& app, Action& action);
void add_quorum_verb(CLI::App& app, Action& action);
void add_topic_verb(CLI::App& app, Action& action);
void add_elect_verb(CLI::App& app, Action& action);
void add_reassign_verb(CLI::App& app, Action& action);
void add_produce_verb(CLI::App& app, Action& action);
void add_consume_verb(CLI::App& app, Action& action);
void add_offsets_verb(CLI::App& app, Action& action);
void add_group_verb(CLI::App& app, Action& action);
void add_txn_verb(CLI::App& app, Action& action);
void add_config_verb(CLI::App& app, Action& action);
void add_user_verb(CLI::App& app, Action& action);
void add_acl_verb(CLI::App& app, Action& action);
void add_perf_verb(CLI::App& app, Action& action);
void add_dump_verb(CLI::App& app, Action& action);
void add_storage_verb(CLI::App& app, Action& action);
void add_wire_verb(CLI::App& app, Action& action);
void add_sim_verb(CLI::App& app, Action& action);

// A verb of `glasslog txn`.
void add_copy_verb(CLI::App& txn, Action& action);

// Verbs of `glasslog sim`.
void add_lessons_verb(CLI::App& sim, Action& action);
void add_message_verb(CLI::App& sim, Action& action);
void add_trace_verb(CLI::App& sim, Action& action);
void add_import_verb(CLI::App& sim, Action& action);
void add_exhibits_verb(CLI::App& sim, Action& action);
void add_play_verb(CLI::App& sim, Action& action);
void add_print_verb(CLI::App& sim, Action& action);
void add_direct_verb(CLI::App& sim, Action& action);
void add_partitions_verb(CLI::App& sim, Action& action);
void add_sim_zookeeper_verb(CLI::App& sim, Action& action);
void add_bench_verb(CLI::App& sim, Action& action);
void add_elections_verb(CLI::App& sim, Action& action);
void add_history_verb(CLI::App& sim, Action& action);

}  // namespace glasslog::cli
