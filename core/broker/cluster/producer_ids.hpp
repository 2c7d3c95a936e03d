#pragma once

// ProducerIds: returns producer ids from the current block of this broker, and requests the next
// block from the controller. On reactor 0. Source: KIP-730.

#include "core/base/ids.hpp"
#include "core/base/unique_function.hpp"
#include "core/broker/cluster/controller_channel.hpp"
#include "core/protocol/messages/cluster/allocate_producer_ids.hpp"
#include "core/runtime/gate.hpp"

#include <cstdint>
#include <deque>
#include <optional>

namespace glasslog::broker {

class ProducerIds {
public:
    using Done = UniqueFunction<void(Expected<ProducerId, protocol::WireError>)>;

    // `epoch` refers to the broker epoch, which changes with each registration.
    ProducerIds(const runtime::Runtime& runtime,
                ControllerChannel& channel,
                const BrokerEpoch& epoch,
                NodeId broker);

    // Returns a new id. Waits for the next block if necessary. If too many callers wait, returns
    // COORDINATOR_LOAD_IN_PROGRESS, so that the client retries.
    void next(Done done);

    // True while a request for a block is unanswered, and has not timed out.
    bool is_asking() const { return is_asking_; }

private:
    static constexpr std::size_t waiting_count_max = 10'000;

    void ask_for_block();
    void take(const protocol::AllocateProducerIdsResponse& block);
    void refuse_all();
    void serve();

    const runtime::Runtime& runtime_;
    ControllerChannel& channel_;
    const BrokerEpoch& epoch_;
    NodeId broker_;
    std::optional<ProducerId> next_;  // the next id in the current block
    std::int64_t left_count_ = 0;
    bool is_asking_ = false;
    std::deque<Done> waiting_;
    runtime::Gate gate_;
};

}  // namespace glasslog::broker
