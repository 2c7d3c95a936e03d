#pragma once

// The invariants of an image, of a step from one image to the next, and of a decision. The
// simulator and the tests check them after every step. Each function returns nothing, or a text
// that begins with the name of the violated invariant:
//
//   broker-epochs     they only grow, and a request with an earlier one has no effect
//   partition-epochs  every change raises the epoch, and a new ISR must name the current one
//   leader-epochs     they never decrease, and grow when the leader changes or a replica is removed
//   topic-ids         an id belongs to one topic, which never loses a partition
//   producer-ids      blocks do not overlap, and each is in the log
//   replica-sets      ISR and ELR are disjoint subsets of the replicas, and the leader is in the
//                     ISR; only an online replica of an active broker's current process joins it; a
//                     reassignment ends only when the added replicas are in sync
//   one-change        a decision sets the ISR, leader and replicas of a partition in one record;
//                     a second one would be based on the same image, and undo the first
//   fence-order       the record that fences a broker follows the changes of its partitions
//   sessions-end      each unfenced broker has a session, and the controller wakes up at its end
//
// See docs/explanation/controller.md, "Rules and invariants".

#include "core/metadata/controller/controller.hpp"
#include "core/metadata/image/image.hpp"

#include <optional>
#include <string>

namespace glasslog::metadata {

// Checks the consistency of the topics, partitions and brokers of one image.
std::optional<std::string> check_invariants(const Image& image);

// Checks what the records of one batch have changed.
std::optional<std::string> check_step(const Image& before, const Image& after);

// Checks the records and replies of a decision against the image on which it was made.
std::optional<std::string> check_decision(const Image& before,
                                          const Request& request,
                                          const Decision& decision);

// One call of the controller. handle() and on_timer() decide; replay() changes the image.
struct ControllerStep {
    const Image& before;
    const Image& after;
    const Request* request = nullptr;    // set by handle()
    const Decision* decision = nullptr;  // set by handle() and on_timer()
    const SoftState* soft = nullptr;     // as that decision has left it
};

// Runs all checks that apply to the step.
std::optional<std::string> check(const ControllerStep& step);

}  // namespace glasslog::metadata
