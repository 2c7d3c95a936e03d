#pragma once

// A trace does not contain the bytes of messages. find_sent_message() gets them by running the
// scenario again.

#include "core/base/bytes.hpp"
#include "core/trace/event.hpp"
#include "sim/language/scenario.hpp"

#include <optional>

namespace glasslog::sim {

struct SentMessage {
    trace::kinds::MessageSent event;
    Bytes bytes;  // as on the wire, with the length field
};

// Runs up to the event with this id. Empty if the run has no such event, or if its kind is not
// message_sent.
std::optional<SentMessage> find_sent_message(const Scenario& scenario,
                                             std::uint64_t seed,
                                             trace::EventId id);

}  // namespace glasslog::sim
