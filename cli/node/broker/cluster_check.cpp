#include "cli/node/broker/cluster_check.hpp"

#include "cli/node/broker/stored_voters.hpp"
#include "cli/node/broker/variables.hpp"
#include "cli/node/doctor/checks.hpp"
#include "core/client/admin/quorum.hpp"
#include "core/config/settings/controllers.hpp"
#include "core/os/process.hpp"
#include "core/trace/log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::cli {
namespace {

constexpr Duration cluster_check_timeout = Duration::seconds(2);
constexpr Duration cluster_check_pause = Duration::milliseconds(200);
constexpr Duration cluster_watch_pause = Duration::seconds(1);
constexpr Duration observer_watch_time = Duration::milliseconds(1500);  // three of its fetches

// An observer of the quorum that has the id or the directory id of this node.
struct Namesake {
    NodeId id;
    WallTime last_fetch;
    Duration silence;  // since then, by the clock of the leader
};

// If there are several namesakes, returns the one that has fetched last.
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

// True if a leader has responded, and `own` is not one of its voters.
bool is_led_without(const raft::ReplicaKey& own, const protocol::DescribeQuorumResponse& response) {
    if (response.topics.empty() || response.topics[0].partitions.empty()) return false;
    const auto& voters = response.topics[0].partitions[0].current_voters;
    return !voters.empty() && std::ranges::none_of(voters, [&](const auto& voter) {
        return voter.replica_id == own.id && voter.replica_directory_id == own.directory;
    });
}

}  // namespace

ClusterCheck::ClusterCheck(const runtime::Runtime& runtime,
                           const broker::Config& config,
                           NodeDirectory directory)
    : runtime_(runtime),
      config_(config),
      directory_(std::move(directory)),
      voters_(config.roles.is_controller ? stored_voters(config.log_directory) : raft::VoterSet()),
      setting_(config.quorum.voters.empty() ? settings::controller_quorum_bootstrap_servers.key
                                            : settings::controller_quorum_voters.key),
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
    check_advertised();
}

void ClusterCheck::watch(UniqueFunction<bool()> has_leader, runtime::IoDone<void> failed) {
    if (addresses_.empty() || phase_ == Phase::found || is_only_voter()) return;
    phase_ = Phase::watching;
    has_leader_ = std::move(has_leader);
    done_ = std::move(failed);
    mistakes_.clear();
    end_watched_round();
}

// This node does not listen yet, so a response comes from another process.
void ClusterCheck::check_advertised() {
    for (const auto* group : {&config_.listeners, &config_.quorum.listeners}) {
        const auto type = group == &config_.listeners ? protocol::EndpointType::brokers
                                                      : protocol::EndpointType::controllers;
        for (const broker::ListenerAddress& listener : *group) {
            if (listener.advertised.port == 0 || listener.advertised == listener.bind.endpoint)
                continue;
            ++pending_count_;
            request(listener.advertised, type, [this, &listener](const Described& response) {
                receive_advertised(listener, response);
                if (--pending_count_ > 0) return;
                if (!mistakes_.empty()) return finish(mistakes_.front());
                runtime_.executor.post(gate_.wrap([this] { begin_round(); }));
            });
        }
    }
    if (pending_count_ == 0) begin_round();
}

// A response alone is no mistake: a load balancer may lead to other nodes while this one is down,
// and a name may still lead to the cluster that this one replaces.
void ClusterCheck::receive_advertised(const broker::ListenerAddress& listener,
                                      const Described& response) {
    if (!response) return;
    const runtime::Endpoint& at = listener.advertised;
    const auto problem = [&](const std::string& other) {
        return fmt::format(
            "{} is advertised as {}, where {} responds; correct advertised.listeners",
            listener.bind.name,
            at.text(),
            other);
    };
    const bool is_same_cluster = response->cluster_id == directory_.cluster_id;
    for (const auto& node : response->brokers) {
        const bool has_address = node.port == at.port && is_same_host(node.host, at.host);
        if (is_same_cluster && has_address && node.broker_id != config_.node_id)
            return mistakes_.push_back(problem(fmt::format("node {}", node.broker_id)));
    }
    trace::log(runtime_.trace, trace::LogLevel::warning, "broker", problem("another process"));
}

std::string ClusterCheck::client_port_mistake(const runtime::Endpoint& at) const {
    return fmt::format("{} is a port for clients; set {} to the ports of the listener {}",
                       at.text(),
                       setting_,
                       config_.quorum.listener_name);
}

