// Any peer can send a request in the name of a voter, but a response comes from the address to
// which this node has connected. After a request that is probably forged, a node therefore takes
// epochs and leaders only from responses for some time. docs/explanation/raft.md, "Forged
// requests".

#include "core/raft/machine/stepper.hpp"

namespace glasslog::raft {

namespace {

// Every leader writes a record, so the epoch of a quorum stays close to that of its logs.
constexpr std::int64_t plausible_epoch_gap_max = 100;

constexpr Duration distrust_time = Duration::seconds(600);

}  // namespace

// A correct request to a node that was away for long can look forged, too. This costs a round trip.
void Stepper::detect_forgery(NodeId sender, LeaderEpoch epoch) {
    const std::int64_t gap = std::int64_t{epoch.value()} - state_.last_epoch().value();
    if (sender < NodeId(0) || epoch < LeaderEpoch(0) || gap > plausible_epoch_gap_max)
        state_.distrust_deadline = now_ + distrust_time;
}

// Asks the supposed sender of a request for its epoch and leader, which every Fetch response has.
// Returns the error for the request; a real sender repeats it. A leader does not have to ask: it
// sends BeginQuorumEpoch to all voters that do not fetch. If the request itself were believed,
// anyone could depose each new leader by naming a higher epoch. The test
// `ChangeNeitherEpochNorLeaderAfterAnImplausibleOne` checks it.
WireError Stepper::verify_with(NodeId sender) {
    const bool fetches_there = state_.role == Role::follower && sender == state_.leader;
    const bool can_ask = state_.voters().find(sender) != nullptr && can_send_to(sender);
    if (can_ask && !is_leader() && !fetches_there) send_fetch(sender, Duration());
    return WireError::unknown_leader_epoch;
}

}  // namespace glasslog::raft
