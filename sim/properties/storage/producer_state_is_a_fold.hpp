#pragma once

// I5 "producer_state_is_a_fold": the producer state of a replica is what its log determines, so
// replicas with the same log detect the same duplicates. Source: KIP-98.

#include "core/log/producer_state.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

// from_log: the state after all batches in the log of `broker`.
inline std::optional<std::string> producer_state_is_a_fold(NodeId broker,
                                                           const log::ProducerState& state,
                                                           const log::ProducerState& from_log) {
    if (state == from_log) return std::nullopt;
    return fmt::format("the producer state of broker {} is not that of its log", broker);
}

}  // namespace glasslog::sim
