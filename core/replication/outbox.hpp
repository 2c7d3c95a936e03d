#pragma once

// Outbox sends messages to other reactors, in order. It retries while a mailbox is full. Each
// sender limits its own outstanding messages.

#include "core/base/ids.hpp"
#include "core/runtime/runtime.hpp"

#include <deque>
#include <map>

namespace glasslog::replication {

class Outbox {
public:
    explicit Outbox(const runtime::Runtime& runtime) : runtime_(runtime) {}

    // `message` runs on `receiver`, which may be this reactor, but never from inside this call.
    void send(ReactorId receiver, runtime::Task message);

private:
    void send_waiting();

    const runtime::Runtime& runtime_;
    std::map<ReactorId, std::deque<runtime::Task>> waiting_;
    runtime::Timer retry_;
};

}  // namespace glasslog::replication
