#include "core/protocol/batch/compression_libraries.hpp"

#include "core/base/check.hpp"
#include "core/base/encoding/crc32c.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <lz4frame.h>
#include <memory>
#include <snappy.h>
#include <span>
#include <vector>
#include <zlib.h>
#include <zstd.h>

namespace glasslog::protocol::codecs {
namespace {

// An output buffer that grows up to a limit. It is not cleared, so room costs nothing until it is
// written, and the first guess can be generous: most batches then never move.
class Output {
public:
    Output(ByteView in, std::size_t bytes_max)
        : bytes_max_(bytes_max),
          guessed_bytes_(room_bytes_min +
                         usual_ratio_max * std::min(in.size(), usual_input_bytes_max)) {}

    // The free space after the content: at least `wanted` bytes, as far as the limit allows. It is
    // valid until the next call.
    std::span<std::uint8_t> room(std::size_t wanted = 1) {
        if (capacity_ - size_ < wanted && capacity_ < bytes_max_)
            grow(std::min(std::max({size_ + wanted, 2 * capacity_, guessed_bytes_}), bytes_max_));
        return {buffer_.get() + size_, capacity_ - size_};
    }

    void written(std::size_t count) { size_ += count; }

    ByteView content() const { return {buffer_.get(), size_}; }

    std::size_t left() const { return bytes_max_ - size_; }

    // A reader may keep the result for long, so it must not hold a buffer that is mostly empty.
    Bytes finish() {
        const ByteView all = content();
        if (size_ < capacity_ / 4) return Bytes::copy_of(all);
        return Bytes::sharing(std::move(buffer_), all);
    }

private:
    static constexpr std::size_t room_bytes_min = 4096;
    static constexpr std::size_t usual_ratio_max = 6;
    static constexpr std::size_t usual_input_bytes_max = 512 << 10;

    void grow(std::size_t capacity) {
        auto larger = std::make_shared_for_overwrite<std::uint8_t[]>(capacity);
        std::copy_n(buffer_.get(), size_, larger.get());
        buffer_ = std::move(larger);
        capacity_ = capacity;
    }

    std::size_t bytes_max_;
    std::size_t guessed_bytes_;
    std::shared_ptr<std::uint8_t[]> buffer_;
    std::size_t capacity_ = 0;
    std::size_t size_ = 0;
};

Unexpected<DecompressFault> corrupt() {
    return {DecompressFault::corrupt};
}

Unexpected<DecompressFault> too_large() {
    return {DecompressFault::too_large};
}

const char* chars(const std::uint8_t* bytes) {
    return reinterpret_cast<const char*>(bytes);
}

char* chars(std::uint8_t* bytes) {
    return reinterpret_cast<char*>(bytes);
}

// zlib has 32-bit sizes.
constexpr std::size_t zlib_step_max = 1U << 30;

struct Inflater {
    Inflater() {
        constexpr int gzip_wrapper = 15 + 16;
        CHECK(inflateInit2(&stream, gzip_wrapper) == Z_OK);
    }

    Inflater(const Inflater&) = delete;
    Inflater& operator=(const Inflater&) = delete;

    ~Inflater() { inflateEnd(&stream); }

    // zlib's CRC would take a twelfth of the time, so has_right_trailer() checks it. Only the rare
    // checksum of a header is left to zlib.
    void begin_member(ByteView member) {
        constexpr std::size_t flags_at = 3;
        constexpr std::uint8_t header_crc_flag = 2;
        const bool has_header_crc =
            member.size() > flags_at && (member[flags_at] & header_crc_flag) != 0;
        CHECK(inflateReset(&stream) == Z_OK);
        CHECK(inflateValidate(&stream, has_header_crc ? 1 : 0) == Z_OK);
    }

