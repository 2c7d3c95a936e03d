#pragma once

// The rules of the in-sync replicas (ISR) are pure functions on the state of a leader.

#include "core/base/time.hpp"
#include "core/replication/partition/rules.hpp"
#include "core/replication/partition/state.hpp"

#include <vector>

namespace glasslog::replication {

bool is_member(const std::vector<NodeId>& nodes, NodeId node);

// True if every in-sync replica is one of the partition's replicas.
bool is_isr_valid(const std::vector<NodeId>& isr, const std::vector<NodeId>& replicas);

// Returns how many replicas must be in sync: min.insync.replicas, but at most the number of
// replicas.
std::int64_t effective_min_isr(const State& state);

// True if writes with acks=-1 can be acknowledged and the high watermark can advance (KIP-966).
bool has_enough_replicas(const State& state);

// True if the follower has all records, or had them within the last replica.lag.time.max.ms.
bool is_caught_up(const Follower& follower, const State& state, Instant now);

// True if the follower has all committed records, so that it can join the ISR.
bool has_committed_records(const Follower& follower, const State& state, JoinRule rule);

// Returns the offset below which all replicas that count have the records, or no_offset if one of
// them has not fetched yet. The members of the ISR count, those of a proposed ISR (KIP-497), and
// followers that are about to join. A replica in a failed log directory is not about to join.
Offset replicated_end(const State& state, const Rules& rules, Instant now);

// Returns the lowest log end among the followers that are still fetching, or the largest offset.
Offset lowest_fetching_end(const State& state, Instant now);

// Returns the in-sync follower among `near` that has the record at `offset` and most of the later
// ones. Returns no_node if there is no such follower, or if the leader is near itself. Source:
// KIP-392.
NodeId nearest_replica(const State& state, const std::vector<NodeId>& near, Offset offset);

}  // namespace glasslog::replication
