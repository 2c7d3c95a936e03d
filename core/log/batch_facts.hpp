#pragma once

// BatchFacts are the fields of a record batch that a log needs, without the records. State machines
// hold these; the bytes stay in core/storage.

#include "core/base/bytes.hpp"
#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/ids.hpp"
#include "core/base/time.hpp"

#include <optional>

namespace glasslog::log {

// The end of a transaction, read from the record of a control batch.
struct EndMarker {
    enum class Kind : std::int16_t { abort = 0, commit = 1 };

    Kind kind = Kind::abort;
    std::int32_t coordinator_epoch = -1;

    friend bool operator==(const EndMarker&, const EndMarker&) = default;
};

struct BatchFacts {
    Offset base_offset;
    Offset last_offset;  // inclusive
    LeaderEpoch leader_epoch = no_leader_epoch;
    WallTime max_timestamp;  // the largest of the records; -1: they have no timestamps
    ProducerId producer_id = no_producer_id;
    ProducerEpoch producer_epoch = no_producer_epoch;
    Sequence base_sequence = no_sequence;  // last_sequence() is derived
    bool is_transactional = false;
    bool is_control = false;
    std::optional<EndMarker> marker;  // set in a control batch that ends a transaction
    std::uint32_t size_bytes = 0;     // header and records
    WallTime appended_at;  // by the clock of the node that appends it; not read from the batch

    friend bool operator==(const BatchFacts&, const BatchFacts&) = default;
};

// Sequences count from 0 to 2147483647, then start again at 0.
Sequence sequence_after(Sequence sequence, std::int32_t count);
Sequence sequence_before(Sequence sequence, std::int32_t count);

// Returns the sequence number of the last record, or no_sequence if the batch has no sequence
// numbers.
Sequence last_sequence(const BatchFacts& facts);

// Reads the first batch in `bytes`, which may be followed by other bytes. Errors: the batch is
// incomplete, its magic is not 2, its last offset is below its base offset, its base offset is
// negative. Does not check the CRC.
Expected<BatchFacts, DecodeError> read_facts(ByteView bytes);

}  // namespace glasslog::log
