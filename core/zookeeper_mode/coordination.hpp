#pragma once

// Coordination: a broker's part in a cluster in ZooKeeper mode, on reactor 0. It publishes metadata
// images, as metadata::Service does in KRaft, and runs the controller while this broker has that
// role.
//
//   connect -> load -> (the broker opens its logs) -> join -> … -> close
//
//                  creates /brokers/ids/N                  creates /controller
//   unregistered ─────────────────────────> registered ──────────────────────────> controller
//        ^                                    │    ^                                 │   │
//        │                                    │    └── a write of it is fenced, or ──┘   │
//        │                                    │        /controller is deleted            │
//        └──────── its session expires ───────┴──────────────────────────────────────────┘
//
// Safety: a deposed controller must have no effect. It cannot always know that it is deposed: it
// can be paused for longer than its session, and wake up in the middle of a decision. It might then
// elect a replica that has left the ISR meanwhile, and acknowledged records would be lost.
//
// 1. Each election raises the number in /controller_epoch, in the transaction that creates
//    /controller (Election::compete).
// 2. Each write of a controller checks the version of that znode, so ZooKeeper rejects it after the
//    next election (write_fenced). A decision is announced only after it is written
//    (ActiveController::execute).
// 3. A broker rejects requests with a lower controller epoch than it has seen, and those for an
//    earlier registration of itself (refusal, in coordination.cpp).
// 4. A partition's state is replaced only in the version that the controller has read
//    (Plan::write_state), and a broker never goes back to an older state (MetadataCache::update).
// 5. A controller resigns when its session expires (session_renewed). This only shortens the time
//    in which the other rules are needed.
//
// Sources: KAFKA-6082, KIP-380; docs/explanation/zookeeper.md, "Fencing".

#include "core/metadata/driver/service.hpp"
#include "core/protocol/messages/control/control.hpp"
#include "core/zookeeper_mode/options.hpp"
#include "core/zookeeper_mode/znodes.hpp"

namespace glasslog::zookeeper::kafka {

// on_registered: once, when the broker may handle requests. on_metadata: after each UpdateMetadata.
struct JoinListener {
    UniqueFunction<void()> on_registered;
    UniqueFunction<void()> on_metadata;
};

class Coordination {
public:
    // failed: the broker cannot start. It is called at most once, and before on_registered.
    Coordination(const runtime::Runtime& runtime,
                 ModeOptions options,
                 UniqueFunction<void(IoError)> failed);
    ~Coordination();
    Coordination(const Coordination&) = delete;
    Coordination& operator=(const Coordination&) = delete;

    // Opens the session, creates the persistent znodes that are missing, and returns the cluster
    // id.
    void connect(UniqueFunction<void(std::string cluster_id)> done);

    // Reads all configurations and the replicas of all topics, and publishes the first image.
    // on_disk: the topics of which this broker has logs; it does not start if one is unreadable.
    void load(metadata::Broker self, TopicIds on_disk, runtime::Task done);

    // Registers the broker, and takes part in the elections of the controller.
    void join(JoinListener listener);

    // Resigns and ends the session. May be called at any time, once.
    void close(runtime::Task done);

    // Handles the requests of a controller to this broker. They fail with STALE_CONTROLLER_EPOCH or
    // STALE_BROKER_EPOCH if they are fenced.
    protocol::LeaderAndIsrResponse take(const protocol::LeaderAndIsrRequest& request);
    protocol::StopReplicaResponse take(const protocol::StopReplicaRequest& request);
    protocol::UpdateMetadataResponse take(const protocol::UpdateMetadataRequest& request);

    // Requests to the controller. The response is NOT_CONTROLLER on other brokers.
    void ask(metadata::Request request, metadata::Answer<metadata::Response> done);
    void ask(const protocol::ControlledShutdownRequest& request,
             metadata::Answer<protocol::ControlledShutdownResponse> done);

    // `feed` runs on `reactor`, first with the current image.
    void subscribe(ReactorId reactor, metadata::MetadataFeed feed);

    // The image is never null. Its offset counts the images of this process.
    metadata::ImagePtr image() const;

    // The czxid of the last registration; -1 before the first.
    const BrokerEpoch& epoch() const;

    // The controller has checked all logs of this process that it may elect.
    void vouch_for_logs();

    // The last registration of which this broker has kept all records; see Broker::previous_epoch.
    BrokerEpoch complete_epoch() const;

    SessionId session() const;

    // Set while this broker acts as the controller.
    std::optional<std::int32_t> controller_epoch() const;

private:
    class Core;
    std::unique_ptr<Core> core_;
};

}  // namespace glasslog::zookeeper::kafka
