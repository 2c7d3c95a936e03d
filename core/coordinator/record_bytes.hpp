#pragma once

// What the records of all coordinators have in common: a key is the record type (int16) and a
// message; a value is a version (int16) and a message.

#include "core/protocol/batch/record_batch.hpp"
#include "core/protocol/codec/codec.hpp"

#include <algorithm>

namespace glasslog::coordinator {

// The limit for the records of one batch, uncompressed.
inline constexpr std::size_t batch_content_bytes_max = 32 << 20;

inline constexpr std::size_t prefix_bytes = sizeof(std::int16_t);

// Returns `prefix` as a big-endian int16, followed by the message in this version.
template <typename Message>
Bytes prefixed(std::int16_t prefix, const Message& message, std::int16_t version) {
    std::vector<std::uint8_t> head;
    append_be(head, prefix);
    Payload whole(Bytes::from(std::move(head)));
    whole.append(protocol::encode(message, protocol::Version(version)));
    return whole.flatten();
}

// Returns the record type of a key, or the version of a value.
inline Expected<std::int16_t, DecodeError> prefix_of(ByteView bytes) {
    if (bytes.size() >= prefix_bytes) return load_be<std::int16_t>(bytes.data());
    return Unexpected{DecodeError{.what = "a key or value is shorter than two bytes"}};
}

// Decodes the message of bytes for which prefix_of() has succeeded. An unknown version is read as
// the latest known one, because later versions only add tagged fields (KIP-915).
template <typename Message>
Expected<Message, DecodeError> after_prefix(ByteView bytes, std::int16_t version) {
    const protocol::Version known(std::min(version, Message::versions.last));
    auto decoded =
        TRY(protocol::decode_prefix<Message>(Bytes::copy_of(bytes.subspan(prefix_bytes)), known));
    return std::move(decoded.message);
}

// Kafka ignores the headers of these records, so Glasslog's own fields go there. The result is
// empty unless the record has such a header with `size` bytes.
inline ByteView header_of(const protocol::RecordView& record,
                          std::string_view key,
                          std::size_t size) {
    protocol::HeaderIterator headers(record);
    for (protocol::HeaderView header; headers.next(header);) {
        if (header.key == key && header.value && header.value->size() == size) return *header.value;
    }
    return {};
}

// The tombstones of a share group and of its states have this header, with an epoch as an int32.
inline constexpr std::string_view share_epoch_header = "glasslog.share.epoch";

// Returns -1 without the header, as in a log that Kafka has written.
inline std::int32_t share_epoch_in(const protocol::RecordView& record) {
    const ByteView value = header_of(record, share_epoch_header, sizeof(std::int32_t));
    return value.empty() ? -1 : load_be<std::int32_t>(value.data());
}

// Calls `visit` for each record of a batch from the log, up to the first error.
template <typename Visit>
Expected<void, DecodeError> for_each_record(const protocol::BatchView& batch, const Visit& visit) {
    if (!batch.is_crc_right()) return Unexpected{DecodeError{.what = "the CRC is wrong"}};
    const auto section = protocol::RecordSection::open(batch, batch_content_bytes_max);
    if (!section) return Unexpected{DecodeError{.what = "the records cannot be decompressed"}};
    protocol::RecordIterator records = section->records();
    while (records.next())
        TRY(visit(records.record()));
    if (records.error()) return Unexpected{*records.error()};
    return {};
}

}  // namespace glasslog::coordinator
