#pragma once

// How the stage identifies a record, and what it knows of its content.

#include "core/timeline/snapshot/snapshot.hpp"

#include <string>

namespace glasslog::gui {

using trace::PartitionName;

// Identifies a record in all replicas. After a fail-over, an offset is used again in a new epoch.
struct RecordId {
    PartitionName partition;
    Offset offset;
    LeaderEpoch epoch;

    friend auto operator<=>(const RecordId&, const RecordId&) = default;
};

struct Content {
    std::string key;  // empty if the record has no key
    std::string value;
    bool is_known = false;  // the trace may not have it, or not yet
};

}  // namespace glasslog::gui