void ClusterCheck::request(const runtime::Endpoint& at,
                           protocol::EndpointType endpoint_type,
                           UniqueFunction<void(const Described&)> then) {
    using Cluster = protocol::DescribeClusterResponse;
    clients_.push_back(std::make_unique<rpc::Client>(runtime_, at, rpc::ClientConfig()));
    clients_.back()->send<Cluster>(
        protocol::DescribeClusterRequest{.endpoint_type = endpoint_type},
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
        request(at, protocol::EndpointType::controllers, [this, at](const Described& response) {
            receive(at, response);
        });
}

void ClusterCheck::receive(const runtime::Endpoint& at, const Described& response) {
    if (phase_ == Phase::found) return;
    if (response && response->error_code == protocol::WireError::cluster_authorization_failed) {
        trace::log(runtime_.trace,
                   trace::LogLevel::warning,
                   "broker",
                   fmt::format("the controller at {} denies the requests of this node, and logs "
                               "its principal; add that to super.users on all nodes",
                               at.text()));
        if (std::exchange(phase_, Phase::found) == Phase::searching) finish(std::nullopt);
        return;
    }
    if (response && response->error_code == protocol::WireError::mismatched_endpoint_type) {
        mistakes_.push_back(client_port_mistake(at));
    } else if (response && response->error_code == protocol::WireError::none &&
               response->cluster_id != directory_.cluster_id) {
        mistakes_.push_back(fmt::format(
            "{0} was formatted for cluster {1}, but the controller at {2} belongs to cluster "
            "{3:.100}; correct {4}, or {5}{3:.100}",
            config_.log_directory,
            directory_.cluster_id,
            at.text(),
            response->cluster_id,
            setting_,
            os::environment(container_mark) == "1"
                ? "empty the volume and set CLUSTER_ID="
                : "format an empty directory with --cluster-id "));
    } else if (response && is_only_voter() && !suggests_second_cluster(*response)) {
        if (!first_response_) first_response_ = response;
    } else if (response && phase_ == Phase::searching) {
        phase_ = Phase::found;
        return is_only_voter() ? check_second_cluster(*response) : check_own_id(*response);
    }
    if (--pending_count_ > 0) return;
    phase_ == Phase::watching ? end_watched_round() : end_round();
}

void ClusterCheck::end_round() {
    if (first_response_) return check_own_id(*first_response_);
    if (2 * mistakes_.size() > addresses_.size()) return finish(mistakes_.front());
    const bool is_new_observer = directory_.is_new && config_.quorum.voters.empty() &&
                                 voters_.find(config_.node_id) == nullptr;
    if (config_.roles.is_controller && !is_new_observer) return finish(std::nullopt);
    const std::string problem =
        mistakes_.empty()
            ? fmt::format(
                  "no controller responds at {}={}; start the controllers, or correct the setting",
                  setting_,
                  config_.properties.at(setting_))
            : mistakes_.front();
    const bool is_first = ++round_count_ == 1;
    const bool has_new_addresses = is_first && add_stored_voters();
    const bool is_late = config_.roles.is_broker && runtime_.clock.now() >= deadline_;
    if (!has_new_addresses && is_late) return finish(problem);
    if (is_first)
        trace::log(runtime_.trace, trace::LogLevel::warning, "broker", "waiting: " + problem);
    // A node that is only a controller waits without a limit, and reports no-quorum meanwhile.
    if (!config_.roles.is_broker) return finish(std::nullopt);
    timer_ =
        runtime_.executor.at(runtime_.clock.now() + cluster_check_pause, [this] { begin_round(); });
}

void ClusterCheck::end_watched_round() {
    if (2 * mistakes_.size() > addresses_.size() && !has_leader_())
        return finish(mistakes_.front());
    timer_ = runtime_.executor.at(runtime_.clock.now() + cluster_watch_pause,
                                  [this] { has_leader_() ? clients_.clear() : begin_round(); });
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

// Such a node elects itself without any other.
bool ClusterCheck::is_only_voter() const {
    return voters_.size() == 1 && voters_.contains({config_.node_id, directory_.id});
}

// Controllers that wait for the first start of this node have no metadata, so they list nobody.
bool ClusterCheck::suggests_second_cluster(const protocol::DescribeClusterResponse& cluster) const {
    if (directory_.is_new) return !cluster.brokers.empty();
    return cluster.controller_id != no_node && cluster.controller_id != config_.node_id;
}

// The last but one voter leads until its own removal is committed. It then lists this directory.
void ClusterCheck::check_second_cluster(const protocol::DescribeClusterResponse& cluster) {
    using Response = protocol::DescribeQuorumResponse;
    const std::string mistake = fmt::format(
        "this node is its own only voter (--standalone), but the controllers at {} already form "
        "this cluster; format an empty directory with -N",
        config_.properties.at(setting_));
    if (directory_.is_new) return finish(mistake);
    if (!connect_to_leader(cluster)) return check_own_id(cluster);
    auto done = [=, this](Expected<rpc::Answered<Response>, rpc::RpcError> got) {
        const bool is_second =
            got && is_led_without({config_.node_id, directory_.id}, got->response);
        is_second ? finish(mistake) : check_own_id(cluster);
    };
    clients_.back()->send<Response>(client::describe_quorum_request(),
                                    {.timeout = cluster_check_timeout},
                                    gate_.wrap(std::move(done)));
}

// Appends a client to clients_. Returns false if the cluster names no leader.
bool ClusterCheck::connect_to_leader(const protocol::DescribeClusterResponse& cluster) {
    using Registered = protocol::DescribeClusterResponse::Broker;
    const auto leader =
        std::ranges::find(cluster.brokers, cluster.controller_id, &Registered::broker_id);
    if (leader == cluster.brokers.end()) return false;
    const runtime::Endpoint at{.host = leader->host,
                               .port = static_cast<std::uint16_t>(leader->port)};
    clients_.push_back(std::make_unique<rpc::Client>(runtime_, at, rpc::ClientConfig()));
    return true;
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
    request(at, protocol::EndpointType::controllers, [this, at](const Described& response) {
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
    if (!connect_to_leader(cluster)) return finish(std::nullopt);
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
        runtime::IoDone<void> done = std::move(done_);  // it may call watch()
        if (!found) return done({});
        done(Unexpected{IoError{.subject = "cannot join the cluster", .detail = *found}});
    }));
}

}  // namespace glasslog::cli
