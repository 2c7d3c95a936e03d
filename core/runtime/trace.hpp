#pragma once

// Trace: events that a node emits while it runs. Their kinds and encoding are declared in
// core/trace; this interface only passes bytes, so that every folder can emit events.

#include "core/base/bytes.hpp"
#include "core/base/strong.hpp"
#include "core/runtime/counters.hpp"
#include "core/runtime/limits.hpp"

#include <array>
#include <cstdint>

namespace glasslog::runtime {

// Numbers the events of a simulated run or of a real process from 1. 0: no event.
using EventId = Strong<struct EventIdTag, std::uint64_t>;

// Stable numbers, never reused; see core/trace/event.hpp.
using EventKind = Strong<struct EventKindTag, std::uint16_t>;

inline constexpr EventId no_event{0};

// log: what an operator reads. Each level includes the levels before it.
enum class TraceLevel : std::uint8_t { log, state, messages, bytes };

// What one reactor has noticed in the files of its node, for the metrics. The functions of
// core/storage/integrity/report.hpp count it.
struct DamageCounters {
    std::int64_t found_count = 0;
    std::int64_t repaired_count = 0;
    std::int64_t torn_count = 0;
    std::int64_t unsealed_count = 0;
    std::int64_t set_aside_bytes = 0;
    std::int64_t scrubbed_bytes = 0;

    void add(const DamageCounters& more) {
        found_count += more.found_count;
        repaired_count += more.repaired_count;
        torn_count += more.torn_count;
        unsealed_count += more.unsealed_count;
        set_aside_bytes += more.set_aside_bytes;
        scrubbed_bytes += more.scrubbed_bytes;
    }
};

class Trace {
public:
    virtual ~Trace() = default;

    // False if events of this level are dropped, so that the caller can skip encoding them. Must
    // not affect anything else.
    virtual bool wants(TraceLevel level) const = 0;

    // Records an event, cheaply and without effect on the node. The first cause of the event is
    // current_cause(); `second_cause` is the event of a waiting request that is completed by this
    // event.
    virtual EventId emit(EventKind kind, ByteView bytes, EventId second_cause = no_event) = 0;

    // The event that is being handled. A request that waits stores it.
    virtual EventId current_cause() const = 0;

    // Sets the event that is handled from now on. Called by the dispatcher (the simulator, or the
    // reactor's executor), and by the server for each request. Tasks, timers and completions have
    // the cause of the code that started them: docs/reference/trace-format.md.
    virtual void set_current_cause(EventId /*cause*/) {}

    DamageCounters& damage_counters() { return damage_counters_; }

    LimitRecord& limit_record(Limit limit) { return limits_.at(static_cast<std::size_t>(limit)); }

    Tally& tally(Counter counter) { return tallies_.at(static_cast<std::size_t>(counter)); }

private:
    DamageCounters damage_counters_;
    std::array<Tally, counter_count> tallies_;
    std::array<LimitRecord, limit_count> limits_;
};

}  // namespace glasslog::runtime
