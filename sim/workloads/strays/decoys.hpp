#pragma once

// Decoys: wrong copies of a client's requests, which a broker must refuse in every state. A layer
// sends one just ahead of its original and drops the response, so the client knows nothing of it.
// A decoy reaches the right leader or coordinator, with all other fields as a live client has them.
//
// The checks of responses demand the refusal. If a refused decoy has had an effect, its client
// suffers from it, which the other checks see. An epoch that is off by one can be valid, so it is
// left to the DriftProgram.

#include "core/protocol/messages/headers.hpp"
#include "core/runtime/runtime.hpp"
#include "sim/workloads/layers.hpp"

#include <cstdint>

namespace glasslog::sim {

// Our client counts its correlation ids from zero.
inline bool is_decoy(const protocol::RequestHeader& header) {
    return header.correlation_id < CorrelationId(0);
}

// Adds the layer to a connection to a broker. The nth request of an API gets a decoy with the
// chance `weight` / (`weight` + n), so rare requests get about as many as frequent ones.
ConnectionPtr add_decoys(ConnectionPtr inner, const runtime::Runtime& runtime, std::int64_t weight);

}  // namespace glasslog::sim
