#pragma once

// Sends a four-letter word, such as srvr, to a server, and collects the answer.

#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"

#include <memory>
#include <string>

namespace glasslog::zookeeper {

struct FourLetterRequest {
    runtime::Endpoint server;
    std::string word;
    Duration timeout;  // for the whole answer
    std::size_t answer_bytes_max = 16U << 20;
};

// Destroying it cancels it, also inside the callback.
class FourLetterQuery {
public:
    using Done = UniqueFunction<void(Expected<std::string, IoError>)>;

    FourLetterQuery(const runtime::Runtime& runtime, FourLetterRequest request, Done done);

private:
    void read();
    void finish(Expected<std::string, IoError> result);

    FourLetterRequest request_;
    Done done_;
    std::string answer_;
    std::unique_ptr<runtime::Connection> connection_;
    runtime::Timer timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::zookeeper
