#pragma once

// GrowthRequests: the driver of ReplicaGrowth. It sends one request to the controller at a time,
// and repeats it until the metadata shows the result. On reactor 0.

#include "core/broker/cluster/controller_channel.hpp"
#include "core/broker/cluster/replica_growth.hpp"
#include "core/runtime/gate.hpp"

namespace glasslog::broker {

// The identity with which a broker forwards requests of its own.
Requester own_requester(const Config& config);

class GrowthRequests {
public:
    GrowthRequests(const runtime::Runtime& runtime,
                   ControllerChannel& channel,
                   const Config& config)
        : runtime_(runtime), channel_(channel), config_(config), growth_(config) {}

    void follow_image(metadata::ImagePtr image);

private:
    static constexpr Duration pause = Duration::seconds(1);

    void send();

    template <typename Body>
    void send(Body body, const std::string& description);

    const runtime::Runtime& runtime_;
    ControllerChannel& channel_;
    const Config& config_;
    ReplicaGrowth growth_;
    std::string last_description_;
    bool is_busy_ = false;  // from a request until the end of the pause after its response
    runtime::Timer timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::broker
