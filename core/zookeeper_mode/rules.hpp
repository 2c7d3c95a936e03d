#pragma once

// Mistakes of ZooKeeper mode that a simulation can plant. The first enumerator is always correct.
// Source: KAFKA-6082; docs/explanation/zookeeper.md, "Fencing".

#include <cstdint>

namespace glasslog::zookeeper::kafka {

// A broker receives a control request with an older controller epoch than an earlier request.
enum class ControllerEpochRule : std::uint8_t {
    rejects_older,
    ignored,  // stale-controller-command
};

// Whether the controller's writes depend on the versions of /controller_epoch and of their znodes.
enum class WriteRule : std::uint8_t {
    fenced,
    unconditional,  // zk-expiry-zombie
};

// When a controller gives up its role. when_fenced: only after ZooKeeper has rejected a write.
enum class ResignRule : std::uint8_t {
    with_the_session,
    when_fenced,  // zk-expiry-zombie
};

struct Rules {
    ControllerEpochRule controller_epoch = ControllerEpochRule::rejects_older;
    WriteRule writes = WriteRule::fenced;
    ResignRule resign = ResignRule::with_the_session;
};

}  // namespace glasslog::zookeeper::kafka
