#include "cli/up/trace.hpp"

#include "core/os/trace/trace_files.hpp"
#include "core/trace/event.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::cli {

namespace kinds = trace::kinds;

Expected<std::unique_ptr<UpTrace>, IoError> UpTrace::create(const std::string& directory,
                                                            const os::OsClock& clock) {
    const std::vector<std::string> old = TRY(os::trace_files(directory));
    for (const std::string& path : old)
        TRY(os::remove_tree(path));
    auto sink = TRY(os::FileSink::create(directory + "/trace"));
    return std::make_unique<UpTrace>(std::move(sink), clock);
}

UpTrace::UpTrace(std::unique_ptr<os::FileSink> sink, const os::OsClock& clock)
    : clock_(clock),
      sink_(std::move(sink)),
      writer_(*sink_,
              {.seed = 0, .build = "glasslog", .configuration = {}, .origin = clock.origin()}) {}

UpTrace::State& UpTrace::state_of(NodeId node) {
    const auto found = std::ranges::find(states_, node, &State::node);
    return found == states_.end() ? states_.emplace_back(State{.node = node}) : *found;
}

void UpTrace::update(NodeId node, const NodeFacts& facts) {
    using enum trace::FaultSort;
    State& before = state_of(node);
    const State now{.node = node,
                    .has_process = facts.pid >= 0,
                    .is_paused = facts.is_paused,
                    .starts = facts.starts};
    const bool has_ended = before.has_process && (!now.has_process || now.starts > before.starts);
    if (has_ended && !facts.has_ended_well) {
        const bool is_killed = facts.signal != 0;
        add_act(is_killed ? "kill" : "fail", is_killed ? crash : other, node);
        add(node, kinds::NodeCrashed{trace::CrashSort::process}, trace::EventId(count_));
    }
    if (now.starts > before.starts && now.starts > 1) add_act("restart", start, node);
    if (now.is_paused && !before.is_paused) {
        add_act("pause", pause, node);
        add(node, kinds::NodePaused{}, trace::EventId(count_));
    }
    if (!now.is_paused && before.is_paused && !has_ended) {
        add_act("resume", adjustment, node);
        add(node, kinds::NodeResumed{}, trace::EventId(count_));
    }
    before = now;
    writer_.flush();
}

void UpTrace::add_link(const kinds::LinkChanged& link) {
    add(no_node, link, trace::no_event);
}

// Records "kill 1" as an event of the whole cluster.
void UpTrace::add_act(const std::string& name, trace::FaultSort sort, NodeId node) {
    const std::string number = std::to_string(node.value());
    add(no_node,
        kinds::FaultInjected{name + " " + number, name, std::vector{number}, sort},
        trace::no_event);
}

template <typename Kind>
void UpTrace::add(NodeId node, const Kind& fields, trace::EventId cause) {
    writer_.add({.time = clock_.now(),
                 .id = trace::EventId(++count_),
                 .cause = cause,
                 .second_cause = trace::no_event,
                 .node = node,
                 .kind = trace::EventKind(Kind::kind.number),
                 .payload = trace::encode(fields)});
}

void UpTrace::finish() {
    writer_.finish();
}

}  // namespace glasslog::cli
