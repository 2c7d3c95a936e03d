#pragma once

// Asks Linux which process has the other end of a TCP connection.

#include <optional>
#include <string>

namespace glasslog::gui {

using ProcessId = int;

// The addresses as the server sees them, such as "127.0.0.1:9092".
struct ConnectionEnds {
    std::string local;
    std::string peer;
};

// Empty for a peer on another machine or of another user, and for one that has closed its end.
std::optional<ProcessId> peer_process(const ConnectionEnds& ends);

}  // namespace glasslog::gui
