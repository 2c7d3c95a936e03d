#include "core/storage/compaction/rewritten_batch.hpp"

#include "core/base/encoding/crc32c.hpp"
#include "core/base/encoding/varint.hpp"
#include "core/protocol/batch/header_fields.hpp"

#include <algorithm>

namespace glasslog::storage {

namespace {

constexpr int codec_bits = 0x07;
constexpr int horizon_bit = 0x40;

std::int64_t length_of(const std::optional<ByteView>& bytes) {
    return bytes ? static_cast<std::int64_t>(bytes->size()) : -1;
}

void append_record(std::vector<std::uint8_t>& out,
                   const protocol::RecordView& record,
                   std::int64_t timestamp_delta) {
    std::size_t size = 1 + varint_size(timestamp_delta) + varint_size(record.offset_delta) +
                       varint_size(record.header_count) + record.header_bytes.size();
    for (const auto& field : {record.key, record.value})
        size += varint_size(length_of(field)) + (field ? field->size() : 0);
    append_varint(out, static_cast<std::int64_t>(size));
    out.push_back(0);  // attributes
    append_varint(out, timestamp_delta);
    append_varint(out, record.offset_delta);
    for (const auto& field : {record.key, record.value}) {
        append_varint(out, length_of(field));
        if (field) out.insert(out.end(), field->begin(), field->end());
    }
    append_varint(out, record.header_count);
    out.insert(out.end(), record.header_bytes.begin(), record.header_bytes.end());
}

}  // namespace

// The header is copied, so the last offset stays even if its record is removed. A producer's last
// sequence derives from it: if it shrank, a replica that copies the log would as leader refuse that
// producer's next batch. `CompactionJob::copy` asserts it.
std::vector<std::uint8_t> rewritten_batch(const protocol::BatchView& batch,
                                          std::span<const protocol::RecordView> records,
                                          std::optional<WallTime> horizon) {
    const ByteView header = batch.bytes().first(protocol::batch_header_size);
    std::vector<std::uint8_t> out(header.begin(), header.end());
    int attributes = batch.attributes() & ~horizon_bit;
    std::int64_t base_timestamp = -1;
    std::int64_t max_timestamp = batch.max_timestamp();
    if (records.empty()) {
        attributes &= ~codec_bits;
    } else {
        if (horizon) attributes |= horizon_bit;
        max_timestamp = batch.timestamp_of(records.front());
        base_timestamp = horizon ? horizon->milliseconds() : max_timestamp;
    }
    for (const protocol::RecordView& record : records) {
        const std::int64_t timestamp = batch.timestamp_of(record);
        max_timestamp = std::max(max_timestamp, timestamp);
        append_record(out, record, protocol::wrapping_difference(timestamp, base_timestamp));
    }
    if ((attributes & codec_bits) != 0) {
        const Bytes packed =
            protocol::compress(*batch.compression(), ByteView(out).subspan(header.size()));
        out.resize(header.size());
        out.insert(out.end(), packed.view().begin(), packed.view().end());
    }
    store_be(out.data() + protocol::batch_length_at,
             static_cast<std::int32_t>(out.size() - protocol::batch_length_end));
    store_be(out.data() + protocol::batch_attributes_at, static_cast<std::int16_t>(attributes));
    store_be(out.data() + protocol::batch_base_timestamp_at, base_timestamp);
    store_be(out.data() + protocol::batch_max_timestamp_at, max_timestamp);
    store_be(out.data() + protocol::batch_record_count_at,
             static_cast<std::int32_t>(records.size()));
    store_be(out.data() + protocol::batch_crc_at,
             crc32c(ByteView(out).subspan(protocol::batch_crc_begin)));
    return out;
}

}  // namespace glasslog::storage
