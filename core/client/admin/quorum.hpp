#pragma once

// Admin client for the metadata quorum: describes it, and adds and removes voters. Brokers forward
// the requests to the controllers; of the controllers only the leader answers them (KIP-595,
// KIP-836, KIP-853, KIP-919).

#include "core/base/expected.hpp"
#include "core/base/uuid.hpp"
#include "core/client/client_error.hpp"
#include "core/client/cluster.hpp"
#include "core/protocol/messages/cluster/endpoints.hpp"
#include "core/protocol/messages/configs/incremental_alter_configs.hpp"
#include "core/protocol/messages/quorum/describe_quorum.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::client {

// One replica of the metadata log as its leader sees it.
struct QuorumReplica {
    NodeId id = no_node;
    Uuid directory_id;  // zero: unknown
    Offset log_end = no_offset;
    // For the leader itself, both are the time of the response.
    std::optional<WallTime> last_fetch;
    std::optional<WallTime> last_caught_up;  // likewise

    friend bool operator==(const QuorumReplica&, const QuorumReplica&) = default;
};

struct QuorumView {
    NodeId leader = no_node;
    LeaderEpoch epoch = no_leader_epoch;
    Offset high_watermark = no_offset;  // -1: the leader has not computed it yet
    std::vector<QuorumReplica> voters;
    std::vector<QuorumReplica> observers;
    std::map<NodeId, std::vector<protocol::VoterEndpoint>> endpoints;  // where the voters listen

    const QuorumReplica* find_voter(NodeId id) const;
    const QuorumReplica* find_observer(NodeId id) const;

    friend bool operator==(const QuorumView&, const QuorumView&) = default;
};

// Converts a response; returns its error if the request or the partition has one.
Expected<QuorumView, ClientError> quorum_view(const protocol::DescribeQuorumResponse& response);

protocol::DescribeQuorumRequest describe_quorum_request();

// Whether ClusterConfig::bootstrap lists brokers or controllers.
enum class BootstrapKind : std::uint8_t { brokers, controllers };

struct NewVoter {
    NodeId id = no_node;
    Uuid directory_id;
    std::vector<protocol::VoterEndpoint> listeners;
};

// Every call tries one endpoint after another until the leader has responded, and fails after
// ClusterConfig::request_timeout. A change that the leader cannot start yet (REQUEST_TIMED_OUT) is
// retried; a change without a response is not, because it may have been made.
class QuorumAdmin {
public:
    QuorumAdmin(const runtime::Runtime& runtime, const ClusterConfig& cluster, BootstrapKind kind);
    ~QuorumAdmin();
    QuorumAdmin(const QuorumAdmin&) = delete;
    QuorumAdmin& operator=(const QuorumAdmin&) = delete;

    void describe(ClientDone<QuorumView> done);
    void cluster_id(ClientDone<std::string> done);

    // Completes when the new voter set is committed. duplicate_voter: a voter with this id already
    // exists.
    void add_voter(const NewVoter& voter, ClientDone<void> done);

    // voter_not_found: no voter has this id and directory id.
    void remove_voter(NodeId id, const Uuid& directory_id, ClientDone<void> done);

    // Removes the registration of a controller that will not run again (KIP-1312).
    void unregister_controller(NodeId id, ClientDone<void> done);

    // Unlike a broker, a controller changes the settings of any node, also of one that is down or
    // refuses connections (KIP-919). That node cannot check the values before they are stored.
    void alter_configs(protocol::IncrementalAlterConfigsRequest request, ClientDone<void> done);

    // Upgrades kraft.version to 1, which writes the voters of the configuration files to the log.
    // is_only_checked: only validates the request.
    void upgrade(bool is_only_checked, ClientDone<void> done);

    // Upgrades any features to these levels. Either all of them change or none.
    void upgrade(const std::map<std::string, std::int16_t>& levels,
                 bool is_only_checked,
                 ClientDone<void> done);

private:
    class Calls;  // calls in flight

    std::unique_ptr<Calls> calls_;
};

}  // namespace glasslog::client
