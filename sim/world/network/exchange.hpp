#pragma once

// Exchange: the protocol of the small servers that scenarios model, such as a schema registry.

#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"

#include <memory>
#include <string>

namespace glasslog::sim {

// A connection for one request and its response. After an error no callback runs, so both ends
// need a timeout.
class Exchange {
public:
    static constexpr Duration timeout = Duration::seconds(1);

    explicit Exchange(std::unique_ptr<runtime::Connection> connection)
        : connection_(std::move(connection)) {}

    // Sends the text, and closes this direction.
    void send(const std::string& text, runtime::MessageTag tag);

    // Reads until the peer has closed its direction.
    void receive(UniqueFunction<void(std::string text)> done);

private:
    std::unique_ptr<runtime::Connection> connection_;
    std::string received_;
    runtime::Gate gate_;
};

}  // namespace glasslog::sim
