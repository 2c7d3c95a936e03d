#pragma once

// Mailbox: messages between the reactors of one broker.

#include "core/base/ids.hpp"
#include "core/runtime/executor.hpp"

namespace glasslog::runtime {

// A message is a task that runs on the other reactor. It owns or copies everything that it uses
// there; only Bytes, file pins and images are shared.
class Mailbox {
public:
    virtual ~Mailbox() = default;

    // Messages arrive in order for each pair of sender and receiver. Returns false and does not
    // change `message` if the queue of the pair is full. Senders limit their outstanding messages,
    // so a full queue means overload, which the sender must report.
    [[nodiscard]] virtual bool post_to(ReactorId receiver, Task&& message) = 0;
};

}  // namespace glasslog::runtime
