#pragma once

// I2 "sequence_contiguous": in the log, the sequence numbers of an idempotent producer have no gap.

#include "core/base/ids.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

// expected: the sequence number after the producer's last batch in the log.
inline std::optional<std::string> sequence_contiguous(ProducerId producer,
                                                      Sequence expected,
                                                      Sequence stored) {
    if (stored == expected) return std::nullopt;
    return fmt::format("producer {}: sequence number {} is stored, {} was expected",
                       producer,
                       stored,
                       expected);
}

}  // namespace glasslog::sim
