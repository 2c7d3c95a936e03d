#pragma once

// CommandFence decides which requests of controllers a broker obeys. It does no I/O. Sources:
// KIP-380; docs/explanation/zookeeper.md, "Fencing".

#include "core/base/ids.hpp"
#include "core/zookeeper_mode/rules.hpp"

#include <cstdint>

namespace glasslog::zookeeper::kafka {

struct CommandSender {
    NodeId controller;
    std::int32_t controller_epoch = 0;
    BrokerEpoch broker_epoch;  // this broker's, as the controller has read it
};

class CommandFence {
public:
    enum class Verdict : std::uint8_t {
        obeyed,
        new_controller,  // it is obeyed, too
        stale_broker_epoch,
        stale_controller_epoch
    };

    explicit CommandFence(ControllerEpochRule rule) : rule_(rule) {}

    // `registered` is the present epoch of this broker.
    Verdict judge(const CommandSender& sender, BrokerEpoch registered) {
        // The request was meant for an earlier registration. A late StopReplica from this broker's
        // last shutdown would stop the replicas that it has just started. Each registration has a
        // higher epoch than the last, so that request has a lower one.
        if (sender.broker_epoch != no_broker_epoch && sender.broker_epoch < registered)
            return Verdict::stale_broker_epoch;
        // ZooKeeper cannot fence requests that are on their way. Suppose that controller 1 begins
        // to delete topic t and is paused. Controller 2 completes the deletion, and t is created
        // again. When controller 1 wakes up, its StopReplica would delete the new topic's log. But
        // controller 2 has sent requests here to create that log, so this broker knows the higher
        // epoch. The property `controller-fencing` checks it.
        if (sender.controller_epoch < newest_epoch_ && rule_ == ControllerEpochRule::rejects_older)
            return Verdict::stale_controller_epoch;
        if (sender.controller_epoch <= newest_epoch_) return Verdict::obeyed;
        newest_epoch_ = sender.controller_epoch;
        return Verdict::new_controller;
    }

    std::int32_t newest_epoch() const { return newest_epoch_; }

private:
    ControllerEpochRule rule_;
    std::int32_t newest_epoch_ = 0;
};

}  // namespace glasslog::zookeeper::kafka
