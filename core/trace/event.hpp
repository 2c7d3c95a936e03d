#pragma once

// One event of a run, and how code emits one: trace::emit(runtime.trace, kinds::LogSynced{…}).

#include "core/base/bytes.hpp"
#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/runtime/trace.hpp"
#include "core/trace/kinds.hpp"

namespace glasslog::trace {

using runtime::EventId;
using runtime::EventKind;
using runtime::no_event;

// `time` counts from the start of the simulation, or of the process. `cause` is the event that was
// being handled when this one was emitted, and `second_cause` the waiting request that this event
// completes. `payload` has the encoded fields of the kind.
struct Event {
    Instant time;
    EventId id;
    EventId cause;
    EventId second_cause;
    NodeId node = no_node;
    EventKind kind;
    Bytes payload;

    friend bool operator==(const Event&, const Event&) = default;
};

EventId emit_fields(runtime::Trace& trace,
                    const KindType& type,
                    const void* fields,
                    EventId second_cause);

// Returns no_event, without encoding the fields, when this level of the trace is off.
template <typename Kind>
EventId emit(runtime::Trace& trace, const Kind& fields, EventId second_cause = no_event) {
    constexpr auto level = static_cast<runtime::TraceLevel>(Kind::kind.level);
    if (!trace.wants(level)) return no_event;
    return emit_fields(trace, kind_type<Kind>(), &fields, second_cause);
}

AnyKind decode(const Event& event);

// Empty if the event has a different kind.
template <typename Kind>
std::optional<Kind> decode(const Event& event) {
    if (event.kind.value() != Kind::kind.number) return std::nullopt;
    return decode<Kind>(event.payload);
}

// Identifies a run by one number: a hash of (time, node, kind, payload) of every event, in order.
class TraceHash {
public:
    void add(Instant time, NodeId node, EventKind kind, ByteView payload);

    void add(const Event& event) { add(event.time, event.node, event.kind, event.payload.view()); }

    std::uint64_t value() const { return state_; }

private:
    std::uint64_t state_ = 0;
};

}  // namespace glasslog::trace
