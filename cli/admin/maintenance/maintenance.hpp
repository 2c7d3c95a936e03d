#pragma once
// What rebalance, decommission and restart share: options, the first inspection, and progress.

#include "cli/common/session.hpp"
#include "core/client/operations/operation_runner.hpp"

namespace glasslog::cli {

namespace operations = client::operations;

struct MaintenanceFlags {
    ClientFlags client;
    std::int64_t patience_ms = operations::RunnerOptions().patience.milliseconds();
    bool is_dry_run = false;
};

void add_maintenance_flags(CLI::App& command, MaintenanceFlags& flags);

// Retries for the request timeout until a broker answers.
Expected<operations::Inspection, client::ClientError> inspect_cluster(Session& session,
                                                                      client::Cluster& cluster);

// Returns false if ACLs could hide a topic from this user.
Expected<bool, client::ClientError> sees_all_topics(Session& session);

// Runs the operation to its end. Progress and failures go to standard error.
ExitCode run_operation(const std::string& command,
                       Session& session,
                       const MaintenanceFlags& flags,
                       operations::Operation& operation,
                       operations::RunnerOptions options = {});

}  // namespace glasslog::cli
