"""Ten mutants that the simulator must find without the help of any test.
They were chosen from the code, before a run."""

# What is searched for each room, in this order: a direct simulation or a swarm, and the number of its seeds.
SEARCHES = {
    "raft": [("raft", 20_000), ("quorum-swarm", 100)],
    "replication": [("partitions", 2_000), ("replication-swarm", 100)],
    "metadata": [("partitions", 2_000), ("replication-swarm", 100)],
    "storage": [("short/storage-swarm", 200), ("compaction-swarm", 50)],
    "groups": [("short/late-commits-swarm", 200), ("groups-swarm", 200)],
    "transactions": [("short/storage-swarm", 500), ("transactions-swarm", 100)],
}

MUTANTS = {
    "a vote compares the ends of the logs, but not their epochs": (
        "core/raft/machine/votes.cpp",
        "LogTail{request.last_epoch, request.end} >= LogTail{state_.last_epoch(), state_.log_end};",
        "request.end >= state_.log_end;", "raft"),
    "a granted vote is not remembered by a node that is prospective": (
        "core/raft/machine/votes.cpp",
        "        state_.voted = request.candidate;\n",
        "        if (state_.role != Role::prospective) state_.voted = request.candidate;\n", "raft"),
    "a leader accepts writes with one replica fewer than min.insync.replicas": (
        "core/replication/partition/isr.cpp",
        "static_cast<std::int64_t>(state.isr.size()) >= effective_min_isr(state);",
        "static_cast<std::int64_t>(state.isr.size()) + 1 >= effective_min_isr(state);", "replication"),
    "a follower truncates where the leader's epoch ends, even if its own ends earlier": (
        "core/replication/partition/following.cpp",
        "own.epoch == event.end.epoch ? std::min(own.end, event.end.end) : own.end",
        "event.end.end", "replication"),
    "the last known leader is elected although other replicas are eligible": (
        "core/metadata/controller/choose_leader.cpp",
        "if (!ballot.isr.empty() || !ballot.eligible.empty()) return {};",
        "if (!ballot.isr.empty()) return {};", "metadata"),
    "any clean-shutdown file proves that the logs of a broker are complete": (
        "core/metadata/controller/brokers.cpp",
        "before != nullptr && before->epoch == request.previous_broker_epoch;",
        "before != nullptr && before->epoch >= request.previous_broker_epoch;", "metadata"),
    "the sync of a new segment does not sync its directory": (
        "core/storage/partition_log/flusher.cpp",
        "if (log_.is_named_) return sync_active_file();",
        "if (true) return sync_active_file();", "storage"),
    "the flush of a segment does not write its aborted transactions": (
        "core/storage/partition_log/flusher.cpp",
        "    if (entries.empty()) return;\n    append_all(",
        "    if (true) return;\n    append_all(", "storage"),
    "a classic group accepts the commit of a member with an older generation": (
        "core/coordinator/group/machine/offsets.cpp",
        "if (generation != group.classic.generation) return fail(",
        "if (generation > group.classic.generation) return fail(", "groups"),
    "the index of aborted transactions ignores the transactions that are still open": (
        "core/log/producer_state.cpp",
        "first_open_transaction().value_or(facts.last_offset + 1)};",
        "facts.last_offset + 1};", "transactions"),
}
