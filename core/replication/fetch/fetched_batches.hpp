#pragma once

// These functions work on the records that a Fetch has read from one partition. Each part of such a
// payload consists of whole batches, except that a header can be apart from its records.

#include "core/base/ids.hpp"
#include "core/base/payload.hpp"

#include <cstddef>

namespace glasslog::replication {

// Returns as many of the first batches as fit into `bytes_max`, without copying them.
Payload batches_within(const Payload& records, std::size_t bytes_max);

// Returns the offset after the last batch, or `fetch_offset` if there are no batches.
Offset next_fetch_offset(const Payload& records, Offset fetch_offset);

}  // namespace glasslog::replication
