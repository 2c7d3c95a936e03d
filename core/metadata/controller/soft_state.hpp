#pragma once

// SoftState: state of the active controller that is not in the log. It is lost when another
// controller takes over, which starts new sessions and timers. Source: KIP-631.

#include "core/base/ids.hpp"
#include "core/base/time.hpp"

#include <map>

namespace glasslog::metadata {

// The session of one incarnation of a broker.
struct BrokerSession {
    Instant deadline;                    // the broker is fenced if no heartbeat arrives before
    Offset metadata_offset = no_offset;  // the last record that the broker has applied
    Offset registered_at = no_offset;    // offset of its registration; unknown after a fail-over
    Offset shutdown_offset = no_offset;  // offset of the last record of its controlled shutdown
    bool is_extended = false;            // a late timer has extended it since the last heartbeat
    bool is_connected = false;           // a heartbeat arrived, and its connection still exists
};

struct SoftState {
    std::map<NodeId, BrokerSession> sessions;  // for each live broker, fenced or not
    Instant balance_at = Instant::never();     // next move of leaders to preferred replicas
    Instant unclean_at = Instant::never();     // next unclean elections
    Instant no_op_at = Instant::never();       // next NoOp record, unless others are written before

    // The next time at which on_timer() has work; never() without work.
    Instant next_deadline() const;

    bool is_alive(NodeId broker, Instant now) const;
};

}  // namespace glasslog::metadata
