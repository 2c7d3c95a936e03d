#include "core/client/cluster.hpp"

#include "core/base/clear_in_order.hpp"
#include "core/protocol/messages/api_versions.hpp"
#include "core/protocol/software.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::client {
namespace {

bool is_contradicted(const Cluster::Leadership& leadership,
                     const protocol::MetadataResponse& response) {
    ClusterView view;
    view.apply(response);
    const PartitionView* const other = view.find_partition(leadership.partition);
    if (other == nullptr) return false;
    if (other->leader_epoch == no_leader_epoch || leadership.epoch == no_leader_epoch)
        return other->leader != leadership.leader;
    return other->leader_epoch > leadership.epoch;
}

}  // namespace

Cluster::Cluster(const runtime::Runtime& runtime, const ClusterConfig& config)
    : runtime_(runtime), config_(config) {
    CHECK(!config.bootstrap.empty());
}

Cluster::~Cluster() {
    clear_in_order(connections_);
}

void Cluster::watch(const std::string& topic) {
    if (watched_.insert(topic).second) watched_refresh_.is_stale = true;
}

// --- connections --------------------------------------------------------------------------------

rpc::Client& Cluster::connection_at(const runtime::Endpoint& endpoint) {
    const auto found = connections_.find(endpoint);
    if (found != connections_.end()) return *found->second;
    const rpc::ClientConfig config{.client_id = config_.client_id,
                                   .in_flight_count_max = config_.in_flight_count_max};
    auto client = std::make_unique<rpc::Client>(runtime_, endpoint, config);
    return *connections_.emplace(endpoint, std::move(client)).first->second;
}

rpc::Client* Cluster::find_connection(NodeId node) const {
    const runtime::Endpoint* const endpoint = view_.find_broker(node);
    if (endpoint == nullptr) return nullptr;
    const auto found = connections_.find(*endpoint);
    return found == connections_.end() ? nullptr : found->second.get();
}

bool Cluster::is_connected(NodeId node) const {
    const rpc::Client* const connection = find_connection(node);
    return connection != nullptr && connection->is_connected();
}

std::optional<std::string> Cluster::outage_of(const TopicPartition& partition) const {
    if (view_.find_partition(partition) == nullptr) return std::nullopt;
    const std::optional<NodeId> leader = view_.leader_of(partition);
    if (!leader) return view_.missing_leader_text(partition);
    if (find_connection(*leader) == nullptr || is_connected(*leader)) return std::nullopt;
    return view_.silent_leader_text(partition);
}

void Cluster::throttle(NodeId node, Duration time) {
    if (time <= Duration()) return;
    if (rpc::Client* const connection = find_connection(node)) connection->throttle(time);
}

Instant Cluster::throttled_until(NodeId node) const {
    const rpc::Client* const connection = find_connection(node);
    return connection == nullptr ? Instant() : connection->throttled_until();
}

rpc::Client& Cluster::connection_to(NodeId node) {
    const runtime::Endpoint* const endpoint = view_.find_broker(node);
    return endpoint == nullptr ? any_connection() : connection_at(*endpoint);
}

rpc::Client& Cluster::any_connection() {
    for (const auto& [endpoint, client] : connections_) {
        if (client->is_connected()) return *client;
    }
    const std::vector<runtime::Endpoint> all = candidates();
    return connection_at(all[next_candidate_++ % all.size()]);
}

// Known brokers, then the other bootstrap endpoints.
std::vector<runtime::Endpoint> Cluster::candidates() const {
    std::vector<runtime::Endpoint> found;
    for (const auto& [node, endpoint] : view_.brokers())
        found.push_back(endpoint);
    for (const runtime::Endpoint& endpoint : config_.bootstrap) {
        if (std::ranges::find(found, endpoint) == found.end()) found.push_back(endpoint);
    }
    return found;
}

// --- metadata -----------------------------------------------------------------------------------

void Cluster::refresh(ClientDone<void> done) {
    join(watched_refresh_, std::move(done));
}

void Cluster::refresh_all(ClientDone<void> done) {
    join(full_refresh_, std::move(done));
}

void Cluster::join(Refresh& refresh, ClientDone<void> done) {
    if (done) refresh.waiting.push_back(std::move(done));
    if (refresh.is_running) return;
    refresh.is_running = true;
    ask(refresh, candidates().size());
}

