#pragma once
// Inspector asks every broker and the controller for the state of a cluster.

#include "core/client/admin/quorum.hpp"
#include "core/client/admin/replicas.hpp"
#include "core/protocol/messages/partitions/describe_log_dirs.hpp"

#include <map>
#include <optional>
#include <vector>

namespace glasslog::client::operations {

struct InspectedBroker {
    BrokerView view;
    std::optional<ClientError> error = {};  // why it has not answered
    protocol::DescribeLogDirsResponse status = {};
    std::map<TopicPartition, std::int64_t> sizes = {};  // its replicas have so many bytes

    bool is_up() const { return !view.is_fenced && !error; }

    bool is_cordoned() const;
};

// It is no atomic picture. The controller is asked after the brokers.
struct Inspection {
    std::map<NodeId, InspectedBroker> brokers;
    std::vector<TopicView> topics;  // sorted by name
    bool do_brokers_agree = true;   // on all leaders, replicas and in-sync replicas
    Reassignments ongoing;
    std::optional<QuorumView> quorum;             // missing in ZooKeeper mode
    std::optional<ClientError> controller_error;  // with it, the previous two are unknown

    // Returns the brokers that are registered or have replicas, but are not up.
    std::set<NodeId> missing_brokers() const;

    // Returns the voters that have not had the leader's whole log for some seconds.
    std::set<NodeId> lagging_voters() const;

    // Returns the size of the largest replica, in bytes.
    std::int64_t size_of(const TopicPartition& partition) const;
};

// Sends each request once. One inspection can run at a time.
class Inspector {
public:
    explicit Inspector(Cluster& cluster) : cluster_(cluster) {}

    // Fails only if no broker answers, or if the user may not describe the cluster.
    void inspect(ClientDone<Inspection> done);

private:
    using Stage = void (Inspector::*)();

    void ask_brokers();
    void ask_broker(NodeId id);
    void ask_controller();
    void finish();
    void take_topics(const protocol::MetadataResponse& response);

    // Passes the response to `read`, and stores an error of either in `error`. The last of the open
    // requests begins `next_`.
    template <typename Request, typename Reader>
    void send(NodeId broker, Request request, std::optional<ClientError>& error, Reader read);

    Cluster& cluster_;
    Inspection found_;
    std::optional<ClientError> error_;
    bool has_topics_ = false;
    std::size_t open_count_ = 0;
    Stage next_ = nullptr;
    ClientDone<Inspection> done_;
    runtime::Gate gate_;
};

}  // namespace glasslog::client::operations
