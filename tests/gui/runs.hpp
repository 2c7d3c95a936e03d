#pragma once

// Sources for tests of sessions and of the window.

#include "gui/session/session.hpp"
#include "gui/window/sources/simulator.hpp"
#include "tests/core/trace/sample.hpp"
#include "tests/gui/describe.hpp"
#include "tests/gui/scenario_paths.hpp"

namespace glasslog::gui {

// Returns the bytes of a trace once.
class ScriptedSource final : public ThreadedSource {
public:
    explicit ScriptedSource(const std::vector<trace::Event>& events)
        : bytes_(Bytes::from(trace::trace_file(events))) {
        begin();
    }

    ~ScriptedSource() override { finish(); }

protected:
    Piece read() override { return {.bytes = std::exchange(bytes_, {}), .is_end = true}; }

private:
    Bytes bytes_;
};

inline Simulator test_simulator() {
    return Simulator(GLASSLOG_BINARY);
}

// Three brokers and a producer with acks=1, without any fault.
inline constexpr const char* calm_scenario = R"(scenario "Calm"
focus orders-0
cluster brokers 3 controllers combined
topic orders partitions 1 replicas 3
load p1 produce orders rate 20/s acks=1
always acked-records-kept
end at 5s
)";

// Receives until there are `count` events.
inline void receive(Session& session, std::size_t count) {
    while (session.run().events().size() < count)
        session.receive(50);
}

// Plays until the session pauses.
inline void play_out(Session& session) {
    while (session.is_playing())
        session.advance(Duration::milliseconds(100));
}

}  // namespace glasslog::gui
