#include "core/rpc/frame_buffer.hpp"

#include "core/base/check.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::rpc {

void FrameBuffer::append(Bytes chunk) {
    if (chunk_.empty()) {
        chunk_ = std::move(chunk);
        return;
    }
    // Rare: usually all frames are taken before the next read.
    std::vector<std::uint8_t> joined(chunk_.view().begin(), chunk_.view().end());
    joined.insert(joined.end(), chunk.view().begin(), chunk.view().end());
    chunk_ = Bytes::from(std::move(joined));
}

// Fills `into` with the first held bytes. False if there are too few.
bool FrameBuffer::copy_start(std::span<std::uint8_t> into) const {
    if (held_bytes() < into.size()) return false;
    const std::size_t early = std::min(partial_.size(), into.size());
    std::copy_n(partial_.begin(), early, into.data());
    std::copy_n(chunk_.view().begin(), into.size() - early, into.data() + early);
    return true;
}

std::optional<FrameBuffer::Start> FrameBuffer::peek() const {
    std::uint8_t start[length_bytes + 2 * sizeof(std::int16_t)];
    if (!copy_start(start)) return std::nullopt;
    return Start{load_be<std::int32_t>(start),
                 load_be<std::int16_t>(start + length_bytes),
                 load_be<std::int16_t>(start + length_bytes + sizeof(std::int16_t))};
}

// The length of the next frame, when its four bytes have arrived.
std::optional<std::int64_t> FrameBuffer::announced() const {
    std::uint8_t length[length_bytes];
    if (!copy_start(length)) return std::nullopt;
    return load_be<std::int32_t>(length);
}

FrameBuffer::Next FrameBuffer::next() {
    const std::optional<std::int64_t> length = announced();
    if (length.has_value() &&
        (*length < 0 || *length > static_cast<std::int64_t>(frame_bytes_max_))) {
        return BadFrameLength{*length};
    }
    const std::size_t total =
        length.has_value() ? length_bytes + static_cast<std::size_t>(*length) : length_bytes;
    const bool is_whole = length.has_value() && held_bytes() >= total;
    if (is_whole) expected_bytes_ = 2 * std::min(total, 2 * read_bytes_usual);
    if (is_whole && partial_.empty()) return take_from_chunk(total);

    collect(total);
    if (!is_whole) return NeedsMore{};
    const Bytes framed = Bytes::from(std::exchange(partial_, {}));
    return framed.slice(length_bytes, framed.size() - length_bytes);
}

// Moves bytes of the chunk to partial_, until it has `total` bytes. The capacity doubles, up to
// `total`, so that it is at most twice the received bytes, or trusted_bytes_.
void FrameBuffer::collect(std::size_t total) {
    CHECK(partial_.size() <= total);
    const std::size_t taken = std::min(total - partial_.size(), chunk_.size());
    if (taken == 0) return;
    const std::size_t needed = partial_.size() + taken;
    if (needed > partial_.capacity())
        partial_.reserve(std::min(total, std::max({needed * 2, trusted_bytes_, expected_bytes_})));
    const ByteView view = chunk_.view().first(taken);
    partial_.insert(partial_.end(), view.begin(), view.end());
    chunk_ = taken == chunk_.size() ? Bytes{} : chunk_.slice(taken, chunk_.size() - taken);
}

// Copies small frames, so that a request that waits for long does not keep its whole chunk in
// memory.
Bytes FrameBuffer::take_from_chunk(std::size_t total) {
    const Bytes body = chunk_.slice(length_bytes, total - length_bytes);
    const bool is_most_of_it = total * 2 >= chunk_.size();
    Bytes frame = is_most_of_it ? body : Bytes::copy_of(body.view());
    chunk_ = total == chunk_.size() ? Bytes{} : chunk_.slice(total, chunk_.size() - total);
    return frame;
}

std::size_t FrameBuffer::wanted_bytes(std::size_t usual) const {
    usual = std::max(usual, expected_bytes_);
    const std::optional<std::int64_t> length = announced();
    if (!length.has_value() || *length < 0) return usual;
    const std::size_t total = length_bytes + static_cast<std::size_t>(*length);
    if (total <= held_bytes()) return usual;
    // At most as many bytes as have arrived, so that a large length alone reserves no memory.
    return std::max(usual, std::min(total - held_bytes(), held_bytes()));
}

}  // namespace glasslog::rpc
