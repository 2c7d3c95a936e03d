#pragma once

// The commands of the `glasslog` command. Each function adds a command and its options to the
// command line; when the user chooses that command, `action` is set to the function that runs it.

#include "cli/common/exit_code.hpp"
#include "cli/common/options.hpp"

#include <functional>
#include <string>
#include <vector>

namespace glasslog::cli {

namespace CLI = options;

// Runs the chosen command.
using Action = std::function<ExitCode()>;

// Runs a command line without the name of the program, such as {"topic", "list"}, in this process.
using Words = std::vector<std::string>;
using RunCommand = ExitCode (*)(const Words& words);

void add_broker_command(CLI::App& app, Action& action);
void add_zookeeper_command(CLI::App& app, Action& action);
void add_container_command(CLI::App& app, Action& action, RunCommand run);
void add_doctor_command(CLI::App& app, Action& action);
void add_verify_command(CLI::App& app, Action& action);
void add_up_command(CLI::App& app, Action& action);
void add_zk_command(CLI::App& app, Action& action);
void add_quorum_command(CLI::App& app, Action& action);
void add_cluster_command(CLI::App& app, Action& action);
void add_status_command(CLI::App& app, Action& action);
void add_topic_command(CLI::App& app, Action& action);
void add_elect_command(CLI::App& app, Action& action);
void add_reassign_command(CLI::App& app, Action& action);
void add_rebalance_command(CLI::App& app, Action& action);
void add_decommission_command(CLI::App& app, Action& action);
void add_restart_command(CLI::App& app, Action& action);
void add_produce_command(CLI::App& app, Action& action);
void add_consume_command(CLI::App& app, Action& action);
void add_offsets_command(CLI::App& app, Action& action);
void add_group_command(CLI::App& app, Action& action);
void add_txn_command(CLI::App& app, Action& action);
void add_config_command(CLI::App& app, Action& action);
void add_user_command(CLI::App& app, Action& action);
void add_acl_command(CLI::App& app, Action& action);
void add_perf_command(CLI::App& app, Action& action);
void add_backup_command(CLI::App& app, Action& action);
void add_restore_command(CLI::App& app, Action& action);
void add_dump_command(CLI::App& app, Action& action);
void add_storage_command(CLI::App& app, Action& action);
void add_wire_command(CLI::App& app, Action& action);
void add_sim_command(CLI::App& app, Action& action);
void add_reference_command(CLI::App& app, Action& action);
void add_completion_command(CLI::App& app, Action& action);

// A command of `glasslog storage`.
void add_rebuild_command(CLI::App& storage, Action& action);

// A command of `glasslog txn`.
void add_copy_command(CLI::App& txn, Action& action);

// Commands of `glasslog sim`.
void add_example_command(CLI::App& sim, Action& action);
void add_exhibits_command(CLI::App& sim, Action& action);
void add_play_command(CLI::App& sim, Action& action);
void add_direct_command(CLI::App& sim, Action& action);

// A command of `glasslog sim direct`.
void add_elections_command(CLI::App& direct, Action& action);

}  // namespace glasslog::cli
