// glasslog elect: elects leaders of partitions, like kafka-leader-election.

#include "cli/admin/replicas/election_report.hpp"
#include "cli/admin/replicas/selection.hpp"
#include "cli/common/commands.hpp"
#include "cli/common/session.hpp"
#include "core/client/admin/admin.hpp"
#include "core/client/admin/replicas.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::cli {
namespace {

using client::TopicPartition;
using client::TopicView;
using protocol::ElectionType;

constexpr Duration metadata_pause = Duration::milliseconds(50);

struct ElectFlags {
    ClientFlags client;
    SelectionFlags selection;
    bool is_unclean = false;
    bool is_json = false;
};

Expected<ElectionScene, client::ClientError> look(Session& session, client::Admin& admin) {
    auto topics = session.wait<std::vector<TopicView>>(
        [&](auto done) { admin.list_topics(std::move(done)); });
    if (!topics) return Unexpected{topics.error()};
    ElectionScene scene{.topics = std::move(*topics), .alive = {}};
    for (const auto& [node, endpoint] : admin.cluster().view().brokers())
        scene.alive.insert(node);
    return scene;
}

// The response to an unclean election does not contain the new leaders. Waits until a broker has
// received them from the controller.
void find_leaders(Session& session,
                  client::Admin& admin,
                  std::vector<PartitionElection>& elections) {
    const Instant deadline = session.runtime().clock.now() + session.config().request_timeout;
    const auto is_open = [](const PartitionElection& one) {
        return one.end == ElectionEnd::elected && one.after == no_node;
    };
    while (std::ranges::any_of(elections, is_open) && session.runtime().clock.now() < deadline) {
        if (!look(session, admin)) return;
        for (PartitionElection& one : elections) {
            if (!is_open(one)) continue;
            const auto leader = admin.cluster().view().leader_of(one.partition);
            if (leader) one.after = *leader;
        }
        if (!session.pause(metadata_pause)) return;
    }
}

ExitCode elect(const ElectFlags& flags) {
    const auto config = cluster_config(flags.client);
    if (!config) return complain("elect", config.error());
    Session session(*config);
    client::Admin admin(session.runtime(), session.config());
    auto scene = look(session, admin);
    if (!scene) return fail("elect", scene.error(), flags.client);
    scene->type = flags.is_unclean ? ElectionType::unclean : ElectionType::preferred;
    const auto wanted = select_partitions(scene->topics, flags.selection);
    if (!wanted) return complain("elect", wanted.error());

    client::ReplicaAdmin replicas(session.runtime(), session.config());
    std::optional<std::vector<TopicPartition>> named;
    if (!flags.selection.has_all) named = *wanted;
    const auto results = session.wait<client::PartitionResults>(
        [&](auto done) { replicas.elect_leaders(scene->type, named, std::move(done)); });
    if (!results) return fail("elect", results.error(), flags.client);

    std::vector<PartitionElection> report = report_election(*scene, *wanted, *results);
    find_leaders(session, admin, report);
    if (flags.is_json) {
        fmt::print("{}\n", to_text(json_of(scene->type, report)));
    } else {
        for (const std::string& line : election_text(scene->type, report))
            fmt::print("{}\n", line);
    }
    const bool has_failed =
        std::ranges::count(report, ElectionEnd::failed, &PartitionElection::end) > 0;
    return has_failed ? ExitCode::failed : ExitCode::done;
}

}  // namespace

void add_elect_command(CLI::App& app, Action& action) {
    CLI::App* command = app.add_subcommand("elect", "Make preferred replicas the leaders again");
    auto flags = std::make_shared<ElectFlags>();
    command->add_option("partitions",
                        flags->selection.names,
                        "TOPIC for all its partitions, or TOPIC-N");
    command
        ->add_option("--partition N",
                     flags->selection.partitions,
                     "Only this partition of the topic; can be repeated")
        ->check(CLI::NonNegativeNumber);
    command->add_flag("--all", flags->selection.has_all, "All partitions of all topics");
    command->add_flag(
        "--unclean",
        flags->is_unclean,
        "For partitions without a leader: accept a replica that is not in sync. Records "
        "that it does not have are lost");
    command->add_flag("--json", flags->is_json, "Print a JSON object");
    add_client_flags(*command, flags->client);
    command->footer(
        "The preferred leader is the first replica of a partition. After a broker has restarted,\n"
        "the controller moves leaders back every 5 minutes; this command does it now.\n"
        "Examples:\n"
        "  glasslog elect --all\n"
        "  glasslog elect orders payments-0\n"
        "  glasslog elect orders --partition 2 --unclean");
    command->callback([flags, &action] { action = [flags] { return elect(*flags); }; });
}

}  // namespace glasslog::cli
