#pragma once

// Record batches of magic 2: a view of the 61-byte header, an iterator over the records, and
// functions that change header fields. Layout, big-endian, offsets in bytes:
//    0 base offset i64            12 partition leader epoch i32   43 producer id i64
//    8 length i32 (after it)      16 magic i8 (2)                 51 producer epoch i16
//   17 CRC-32C u32 of 21..end     21 attributes i16               53 base sequence i32
//   23 last offset delta i32      27 base timestamp i64           57 record count i32
//   35 max timestamp i64          61 records, with a codec compressed together
// attributes: bits 0-2 codec, 3 log append time, 4 transactional, 5 control, 6 delete horizon.
// Source: Kafka's record format; KIP-98.

#include "core/base/errors.hpp"
#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/protocol/batch/compression.hpp"

#include <span>

namespace glasslog::protocol {

inline constexpr std::size_t batch_header_size = 61;
inline constexpr std::size_t batch_length_end = 12;  // total size = this + the length field
inline constexpr std::size_t batch_crc_begin = 21;   // first byte that the CRC covers
inline constexpr std::int8_t batch_magic = 2;

enum class TimestampType : std::uint8_t { create_time, log_append_time };

// Why there is no valid batch at the start of some bytes. incomplete: more bytes are needed.
enum class BatchFault : std::uint8_t { incomplete, length, magic };

std::string_view name(BatchFault fault);

struct RecordView;

// a + b and a - b of timestamps from untrusted bytes: wrap around on overflow.
constexpr std::int64_t wrapping_sum(std::int64_t a, std::int64_t b) {
    return static_cast<std::int64_t>(static_cast<std::uint64_t>(a) + static_cast<std::uint64_t>(b));
}

constexpr std::int64_t wrapping_difference(std::int64_t a, std::int64_t b) {
    return static_cast<std::int64_t>(static_cast<std::uint64_t>(a) - static_cast<std::uint64_t>(b));
}

// A view of a batch; its bytes must outlive it. Length and magic are valid, the CRC is not checked.
class BatchView {
public:
    // The batch at the start of `bytes`, which may be followed by other bytes. Checks the length,
    // then the magic, then whether the batch is complete.
    static Expected<BatchView, BatchFault> read(ByteView bytes);

    Offset base_offset() const { return Offset{load<std::int64_t>(0)}; }

    LeaderEpoch leader_epoch() const { return LeaderEpoch{load<std::int32_t>(12)}; }

    std::uint32_t crc() const { return load<std::uint32_t>(17); }

    std::int16_t attributes() const { return load<std::int16_t>(21); }

    std::int32_t last_offset_delta() const { return load<std::int32_t>(23); }

    // Returns the timestamp of the first record, or the delete horizon if has_delete_horizon().
    std::int64_t base_timestamp() const { return load<std::int64_t>(27); }

    std::int64_t max_timestamp() const { return load<std::int64_t>(35); }

    // Returns the timestamp of a record in this batch: the base timestamp plus its delta, or the
    // log append time.
    std::int64_t timestamp_of(const RecordView& record) const;

    ProducerId producer_id() const { return ProducerId{load<std::int64_t>(43)}; }

    ProducerEpoch producer_epoch() const { return ProducerEpoch{load<std::int16_t>(51)}; }

    Sequence base_sequence() const { return Sequence{load<std::int32_t>(53)}; }

    std::int32_t record_count() const { return load<std::int32_t>(57); }

    Offset last_offset() const { return base_offset() + last_offset_delta(); }

    Offset next_offset() const { return last_offset() + 1; }

    // base_sequence() + last_offset_delta(), where 0 follows INT32_MAX; -1 without a producer.
    Sequence last_sequence() const;

    // Empty for the reserved codecs.
    std::optional<Compression> compression() const;

    TimestampType timestamp_type() const {
        return has(0x08) ? TimestampType::log_append_time : TimestampType::create_time;
    }

    bool is_transactional() const { return has(0x10); }

    bool is_control() const { return has(0x20); }

