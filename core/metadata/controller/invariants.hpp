#pragma once

// The invariants of an image, of a step from one image to the next, and of a decision. Names as in
// docs/explanation/controller.md, "Rules and invariants". The simulator and the tests check them
// after every step.

#include "core/metadata/controller/controller.hpp"
#include "core/metadata/image/image.hpp"

#include <optional>
#include <string>

namespace glasslog::metadata {

// K16, and the consistency of topics, partitions and brokers. Returns the broken rule, if any.
std::optional<std::string> check_invariants(const Image& image);

// M8: broker epochs only grow. M10: each change of a partition raises its epoch. M11: leader epochs
// never go back, and grow with each change of the leader. M12: a topic id belongs to one topic.
// M14: the next producer id never goes back. K16: only active brokers join the ISR of a partition
// with a leader.
std::optional<std::string> check_step(const Image& before, const Image& after);

// M8: requests of an earlier incarnation of a broker have no effect. M10: a leader replaces an ISR
// only if it has the current partition epoch. M14: allocated producer ids are in the records. K16:
// the incarnation that joins an ISR is the one that the leader has named.
std::optional<std::string> check_decision(const Image& before,
                                          const Request& request,
                                          const Decision& decision);

// One call of the controller. handle() and on_timer() decide; replay() changes the image.
struct ControllerStep {
    const Image& before;
    const Image& after;
    const Request* request = nullptr;    // of handle()
    const Decision* decision = nullptr;  // of handle() and on_timer()
};

// All checks that apply to the step.
std::optional<std::string> check(const ControllerStep& step);

}  // namespace glasslog::metadata
