// glasslog rebalance and glasslog decommission: see docs/how-to/resize.md.

#include "cli/admin/maintenance/maintenance.hpp"
#include "cli/admin/replicas/assignment.hpp"
#include "cli/admin/replicas/selection.hpp"
#include "cli/common/commands.hpp"
#include "cli/common/messages.hpp"
#include "cli/common/table.hpp"
#include "core/base/byte_count.hpp"
#include "core/client/operations/rebalance.hpp"

#include <fmt/format.h>

namespace glasslog::cli {

namespace {

using operations::Inspection;

struct RebalanceFlags : MaintenanceFlags {
    std::string command;
    std::vector<std::int32_t> leaving;
    std::int64_t throttle = 50'000'000;
    bool only_drains = false;
    bool cancels = false;
    bool is_json = false;
};

TextRows planned_loads(const Inspection& now, const Assignment& before, const Assignment& after) {
    const auto load_of = [&](NodeId id, const Assignment& assignment) {
        std::int64_t replica_count = 0;
        std::int64_t leader_count = 0;
        std::int64_t bytes = 0;
        for (const auto& [partition, replicas] : assignment) {
            if (std::ranges::count(replicas, id) == 0) continue;
            ++replica_count;
            leader_count += replicas.front() == id ? 1 : 0;
            bytes += now.size_of(partition);
        }
        return Words{std::to_string(replica_count),
                     std::to_string(leader_count),
                     byte_count_text(bytes)};
    };
    TextRows rows{{"BROKER", "RACK", "REPLICAS", "PREFERRED", "SIZE"}};
    for (const auto& [id, broker] : now.brokers) {
        rows.push_back({fmt::format("{}{}", id, broker.is_cordoned() ? " (cordoned)" : ""),
                        broker.view.rack.value_or("")});
        std::ranges::transform(load_of(id, before),
                               load_of(id, after),
                               std::back_inserter(rows.back()),
                               [](const std::string& was, const std::string& is) {
                                   return was == is ? is : was + " -> " + is;
                               });
    }
    return rows;
}

void print_rebalance_plan(const RebalanceFlags& flags,
                          const Inspection& now,
                          const Assignment& plan) {
    const Assignment before = operations::current_assignment(now.topics, now.ongoing);
    const Assignment changes = operations::changed_part(before, plan);
    if (flags.is_json) return fmt::print("{}\n", to_text(cli::json_of(changes)));
    std::int64_t bytes = 0;
    for (const auto& [partition, replicas] : changes) {
        bytes += now.size_of(partition) *
                 static_cast<std::int64_t>(operations::copy_count(before, {{partition, replicas}}));
        if (flags.is_dry_run)
            fmt::print("{}: {} -> {}\n",
                       partition.text(),
                       nodes_text(before.at(partition)),
                       nodes_text(replicas));
    }
    fmt::print("{}", aligned_text(planned_loads(now, before, plan)));
    if (!now.ongoing.empty())
        fmt::print("already moving, and counted as moved: {}\n",
                   counted(now.ongoing.size(), "partition"));
    fmt::print("to copy: {}, {}{}\n",
               counted(operations::copy_count(before, changes), "replica"),
               byte_count_text(bytes),
               flags.throttle == 0 || bytes == 0
                   ? ""
                   : fmt::format(", at {}/s for each broker", byte_count_text(flags.throttle)));
}

void print_rebalance_end(const RebalanceFlags& flags,
                         const Inspection& now,
                         const std::set<NodeId>& leaving) {
    if (leaving.empty()) fmt::print("the cluster is balanced\n");
    for (const NodeId id : leaving) {
        if (flags.only_drains) {
            fmt::print(
                "broker {0} is drained; to use it again, run glasslog decommission {0} --cancel\n",
                id);
        } else if (now.quorum && now.quorum->find_voter(id) != nullptr) {
            fmt::print(
                "broker {0} is decommissioned, but is still a voter; run glasslog quorum remove "
                "{0}, and then stop it\n",
                id);
        } else {
            fmt::print("broker {} is decommissioned; you can stop it now\n", id);
        }
    }
}

ExitCode cancel_decommission(const RebalanceFlags& flags,
                             Session& session,
                             client::Cluster& cluster,
                             const std::set<NodeId>& brokers) {
    operations::Uncordon uncordon(brokers);
    ExitCode code = run_operation(flags.command, session, flags, uncordon);
    if (code != ExitCode::done) return code;
    const auto now = inspect_cluster(session, cluster);
    if (!now) return fail(flags.command, now.error(), flags.client);
    for (const NodeId id : brokers) {
        if (now->brokers.contains(id) && now->brokers.at(id).is_cordoned()) {
            fmt::print(
                stderr,
                "broker {} stays cordoned; remove cordoned.log.dirs from its server.properties\n",
                id);
            code = ExitCode::failed;
        } else {
            fmt::print("broker {} takes new replicas; to fill it, run glasslog rebalance\n", id);
        }
    }
    if (!now->ongoing.empty())
        fmt::print("still moving: {}; glasslog reassign --cancel takes all moves back\n",
                   counted(now->ongoing.size(), "partition"));
    return code;
}

ExitCode plan_and_rebalance(const RebalanceFlags& flags,
                            Session& session,
                            const Inspection& now,
                            const std::set<NodeId>& leaving) {
    const bool is_dry_run = flags.is_dry_run || flags.is_json;
    // A running broker reveals its hidden replicas, but a dead one would seem to be empty.
    if (std::ranges::find_first_of(leaving, now.missing_brokers()) != leaving.end()) {
        const auto sees_all = sees_all_topics(session);
        if (!sees_all) return fail(flags.command, sees_all.error(), flags.client);
        if (!*sees_all)
            return complain(flags.command,
                            "the dead broker may have topics that you may not describe; run this "
                            "as a super user");
    }
    // Only the controller knows which replicas of a moving partition will stay.
    if (now.controller_error && is_dry_run)
        return fail(flags.command, *now.controller_error, flags.client);
    if (!now.controller_error) {
        const auto plan = operations::plan_rebalance(now, leaving);
        if (!plan)
            return complain(flags.command,
                            operations::text_of(plan.error()) +
                                "; add a broker, or lower the number with glasslog reassign TOPIC "
                                "--replication-factor N");
        print_rebalance_plan(flags, now, *plan);
    }
    if (is_dry_run) return ExitCode::done;
    operations::Rebalance rebalance({leaving, !flags.only_drains, flags.throttle});
    const ExitCode code = run_operation(flags.command, session, flags, rebalance);
    if (code == ExitCode::done) print_rebalance_end(flags, now, leaving);
    return code;
}

ExitCode run_rebalance(const RebalanceFlags& flags) {
    const auto config = cluster_config(flags.client);
    if (!config) return complain(flags.command, config.error());
    Session session(*config);
    client::Cluster cluster(session.runtime(), session.config());
    const auto now = inspect_cluster(session, cluster);
    if (!now) return fail(flags.command, now.error(), flags.client);
    std::set<NodeId> leaving;
    for (const std::int32_t number : flags.leaving) {
        const NodeId id(number);
        if (now->brokers.contains(id) || now->missing_brokers().contains(id)) {
            leaving.insert(id);
        } else if (flags.cancels) {
            return complain(
                flags.command,
                fmt::format("broker {} is not registered; restart it, and try again", id));
        } else {
            fmt::print(stderr, "broker {} is not in the cluster\n", id);
        }
    }
    if (leaving.empty() && !flags.leaving.empty()) return ExitCode::done;
    if (!flags.cancels) return plan_and_rebalance(flags, session, *now, leaving);
    if (flags.is_dry_run || flags.is_json)
        return complain(flags.command, "--cancel has no plan to show");
    return cancel_decommission(flags, session, cluster, leaving);
}

void add_rebalance_flags(CLI::App& command,
                         const std::shared_ptr<RebalanceFlags>& flags,
                         Action& action) {
    flags->command = command.get_name();
    command
        .add_option("--throttle BYTES",
                    flags->throttle,
                    "Copy at most this many bytes per second from and to each broker; 0: no limit")
        ->capture_default_str()
        ->check(CLI::NonNegativeNumber);
    command.add_flag("--json",
                     flags->is_json,
                     "Only print the plan, as a file for reassign --plan");
    add_maintenance_flags(command, *flags);
    command.callback([flags, &action] { action = [flags] { return run_rebalance(*flags); }; });
}

}  // namespace

void add_rebalance_command(CLI::App& app, Action& action) {
    CLI::App* command =
        app.add_subcommand("rebalance",
                           "Spread replicas and leaders evenly, with the fewest moves");
    add_rebalance_flags(*command, std::make_shared<RebalanceFlags>(), action);
    command->footer(
        "After an interruption, the moves go on; run the command again to finish.\n"
        "Examples:\n"
        "  glasslog rebalance --dry-run\n"
        "  glasslog rebalance --throttle 200000000");
}

void add_decommission_command(CLI::App& app, Action& action) {
    CLI::App* command =
        app.add_subcommand("decommission", "Drain brokers, and remove them from the cluster");
    auto flags = std::make_shared<RebalanceFlags>();
    command->add_option("ids", flags->leaving, "The brokers, which may be dead")
        ->required()
        ->check(CLI::NonNegativeNumber);
    auto* drain = command->add_flag("--drain-only", flags->only_drains, "Leave them registered");
    command->add_flag("--cancel", flags->cancels, "Let them take new replicas again")
        ->excludes(drain);
    add_rebalance_flags(*command, flags, action);
    command->footer(
        "After an interruption, the moves go on; run the command again to finish.\n"
        "Examples:\n"
        "  glasslog decommission 4 5 --dry-run\n"
        "  glasslog decommission 4");
}

}  // namespace glasslog::cli
