#pragma once

// K11 "min_isr_respected": while the ISR has fewer members than min.insync.replicas, the high
// watermark does not advance, and no batch is acknowledged with acks=all. Source: KIP-966.

#include "core/base/ids.hpp"

#include <fmt/format.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace glasslog::sim {

// what: "commits" or "acknowledges" a batch that ends at `end`.
inline std::optional<std::string> min_isr_respected(NodeId leader,
                                                    std::string_view what,
                                                    Offset end,
                                                    std::int64_t isr_count,
                                                    std::int64_t min_isr) {
    if (isr_count >= min_isr) return std::nullopt;
    return fmt::format("leader {} {} up to {} with {} in-sync replicas, the minimum is {}",
                       leader,
                       what,
                       end,
                       isr_count,
                       min_isr);
}

}  // namespace glasslog::sim
