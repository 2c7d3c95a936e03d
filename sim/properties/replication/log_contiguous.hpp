#pragma once

// "log-contiguous": on every replica, each batch of a partition begins at the end of the previous
// batch. Truncating or opening a log sets its end. A follower can skip the offsets that some
// replica has compacted.

#include "core/trace/kinds.hpp"
#include "core/trace/kinds/compaction.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <utility>

namespace glasslog::sim {

class LogContiguous {
public:
    std::optional<std::string> see(NodeId node, const trace::AnyKind& kind) {
        namespace kinds = trace::kinds;
        if (const auto* e = kind.as<kinds::LogOpened>()) {
            ends_[{node, e->topic, e->partition}] = e->log_end;
        } else if (const auto* truncated = kind.as<kinds::LogTruncated>()) {
            ends_[{node, truncated->topic, truncated->partition}] = truncated->to;
        } else if (const auto* cleaned = kind.as<kinds::SegmentsCompacted>()) {
            Offset& end = compacted_ends_[{cleaned->topic, cleaned->partition}];
            end = std::max(end, cleaned->upto);
        } else if (const auto* batch = kind.as<kinds::BatchAppended>()) {
            return append(node, *batch);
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

    std::optional<std::string> append(NodeId node, const trace::kinds::BatchAppended& batch) {
        const Replica replica{node, batch.topic, batch.partition};
        const auto [end, is_new] = ends_.try_emplace(replica, batch.base);
        const Offset expected = std::exchange(end->second, batch.last + 1);
        if (batch.base == expected) return std::nullopt;
        const auto compacted = compacted_ends_.find({batch.topic, batch.partition});
        const bool may_skip = compacted != compacted_ends_.end() && batch.last < compacted->second;
        if (batch.base > expected && may_skip) return std::nullopt;
        return fmt::format("{}-{} on node {}: batch at {}, but the log ends at {}",
                           batch.topic,
                           batch.partition,
                           node,
                           batch.base,
                           expected);
    }

    std::map<Replica, Offset> ends_;
    std::map<std::pair<std::string, PartitionIndex>, Offset> compacted_ends_;
};

}  // namespace glasslog::sim
