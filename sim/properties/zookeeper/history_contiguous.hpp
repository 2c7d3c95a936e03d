#pragma once

// Z2 "history_contiguous": zxids count the transactions of each epoch from 1, without a gap.

#include "sim/properties/zookeeper/tree_model.hpp"

#include <fmt/format.h>

namespace glasslog::sim::zk {

inline std::optional<std::string> history_contiguous(Zxid previous, Zxid next) {
    const std::int64_t epoch = next.value() >> 32;
    const bool begins_epoch = epoch > previous.value() >> 32 && next == Zxid(epoch << 32 | 1);
    if (begins_epoch || next == previous + 1) return std::nullopt;
    return fmt::format("transaction {} follows {}", hex(next), hex(previous));
}

}  // namespace glasslog::sim::zk
