#include "sim/workloads/response_filter.hpp"

#include <algorithm>
#include <variant>

namespace glasslog::sim {

void ResponseFilter::read(std::size_t max, ReadDone done) {
    if (!ready_.empty()) {
        return executor_.post(
            gate_.wrap([this, max, done = std::move(done)]() mutable { done(take(max)); }));
    }
    LayeredConnection::read(
        rpc::read_bytes_usual,
        gate_.wrap([this, max, done = std::move(done)](Expected<Bytes, IoError> chunk) mutable {
            if (!chunk || chunk->empty()) return done(std::move(chunk));
            collect(*std::move(chunk));
            ready_.empty() ? read(max, std::move(done)) : done(take(max));
        }));
}

void ResponseFilter::collect(Bytes chunk) {
    frames_.append(std::move(chunk));
    rpc::FrameBuffer::Next next = frames_.next();
    for (; std::holds_alternative<Bytes>(next); next = frames_.next())
        pass_on(std::get<Bytes>(next));
    // The client closes the connection when it sees this length.
    if (const auto* const bad = std::get_if<rpc::BadFrameLength>(&next))
        append_be(ready_, static_cast<std::int32_t>(bad->announced_bytes));
}

void ResponseFilter::pass_on(const Bytes& frame) {
    const std::optional<Bytes> replaced = replace(frame);
    if (!replaced) append_be(ready_, static_cast<std::int32_t>(frame.size()));
    const ByteView bytes = replaced ? replaced->view() : frame.view();
    ready_.insert(ready_.end(), bytes.begin(), bytes.end());
}

Bytes ResponseFilter::take(std::size_t max) {
    const auto end = ready_.begin() + static_cast<std::ptrdiff_t>(std::min(max, ready_.size()));
    std::vector<std::uint8_t> taken(ready_.begin(), end);
    ready_.erase(ready_.begin(), end);
    return Bytes::from(std::move(taken));
}

}  // namespace glasslog::sim
