#include "core/protocol/batch/record_batch.hpp"

#include "core/base/check.hpp"
#include "core/base/encoding/crc32c.hpp"
#include "core/base/encoding/varint.hpp"
#include "core/protocol/batch/header_fields.hpp"

#include <algorithm>

namespace glasslog::protocol {
namespace {

constexpr std::size_t magic_end = 17;
constexpr std::int16_t codec_bits = 0x07;
constexpr std::int16_t log_append_time_bit = 0x08;

// Reads the fields of a record in order. After the first error, is_ok is false and no bytes are
// left. All functions are inlined, so that the cursor stays in registers.
struct Cursor {
    const std::uint8_t* at;
    const std::uint8_t* end;
    bool is_ok = true;

    [[gnu::always_inline]] explicit Cursor(ByteView all) : at(all.data()), end(at + all.size()) {}

    [[gnu::always_inline]] ByteView left() const { return {at, end}; }

    [[gnu::always_inline]] std::int32_t varint() { return number(read_varint); }

    [[gnu::always_inline]] std::int64_t varlong() { return number(read_varlong); }

    // -1: none.
    [[gnu::always_inline]] std::optional<ByteView> nullable_bytes() {
        const std::int32_t size = varint();
        if (size == -1) return std::nullopt;
        return bytes(size);
    }

    [[gnu::always_inline]] ByteView bytes(std::int32_t size) {
        if (size < 0 || size > end - at) [[unlikely]]
            return fail<ByteView>();
        at += size;
        return {at - size, at};
    }

    [[gnu::always_inline]] HeaderView header() {
        const std::string_view key = as_text(bytes(varint()));
        return {.key = key, .value = nullable_bytes()};
    }

private:
    // Most lengths and deltas are below 8192, and have one or two bytes.
    template <typename T>
    [[gnu::always_inline]] T number(std::optional<Decoded<T>> (*read_any)(ByteView)) {
        if (at != end && at[0] < 0x80) [[likely]]
            return short_number(at[0], 1);
        if (end - at > 1 && at[1] < 0x80) [[likely]]
            return short_number((at[0] & 0x7F) | at[1] << 7, 2);
        const std::optional<Decoded<T>> decoded = read_any(left());
        if (!decoded.has_value()) return fail<T>();
        at += decoded->size;
        return decoded->value;
    }

    [[gnu::always_inline]] std::int32_t short_number(std::int32_t zigzag, std::size_t size) {
        at += size;
        return zigzag >> 1 ^ -(zigzag & 1);
    }

