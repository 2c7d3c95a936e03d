#pragma once

// "high-watermark-sound": the high watermark of a replica never decreases while its process runs,
// except when its log is truncated below it, and never passes the log end.

#include "core/trace/kinds.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>

namespace glasslog::sim {

class HighWatermarkSound {
public:
    std::optional<std::string> see(NodeId node, const trace::AnyKind& kind) {
        namespace kinds = trace::kinds;
        if (kind.is<kinds::NodeCrashed>() || kind.is<kinds::NodeStopped>()) {
            std::erase_if(replicas_, [&](const auto& entry) { return entry.first.node == node; });
        } else if (const auto* opened = kind.as<kinds::LogOpened>()) {
            replicas_[{node, opened->topic, opened->partition}] = {opened->log_end, Offset(0)};
        } else if (const auto* batch = kind.as<kinds::BatchAppended>()) {
            replicas_[{node, batch->topic, batch->partition}].log_end = batch->last + 1;
        } else if (const auto* truncated = kind.as<kinds::LogTruncated>()) {
            Marks& marks = replicas_[{node, truncated->topic, truncated->partition}];
            marks.log_end = truncated->to;
            marks.high_watermark = std::min(marks.high_watermark, truncated->to);
        } else if (const auto* moved = kind.as<kinds::HighWatermarkMoved>()) {
            return move(node, *moved);
        }
        return std::nullopt;
    }

private:
    struct Replica {
        NodeId node;
        std::string topic;
        PartitionIndex partition;

        friend auto operator<=>(const Replica&, const Replica&) = default;
    };

    struct Marks {
        Offset log_end;
        Offset high_watermark;
    };

    std::optional<std::string> move(NodeId node, const trace::kinds::HighWatermarkMoved& moved) {
        Marks& marks = replicas_[{node, moved.topic, moved.partition}];
        const Offset before = std::exchange(marks.high_watermark, moved.to);
        if (before <= moved.to && moved.to <= marks.log_end) return std::nullopt;
        const std::string where =
            fmt::format("{}-{} on node {}", moved.topic, moved.partition, node);
        if (moved.to < before)
            return fmt::format("{}: decreased from {} to {}", where, before, moved.to);
        return fmt::format("{}: {} is above the log end {}", where, moved.to, marks.log_end);
    }

    std::map<Replica, Marks> replicas_;
};

}  // namespace glasslog::sim
