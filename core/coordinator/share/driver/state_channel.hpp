#pragma once

// StateChannel: sends requests to share coordinators, for the leaders of partitions and for group
// coordinators. It repeats a request while the coordinator is missing or loads, for ten seconds.

#include "core/coordinator/share/machine/state_coordinator.hpp"
#include "core/metadata/driver/broker_channel.hpp"

namespace glasslog::coordinator::share {

class StateChannel {
public:
    using Done = UniqueFunction<void(StateResult)>;

    // `listener` is inter.broker.listener.name. `create_topic` is called while __share_group_state
    // is missing, at most once a second.
    StateChannel(const runtime::Runtime& runtime,
                 std::string listener,
                 UniqueFunction<void()> create_topic);
    ~StateChannel();

    void apply(metadata::ImagePtr image);

    // Calls `done` once, never from inside this call. After COORDINATOR_NOT_AVAILABLE the request
    // may have been executed.
    void send(StateRequest request, Done done);

    // Asks the leader of a partition for its high watermark. `done` gets no_offset after any
    // failure.
    void find_end(const ShareKey& key, UniqueFunction<void(Offset)> done);

private:
    struct Call {
        StateRequest request;
        Instant deadline;
        Done done;
        Duration backoff = Duration::milliseconds(10);
        NodeId sent_to = no_node;  // while it waits for the response
        runtime::Timer timer = {};
    };

    void attempt(std::uint64_t id);

    template <typename Message>
    void transmit(std::uint64_t id, NodeId coordinator);
    void finish(std::uint64_t id, StateResult result);

    runtime::Runtime runtime_;
    UniqueFunction<void()> create_topic_;
    Instant create_at_;
    metadata::ImagePtr image_ = std::make_shared<const metadata::Image>();
    std::map<std::uint64_t, Call> calls_;
    std::uint64_t last_call_ = 0;
    metadata::BrokerChannel channel_;
    metadata::BrokerChannel queries_;  // separate, so that many queries cannot delay writes
    runtime::Gate gate_;
};

}  // namespace glasslog::coordinator::share
