#pragma once

// Validates the batches that producers send to a leader, in the same order and with the same error
// codes as Kafka. Checks that need the log (leadership, sequence numbers, transactions) are in
// core/replication.

#include "core/protocol/batch/batch_builder.hpp"
#include "core/protocol/codec/walk.hpp"
#include "core/protocol/errors.hpp"

namespace glasslog::protocol {

// An invalid record, for record_errors in responses to Produce 8 and later.
struct RecordRefusal {
    std::int32_t index = 0;  // within the batch
    std::string message;
};

// Why a batch is rejected. tells_log_start: true if the response contains the log start offset of
// the partition, false if it contains -1, as in Kafka.
struct BatchRefusal {
    WireError code = WireError::invalid_record;
    std::string message;
    std::vector<RecordRefusal> records;
    bool tells_log_start = false;
};

// Step 1, before the partition is looked up: exactly one batch of magic 2, and zstd only from
// Produce 7. The view points into `records`. As in Kafka, a few bytes may follow the batch, fewer
// than the start of a batch; they are ignored.
Expected<BatchView, BatchRefusal> check_produced_format(ByteView records, Version produce_version);

// Settings of the topic to which a batch is appended.
struct BatchRules {
    std::size_t batch_bytes_max = 1048588;                      // max.message.bytes
    std::size_t decompressed_bytes_max = 128U << 20;            // for the records of one batch
    bool requires_keys = false;                                 // cleanup.policy has compact
    TimestampType timestamp_type = TimestampType::create_time;  // message.timestamp.type
    std::int64_t timestamp_before_ms_max = INT64_MAX;           // message.timestamp.before.max.ms
    std::int64_t timestamp_after_ms_max = 3'600'000;            // message.timestamp.after.max.ms
    std::size_t compressed_record_bytes_max = SIZE_MAX;         // max.decompressed.message.bytes
    std::int64_t now_ms = 0;                                    // wall time
};

// Properties of a valid batch. max_timestamp and timestamp_type are passed to assign().
struct CheckedBatch {
    TimestampType timestamp_type = TimestampType::create_time;
    std::int64_t max_timestamp = -1;
    std::int32_t max_timestamp_delta = 0;  // offset delta of the first record that has it
    bool needs_rebuild = false;            // offset deltas are not 0, 1, 2…: see rebuilt()
};

// Step 2, on the leader: base offset, size, CRC, counts, then every record.
Expected<CheckedBatch, BatchRefusal> check_produced_batch(const BatchView& batch,
                                                          const BatchRules& rules);

// Returns a new batch of the same records with consecutive offsets, compressed with this codec.
// Producer and flags are unchanged.
Expected<Bytes, DecompressFault> rebuilt(const BatchView& batch,
                                         Compression compression,
                                         std::size_t decompressed_bytes_max);

}  // namespace glasslog::protocol