protocol::MetadataRequest Cluster::request_for(Scope scope) const {
    protocol::MetadataRequest request;
    request.allow_auto_topic_creation = config_.allow_topic_creation;
    if (scope == Scope::all) return request;
    request.topics.emplace();
    for (const std::string& topic : watched_)
        request.topics->push_back({.topic_id = {}, .name = topic});
    return request;
}

void Cluster::ask(Refresh& refresh, std::size_t tries_left) {
    refresh.is_stale = false;
    any_connection().send<protocol::MetadataResponse>(
        request_for(refresh.scope),
        rpc::SendOptions{.timeout = config_.request_timeout},
        gate_.wrap([this, &refresh, tries_left](
                       Expected<rpc::Answered<protocol::MetadataResponse>, rpc::RpcError> answer) {
            answered(refresh, tries_left, std::move(answer));
        }));
}

void Cluster::answered(Refresh& refresh,
                       std::size_t tries_left,
                       Expected<rpc::Answered<protocol::MetadataResponse>, rpc::RpcError> answer) {
    if (!answer) {
        if (tries_left > 1) return ask(refresh, tries_left - 1);
        return finish(refresh, Unexpected{from_rpc(answer.error())});
    }
    if (refresh.scope == Scope::all) view_.forget_topics();
    view_.apply(answer->response);
    if (refresh.is_stale) return ask(refresh, candidates().size());
    // A client that has reached the wrong broker is refused again and again, and so refreshes
    // often.
    constexpr std::size_t refreshes_between_checks = 16;
    if (++refresh_count_ % refreshes_between_checks == 0) check_identities();
    finish(refresh, {});
}

void Cluster::confirm(Leadership leadership, UniqueFunction<void(bool)> done) {
    confirm_with(candidates(), std::move(leadership), std::move(done));
}

void Cluster::confirm_with(std::vector<runtime::Endpoint> left,
                           Leadership leadership,
                           UniqueFunction<void(bool)> done) {
    using Response = protocol::MetadataResponse;
    const runtime::Endpoint at = std::move(left.back());
    left.pop_back();
    // An outdated broker may not list its successor, so the bootstrap endpoints are asked, too.
    // They need not respond, because they can name brokers that are gone for good.
    const bool must_respond =
        std::ranges::any_of(view_.brokers(), [&](const auto& one) { return one.second == at; });
    protocol::MetadataRequest request;
    request.allow_auto_topic_creation = config_.allow_topic_creation;
    request.topics.emplace().push_back({.topic_id = {}, .name = leadership.partition.topic});
    auto then = [this,
                 must_respond,
                 left = std::move(left),
                 leadership = std::move(leadership),
                 done = std::move(done)](
                    const Expected<rpc::Answered<Response>, rpc::RpcError>& answer) mutable {
        if (answer ? is_contradicted(leadership, answer->response) : must_respond)
            return done(false);
        if (left.empty()) return done(true);
        confirm_with(std::move(left), std::move(leadership), std::move(done));
    };
    connection_at(at).send<Response>(std::move(request),
                                     {.timeout = config_.request_timeout},
                                     gate_.wrap(std::move(then)));
}

// Closes connections whose address has led to another broker, as with an outdated DNS entry.
// Source: KIP-1242.
void Cluster::check_identities() {
    using Response = protocol::ApiVersionsResponse;
    for (const auto& [node, endpoint] : view_.brokers()) {
        if (!is_connected(node) || view_.cluster_id().empty()) continue;
        rpc::Client& connection = connection_at(endpoint);
        connection.send<Response>(
            protocol::ApiVersionsRequest{protocol::software_name,
                                         protocol::software_version,
                                         view_.cluster_id(),
                                         node},
            {.timeout = config_.request_timeout, .version_min = protocol::Version(5)},
            [&connection](const Expected<rpc::Answered<Response>, rpc::RpcError>& answer) {
                if (answer &&
                    answer->response.error_code == protocol::WireError::rebootstrap_required)
                    connection.disconnect();
            });
    }
}

void Cluster::finish(Refresh& refresh, const Expected<void, ClientError>& result) {
    refresh.is_running = false;
    std::vector<ClientDone<void>> waiting = std::exchange(refresh.waiting, {});
    for (ClientDone<void>& done : waiting)
        done(result);
}

}  // namespace glasslog::client
