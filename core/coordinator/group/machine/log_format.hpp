#pragma once

// The bytes of __consumer_offsets, as Apache Kafka writes them. A key is the record type (int16)
// and a message; a value is a version (int16) and a message, or null for a tombstone.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/coordinator/group/machine/stored_group.hpp"
#include "core/protocol/batch/record_batch.hpp"

#include <set>
#include <span>
#include <string_view>

namespace glasslog::coordinator {

struct BatchProducer {
    ProducerId id = no_producer_id;
    ProducerEpoch epoch = no_producer_epoch;
};

// Returns one batch with the base offset 0, compressed if it is large, or nullopt if the records
// exceed batch_content_bytes_max. There must be at least one record. PendingRecords need the
// producer of their transaction. The tombstone of a share group keeps `share_epoch`.
//
// A step is one batch so that it survives a crash entirely or not at all. Half of a step could, for
// example, hold the tombstone of a restarted static member without its replacement.
// Shard::carry_out() asserts it.
std::optional<Bytes> encode_batch(const std::string& group,
                                  std::span<const Record> records,
                                  WallTime timestamp,
                                  const BatchProducer& producer = {},
                                  std::int32_t share_epoch = 1);

// Decodes the value of a record whose key is that of an offset. It is empty for a tombstone.
Expected<std::optional<CommittedOffset>, DecodeError> offset_in(const protocol::RecordView& record);

// Builds the groups from the batches of a partition, in the order of the log. It skips records of
// unknown types. Offsets in a transaction count when it commits, unless a later record has replaced
// them.
class LogReplay {
public:
    // After an error, a part of the batch may be applied.
    Expected<void, DecodeError> add(const protocol::BatchView& batch);

    const StoredGroups& groups() const { return groups_; }

    StoredGroups take_groups() { return std::move(groups_); }

    // The highest epoch that the tombstone of a share group has kept.
    std::int32_t share_epoch() const { return share_epoch_; }

private:
    Expected<void, DecodeError> add(const protocol::BatchView& batch,
                                    const protocol::RecordView& record);
    void end_transaction(ProducerId producer, ByteView marker_key);

    StoredGroups groups_;
    std::set<std::string> with_pending_;  // groups that may have pending offsets
    std::int32_t share_epoch_ = 1;
};

}  // namespace glasslog::coordinator
