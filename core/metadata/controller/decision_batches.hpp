#pragma once

// Splits the records of one decision into batches, so that all of them take effect or none: one
// batch, which is atomic, or a transaction of records. Source: KIP-868;
// docs/explanation/controller.md, "Atomic changes".

#include "core/base/bytes.hpp"
#include "core/metadata/image/records.hpp"

#include <cstddef>
#include <cstdint>
#include <vector>

namespace glasslog::metadata {

inline constexpr std::int16_t transactions_since = 13;  // metadata.version 3.6-IV1

// Kafka's MAX_RECORDS_PER_USER_OP, and the largest batch that its quorum accepts.
struct BatchLimits {
    std::size_t records_max = 10'000;
    std::size_t bytes_max = 8U << 20;  // counts values; a larger record gets its own batch
};

// values: the encoded records, in the same order.
struct DecisionBatch {
    std::vector<Record> records;
    std::vector<Bytes> values;

    std::size_t size_bytes() const;
};

// Returns no batch if there are no records. level: the finalized metadata.version. Below 3.6-IV1
// there are no transactions, so several batches are not atomic.
std::vector<DecisionBatch> batches_of(std::vector<Record> records,
                                      std::int16_t level,
                                      const BatchLimits& limits);

}  // namespace glasslog::metadata
