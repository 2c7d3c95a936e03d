#pragma once

// Coordination: a broker's part in a cluster in ZooKeeper mode, on reactor 0. It publishes metadata
// images, as metadata::Service does in KRaft, and runs the controller while this broker has that
// role. docs/explanation/zookeeper.md.
//
//   connect -> load -> (the broker opens its logs) -> join -> … -> close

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

    // Requests of a controller to this broker.
    protocol::LeaderAndIsrResponse take(const protocol::LeaderAndIsrRequest& request);
    protocol::StopReplicaResponse take(const protocol::StopReplicaRequest& request);
    protocol::UpdateMetadataResponse take(const protocol::UpdateMetadataRequest& request);

    // Requests to the controller. The response is NOT_CONTROLLER on other brokers.
    void ask(metadata::Request request, metadata::Answer<metadata::Response> done);
    void ask(const protocol::ControlledShutdownRequest& request,
             metadata::Answer<protocol::ControlledShutdownResponse> done);

    // `feed` runs on `reactor`, first with the current image.
    void subscribe(ReactorId reactor, metadata::MetadataFeed feed);

    // Never null. Its offset counts the images of this process.
    metadata::ImagePtr image() const;

    // The czxid of the last registration; -1 before the first.
    const BrokerEpoch& epoch() const;

    SessionId session() const;

    // Set while this broker acts as the controller.
    std::optional<std::int32_t> controller_epoch() const;

    // What the controller has read and written. Null on other brokers, and while it reads.
    const metadata::Image* controller_image() const;

private:
    class Core;
    std::unique_ptr<Core> core_;
};

}  // namespace glasslog::zookeeper::kafka
