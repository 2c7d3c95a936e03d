#pragma once

// `glasslog sim trace serve`: reads lines of the scenario language and writes the trace. The caller
// reads the lines and provides the Sink; nothing here uses files or pipes.
//
//   run until 3s | run for 20ms     runs up to this time, at most to the end of the scenario; then
//                                   emits kinds::TimeReached, after all events up to this time
//   crash b1 | at 3.2s crash b1     any step of the language, now or at this time; one that is not
//                                   possible (the restart of a running node) returns an error, or
//                                   with `at` adds a log line to the trace
//   end                             runs to the end of the scenario, and completes the trace

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "sim/language/scenario.hpp"
#include "sim/run/run.hpp"

#include <optional>
#include <string_view>

namespace glasslog::sim {

class Serve {
public:
    // Writes the trace's header at once.
    Serve(const Scenario& scenario, std::uint64_t seed, trace::Sink& sink);

    // An invalid line returns an error and changes nothing.
    Expected<void, InputError> line(std::string_view text);

    // The report, after `end`. Further lines are ignored.
    const std::optional<RunReport>& report() const { return report_; }

    bool is_ended() const { return report_.has_value(); }

private:
    Scenario scenario_;  // has the names that a command may use
    Run run_;
    std::int32_t line_ = 0;    // the number of the newest line
    bool is_waiting_ = false;  // a planned command may not have run yet
    std::optional<RunReport> report_;
};

}  // namespace glasslog::sim
