#pragma once

// Replays the script of a direct simulation into a trace, so that the window can play it.

#include "core/trace/file/sink.hpp"
#include "sim/direct/partitions/model.hpp"
#include "sim/direct/raft/model.hpp"

namespace glasslog::sim {

class Stage;

// The controller of a world of partitions has this id on the stage.
inline constexpr NodeId staged_controller{partitions::brokers_max + 1};

// Shows the nodes and their logs as they are.
void show_world(Stage& stage, const kraft::World& world);
void show_world(Stage& stage, const partitions::World& world);

// Shows a command that has had an effect: its message, and what it has changed.
void show_command(Stage& stage,
                  const kraft::World& before,
                  const kraft::Command& command,
                  const kraft::World& after);
void show_command(Stage& stage,
                  const partitions::World& before,
                  const partitions::Command& command,
                  const partitions::World& after);

// `introduction` is the first narration. Fails if the sink cannot store the trace.
Expected<void, IoError> write_trace(const direct::Script<kraft::Model>& script,
                                    const std::string& introduction,
                                    trace::Sink& sink);
Expected<void, IoError> write_trace(const direct::Script<partitions::Model>& script,
                                    const std::string& introduction,
                                    trace::Sink& sink);

}  // namespace glasslog::sim
