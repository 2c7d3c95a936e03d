#pragma once

// The bytes of __consumer_offsets, as Apache Kafka writes them. A key is the record type (int16)
// and a message; a value is a version (int16) and a message, or null for a tombstone.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/coordinator/group/stored_group.hpp"
#include "core/protocol/record_batch.hpp"

#include <span>
#include <string_view>

namespace glasslog::coordinator {

// One batch with the base offset 0, compressed if it is large. nullopt if the records exceed
// batch_content_bytes_max. records: at least one.
std::optional<Bytes> encode_batch(const std::string& group,
                                  std::span<const Record> records,
                                  WallTime timestamp);

// Builds the groups from the batches of a partition, in the order of the log. Skips records of
// other types, such as those of share groups. Offsets in a transaction count when it commits,
// unless a later record has replaced them.
class LogReplay {
public:
    // After an error, a part of the batch may be applied.
    Expected<void, DecodeError> add(const protocol::BatchView& batch);

    StoredGroups take_groups() { return std::move(groups_); }

private:
    using OffsetKey = std::pair<std::string, TopicPartition>;  // with the group

    struct Pending {
        Offset position;  // of its batch
        Record record;
    };

    Expected<void, DecodeError> add(const protocol::BatchView& batch,
                                    const protocol::RecordView& record);
    void apply(const std::string& group, const Record& record, Offset position);
    void end_transaction(ProducerId producer, ByteView marker_key);

    StoredGroups groups_;
    std::map<ProducerId, std::map<OffsetKey, Pending>> transactions_;
};

}  // namespace glasslog::coordinator
