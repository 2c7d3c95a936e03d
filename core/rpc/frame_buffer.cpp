#include "core/rpc/frame_buffer.hpp"

#include "core/base/check.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::rpc {

namespace {

// From this size on, copying a frame costs more than a second system call.
constexpr std::size_t large_frame_bytes_min = 32 << 10;
constexpr std::size_t expected_frame_bytes_max = 1 << 20;

// The first read of a frame that is probably large. It finds the length, and is copied.
constexpr std::size_t frame_start_bytes = 512;

}  // namespace

void FrameBuffer::append(Bytes chunk) {
    if (partial_bytes_ < capacity_ && chunk.data() == partial_.get() + partial_bytes_) {
        partial_bytes_ += chunk.size();
        return;
    }
    appended_bytes_ = chunk_.size() + chunk.size();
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
    const std::size_t early = std::min(partial_bytes_, into.size());
    std::copy_n(partial_.get(), early, into.data());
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
    if (is_whole)
        expected_bytes_ =
            std::max(2 * std::min(total, expected_frame_bytes_max), expected_bytes_ / 4 * 3);
    if (is_whole && partial_bytes_ == 0) return take_from_chunk(total);

    collect(total);
    if (!is_whole) return NeedsMore{};
    const ByteView body(partial_.get() + length_bytes, total - length_bytes);
    partial_bytes_ = capacity_ = 0;
    return Bytes::sharing(std::exchange(partial_, nullptr), body);
}

// Moves bytes of the chunk to partial_, until it has `total` bytes. The capacity doubles, up to
// `total`, so that it is at most twice the received bytes, or trusted_bytes_.
void FrameBuffer::collect(std::size_t total) {
    CHECK(partial_bytes_ <= total);
    const std::size_t taken = std::min(total - partial_bytes_, chunk_.size());
    if (taken == 0) return;
    const std::size_t needed = partial_bytes_ + taken;
    if (needed > capacity_) reserve(std::min(total, std::max(needed * 2, trusted_bytes_)));
    std::copy_n(chunk_.data(), taken, partial_.get() + partial_bytes_);
    partial_bytes_ = needed;
    chunk_ = taken == chunk_.size() ? Bytes{} : chunk_.slice(taken, chunk_.size() - taken);
}

void FrameBuffer::reserve(std::size_t capacity) {
    auto larger = std::make_shared_for_overwrite<std::uint8_t[]>(capacity);
    std::copy_n(partial_.get(), partial_bytes_, larger.get());
    partial_ = std::move(larger);
    capacity_ = capacity;
}

// Copies small frames, so that a request that waits for long does not keep its whole chunk in
// memory.
Bytes FrameBuffer::take_from_chunk(std::size_t total) {
    const Bytes body = chunk_.slice(length_bytes, total - length_bytes);
    const bool is_most_of_it = total >= appended_bytes_ / 8 * 7;
    Bytes frame = is_most_of_it ? body : Bytes::copy_of(body.view());
    chunk_ = total == chunk_.size() ? Bytes{} : chunk_.slice(total, chunk_.size() - total);
    return frame;
}

void FrameBuffer::read_from(runtime::Connection& connection,
                            std::size_t spare_bytes,
                            runtime::Connection::ReadDone done) {
    if (held_bytes() == 0 && expected_bytes_ >= 2 * large_frame_bytes_min)
        return connection.read(frame_start_bytes, std::move(done));
    // next() has checked the length if it has collected the whole chunk.
    const std::size_t total =
        chunk_.empty() ? length_bytes + static_cast<std::size_t>(announced().value_or(0)) : 0;
    if (total < large_frame_bytes_min || total == partial_bytes_)
        return connection.read(read_bytes_usual, std::move(done));

    if (capacity_ < total && total <= std::min(expected_bytes_, spare_bytes)) reserve(total);
    // A large length alone must reserve no memory, so the room grows with the bytes that arrive.
    if (capacity_ < total && partial_bytes_ < read_bytes_usual)
        return connection.read(read_bytes_usual, std::move(done));
    if (partial_bytes_ == capacity_) reserve(std::min(total, 2 * capacity_));
    connection.read_into({partial_, {partial_.get() + partial_bytes_, capacity_ - partial_bytes_}},
                         std::move(done));
}

}  // namespace glasslog::rpc
