#pragma once

// ReplicaObserver: lets the simulator follow each Replica (replica.hpp), to compare its responses
// and its derived state with its log. A real broker has no observer.

#include "core/base/bytes.hpp"

namespace glasslog::replication {

class Replica;
struct Chain;

// The calls happen on the replica's reactor, and must not change anything.
class ReplicaObserver {
public:
    virtual ~ReplicaObserver() = default;

    // The log was opened or truncated, and the state of the machine was derived from its files.
    virtual void on_recovered(const Replica& replica) = 0;

    // The machine has made a step, whose effects are not executed yet.
    virtual void on_step(const Replica& replica) = 0;

    // These batches, which have their final offsets, are about to be written.
    virtual void on_append(const Replica& replica, const Bytes& batches) = 0;

    // The replica relies on these segments in the store from here on.
    virtual void on_copies(const Replica& replica, const Chain& chain) = 0;

    // The replica is being destroyed.
    virtual void on_gone(const Replica& replica) = 0;
};

}  // namespace glasslog::replication