    bool has_delete_horizon() const { return has(0x40); }

    bool has_producer_id() const { return producer_id() != no_producer_id; }

    // Computes the CRC of the whole batch and compares it with the header.
    bool is_crc_right() const;

    // The whole batch with its header.
    ByteView bytes() const { return bytes_; }

    std::size_t size() const { return bytes_.size(); }

    // The bytes after the header, compressed if the batch is.
    ByteView record_bytes() const { return bytes_.subspan(batch_header_size); }

private:
    explicit BatchView(ByteView bytes) : bytes_(bytes) {}

    template <typename T>
    T load(std::size_t at) const {
        return load_be<T>(bytes_.data() + at);
    }

    bool has(std::int16_t bit) const { return (attributes() & bit) != 0; }

    ByteView bytes_;
};

struct BatchExtent {
    std::size_t size = 0;  // with the header
    Offset next_offset;
};

// Requires the header of a batch that BatchView::read() has accepted. Its records need not follow.
BatchExtent extent_of(ByteView header);

// A header of a record. Points into the bytes of the record.
struct HeaderView {
    std::string_view key;
    std::optional<ByteView> value;
};

// A record. Points into the bytes of the batch, or the decompressed bytes.
struct RecordView {
    std::int64_t timestamp_delta = 0;  // from the batch's base timestamp
    std::int32_t offset_delta = 0;     // from the batch's base offset
    std::optional<ByteView> key;
    std::optional<ByteView> value;  // empty: a tombstone
    std::int32_t header_count = 0;
    ByteView header_bytes;
};

// Iterates over the headers of a record that RecordIterator returned. Allocates nothing.
class HeaderIterator {
public:
    explicit HeaderIterator(const RecordView& record)
        : left_(record.header_bytes), count_(record.header_count) {}

    // False at the end.
    bool next(HeaderView& header);

private:
    ByteView left_;
    std::int32_t count_;
};

// Iterates over uncompressed records. Allocates nothing.
class RecordIterator {
public:
    // `count` is the record count in the batch header.
    RecordIterator(ByteView records, std::int32_t count) : all_(records), count_(count) {}

    // Moves to the next record. Returns false at the end and at the first malformed byte: see
    // error(). Bytes after the last record are an error.
    bool next();

    // The record that next() moved to.
    const RecordView& record() const { return record_; }

    // The error that ended the iteration, with its position in the records.
    const std::optional<DecodeError>& error() const { return error_; }

private:
    [[gnu::cold, gnu::noinline]] bool fail(const char* what);

    ByteView all_;
    std::size_t at_ = 0;
    std::int32_t count_;
    std::int32_t done_ = 0;
    RecordView record_;
    std::optional<DecodeError> error_;
};

// The records of a batch, decompressed if necessary. The batch must outlive it.
class RecordSection {
public:
    // Errors: corrupt (also a reserved codec), and too_large if the content exceeds bytes_max.
    static Expected<RecordSection, DecompressFault> open(const BatchView& batch,
                                                         std::size_t bytes_max);

    RecordIterator records() const { return {view_, count_}; }

    // Returns the records, uncompressed.
    ByteView bytes() const { return view_; }

private:
    RecordSection(Bytes decompressed, ByteView view, std::int32_t count)
        : decompressed_(std::move(decompressed)), view_(view), count_(count) {}

    Bytes decompressed_;  // empty if the batch is not compressed
    ByteView view_;
    std::int32_t count_;
};

// The header fields that a leader sets when it appends a batch.
struct BatchAssignment {
    Offset base_offset;
    LeaderEpoch leader_epoch;
    TimestampType timestamp_type = TimestampType::create_time;
    std::int64_t max_timestamp = -1;
};

// Returns the header of the batch with these fields. Computes a new CRC only if the type or the
// maximum of the timestamps changes.
Bytes assigned_header(const BatchView& batch, const BatchAssignment& assignment);

// Returns a copy of the whole batch with that header.
Bytes assigned_copy(const BatchView& batch, const BatchAssignment& assignment);

}  // namespace glasslog::protocol
