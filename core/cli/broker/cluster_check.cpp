#include "core/cli/broker/cluster_check.hpp"

#include "core/cli/broker/stored_voters.hpp"
#include "core/client/quorum.hpp"
#include "core/trace/log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::cli {
namespace {

constexpr std::int8_t endpoint_type_controllers = 2;
constexpr Duration cluster_check_timeout = Duration::seconds(2);
constexpr Duration cluster_check_pause = Duration::milliseconds(200);
constexpr Duration observer_watch_time = Duration::milliseconds(1500);  // three of its fetches

// An observer of the quorum that has the id or the directory id of this node.
struct Namesake {
    NodeId id;
    WallTime last_fetch;
    Duration silence;  // since then, by the clock of the leader
};

// Of several, the one that has fetched last.
std::optional<Namesake> find_namesake(const raft::ReplicaKey& own,
                                      const protocol::DescribeQuorumResponse& response) {
    std::optional<Namesake> latest;
    if (response.topics.empty() || response.topics[0].partitions.empty()) return latest;
    const auto& quorum = response.topics[0].partitions[0];
    std::int64_t now_ms = 0;  // the leader reports it as its own last fetch
    for (const auto& voter : quorum.current_voters)
        now_ms = std::max(now_ms, voter.last_fetch_timestamp);
    for (const auto& observer : quorum.observers) {
        const bool is_copy =
            !own.directory.is_zero() && observer.replica_directory_id == own.directory;
        if (observer.replica_id != own.id && !is_copy) continue;
        const WallTime time = WallTime::from_milliseconds(observer.last_fetch_timestamp);
        const Duration silence = std::max(WallTime::from_milliseconds(now_ms) - time, Duration());
        if (!latest || time > latest->last_fetch) latest = {observer.replica_id, time, silence};
    }
    return latest;
}

}  // namespace

ClusterCheck::ClusterCheck(const runtime::Runtime& runtime,
                           const broker::Config& config,
                           NodeDirectory directory)
    : runtime_(runtime),
      config_(config),
      directory_(std::move(directory)),
      setting_(config.quorum.voters.empty() ? "controller.quorum.bootstrap.servers"
                                            : "controller.quorum.voters"),
      addresses_(config.quorum.bootstrap_servers),
      deadline_(runtime.clock.now() + config.life.registration_timeout) {
    for (const broker::ConfiguredVoter& voter : config.quorum.voters)
        addresses_.push_back(voter.endpoint);
}

void ClusterCheck::start(runtime::IoDone<void> done) {
    done_ = std::move(done);
    if (addresses_.empty()) return finish(std::nullopt);
    for (const broker::ListenerAddress& listener : config_.listeners) {
        if (std::ranges::count(addresses_, listener.advertised) == 0) continue;
        return finish(client_port_mistake(listener.advertised));
    }
    begin_round();
}

std::string ClusterCheck::client_port_mistake(const runtime::Endpoint& at) const {
    return fmt::format("{} is a port for clients; set {} to the ports of the listener {}",
                       at.text(),
                       setting_,
                       config_.quorum.listener_name);
}

void ClusterCheck::request(const runtime::Endpoint& at,
                           UniqueFunction<void(const Described&)> then) {
    using Cluster = protocol::DescribeClusterResponse;
    clients_.push_back(std::make_unique<rpc::Client>(runtime_, at, rpc::ClientConfig()));
    clients_.back()->send<Cluster>(
        protocol::DescribeClusterRequest{.endpoint_type = endpoint_type_controllers},
        {.timeout = cluster_check_timeout, .version_min = protocol::Version(1)},
        gate_.wrap(
            [next = std::move(then)](Expected<rpc::Answered<Cluster>, rpc::RpcError> got) mutable {
                next(got ? Described(std::move(got->response)) : Described());
            }));
}

void ClusterCheck::begin_round() {
    clients_.clear();
    mistakes_.clear();
    pending_count_ = addresses_.size();
    for (const runtime::Endpoint& at : addresses_)
        request(at, [this, at](const Described& response) { receive(at, response); });
}

void ClusterCheck::receive(const runtime::Endpoint& at, const Described& response) {
    if (has_found_controller_) return;
    if (response && response->error_code == protocol::WireError::mismatched_endpoint_type) {
        mistakes_.push_back(client_port_mistake(at));
    } else if (response && response->error_code == protocol::WireError::none &&
               response->cluster_id != directory_.cluster_id) {
        mistakes_.push_back(fmt::format(
            "{0} was formatted for cluster {1}, but the controller at {2} belongs to cluster "
            "{3:.100}; correct {4}, or format an empty directory with --cluster-id {3:.100}",
            config_.log_directory,
            directory_.cluster_id,
            at.text(),
            response->cluster_id,
            setting_));
    } else if (response) {
        has_found_controller_ = true;
        return check_own_id(*response);
    }
    if (--pending_count_ == 0) end_round();
}

