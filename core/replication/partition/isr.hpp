#pragma once

// Rules of the in-sync replicas (ISR), as pure functions on the state of a leader.

#include "core/base/time.hpp"
#include "core/replication/partition/rules.hpp"
#include "core/replication/partition/state.hpp"

#include <vector>

namespace glasslog::replication {

bool is_member(const std::vector<NodeId>& nodes, NodeId node);

// Every in-sync replica is one of the partition's replicas.
bool is_isr_valid(const std::vector<NodeId>& isr, const std::vector<NodeId>& replicas);

// How many replicas must be in sync: min.insync.replicas, at most the number of replicas.
std::int64_t effective_min_isr(const State& state);

// True if writes with acks=-1 can be acknowledged and the high watermark can advance (KIP-966).
bool has_enough_replicas(const State& state);

// True if the follower has all records, or had them replica.lag.time.max.ms ago or later.
bool is_caught_up(const Follower& follower, const State& state, Instant now);

// True if the follower has all committed records, so that it can join the ISR.
bool has_committed_records(const Follower& follower, const State& state, JoinRule rule);

// All replicas that count have the records below this offset; no_offset if one of them has not
// fetched yet. These are the maximal ISR (the ISR before and after a proposal, until the controller
// has answered; KIP-497), and followers that are about to join it: otherwise the high watermark
// could always stay ahead of them. A replica in a failed log directory is not about to join.
Offset replicated_end(const State& state, const Rules& rules, Instant now);

// The follower among `near` that has the record at `offset` and most of the later ones. no_node: no
// follower has it, or this replica, the leader, is near itself. Source: KIP-392.
NodeId nearest_replica(const State& state, const std::vector<NodeId>& near, Offset offset);

}  // namespace glasslog::replication
