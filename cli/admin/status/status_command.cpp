// glasslog status: the state of a cluster on one screen, and what to do next.

#include "cli/admin/maintenance/maintenance.hpp"
#include "cli/admin/status/diagnosis.hpp"
#include "cli/common/commands.hpp"
#include "cli/common/json.hpp"
#include "cli/common/messages.hpp"
#include "cli/common/table.hpp"
#include "core/base/byte_count.hpp"
#include "core/client/admin/admin.hpp"
#include "core/client/admin/survey.hpp"
#include "core/config/settings/node.hpp"

#include <fmt/format.h>

namespace glasslog::cli {

namespace {

using operations::Inspection;

constexpr std::size_t surveyed_group_count_max = 2'000;
constexpr std::size_t shown_group_count_max = 5;

struct StatusFlags {
    ClientFlags client;
    bool is_json = false;
};

struct BrokerLoad {
    std::int64_t replica_count = 0;
    std::int64_t leader_count = 0;
    std::int64_t size_bytes = 0;
    std::optional<std::int64_t> free_bytes;  // its fullest directory has this left
};

// Returns the consumer groups, with the largest lag first. Brokers that are down are not asked.
std::vector<GroupLag> survey_lags(Session& session,
                                  client::Cluster& cluster,
                                  const Inspection& now) {
    if (!session.wait<void>([&](auto done) { cluster.refresh_all(std::move(done)); })) return {};
    client::Survey survey(cluster);
    const auto wait = [&] {
        bool is_done = false;
        survey.wait([&] { is_done = true; });
        session.node().run_until([&] { return is_done; });
    };
    for (const auto& [id, broker] : now.brokers) {
        if (broker.is_up()) survey.ask_groups(id);
    }
    wait();
    std::size_t asked_count = 0;
    for (const auto& [id, group] : survey.result().groups) {
        if (++asked_count > surveyed_group_count_max) break;
        survey.ask_details(id);
        // A connection queues only so many requests.
        if (asked_count % 100 == 0) wait();
    }
    wait();
    std::set<client::TopicPartition> partitions;
    const std::set<NodeId> missing = now.missing_brokers();
    for (const auto& [id, group] : survey.result().groups) {
        for (const auto& [partition, committed] : group.offsets) {
            if (!missing.contains(cluster.view().leader_of(partition).value_or(no_node)))
                partitions.insert(partition);
        }
    }
    survey.ask_ends(partitions);
    wait();
    std::vector<GroupLag> lags;
    for (const auto& [id, group] : survey.result().groups) {
        if (!group.is_described) continue;
        lags.push_back({id, group.description.summary.state, group.description.members.size()});
        for (const auto& [partition, committed] : group.offsets) {
            if (const auto ends = survey.result().ends_of(partition))
                lags.back().lag +=
                    std::max<std::int64_t>(ends->end - std::max(committed.offset, ends->start), 0);
        }
    }
    std::ranges::stable_sort(lags, std::greater(), &GroupLag::lag);
    return lags;
}

// Brokers observe the metadata log too, and only their settings show whether they are controllers.
// A broker that does not show them to this user counts as none.
std::set<NodeId> observing_controllers(Session& session,
                                       client::Admin& admin,
                                       const Inspection& now) {
    if (!now.quorum) return {};
    const auto is_controller = [&](NodeId id) {
        if (!now.brokers.contains(id)) return true;
        if (!now.brokers.at(id).is_up()) return false;
        const client::ConfigResource own{std::to_string(id.value()),
                                         protocol::ConfigResourceType::broker,
                                         id};
        const auto entries = session.wait<std::vector<client::ConfigEntry>>(
            [&](auto done) { admin.describe_configs(own, std::move(done)); });
        return entries && std::ranges::any_of(*entries, [](const client::ConfigEntry& entry) {
                   return entry.name == settings::process_roles.key &&
                          entry.value.value_or("").find("controller") != std::string::npos;
               });
    };
    // The leader remembers an observer for minutes after its last Fetch.
    constexpr Duration silence_max = Duration::seconds(3);
    const client::QuorumReplica* const leader = now.quorum->find_voter(now.quorum->leader);
    if (leader == nullptr || !leader->last_fetch) return {};
    std::set<NodeId> found;
    for (const client::QuorumReplica& one : now.quorum->observers) {
        const bool is_running =
            one.last_fetch && *leader->last_fetch - *one.last_fetch < silence_max;
        if (is_running && now.quorum->find_voter(one.id) == nullptr && is_controller(one.id))
            found.insert(one.id);
    }
    return found;
}

BrokerLoad broker_load(const Inspection& now, const operations::InspectedBroker& broker) {
    BrokerLoad load;
    for (const client::TopicView& topic : now.topics) {
        for (const auto& [index, partition] : topic.partitions) {
            load.replica_count += std::ranges::count(partition.replicas, broker.view.id);
            load.leader_count += partition.leader == broker.view.id ? 1 : 0;
        }
    }
    for (const auto& [partition, size] : broker.sizes)
        load.size_bytes += size;
    for (const auto& directory : broker.status.results) {
        if (directory.usable_bytes >= 0)
            load.free_bytes = std::min(load.free_bytes.value_or(INT64_MAX), directory.usable_bytes);
    }
    return load;
}

const char* broker_state(const operations::InspectedBroker& broker) {
    if (broker.view.is_fenced) return "down";
    if (broker.error) return "silent";
    return broker.is_cordoned() ? "cordoned" : "up";
}

Json status_json(const std::string& id,
                 const Inspection& now,
                 const std::vector<GroupLag>& groups,
                 const std::vector<StatusFinding>& found) {
    Json json{{"id", id},
              {"healthy", std::ranges::none_of(found, &StatusFinding::is_problem)},
              {"controller", now.quorum ? Json(now.quorum->leader.value()) : Json()},
              {"brokers", Json::array()},
              {"groups", Json::array()},
              {"findings", Json::array()}};
    for (const auto& [node, broker] : now.brokers) {
        const BrokerLoad load = broker_load(now, broker);
        json["brokers"].push_back(
            {{"id", node.value()},
             {"address", broker.view.endpoint.text()},
             {"state", broker_state(broker)},
             {"replicas", load.replica_count},
             {"leaders", load.leader_count},
             {"size_bytes", load.size_bytes},
             {"free_bytes", load.free_bytes ? Json(*load.free_bytes) : Json()}});
    }
    for (const GroupLag& group : groups)
        json["groups"].push_back({{"id", group.id},
                                  {"state", group.state},
                                  {"members", group.member_count},
                                  {"lag", group.lag}});
    for (const StatusFinding& one : found)
        json["findings"].push_back({{"problem", one.is_problem},
                                    {"runbook", one.runbook},
                                    {"text", one.text},
                                    {"next", one.next_step}});
    return json;
}

void print_status_tables(const Inspection& now, const std::vector<GroupLag>& groups) {
    TextRows rows{
        {"BROKER", "ADDRESS", "RACK", "STATE", "REPLICAS", "LEADERS", "SIZE", "LEAST-FREE"}};
    for (const auto& [node, broker] : now.brokers) {
        const BrokerLoad load = broker_load(now, broker);
        rows.push_back({fmt::format("{}", node),
                        broker.view.endpoint.text(),
                        broker.view.rack.value_or(""),
                        broker_state(broker),
                        std::to_string(load.replica_count),
                        std::to_string(load.leader_count),
                        broker.is_up() ? byte_count_text(load.size_bytes) : "",
                        load.free_bytes ? byte_count_text(*load.free_bytes) : ""});
    }
    fmt::print("\n{}", aligned_text(rows));
    rows = {{"GROUP", "STATE", "MEMBERS", "LAG"}};
    for (const GroupLag& group : groups) {
        if (rows.size() <= shown_group_count_max)
            rows.push_back({group.id.substr(0, 60),
                            group.state,
                            std::to_string(group.member_count),
                            std::to_string(group.lag)});
    }
    if (!groups.empty()) fmt::print("\n{}", aligned_text(rows));
    if (groups.size() > shown_group_count_max)
        fmt::print("and {} more with no larger lag\n", groups.size() - shown_group_count_max);
}

void print_status(const std::string& id,
                  const Inspection& now,
                  const std::vector<GroupLag>& groups,
                  const std::vector<StatusFinding>& found) {
    const auto problem_count =
        static_cast<std::size_t>(std::ranges::count_if(found, &StatusFinding::is_problem));
    std::size_t partition_count = 0;
    for (const client::TopicView& topic : now.topics)
        partition_count += topic.partitions.size();
    fmt::print("Cluster {} {}.\n{} with {}",
               id,
               problem_count == 0 ? "is healthy" : "has " + counted(problem_count, "problem"),
               counted(now.topics.size(), "topic"),
               counted(partition_count, "partition"));
    if (now.quorum)
        fmt::print("; controller {} is active, with {} of {} in sync",
                   now.quorum->leader,
                   now.quorum->voters.size() - now.lagging_voters().size(),
                   counted(now.quorum->voters.size(), "voter"));
    fmt::print(".\n");
    print_status_tables(now, groups);
    TextRows rows;
    for (const StatusFinding& one : found) {
        rows.push_back({one.is_problem ? "PROBLEM" : "note", one.text});
        rows.push_back({"",
                        fmt::format("next: {}{}",
                                    one.next_step,
                                    one.runbook.empty() ? "" : " [" + one.runbook + "]")});
    }
    if (!found.empty()) fmt::print("\n{}\n", fmt::join(aligned_lines(rows), "\n"));
    if (std::ranges::any_of(found, [](const StatusFinding& one) { return !one.runbook.empty(); }))
        fmt::print("\nThe names in brackets are sections of docs/how-to/runbooks.md.\n");
}

ExitCode run_status(const StatusFlags& flags) {
    const auto config = cluster_config(flags.client);
    if (!config) return complain("status", config.error());
    Session session(*config);
    client::Admin admin(session.runtime(), session.config());
    client::Cluster& cluster = admin.cluster();
    const auto now = inspect_cluster(session, cluster);
    if (!now) {
        const ExitCode code = fail("status", now.error(), flags.client);
        if (client::is_retriable(now.error()) && now.error().symptom != rpc::Symptom::tls)
            fmt::print(
                stderr,
                "  in case only this broker is down or hangs, name the others with -b too\n");
        return code;
    }
    const std::vector<GroupLag> groups = survey_lags(session, cluster, *now);
    const std::vector<StatusFinding> found =
        diagnose_cluster(*now, groups, observing_controllers(session, admin, *now));
    const std::string& id = cluster.view().cluster_id();
    if (flags.is_json) {
        fmt::print("{}\n", to_text(status_json(id, *now, groups, found)));
    } else {
        print_status(id, *now, groups, found);
    }
    return std::ranges::any_of(found, &StatusFinding::is_problem) ? ExitCode::failed
                                                                  : ExitCode::done;
}

}  // namespace

void add_status_command(CLI::App& app, Action& action) {
    CLI::App* command =
        app.add_subcommand("status", "Show the health of a cluster, and what to do next");
    auto flags = std::make_shared<StatusFlags>();
    command->add_flag("--json", flags->is_json, "Print a JSON object");
    add_client_flags(*command, flags->client);
    command->footer(
        "Examples:\n"
        "  glasslog status -b kafka-1:9092,kafka-2:9092\n"
        "  glasslog status --json\n"
        "Exit codes: 0 healthy, 1 a problem or no answer, 2 invalid input.");
    command->callback([flags, &action] { action = [flags] { return run_status(*flags); }; });
}

}  // namespace glasslog::cli
