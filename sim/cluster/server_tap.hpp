#pragma once

// ServerTap: shows what one process of a broker or controller receives, sends and stores to a
// ServerObserver. It sits above TLS and the attackers, and changes neither bytes nor times.

#include "core/broker/broker.hpp"
#include "core/replication/replica_observer.hpp"
#include "sim/workloads/layers.hpp"
#include "sim/world/world.hpp"

#include <list>
#include <memory>
#include <string>

namespace glasslog::sim {

// A connection that the server has accepted.
struct ServerLine {
    std::uint64_t id = 0;
    ReactorId reactor;
    std::string listener;
};

// All calls come in the middle of the server's code, and end with its process. A frame lacks its
// length.
class ServerObserver : public replication::ReplicaObserver {
public:
    // The request has arrived, and none of the server's tasks is half done.
    virtual void on_request(const ServerLine& line, const Bytes& frame) = 0;

    virtual void on_response(const ServerLine& line, const Bytes& frame) = 0;

    virtual void on_closed(const ServerLine& line) = 0;

    // See metadata::FoldObserver.
    virtual void on_fold(const metadata::Image& image, const raft::CommittedBatch* batch) = 0;
};

// It must outlive the program of its process.
class ServerTap final : private replication::ReplicaObserver {
public:
    ServerTap(World& world, NodeId node) : world_(world), node_(node) {}

    // Returns the runtime, and completes the rules, with which the program must be created.
    runtime::Runtime tapped(const runtime::Runtime& runtime);
    void attach(broker::BrokerRules& rules);

    // `observer` gets all calls from here on, as long as `program` runs.
    void begin(const Program& program, std::unique_ptr<ServerObserver> observer);

    // Destroys the observer.
    void end() { observer_.reset(); }

    NodeId node() const { return node_; }

private:
    class Connection;

    // Returns nullptr once the process has ended, because its destructors still respond.
    ServerObserver* observer() const;

    void on_recovered(const replication::Replica& replica) override;
    void on_step(const replication::Replica& replica) override;
    void on_append(const replication::Replica& replica, const Bytes& batches) override;
    void on_copies(const replication::Replica& replica, const replication::Chain& chain) override;
    void on_gone(const replication::Replica& replica) override;

    World& world_;
    NodeId node_;
    const Program* program_ = nullptr;
    std::unique_ptr<ServerObserver> observer_;
    std::list<LayeredTransport> transports_;  // one for each reactor
};

}  // namespace glasslog::sim
