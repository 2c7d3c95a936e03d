#pragma once

// The trace of `glasslog up` itself, DIR/trace: starts, pauses and crashes of the node processes,
// which the processes cannot record themselves. core/trace/file/merge.hpp merges it with the traces
// of the nodes.

#include "cli/up/status/status.hpp"
#include "core/os/os_clock.hpp"
#include "core/os/trace/file_sink.hpp"
#include "core/trace/file/writer.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace glasslog::cli {

class UpTrace {
public:
    // Deletes the traces of an earlier run in that directory.
    static Expected<std::unique_ptr<UpTrace>, IoError> create(const std::string& directory,
                                                              const os::OsClock& clock);

    // Use create().
    UpTrace(std::unique_ptr<os::FileSink> sink, const os::OsClock& clock);

    // Records what has changed since the last call. Called 20 times per second, so an event may be
    // up to 50 ms late.
    void update(NodeId node, const NodeFacts& facts);

    void add_link(const trace::kinds::LinkChanged& link);

    // Call it after the last update().
    void finish();

private:
    // The state of a node at the last update().
    struct State {
        NodeId node;
        bool has_process = false;
        bool is_paused = false;
        std::int32_t starts = 0;
    };

    State& state_of(NodeId node);
    void add_act(const std::string& name, trace::FaultSort sort, NodeId node);

    template <typename Kind>
    void add(NodeId node, const Kind& fields, trace::EventId cause);

    os::OsClock clock_;
    std::unique_ptr<os::FileSink> sink_;
    trace::TraceWriter writer_;
    std::uint64_t count_ = 0;
    std::vector<State> states_;
};

}  // namespace glasslog::cli
