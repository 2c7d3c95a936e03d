#pragma once

// Replays the script of a direct simulation into a trace, so that the window can play it.

#include "core/trace/file/sink.hpp"
#include "sim/direct/partitions/model.hpp"
#include "sim/direct/raft/model.hpp"

namespace glasslog::sim {

// `introduction` is the first narration. Fails if the sink cannot store the trace.
Expected<void, IoError> write_trace(const direct::Script<kraft::Model>& script,
                                    const std::string& introduction,
                                    trace::Sink& sink);
Expected<void, IoError> write_trace(const direct::Script<partitions::Model>& script,
                                    const std::string& introduction,
                                    trace::Sink& sink);

}  // namespace glasslog::sim
