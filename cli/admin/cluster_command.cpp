// glasslog cluster: the work of kafka-cluster, kafka-broker-api-versions and cub kafka-ready.

#include "cli/common/commands.hpp"
#include "cli/common/session.hpp"
#include "core/client/admin/replicas.hpp"
#include "core/protocol/messages/api_versions.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

namespace glasslog::cli {
namespace {

using ServedApis = std::vector<protocol::ApiVersionsResponse::Api>;

struct ClusterFlags {
    ClientFlags client;
    std::uint64_t broker_count_min = 1;
    bool shows_apis = false;
};

struct BrokerFacts {
    client::BrokerView view;
    ServedApis apis = {};  // empty without --apis
    std::optional<client::ClientError> apis_error = {};
};

Expected<ServedApis, client::ClientError> served_apis(Session& session,
                                                      client::Retries& retries,
                                                      NodeId broker) {
    using Response = protocol::ApiVersionsResponse;
    const auto read = [](const Response& response) -> Expected<ServedApis, client::ClientError> {
        if (response.error_code == protocol::WireError::none) return response.api_keys;
        return Unexpected{client::refused(response.error_code, "ApiVersions")};
    };
    return session.wait<ServedApis>([&](auto done) {
        const protocol::ApiVersionsRequest request{"glasslog", GLASSLOG_VERSION};
        retries.ask<Response, ServedApis>(broker, request, read, std::move(done));
    });
}

// Waits until enough brokers serve clients.
Expected<std::vector<BrokerFacts>, client::ClientError> describe_cluster(
    Session& session, client::Cluster& cluster, const ClusterFlags& flags) {
    client::Retries retries(cluster);
    const auto count_brokers = [&](client::ClientDone<void> counted) {
        cluster.refresh([&, counted = std::move(counted)](const auto& refreshed) mutable {
            const std::size_t count = cluster.view().brokers().size();
            if (!refreshed || count >= flags.broker_count_min) return counted(refreshed);
            counted(Unexpected{client::refused(
                protocol::WireError::not_enough_replicas,
                fmt::format("only {} of {} brokers are running", count, flags.broker_count_min))});
        });
    };
    TRY(session.wait<void>([&](auto done) { retries.run<void>(count_brokers, std::move(done)); }));
    client::ReplicaAdmin admin(session.runtime(), session.config());
    const auto views = TRY(session.wait<std::vector<client::BrokerView>>(
        [&](auto done) { admin.describe_brokers(std::move(done)); }));
    std::vector<BrokerFacts> brokers;
    client::Retries once(cluster, Duration());
    for (const client::BrokerView& view : views) {
        if (cluster.view().find_broker(view.id) == nullptr) continue;
        brokers.push_back({view});
        if (!flags.shows_apis) continue;
        const auto apis = served_apis(session, once, view.id);
        if (apis) brokers.back().apis = *apis;
        if (!apis) brokers.back().apis_error = apis.error();
    }
    return brokers;
}

// Like Kafka's tool, this does not fail for one broker. Health checks run it in a container, from
// where the addresses that the others advertise to the host often lead nowhere.
void print_kafka_apis(const BrokerFacts& broker) {
    const client::BrokerView& view = broker.view;
    fmt::print("{} (id: {} rack: {} isFenced: false) -> ",
               view.endpoint.text(),
               view.id,
               view.rack.value_or("null"));
    if (broker.apis_error) return fmt::print("ERROR: {}\n", broker.apis_error->text());
    std::map<protocol::ApiKey, std::string> versions;
    for (const protocol::Api& known : protocol::apis()) {
        if (known.listener_kinds.broker) versions[known.key] = "UNSUPPORTED";
    }
    for (const auto& [key, first, last] : broker.apis) {
        const protocol::Api* const known = protocol::find_api(key);
        if (known == nullptr) continue;
        versions[key] = fmt::format("{}{} [usable: {}]",
                                    first == last ? "" : fmt::format("{} to ", first),
                                    last,
                                    std::min(last, known->versions.last));
    }
    std::vector<std::string> lines;
    for (const auto& [key, text] : versions)
        lines.push_back(fmt::format("\t{}({}): {}", protocol::api_name(key), to_wire(key), text));
    fmt::print("(\n{}\n)\n", fmt::join(lines, ",\n"));
}

ExitCode run_cluster(const ClusterFlags& flags) {
    const auto config = cluster_config(flags.client);
    if (!config) return complain("cluster", config.error());
    Session session(*config);
    client::Cluster cluster(session.runtime(), session.config());
    const auto brokers = describe_cluster(session, cluster, flags);
    if (!brokers) return fail("cluster", brokers.error(), flags.client);
    if (flags.shows_apis) {
        std::ranges::for_each(*brokers, print_kafka_apis);
    } else {
        fmt::print("Cluster ID: {}\n", cluster.view().cluster_id());
    }
    return ExitCode::done;
}

}  // namespace

void add_cluster_command(CLI::App& app, Action& action) {
    CLI::App* command =
        app.add_subcommand("cluster", "Show a cluster's id or APIs, as Kafka's tools do");
    auto flags = std::make_shared<ClusterFlags>();
    command->add_flag("--apis", flags->shows_apis, "Show the APIs and versions of each broker");
    command
        ->add_option("--wait-for N",
                     flags->broker_count_min,
                     "Wait until N brokers are running, at most for --request-timeout")
        ->check(CLI::PositiveNumber);
    add_client_flags(*command, flags->client);
    command->footer(
        "Examples:\n"
        "  glasslog cluster --apis\n"
        "  glasslog cluster --wait-for 3 --request-timeout 60000");
    command->callback([flags, &action] { action = [flags] { return run_cluster(*flags); }; });
}

}  // namespace glasslog::cli
