#pragma once

// Rules: planted mistakes of the group coordinator. The defaults are the correct protocol.

#include <cstdint>

namespace glasslog::coordinator {

// With `none`, offsets are accepted from a member that was expelled, or has missed a rebalance.
enum class CommitFencing : std::uint8_t { by_generation, none };

// With `at_once`, a partition goes to its new owner before the old one has revoked it (KIP-848).
enum class Handover : std::uint8_t { after_revocation, at_once };

// The mistakes of the leader of a partition for a share group.
enum class ShareMistake : std::uint8_t {
    none,
    start_unwritten,   // writes the start offset only with the first acknowledgement, as Kafka 4.3
    reply_unwritten,   // confirms an acknowledgement before it is written
    foreign_ack,       // lets a member acknowledge the records of another
    start_over_locks,  // moves the start offset past records that are still acquired
    no_delivery_limit,
    letter_early,   // writes a dead letter before the state `archiving` is stored
    letter_unsent,  // archives a record although its dead letter has failed
};

// The mistakes of the coordinator of a streams group.
enum class StreamsMistake : std::uint8_t {
    none,
    task_unrevoked,   // gives an active task to its new owner before the old one has revoked it
    process_ignored,  // treats each member as a process of its own
    sessions_not_resumed,  // after a fail-over, starts a session only with its next heartbeat
};

struct Rules {
    CommitFencing commit_fencing = CommitFencing::by_generation;
    Handover handover = Handover::after_revocation;
    ShareMistake share = ShareMistake::none;
    StreamsMistake streams = StreamsMistake::none;
};

}  // namespace glasslog::coordinator
