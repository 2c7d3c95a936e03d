#pragma once

// Metadata of a cluster and one connection to each broker in use. A producer and a consumer need a
// Cluster each: a long poll delays the requests that follow it on the same connection.

#include "core/base/time.hpp"
#include "core/client/client_error.hpp"
#include "core/client/cluster_view.hpp"
#include "core/rpc/client.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace glasslog::client {

struct NewRecord;

struct ClusterConfig {
    std::vector<runtime::Endpoint> bootstrap;  // at least one
    std::string client_id = "glasslog";
    Duration request_timeout = Duration::seconds(30);
    Duration retry_backoff = Duration::milliseconds(100);
    Duration metadata_age_max = Duration::seconds(300);  // metadata.max.age.ms
    bool allow_topic_creation = false;                   // by a Metadata request
    std::size_t in_flight_count_max = 5;                 // requests of one connection

    // Sees each record that a Producer accepts, like an interceptor of the Java client (KIP-42).
    std::function<void(const NewRecord&)> on_record = {};
};

template <typename T>
using ClientDone = UniqueFunction<void(Expected<T, ClientError>)>;

class Cluster {
public:
    Cluster(const runtime::Runtime& runtime, const ClusterConfig& config);
    ~Cluster();
    Cluster(const Cluster&) = delete;
    Cluster& operator=(const Cluster&) = delete;

    const ClusterView& view() const { return view_; }

    const ClusterConfig& config() const { return config_; }

    const runtime::Runtime& runtime() const { return runtime_; }

    // Adds a topic to those that refresh() requests.
    void watch(const std::string& topic);

    // Requests metadata of the brokers and the watched topics. Tries known brokers first, then the
    // bootstrap endpoints. Joins a refresh that is already running. `done` may be empty.
    void refresh(ClientDone<void> done);

    // Works like refresh(), but requests all topics.
    void refresh_all(ClientDone<void> done);

    // The leader of a partition, as some metadata has named it.
    struct Leadership {
        TopicPartition partition;
        NodeId leader;
        LeaderEpoch epoch;  // none with Metadata below version 7
    };

    // Asks each known broker and bootstrap endpoint. Returns true if all known brokers respond, and
    // no response has a later epoch or, without epochs, another leader. The view does not change.
    void confirm(Leadership leadership, UniqueFunction<void(bool)> done);

    bool is_connected(NodeId node) const;

    // Describes the problem in a sentence if the partition has no leader, or if the connection to
    // its leader is down.
    std::optional<std::string> outage_of(const TopicPartition& partition) const;

    // Records the throttle_time_ms of a response. Callers send no Produce or Fetch to that broker
    // before throttled_until(), and requests do not time out meanwhile. Source: KIP-219.
    void throttle(NodeId node, Duration time);
    Instant throttled_until(NodeId node) const;

    // Sends to a known broker.
    template <typename Response, typename Request>
    void send(NodeId node,
              Request request,
              const rpc::SendOptions& options,
              rpc::Client::Done<Response> done) {
        connection_to(node).send<Response>(std::move(request), options, std::move(done));
    }

    // Sends to any broker; works before the first refresh.
    template <typename Response, typename Request>
    void send_any(Request request,
                  const rpc::SendOptions& options,
                  rpc::Client::Done<Response> done) {
        any_connection().send<Response>(std::move(request), options, std::move(done));
    }

private:
    enum class Scope : std::uint8_t { watched, all };

    // At most one refresh of each scope runs at a time.
    struct Refresh {
        Scope scope = Scope::watched;
        bool is_running = false;
        bool is_stale = false;  // a topic was added since the request was sent: repeat it
        std::vector<ClientDone<void>> waiting;
    };

    rpc::Client* find_connection(NodeId node) const;
    rpc::Client& connection_to(NodeId node);
    rpc::Client& any_connection();
    rpc::Client& connection_at(const runtime::Endpoint& endpoint);
    std::vector<runtime::Endpoint> candidates() const;
    protocol::MetadataRequest request_for(Scope scope) const;
    void join(Refresh& refresh, ClientDone<void> done);
    void ask(Refresh& refresh, std::size_t tries_left);
    void answered(Refresh& refresh,
                  std::size_t tries_left,
                  Expected<rpc::Answered<protocol::MetadataResponse>, rpc::RpcError> answer);
    void confirm_with(std::vector<runtime::Endpoint> left,
                      Leadership leadership,
                      UniqueFunction<void(bool)> done);
    void check_identities();
    void finish(Refresh& refresh, const Expected<void, ClientError>& result);

    runtime::Runtime runtime_;
    ClusterConfig config_;
    ClusterView view_;
    std::set<std::string> watched_;
    std::map<runtime::Endpoint, std::unique_ptr<rpc::Client>> connections_;
    std::size_t next_candidate_ = 0;
    std::size_t refresh_count_ = 0;
    Refresh watched_refresh_{.scope = Scope::watched};
    Refresh full_refresh_{.scope = Scope::all};
    runtime::Gate gate_;
};

}  // namespace glasslog::client
