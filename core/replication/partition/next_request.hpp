#pragma once

// These functions say what a follower requests next from its leader, and whether it can append the
// response.

#include "core/replication/partition/events.hpp"
#include "core/replication/partition/state.hpp"

#include <optional>
#include <string>

namespace glasslog::replication {

// True if the follower can send a request. It confirms all records below its offset, so it waits
// for the log to write them, and to sync them where flush.messages requires it.
bool may_fetch(const State& state);

// Returns the next offset, with the leader epoch that the follower knows.
Requested next_request(const State& state);

// Returns the leader epoch of the last record, or no_leader_epoch for an empty log.
LeaderEpoch last_fetched_epoch(const State& state);

// Returns why the follower cannot append the batches of this response, or nothing if it can.
// Offsets must increase, and so must leader epochs, up to the one of the leader.
std::optional<std::string> complaint(const State& state, const Replicated& response);

}  // namespace glasslog::replication
