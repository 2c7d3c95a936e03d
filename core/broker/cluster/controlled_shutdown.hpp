#pragma once

// ControlledShutdown: in ZooKeeper mode, asks the controller to move the leadership of partitions
// away from this broker before it stops. On reactor 0.

#include "core/broker/cluster/controller_channel.hpp"
#include "core/protocol/messages/control/controlled_shutdown.hpp"

namespace glasslog::broker {

class ControlledShutdown {
public:
    // `done` runs when the controller has responded, or when none has within the limits of
    // `timing`.
    ControlledShutdown(const runtime::Runtime& runtime,
                       ControllerChannel& channel,
                       protocol::ControlledShutdownRequest request,
                       const LifeTiming& timing,
                       runtime::Task done);

private:
    void send();
    void give_up_at(Instant deadline);
    void finish();

    const runtime::Runtime& runtime_;
    ControllerChannel& channel_;
    protocol::ControlledShutdownRequest request_;
    Duration retry_interval_;
    runtime::Task done_;
    Instant deadline_ = Instant::never();
    runtime::Timer deadline_timer_;
    runtime::Timer retry_timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::broker
