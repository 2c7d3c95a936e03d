// glasslog reassign: moves replicas to other brokers, like kafka-reassign-partitions.

#include "cli/admin/replicas/reassign.hpp"
#include "cli/common/commands.hpp"

#include <fmt/format.h>

#include <memory>
#include <string>

namespace glasslog::cli {
namespace {

ExitCode run(const ReassignFlags& flags) {
    const auto config = cluster_config(flags.client);
    if (!config) return complain("reassign", config.error());
    Session session(*config);
    Reassigner reassigner(session, flags);
    if (flags.wants_status) return reassigner.show_status();
    if (flags.wants_cancel) return reassigner.cancel();
    const bool has_target = !flags.target.empty() || !flags.brokers.empty() ||
                            !flags.plan_file.empty() || flags.replication_factor.has_value();
    if (has_target) return reassigner.start();
    if (flags.waits && flags.selection.names.empty()) return reassigner.wait();
    return complain("reassign",
                    InputError{"PARTITIONS",
                               "no brokers",
                               "--to, --brokers, --replication-factor or --plan",
                               "or --status, --wait or --cancel for current reassignments"});
}

void add_target_flags(CLI::App& command, ReassignFlags& flags) {
    command.add_option("partitions,--topic",
                       flags.selection.names,
                       "TOPIC for all its partitions, or TOPIC-N");
    command
        .add_option("--partition N",
                    flags.selection.partitions,
                    "Only this partition of the topic; can be repeated")
        ->check(CLI::NonNegativeNumber);
    command.add_flag("--all", flags.selection.has_all, "All partitions of all topics");
    auto* to = command.add_option("--to ID,...",
                                  flags.target,
                                  "The new replicas of the partition, the preferred leader first");
    auto* brokers = command
                        .add_option("--brokers ID,...",
                                    flags.brokers,
                                    "Spread replicas and leaders evenly over these brokers and "
                                    "their racks")
                        ->excludes(to);
    auto* factor = command
                       .add_option("--replication-factor N",
                                   flags.replication_factor,
                                   "Change the number of replicas; without --brokers, use all "
                                   "running brokers")
                       ->excludes(to)
                       ->check(CLI::Range(1, 32'767));
    command
        .add_option("--plan FILE",
                    flags.plan_file,
                    "A plan in the JSON format of kafka-reassign-partitions")
        ->excludes(to)
        ->excludes(brokers)
        ->excludes(factor);
}

void add_run_flags(CLI::App& command, ReassignFlags& flags) {
    auto* dry_run =
        command.add_flag("--dry-run",
                         flags.is_rehearsal,
                         "Print the changes without making them; with --json, as a plan "
                         "file");
    command
        .add_option("--throttle BYTES",
                    flags.throttle,
                    "Copy at most this many bytes per second from and to each broker")
        ->check(CLI::PositiveNumber);
    auto* wait = command
                     .add_flag("--wait",
                               flags.waits,
                               "Wait until the replicas are moved, then remove the throttle")
                     ->excludes(dry_run);
    auto* status = command.add_flag("--status", flags.wants_status, "Show current reassignments")
                       ->excludes(wait)
                       ->excludes(dry_run);
    command
        .add_flag("--cancel",
                  flags.wants_cancel,
                  "Return to the previous replicas; without partitions: cancel all current "
                  "reassignments")
        ->excludes(status)
        ->excludes(wait);
    command.add_flag("--json", flags.is_json, "Print a JSON object");
}

}  // namespace

void add_reassign_command(CLI::App& app, Action& action) {
    CLI::App* command =
        app.add_subcommand("reassign", "Move replicas to other brokers, or change their number");
    auto flags = std::make_shared<ReassignFlags>();
    add_target_flags(*command, *flags);
    add_run_flags(*command, *flags);
    add_client_flags(*command, flags->client);
    command->footer(
        "Partitions stay available while their replicas are copied.\n"
        "Examples:\n"
        "  glasslog reassign orders-0 --to 2,3,1\n"
        "  glasslog reassign --all --brokers 1,2,3,4 --dry-run\n"
        "  glasslog reassign orders --replication-factor 3 --throttle 10000000 --wait\n"
        "  glasslog reassign --plan plan.json\n"
        "  glasslog reassign --status");
    command->callback([flags, &action] { action = [flags] { return run(*flags); }; });
}

}  // namespace glasslog::cli
