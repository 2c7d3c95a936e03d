#pragma once

// Moves the committed offsets of a group without members.

#include "core/client/consumer/consumer.hpp"
#include "gui/window/browser/worker.hpp"

namespace glasslog::gui::browser {

// `to` is limited to each log, and a time after its last record means its end.
struct OffsetReset {
    std::string group;
    std::string topic;
    std::optional<PartitionIndex> partition;  // empty: all
    client::StartAt to;
};

// It commits nothing unless the new offsets of all partitions are known.
Result<void> reset_offsets(Link& link, const OffsetReset& reset);

}  // namespace glasslog::gui::browser
