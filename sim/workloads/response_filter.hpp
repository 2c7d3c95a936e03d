#pragma once

// ResponseFilter: a layer on a client's connection that can replace or drop whole responses.

#include "core/rpc/client.hpp"
#include "core/rpc/frame_buffer.hpp"
#include "core/runtime/gate.hpp"
#include "sim/workloads/layers.hpp"

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

namespace glasslog::sim {

class ResponseFilter : public LayeredConnection {
public:
    ResponseFilter(ConnectionPtr inner, runtime::Executor& executor)
        : LayeredConnection(std::move(inner)), executor_(executor) {}

    void read(std::size_t max, ReadDone done) final;

private:
    // Gets a frame without its length. Returns the bytes that the client reads in its place, or
    // nullopt to keep it.
    virtual std::optional<Bytes> replace(const Bytes& frame) = 0;

    void collect(Bytes chunk);
    void pass_on(const Bytes& frame);
    Bytes take(std::size_t max);

    runtime::Executor& executor_;
    rpc::FrameBuffer frames_{rpc::ClientConfig().response_bytes_max};
    std::vector<std::uint8_t> ready_;  // whole frames that the client has not read
    runtime::Gate gate_;
};

}  // namespace glasslog::sim