    z_stream stream{};
};

// A member ends with the CRC and the size of its content, little-endian. Source: RFC 1952, 2.3.
bool has_right_trailer(ByteView member, ByteView content) {
    static_assert(std::endian::native == std::endian::little);
    const std::array trailer{gzip_crc32(content), static_cast<std::uint32_t>(content.size())};
    return std::memcmp(member.last(sizeof trailer).data(), trailer.data(), sizeof trailer) == 0;
}

// xerial: magic, version and compatible version, then repeatedly [i32 length][raw block].
constexpr std::array<std::uint8_t, 16> xerial_header = {
    0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0, 0, 0, 0, 1, 0, 0, 0, 1};
constexpr std::size_t xerial_magic_size = 8;
constexpr std::size_t xerial_block_max = 32768;
constexpr std::size_t length_size = 4;

// The snappy element with the highest ratio: 3 bytes that copy 64.
constexpr std::size_t snappy_ratio_max = 22;

std::optional<DecompressFault> append_snappy_block(ByteView block, Output& out) {
    std::size_t size = 0;
    if (!::snappy::GetUncompressedLength(chars(block.data()), block.size(), &size) ||
        size / snappy_ratio_max > block.size()) {
        return DecompressFault::corrupt;
    }
    if (size > out.left()) return DecompressFault::too_large;
    if (!::snappy::RawUncompress(chars(block.data()), block.size(), chars(out.room(size).data())))
        return DecompressFault::corrupt;
    out.written(size);
    return std::nullopt;
}

struct Lz4Deleter {
    void operator()(LZ4F_dctx* context) const { LZ4F_freeDecompressionContext(context); }
};

// The size of the frame header. Empty if it is malformed or the blocks are not independent.
std::optional<std::size_t> lz4_header_size(LZ4F_dctx* context, ByteView in) {
    LZ4F_frameInfo_t info{};
    std::size_t used = in.size();
    if (LZ4F_isError(LZ4F_getFrameInfo(context, &info, in.data(), &used)) != 0) return std::nullopt;
    if (info.frameType != LZ4F_frame || info.blockMode != LZ4F_blockIndependent)
        return std::nullopt;
    return used;
}

struct ZstdDeleter {
    void operator()(ZSTD_DCtx* context) const { ZSTD_freeDCtx(context); }
};

}  // namespace

Unpacked gunzip(ByteView in, std::size_t bytes_max) {
    Inflater inflater;
    inflater.begin_member(in);
    z_stream& stream = inflater.stream;
    Output out(in, bytes_max);
    std::size_t taken = 0;
    for (;;) {
        const std::span<std::uint8_t> room = out.room();
        std::uint8_t beyond_limit = 0;
        const bool is_full = room.empty();
        const std::size_t out_step = is_full ? 1 : std::min(room.size(), zlib_step_max);
        const std::size_t in_step = std::min(in.size() - taken, zlib_step_max);
        stream.next_in = in.data() + taken;
        stream.avail_in = static_cast<uInt>(in_step);
        stream.next_out = is_full ? &beyond_limit : room.data();
        stream.avail_out = static_cast<uInt>(out_step);
        const int result = inflate(&stream, Z_NO_FLUSH);
        const std::size_t found = out_step - stream.avail_out;
        taken += in_step - stream.avail_in;
        if (is_full && found != 0) return too_large();
        if (!is_full) out.written(found);
        if (result == Z_STREAM_END) {
            if (!has_right_trailer(in.first(taken), out.content().last(stream.total_out)))
                return corrupt();
            if (taken == in.size()) return out.finish();
            inflater.begin_member(in.subspan(taken));
        } else if (result != Z_OK) {
            return corrupt();  // also Z_BUF_ERROR: the input is truncated
        }
    }
}

Unpacked unsnappy(ByteView in, std::size_t bytes_max) {
    Output out(in, bytes_max);
    const bool is_framed = in.size() >= xerial_header.size() &&
                           std::ranges::equal(in.first(xerial_magic_size),
                                              std::span(xerial_header).first(xerial_magic_size));
    if (!is_framed) {
        if (const auto fault = append_snappy_block(in, out)) return Unexpected{*fault};
        return out.finish();
    }
    ByteView left = in.subspan(xerial_header.size());
    while (!left.empty()) {
        if (left.size() < length_size) return corrupt();
        const auto length = load_be<std::uint32_t>(left.data());
        left = left.subspan(length_size);
        if (length > left.size()) return corrupt();
        if (const auto fault = append_snappy_block(left.first(length), out)) {
            return Unexpected{*fault};
        }
        left = left.subspan(length);
    }
    return out.finish();
}

Unpacked unlz4(ByteView in, std::size_t bytes_max) {
    LZ4F_dctx* raw = nullptr;
    CHECK(LZ4F_isError(LZ4F_createDecompressionContext(&raw, LZ4F_VERSION)) == 0);
    const std::unique_ptr<LZ4F_dctx, Lz4Deleter> context(raw);
    const auto header_size = lz4_header_size(context.get(), in);
    if (!header_size) return corrupt();
    Output out(in, bytes_max);
    std::size_t taken = *header_size;
    for (;;) {
        const std::span<std::uint8_t> room = out.room();
        std::uint8_t beyond_limit = 0;
        const bool is_full = room.empty();
        std::size_t found = is_full ? 1 : room.size();
        std::size_t used = in.size() - taken;
        const std::size_t hint = LZ4F_decompress(context.get(),
                                                 is_full ? &beyond_limit : room.data(),
                                                 &found,
                                                 in.data() + taken,
                                                 &used,
                                                 nullptr);
        if (LZ4F_isError(hint) != 0) return corrupt();
        taken += used;
        if (is_full && found != 0) return too_large();
        if (!is_full) out.written(found);
        if (hint == 0) {
            if (taken != in.size()) return corrupt();  // bytes after the frame
            return out.finish();
        }
        if (used == 0 && found == 0) return corrupt();  // the input is truncated
    }
}

Unpacked unzstd(ByteView in, std::size_t bytes_max) {
    const std::unique_ptr<ZSTD_DCtx, ZstdDeleter> context(ZSTD_createDCtx());
    CHECK(context != nullptr);
    constexpr int window_log_lowest = 23;   // 8 MiB
    constexpr int window_log_highest = 27;  // 128 MiB, what level 22 uses
    const int window_log = std::clamp(static_cast<int>(std::bit_width(bytes_max)),
                                      window_log_lowest,
                                      window_log_highest);
    CHECK(ZSTD_isError(ZSTD_DCtx_setParameter(context.get(), ZSTD_d_windowLogMax, window_log)) ==
          0);
    Output out(in, bytes_max);
    ZSTD_inBuffer input{in.data(), in.size(), 0};
    std::size_t hint = 1;
    while (input.pos < input.size || hint != 0) {
        const std::span<std::uint8_t> room = out.room();
        std::uint8_t beyond_limit = 0;
        const bool is_full = room.empty();
        ZSTD_outBuffer output{is_full ? &beyond_limit : room.data(), is_full ? 1 : room.size(), 0};
        const std::size_t taken_before = input.pos;
        hint = ZSTD_decompressStream(context.get(), &output, &input);
        if (ZSTD_isError(hint) != 0) return corrupt();
        if (is_full && output.pos != 0) return too_large();
        if (!is_full) out.written(output.pos);
        const bool is_stuck = output.pos == 0 && input.pos == taken_before;
        if (is_stuck && hint != 0) return corrupt();  // the input is truncated
    }
    return out.finish();
}

Bytes gzip(ByteView in, int level) {
    z_stream stream{};
    constexpr int gzip_wrapper = 15 + 16;
    constexpr int memory_level = 8;
    CHECK(
        deflateInit2(&stream, level, Z_DEFLATED, gzip_wrapper, memory_level, Z_DEFAULT_STRATEGY) ==
        Z_OK);
    CHECK(in.size() <= zlib_step_max, "{} bytes", in.size());
    std::vector<std::uint8_t> out(deflateBound(&stream, static_cast<uLong>(in.size())));
    stream.next_in = in.data();
    stream.avail_in = static_cast<uInt>(in.size());
    stream.next_out = out.data();
    stream.avail_out = static_cast<uInt>(out.size());
    CHECK(deflate(&stream, Z_FINISH) == Z_STREAM_END);
    out.resize(out.size() - stream.avail_out);
    deflateEnd(&stream);
    return Bytes::from(std::move(out));
}

Bytes snappy(ByteView in) {
    std::vector<std::uint8_t> out(xerial_header.begin(), xerial_header.end());
    for (std::size_t at = 0; at < in.size(); at += xerial_block_max) {
        const ByteView block = in.subspan(at, std::min(xerial_block_max, in.size() - at));
        const std::size_t begin = out.size();
        out.resize(begin + length_size + ::snappy::MaxCompressedLength(block.size()));
        std::size_t size = 0;
        ::snappy::RawCompress(chars(block.data()),
                              block.size(),
                              chars(out.data() + begin + length_size),
                              &size);
        store_be(out.data() + begin, static_cast<std::uint32_t>(size));
        out.resize(begin + length_size + size);
    }
    return Bytes::from(std::move(out));
}

Bytes lz4(ByteView in, int level) {
    LZ4F_preferences_t preferences{};
    preferences.frameInfo.blockMode = LZ4F_blockIndependent;
    preferences.frameInfo.blockSizeID = LZ4F_max64KB;
    preferences.compressionLevel = level;
    std::vector<std::uint8_t> out(LZ4F_compressFrameBound(in.size(), &preferences));
    const std::size_t size =
        LZ4F_compressFrame(out.data(), out.size(), in.data(), in.size(), &preferences);
    CHECK(LZ4F_isError(size) == 0);
    out.resize(size);
    return Bytes::from(std::move(out));
}

Bytes zstd(ByteView in, int level) {
    std::vector<std::uint8_t> out(ZSTD_compressBound(in.size()));
    const std::size_t size = ZSTD_compress(out.data(), out.size(), in.data(), in.size(), level);
    CHECK(ZSTD_isError(size) == 0);
    out.resize(size);
    return Bytes::from(std::move(out));
}

}  // namespace glasslog::protocol::codecs
