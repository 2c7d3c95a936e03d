#pragma once

// Broker: a node with all its parts, on the runtimes of its reactors. The same class runs on a real
// machine (cli) and in the simulator (sim).
//
//   start: open the log directory, listen, join the quorum, register with the controller, open all
//          logs, wait until the controller unfences the broker, serve
//   stop:  controlled shutdown, stop accepting requests, respond to pending ones, close logs and
//          metadata, write the clean-shutdown marker
//
// A node that is only a controller (process.roles=controller) skips the steps of a broker. In
// ZooKeeper mode a broker connects to ZooKeeper first, and registers after it has opened its logs.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/unique_function.hpp"
#include "core/broker/config/config.hpp"
#include "core/broker/disks/directory_health.hpp"
#include "core/metadata/controller/rules.hpp"
#include "core/metadata/controller/step_observer.hpp"
#include "core/raft/machine/step_observer.hpp"
#include "core/raft/rules.hpp"
#include "core/replication/partition/partition.hpp"
#include "core/runtime/runtime.hpp"
#include "core/storage/partition_log/partition_log.hpp"
#include "core/zookeeper_mode/rules.hpp"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::metadata {
class Service;
struct Image;
}  // namespace glasslog::metadata

namespace glasslog::replication {
class ReplicaObserver;
}

namespace glasslog::zookeeper::kafka {
class Coordination;
}

namespace glasslog::broker {

// Mistakes that only the simulator can select, and its observers of all state machines.
struct BrokerRules {
    replication::Rules replication;
    storage::StorageRules storage;
    raft::Rules quorum;
    metadata::Rules controller;
    coordinator::Rules groups;
    coordinator::transaction::Rules transactions;
    zookeeper::kafka::Rules zookeeper_mode = {};
    std::int16_t metadata_version_max = INT16_MAX;     // lower: the node acts as an older release
    replication::StepObserver on_partition_step = {};  // called on the partition's reactor
    raft::StepObserver on_quorum_step = {};            // called on reactor 0
    metadata::StepObserver on_controller_step = {};    // called on reactor 0
    coordinator::transaction::StepObserver on_transaction_step = {};  // on any reactor
    coordinator::share::StepObserver on_share_step = {};              // on the partition's reactor
    metadata::FoldObserver on_metadata_fold = {};                     // called on reactor 0
    replication::ReplicaObserver* replica_observer = nullptr;         // must outlive the broker
};

// Returned when the broker has started.
struct Started {
    std::string cluster_id;
    std::vector<runtime::Endpoint> listening;  // bound endpoints, in the order of `listeners`
    // The bound endpoints of the controller listeners.
    std::vector<runtime::Endpoint> controllers_listening;
};

class Reactor;

class Broker {
public:
    // One reactor for each runtime; config.reactor_count must be their number. Construct and
    // destroy it while no reactor runs, or in the thread of the only reactor.
    Broker(std::vector<runtime::Runtime> runtimes, Config config, BrokerRules rules = {});
    ~Broker();

    Broker(const Broker&) = delete;
    Broker& operator=(const Broker&) = delete;

    // Called once, possibly before the reactors run. `done` runs on reactor 0.
    void start(UniqueFunction<void(Expected<Started, IoError>)> done);

    // `report` runs on reactor 0, at most once, when a disk has failed or returned corrupt data,
    // or the controller has rejected this node. The process should exit.
    void on_failure(UniqueFunction<void(IoError)> report);

    // Called once on reactor 0, after start() was called, possibly before it has completed. `done`
    // runs on reactor 0.
    void stop(UniqueFunction<void()> done);

    // Only tests use this, and checks of the simulator that run outside of all reactors.
    Reactor& reactor(std::size_t index);

    // Returns null until the log directory is open, and in ZooKeeper mode. Only tests and checks
    // use it.
    metadata::Service* metadata();

    // Returns null in KRaft mode, and before start().
    zookeeper::kafka::Coordination* zookeeper_mode();

    // Returns the newest metadata on reactor 0, in either mode. It is null as long as both
    // metadata() and zookeeper_mode() are.
    std::shared_ptr<const metadata::Image> image() const;

    // Called on reactor 0. Says why this node has failed, if it cannot be a member of its cluster.
    std::optional<protocol::WireError> rejection() const;

    // Called on reactor 0. It is empty until the directories are open.
    std::vector<DirectoryHealth> directories() const;

    // `feed` runs on reactor 0 with this image and each later one. Requires that start() is done.
    void subscribe(UniqueFunction<void(std::shared_ptr<const metadata::Image>)> feed);

private:
    class Life;
    std::unique_ptr<Life> life_;
};

}  // namespace glasslog::broker
