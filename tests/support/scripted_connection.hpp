#pragma once

// A connection for tests of FrameBuffer.

#include "core/rpc/frame_buffer.hpp"
#include "core/runtime/transport.hpp"

#include <algorithm>
#include <vector>

namespace glasslog::support {

// Answers each read at once, with at most `step` bytes of a stream.
class ScriptedConnection final : public runtime::Connection {
public:
    ScriptedConnection(Bytes stream, std::size_t step) : rest_(std::move(stream)), step_(step) {}

    void read(std::size_t max, ReadDone done) override {
        const Bytes chunk = rest_.slice(0, std::min({max, step_, rest_.size()}));
        rest_ = rest_.slice(chunk.size(), rest_.size() - chunk.size());
        largest_read = std::max(largest_read, max);
        done(chunk);
    }

    void read_into(runtime::ReadBuffer buffer, ReadDone done) override {
        rooms.push_back(buffer.room);
        Connection::read_into(std::move(buffer), std::move(done));
    }

    // Returns the frames that the stream completes before its end or an invalid length.
    std::vector<Bytes> drain(rpc::FrameBuffer& buffer, std::size_t spare_bytes = SIZE_MAX) {
        std::vector<Bytes> frames;
        for (bool is_over = false; !is_over;) {
            buffer.read_from(*this, spare_bytes, [&](Expected<Bytes, IoError> chunk) {
                is_over = chunk->empty();
                buffer.append(*chunk);
            });
            auto next = buffer.next();
            for (; std::holds_alternative<Bytes>(next); next = buffer.next())
                frames.push_back(std::get<Bytes>(next));
            if (std::holds_alternative<rpc::BadFrameLength>(next)) break;
        }
        return frames;
    }

    void write(Payload, runtime::MessageTag, WriteDone) override {}

    void close() override {}

    std::size_t write_queue_bytes() const override { return 0; }

    std::uint64_t id() const override { return 1; }

    const std::string& listener() const override { return endpoint_.host; }

    const runtime::Endpoint& local() const override { return endpoint_; }

    const runtime::Endpoint& peer() const override { return endpoint_; }

    std::size_t largest_read = 0;
    std::vector<ByteView> rooms;

private:
    Bytes rest_;
    std::size_t step_;
    runtime::Endpoint endpoint_;
};

}  // namespace glasslog::support
