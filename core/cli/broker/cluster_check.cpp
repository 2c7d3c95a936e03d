#include "core/cli/broker/cluster_check.hpp"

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

std::optional<WallTime> last_fetch_of(NodeId node, const protocol::DescribeQuorumResponse& quorum) {
    std::optional<WallTime> latest;
    if (quorum.topics.empty() || quorum.topics[0].partitions.empty()) return latest;
    for (const auto& observer : quorum.topics[0].partitions[0].observers) {
        const WallTime time = WallTime::from_milliseconds(observer.last_fetch_timestamp);
        if (observer.replica_id == node) latest = std::max(latest.value_or(time), time);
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
    if (config_.roles.is_controller || directory_.has_metadata_log) return finish(std::nullopt);
    const std::string problem =
        mistakes_.empty()
            ? fmt::format(
                  "no controller responds at {}={}; start the controllers, or correct the setting",
                  setting_,
                  config_.properties.at(setting_))
            : mistakes_.front();
    if (runtime_.clock.now() >= deadline_) return finish(problem);
    if (++round_count_ == 1)
        trace::log(runtime_.trace, trace::LogLevel::warning, "broker", "waiting: " + problem);
    timer_ =
        runtime_.executor.at(runtime_.clock.now() + cluster_check_pause, [this] { begin_round(); });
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

// Running brokers fetch the metadata log. The leader also lists those that have stopped, so this
// check takes time, and a node that restarts skips it.
void ClusterCheck::check_observers(const protocol::DescribeClusterResponse& cluster) {
    using Registered = protocol::DescribeClusterResponse::Broker;
    const auto leader =
        std::ranges::find(cluster.brokers, cluster.controller_id, &Registered::broker_id);
    if (directory_.has_metadata_log || leader == cluster.brokers.end()) return finish(std::nullopt);
    const runtime::Endpoint at{.host = leader->host,
                               .port = static_cast<std::uint16_t>(leader->port)};
    clients_.push_back(std::make_unique<rpc::Client>(runtime_, at, rpc::ClientConfig()));
    request_last_fetch([this](std::optional<WallTime> time) {
        if (!time) return finish(std::nullopt);
        timer_ = runtime_.executor.at(runtime_.clock.now() + observer_watch_time,
                                      [this, time] { expect_silence(*time); });
    });
}

void ClusterCheck::request_last_fetch(UniqueFunction<void(std::optional<WallTime>)> then) {
    using Response = protocol::DescribeQuorumResponse;
    auto done = [this, next = std::move(then)](
                    Expected<rpc::Answered<Response>, rpc::RpcError> got) mutable {
        next(got ? last_fetch_of(config_.node_id, got->response) : std::nullopt);
    };
    clients_.back()->send<Response>(client::describe_quorum_request(),
                                    {.timeout = cluster_check_timeout},
                                    gate_.wrap(std::move(done)));
}

void ClusterCheck::expect_silence(WallTime last_fetch) {
    request_last_fetch([this, last_fetch](std::optional<WallTime> time) {
        if (!time || *time - last_fetch < observer_watch_time / 2) return finish(std::nullopt);
        finish(
            fmt::format("another broker with node.id {} is running; stop it, or format an empty "
                        "directory with another node.id",
                        config_.node_id));
    });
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
