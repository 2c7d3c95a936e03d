#pragma once

// Sessions that have received a whole run.

#include "core/base/check.hpp"
#include "core/trace/file/reader.hpp"
#include "gui/session/session.hpp"
#include "sim/checkers/parse.hpp"
#include "sim/run/run.hpp"
#include "tests/gui/scenario_paths.hpp"

#include <algorithm>

namespace glasslog::gui {

class FinishedSource final : public Source {
public:
    explicit FinishedSource(Batch batch) : batch_(std::move(batch)) { batch_.is_ended = true; }

    Batch take() override { return std::move(batch_); }

private:
    Batch batch_;
};

inline Session session_of(Batch batch) {
    Session session(std::make_unique<FinishedSource>(std::move(batch)));
    while (!session.branch().is_ended())
        session.receive(1'000);
    session.is_detailed = true;
    return session;
}

// Simulates the scenario in a file.
inline Session simulated_session(const std::string& path) {
    const auto scenario = sim::parse_scenario(text_of_file(path), path);
    CHECK(scenario.has_value());
    trace::MemorySink sink;
    sim::run_scenario(*scenario, scenario->seed, {.sink = &sink});
    auto file = trace::read_trace(sink.bytes());
    CHECK(file.has_value());
    Session session = session_of({.events = std::move(file->events), .header = file->header});
    session.seek(Instant::never());  // a lesson hides what has not been seen
    return session;
}

inline Session story_session(const std::string& name) {
    return simulated_session(story_path(name));
}

// Returns the events with which a voter has taken this role.
inline std::vector<trace::Event> role_changes(const Run& run, trace::QuorumRole role) {
    std::vector<trace::Event> found;
    std::ranges::copy_if(run.events(), std::back_inserter(found), [role](const trace::Event& one) {
        const auto change = trace::decode<trace::kinds::QuorumRoleChanged>(one);
        return change && change->role == role;
    });
    return found;
}

}  // namespace glasslog::gui
