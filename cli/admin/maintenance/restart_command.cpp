// glasslog restart: a rolling restart, with a command of the operator for each node.

#include "cli/admin/maintenance/maintenance.hpp"
#include "cli/admin/replicas/selection.hpp"
#include "cli/common/commands.hpp"
#include "cli/common/messages.hpp"
#include "core/client/operations/rolling_restart.hpp"
#include "core/os/process.hpp"

#include <fmt/format.h>

namespace glasslog::cli {

namespace {

struct RestartFlags : MaintenanceFlags {
    std::string command;
    std::string nodes;
    bool allows_outage = false;
};

Unexpected<client::ClientError> restart_failure(std::string text) {
    return {client::ClientError{.cause = client::Cause::closed, .detail = std::move(text)}};
}

// A broker chooses its own host name, which must not get to run a command on this machine.
Expected<std::string, client::ClientError> restart_line(std::string line,
                                                        const operations::actions::Restart& order) {
    const bool is_plain =
        !order.host.empty() && !order.host.starts_with('-') &&
        std::ranges::all_of(order.host, [](unsigned char one) {
            return std::isalnum(one) != 0 || one == '.' || one == '-' || one == '_' || one == ':';
        });
    if (!is_plain && line.find("{host}") != line.npos)
        return restart_failure(
            fmt::format("node {} has the host {:?}; use {{id}} instead", order.node, order.host));
    const auto fill = [&](std::string_view key, const std::string& value) {
        for (auto at = line.find(key); at != line.npos; at = line.find(key, at + value.size()))
            line.replace(at, key.size(), value);
    };
    fill("{id}", fmt::format("{}", order.node));
    fill("{host}", order.host);
    return line;
}

Expected<void, client::ClientError> restart_by_shell(const RestartFlags& flags,
                                                     const operations::actions::Restart& order) {
    const std::string line = TRY(restart_line(flags.command, order));
    auto shell = os::spawn(
        {.program = "sh", .arguments = {"-c", line}, .output_file = {}, .dies_with_parent = false});
    if (!shell) return restart_failure(shell.error().text());
    const auto status = shell->child.wait();
    if (!status) return restart_failure(status.error().text());
    if (!status->is_success())
        return restart_failure(fmt::format("the command {}: {}", status->text(), line));
    return {};
}

Expected<std::set<NodeId>, InputError> nodes_to_restart(const RestartFlags& flags,
                                                        const operations::Inspection& now) {
    std::vector<NodeId> all;
    for (const auto& [id, host] : operations::hosts_of(now))
        all.push_back(id);
    if (flags.nodes.empty()) return std::set(all.begin(), all.end());
    const std::vector<NodeId> named = TRY(parse_nodes(flags.nodes, "--nodes"));
    for (const NodeId id : named) {
        if (std::ranges::count(all, id) == 0)
            return Unexpected{InputError{"--nodes",
                                         fmt::format("there is no node {}", id),
                                         "some of " + nodes_text(all),
                                         {}}};
    }
    return std::set(named.begin(), named.end());
}

// Returns a topic that cannot spare a replica on one of these nodes, if there is any.
Expected<std::optional<std::string>, client::ClientError> find_fragile_topic(
    Session& session,
    client::Admin& admin,
    const operations::Inspection& now,
    const std::set<NodeId>& nodes) {
    for (const client::TopicView& topic : now.topics) {
        const auto entries = TRY(session.wait<std::vector<client::ConfigEntry>>(
            [&](auto done) { admin.describe_configs({topic.name}, std::move(done)); }));
        const auto entry = std::ranges::find(entries,
                                             std::string(settings::min_insync_replicas.key),
                                             &client::ConfigEntry::name);
        const std::size_t needed =
            entry == entries.end() ? 1
                                   : std::strtoul(entry->value.value_or("1").c_str(), nullptr, 10);
        for (const auto& [index, partition] : topic.partitions) {
            if (partition.replicas.size() <= needed &&
                std::ranges::find_first_of(partition.replicas, nodes) != partition.replicas.end())
                return std::optional(topic.name);
        }
    }
    return std::optional<std::string>();
}

ExitCode run_restart(const RestartFlags& flags) {
    const auto config = cluster_config(flags.client);
    if (!config) return complain("restart", config.error());
    if (flags.command.find("{id}") == std::string::npos &&
        flags.command.find("{host}") == std::string::npos)
        return complain("restart", "--command must name the node, with {id} or {host}");
    Session session(*config);
    client::Admin admin(session.runtime(), session.config());
    const auto now = inspect_cluster(session, admin.cluster());
    if (!now || now->controller_error)
        return fail("restart", now ? *now->controller_error : now.error(), flags.client);
    const auto nodes = nodes_to_restart(flags, *now);
    if (!nodes) return complain("restart", nodes.error());
    if (!flags.allows_outage) {
        const auto fragile = find_fragile_topic(session, admin, *now, *nodes);
        if (!fragile) return fail("restart", fragile.error(), flags.client);
        if (*fragile)
            return complain(
                "restart",
                fmt::format("{0} has no replica beyond min.insync.replicas, so its clients would "
                            "have to wait; add one with glasslog reassign {0} --replication-factor "
                            "N, or use --allow-outage",
                            **fragile));
    }
    for (const NodeId id : *nodes) {
        const auto line = restart_line(flags.command, {id, operations::hosts_of(*now).at(id)});
        if (!line) return complain("restart", line.error().detail);
        if (flags.is_dry_run) fmt::print("node {}: {}\n", id, *line);
    }
    if (now->quorum && now->quorum->voters.size() < 3)
        fmt::print(
            stderr,
            "with fewer than three voters, the cluster has no controller while one restarts\n");
    if (flags.is_dry_run) return ExitCode::done;
    operations::RollingRestart rolling(*nodes);
    operations::RunnerOptions options;
    options.restart = [&](const operations::actions::Restart& order,
                          client::ClientDone<void> done) {
        fmt::print(stderr,
                   "  after an interruption, continue with --nodes {}\n",
                   fmt::join(rolling.left(), ","));
        done(restart_by_shell(flags, order));
    };
    const ExitCode code = run_operation("restart", session, flags, rolling, std::move(options));
    if (code == ExitCode::done)
        fmt::print("restarted {}, and all replicas are in sync\n", counted(nodes->size(), "node"));
    return code;
}

}  // namespace

void add_restart_command(CLI::App& app, Action& action) {
    CLI::App* command =
        app.add_subcommand("restart", "Restart the nodes one by one, without an outage");
    auto flags = std::make_shared<RestartFlags>();
    command
        ->add_option("--command TEXT",
                     flags->command,
                     "A shell command that restarts the node {id} or {host}, and returns after the "
                     "old process has ended")
        ->required();
    command->add_option("--nodes ID,...", flags->nodes, "Only these brokers and controllers");
    command->add_flag("--allow-outage",
                      flags->allows_outage,
                      "Go ahead although a topic cannot spare a replica");
    add_maintenance_flags(*command, *flags);
    command->footer(
        "Before each node, it waits until all replicas and controllers are in sync.\n"
        "Examples:\n"
        "  glasslog restart --command 'ssh {host} sudo systemctl restart glasslog'\n"
        "  glasslog restart --command 'docker restart kafka-{id}' --nodes 2,3");
    command->callback([flags, &action] { action = [flags] { return run_restart(*flags); }; });
}

}  // namespace glasslog::cli