void ClusterCheck::end_round() {
    if (2 * mistakes_.size() > addresses_.size()) return finish(mistakes_.front());
    if (config_.roles.is_controller) return finish(std::nullopt);
    const std::string problem =
        mistakes_.empty()
            ? fmt::format(
                  "no controller responds at {}={}; start the controllers, or correct the setting",
                  setting_,
                  config_.properties.at(setting_))
            : mistakes_.front();
    const bool is_first = ++round_count_ == 1;
    const bool has_new_addresses = is_first && add_stored_voters();
    if (!has_new_addresses && runtime_.clock.now() >= deadline_) return finish(problem);
    if (is_first)
        trace::log(runtime_.trace, trace::LogLevel::warning, "broker", "waiting: " + problem);
    timer_ =
        runtime_.executor.at(runtime_.clock.now() + cluster_check_pause, [this] { begin_round(); });
}

// The controllers may have been replaced since the configuration was written.
bool ClusterCheck::add_stored_voters() {
    const std::size_t count = addresses_.size();
    const raft::VoterSet voters = stored_voters(config_.log_directory);
    for (const raft::Voter& voter : voters.all()) {
        for (const raft::Endpoint& listener : voter.endpoints) {
            const runtime::Endpoint at{.host = listener.host, .port = listener.port};
            if (std::ranges::count(addresses_, at) == 0) addresses_.push_back(at);
        }
    }
    return addresses_.size() > count;
}

// The cluster also lists controllers that have stopped. But this node does not listen yet, so a
// response from the address of its id comes from another process.
void ClusterCheck::check_own_id(const protocol::DescribeClusterResponse& cluster) {
    using Registered = protocol::DescribeClusterResponse::Broker;
    const auto same_id =
        std::ranges::find(cluster.brokers, config_.node_id, &Registered::broker_id);
    if (same_id == cluster.brokers.end()) return check_observers(cluster);
    const auto has_its_address = [&](const Registered& one) {
        return one.host == same_id->host && one.port == same_id->port;
    };
    const bool is_reused = std::ranges::count_if(cluster.brokers, has_its_address) > 1;
    if (is_reused) return finish(std::nullopt);
    const runtime::Endpoint at{.host = same_id->host,
                               .port = static_cast<std::uint16_t>(same_id->port)};
    request(at, [this, at](const Described& response) {
        if (!response || response->cluster_id != directory_.cluster_id) return finish(std::nullopt);
        finish(
            fmt::format("node.id {} belongs to the controller that runs at {}; choose an id that "
                        "no broker or controller has, and format an empty directory with it",
                        config_.node_id,
                        at.text()));
    });
}

// Running brokers fetch the metadata log. The leader also lists those that have stopped, so a
// broker that restarts at once waits here for the rest of observer_watch_time.
void ClusterCheck::check_observers(const protocol::DescribeClusterResponse& cluster) {
    using Registered = protocol::DescribeClusterResponse::Broker;
    const auto leader =
        std::ranges::find(cluster.brokers, cluster.controller_id, &Registered::broker_id);
    if (leader == cluster.brokers.end()) return finish(std::nullopt);
    const runtime::Endpoint at{.host = leader->host,
                               .port = static_cast<std::uint16_t>(leader->port)};
    clients_.push_back(std::make_unique<rpc::Client>(runtime_, at, rpc::ClientConfig()));
    watch_namesake(std::nullopt, 2);
}

// One later fetch proves nothing: a busy leader may have handled it after its sender had ended.
void ClusterCheck::watch_namesake(std::optional<WallTime> previous_fetch, int confirmations_left) {
    using Response = protocol::DescribeQuorumResponse;
    auto done = [=, this](Expected<rpc::Answered<Response>, rpc::RpcError> got) {
        const auto seen =
            got ? find_namesake({config_.node_id, directory_.id}, got->response) : std::nullopt;
        if (!seen || seen->last_fetch == previous_fetch || seen->silence >= observer_watch_time)
            return finish(std::nullopt);
        if (confirmations_left == 0) return finish(namesake_mistake(seen->id));
        timer_ = runtime_.executor.at(
            runtime_.clock.now() + (observer_watch_time - seen->silence),
            [=, this] { watch_namesake(seen->last_fetch, confirmations_left - 1); });
    };
    clients_.back()->send<Response>(client::describe_quorum_request(),
                                    {.timeout = cluster_check_timeout},
                                    gate_.wrap(std::move(done)));
}

std::string ClusterCheck::namesake_mistake(NodeId namesake) const {
    if (namesake != config_.node_id) {
        return fmt::format(
            "broker {} runs with a copy of this directory (directory.id {}); "
            "format an empty directory for this node",
            namesake,
            directory_.id);
    }
    return fmt::format(
        "another broker with node.id {} is running; stop it, or format an empty "
        "directory with another node.id",
        namesake);
}

// Later, because a client must not be destroyed by its callback.
void ClusterCheck::finish(std::optional<std::string> mistake) {
    runtime_.executor.post(gate_.wrap([this, found = std::move(mistake)] {
        clients_.clear();
        if (!found) return done_({});
        done_(Unexpected{IoError{.subject = "cannot join the cluster", .detail = *found}});
    }));
}

}  // namespace glasslog::cli
