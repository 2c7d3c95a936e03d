#pragma once

// Which leader epochs a log keeps on the disk after its first records are deleted.

#include "core/base/ids.hpp"
#include "core/base/uuid.hpp"

namespace glasslog::storage {

// Returns the first offset whose epoch is kept, for a log that is durable from `start` to `end`.
//
// A partition without records keeps the epoch of its last deleted one. Otherwise the controller
// could compare only its end, and would prefer the longer log of a deposed leader (KIP-966). The
// log of a quorum has that epoch in its snapshot. The scenario `emptied-log-outranks` checks it.
inline Offset start_of_kept_epochs(const Uuid& topic_id, Offset start, Offset end) {
    const bool is_of_topic = !topic_id.is_zero() && topic_id != metadata_topic_id;
    return is_of_topic && end <= start && start > Offset(0) ? start - 1 : start;
}

}  // namespace glasslog::storage
