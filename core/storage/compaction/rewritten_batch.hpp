#pragma once

// Encodes a batch again with a part of its records. Base offset, last offset, leader epoch,
// producer, sequence and the offset of each record stay, so the batch can have gaps, or be empty.
// Source: KIP-98 (empty batches), KIP-534 (delete horizon).

#include "core/protocol/batch/record_batch.hpp"

#include <optional>
#include <span>
#include <vector>

namespace glasslog::storage {

// `records` are records of `batch`, in order; they are compressed with its codec. `horizon` is the
// time from which tombstones or the marker may be removed; it takes the place of the base
// timestamp. A batch without records has no codec and no horizon, and keeps its largest timestamp,
// as in Kafka.
std::vector<std::uint8_t> rewritten_batch(const protocol::BatchView& batch,
                                          std::span<const protocol::RecordView> records,
                                          std::optional<WallTime> horizon);

}  // namespace glasslog::storage
