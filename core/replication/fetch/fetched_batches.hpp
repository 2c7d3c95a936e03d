#pragma once

// The records that a Fetch has read from one partition. Each part of such a payload consists of
// whole batches.

#include "core/base/ids.hpp"
#include "core/base/payload.hpp"

#include <cstddef>

namespace glasslog::replication {

// As many of the first batches as fit into `bytes_max`. Copies no bytes.
Payload batches_within(const Payload& records, std::size_t bytes_max);

// The offset after the last batch; `fetch_offset` if there are no batches.
Offset next_fetch_offset(const Payload& records, Offset fetch_offset);

}  // namespace glasslog::replication
