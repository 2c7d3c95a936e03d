#pragma once

// StepObserver: called after every step of the active controller: a decision, or the replay of its
// records. The simulator checks the invariants of invariants.hpp there; a real broker has no
// observer.

#include <functional>

namespace glasslog::raft {
struct CommittedBatch;
}

namespace glasslog::metadata {

struct ControllerStep;
struct Image;

using StepObserver = std::function<void(const ControllerStep&)>;

// Called on every node with its image after each committed batch. After a snapshot was loaded, the
// batch is null.
using FoldObserver = std::function<void(const Image&, const raft::CommittedBatch*)>;

}  // namespace glasslog::metadata