    template <typename T>
    [[gnu::always_inline]] T fail() {
        is_ok = false;
        at = end;
        return {};
    }
};

// Returns a copy of the first `size` bytes, which include the header.
Bytes assigned_start(const BatchView& batch, const BatchAssignment& assignment, std::size_t size) {
    auto owner = std::make_shared_for_overwrite<std::uint8_t[]>(size);
    std::uint8_t* const copy = owner.get();
    std::copy_n(batch.bytes().data(), size, copy);
    store_be(copy, assignment.base_offset.value());
    store_be(copy + batch_leader_epoch_at, assignment.leader_epoch.value());
    if (batch.timestamp_type() != assignment.timestamp_type ||
        batch.max_timestamp() != assignment.max_timestamp) {
        const bool is_appended = assignment.timestamp_type == TimestampType::log_append_time;
        const int others = batch.attributes() & ~log_append_time_bit;
        store_be(copy + batch_attributes_at,
                 static_cast<std::int16_t>(others | (is_appended ? log_append_time_bit : 0)));
        store_be(copy + batch_max_timestamp_at, assignment.max_timestamp);
        const std::uint32_t of_header = crc32c({copy + batch_crc_begin, copy + batch_header_size});
        store_be(copy + batch_crc_at, crc32c(batch.record_bytes(), of_header));
    }
    return Bytes::sharing(std::move(owner), {copy, size});
}

}  // namespace

std::string_view name(BatchFault fault) {
    switch (fault) {
        case BatchFault::incomplete:
            return "the batch is incomplete";
        case BatchFault::length:
            return "the batch length is too small";
        case BatchFault::magic:
            return "the batch does not have magic 2";
    }
    UNREACHABLE("{}", static_cast<int>(fault));
}

Expected<BatchView, BatchFault> BatchView::read(ByteView bytes) {
    if (bytes.size() < batch_length_end) return Unexpected{BatchFault::incomplete};
    const auto length = load_be<std::int32_t>(bytes.data() + batch_length_at);
    constexpr auto length_min = static_cast<std::int32_t>(batch_header_size - batch_length_end);
    if (length < length_min) return Unexpected{BatchFault::length};
    if (bytes.size() < magic_end) return Unexpected{BatchFault::incomplete};
    if (load_be<std::int8_t>(bytes.data() + batch_magic_at) != batch_magic)
        return Unexpected{BatchFault::magic};
    const std::size_t size = batch_length_end + static_cast<std::size_t>(length);
    if (bytes.size() < size) return Unexpected{BatchFault::incomplete};
    return BatchView(bytes.first(size));
}

std::int64_t BatchView::timestamp_of(const RecordView& record) const {
    if (timestamp_type() == TimestampType::log_append_time) return max_timestamp();
    return wrapping_sum(base_timestamp(), record.timestamp_delta);
}

Sequence BatchView::last_sequence() const {
    if (base_sequence() == no_sequence) return no_sequence;
    const std::int64_t sum = std::int64_t{base_sequence().value()} + last_offset_delta();
    return Sequence{static_cast<std::int32_t>(sum & INT32_MAX)};
}

std::optional<Compression> BatchView::compression() const {
    const int codec = attributes() & codec_bits;
    if (codec > static_cast<int>(Compression::zstd)) return std::nullopt;
    return static_cast<Compression>(codec);
}

bool BatchView::is_crc_right() const {
    return crc32c(bytes_.subspan(batch_crc_begin)) == crc();
}

BatchExtent extent_of(ByteView header) {
    CHECK(header.size() >= batch_header_size);
    const Offset base(load_be<std::int64_t>(header.data()));
    return {batch_length_end + load_be<std::uint32_t>(header.data() + batch_length_at),
            base + load_be<std::int32_t>(header.data() + batch_last_offset_delta_at) + 1};
}

bool HeaderIterator::next(HeaderView& header) {
    if (count_ == 0) return false;
    Cursor cursor{left_};
    header = cursor.header();
    CHECK(cursor.is_ok);
    left_ = cursor.left();
    --count_;
    return true;
}

bool RecordIterator::fail(const char* what) {
    error_ = DecodeError{fmt::format("record {} of {}: {}", done_, count_, what), at_};
    return false;
}

bool RecordIterator::next() {
    if (error_.has_value()) return false;
    Cursor rest{all_.subspan(at_)};
    if (done_ == count_) return rest.left().empty() ? false : fail("bytes after the last record");
    const std::int32_t length = rest.varint();
    if (!rest.is_ok) return fail("missing length");
    if (length < 0) return fail("negative length");
    Cursor cursor{rest.bytes(length)};
    if (!rest.is_ok) return fail("longer than the bytes left");
    cursor.bytes(1);  // attributes, all unused
    record_.timestamp_delta = cursor.varlong();
    record_.offset_delta = cursor.varint();
    record_.key = cursor.nullable_bytes();
    record_.value = cursor.nullable_bytes();
    record_.header_count = cursor.varint();
    record_.header_bytes = cursor.left();
    if (!cursor.is_ok || record_.header_count < 0) return fail("invalid fields");
    for (std::int32_t i = 0; i < record_.header_count && cursor.is_ok; ++i)
        cursor.header();
    if (!cursor.is_ok) return fail("invalid headers");
    if (!cursor.left().empty()) return fail("bytes after the last header");
    at_ = all_.size() - rest.left().size();
    ++done_;
    return true;
}

Expected<RecordSection, DecompressFault> RecordSection::open(const BatchView& batch,
                                                             std::size_t bytes_max) {
    const auto codec = batch.compression();
    if (!codec) return Unexpected{DecompressFault::corrupt};
    if (codec == Compression::none) {
        return RecordSection(Bytes(), batch.record_bytes(), batch.record_count());
    }
    Bytes content = TRY(decompress(*codec, batch.record_bytes(), bytes_max));
    const ByteView view = content.view();
    return RecordSection(std::move(content), view, batch.record_count());
}

Bytes assigned_header(const BatchView& batch, const BatchAssignment& assignment) {
    return assigned_start(batch, assignment, batch_header_size);
}

Bytes assigned_copy(const BatchView& batch, const BatchAssignment& assignment) {
    return assigned_start(batch, assignment, batch.size());
}

}  // namespace glasslog::protocol
