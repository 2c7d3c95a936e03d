#pragma once

// BrokerLinks: the controller's connections to the live brokers, including its own. Each broker
// gets one control request at a time, in order. A request is repeated until the broker has
// responded or its registration has ended.

#include "core/protocol/messages/control/control.hpp"
#include "core/rpc/client.hpp"
#include "core/zookeeper_mode/plan.hpp"

#include <deque>
#include <variant>

namespace glasslog::zookeeper::kafka {

class BrokerLinks {
public:
    // answered: called after each response, and after each failure.
    BrokerLinks(const runtime::Runtime& runtime,
                const ModeOptions& options,
                std::int32_t controller_epoch,
                runtime::Task answered);
    ~BrokerLinks();

    // Sends the changes, and the list of live brokers. A broker that has no link yet gets all
    // partitions. deleting: topics that are sent as deleted.
    void announce(const metadata::Image& image,
                  const PartitionChanges& changes,
                  const std::set<Uuid>& deleting);

    // After this call, announce() sends everything to all brokers again.
    void drop_all();

    // True if the broker has accepted the deletion of its replicas of the topic.
    bool has_deleted(NodeId broker, const Uuid& topic) const;

    void end_deletion(const Uuid& topic);

    // True if only brokers that cannot be reached have requests outstanding.
    bool is_idle() const;

private:
    using Body = std::variant<protocol::LeaderAndIsrRequest,
                              protocol::StopReplicaRequest,
                              protocol::UpdateMetadataRequest>;

    struct Command {
        Body body;
        std::vector<Uuid> deletes;  // topics
    };

    struct Link {
        BrokerEpoch epoch;
        std::unique_ptr<rpc::Client> client;
        std::deque<Command> queue;  // the first one is being sent
        bool is_failing = false;
        runtime::Timer retry_timer;
        runtime::Gate gate;
    };

    Link* open(const metadata::Broker& broker);
    void drop(NodeId broker);
    void push(NodeId broker, Command command);
    void send_first(NodeId broker);
    void report_failure(NodeId broker, const rpc::RpcError& error) const;
    void finish_first(NodeId broker, std::optional<protocol::WireError> error);

    const runtime::Runtime& runtime_;
    const ModeOptions& options_;
    std::int32_t controller_epoch_;
    runtime::Task answered_;
    std::map<NodeId, std::unique_ptr<Link>> links_;
    std::map<Uuid, std::set<NodeId>> deleted_;
};

}  // namespace glasslog::zookeeper::kafka
