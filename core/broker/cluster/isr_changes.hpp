#pragma once

// IsrChanges: asks the controller to change the ISR of partitions that this broker leads. Changes
// of many partitions go into one AlterPartition request; one request at a time. On reactor 0.
// Source: KIP-497.

#include "core/broker/cluster/controller_channel.hpp"
#include "core/protocol/messages/cluster/alter_partition.hpp"
#include "core/replication/requests.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"

#include <map>
#include <string>

namespace glasslog::broker {

class IsrChanges {
public:
    using Answered = UniqueFunction<void(const replication::PartitionId&, replication::IsrAltered)>;

    // `epoch` refers to the broker epoch, which changes with each registration. `answered` is
    // called for each answer of the controller.
    IsrChanges(const runtime::Runtime& runtime,
               ControllerChannel& channel,
               const BrokerEpoch& epoch,
               NodeId broker,
               Answered answered);

    // Replaces an earlier change of the partition that was not sent yet.
    void ask(const replication::PartitionId& partition, replication::AlterIsr change);

private:
    struct Change : replication::AlterIsr {
        bool is_retry = false;  // an earlier copy may still reach a controller
    };

    using Changes = std::map<replication::PartitionId, Change>;

    static constexpr std::size_t changes_per_request_max = 5'000;
    static constexpr Duration retry_interval = Duration::milliseconds(50);

    void send();
    protocol::AlterPartitionRequest request_for(const Changes& changes) const;
    void take(Changes sent, Expected<protocol::AlterPartitionResponse, std::string> answer);
    void retry(Changes changes);

    const runtime::Runtime& runtime_;
    ControllerChannel& channel_;
    const BrokerEpoch& epoch_;
    NodeId broker_;
    Answered answered_;
    Changes waiting_;
    bool is_asking_ = false;
    runtime::Timer retry_timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::broker
