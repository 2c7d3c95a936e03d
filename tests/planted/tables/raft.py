"""Mutants from the protocol in core/raft, for the properties of the direct simulation."""

MUTANTS = {
    "two of four voters are a majority": (
        "core/raft/machine/quorum.cpp",
        "return ends[ends.size() / 2];",
        "return ends[(ends.size() - 1) / 2];"),
    "the leader counts its own unsynced records": (
        "core/raft/machine/leader.cpp",
        "if (state_.is_voter()) ends.push_back(state_.synced_end);",
        "if (state_.is_voter()) ends.push_back(state_.log_end);"),
    "votes compare the last epochs of the logs but not their ends": (
        "core/raft/machine/votes.cpp",
        "LogTail{request.last_epoch, request.end} >= LogTail{state_.last_epoch(), state_.log_end};",
        "request.last_epoch >= state_.last_epoch();"),
    "a repeated vote is sent before the vote is durable": (
        "core/raft/machine/votes.cpp",
        "        needs_durable_quorum_state_ = true;\n",
        ""),
    "a leader that removes itself still counts itself": (
        "core/raft/machine/leader.cpp",
        "if (state_.is_voter()) ends.push_back(state_.synced_end);",
        "ends.push_back(state_.synced_end);"),
    "the leader ignores the directory id of a fetching voter": (
        "core/raft/machine/leader.cpp",
        "return one.key == key || (one.key.id == key.id && one.key.directory.is_zero());",
        "return one.key.id == key.id;"),
    "a voter with a new disk accepts requests for its old directory id": (
        "core/raft/machine/votes.cpp",
        "    return voter.id == state_.self.id &&\n"
        "           (voter.directory.is_zero() || voter.directory == state_.self.directory);",
        "    return voter.id == state_.self.id;"),
    "a node without a voter set votes without a directory id in the request": (
        "core/raft/machine/votes.cpp",
        "    if (!names_disk && state_.voters().size() == 0) return WireError::invalid_voter_key;\n",
        "    static_cast<void>(names_disk);\n"),
    "the leader accepts a fetch whose last epoch its log does not contain": (
        "core/raft/machine/leader.cpp",
        "if (end.epoch != epoch || end.end < request.offset) return end;",
        "if (end.end < request.offset) return end;"),
    "a follower truncates at the end of an epoch that it does not have": (
        "core/raft/machine/quorum.cpp",
        "    return std::min(mine.end, log_end);",
        "    return std::min(leader.end, log_end);"),
    "a truncation keeps the voter change at its offset": (
        "core/raft/machine/follower.cpp",
        "state_.voter_history.back().offset >= end",
        "state_.voter_history.back().offset > end"),
    "the leader does not compare the follower's epoch with its snapshot": (
        "core/raft/machine/leader.cpp",
        "    const LeaderEpoch epoch = request.last_fetched_epoch;\n"
        "    if (epoch < state_.snapshot->epoch && request.offset <= state_.snapshot->end) return true;\n"
        "    return request.offset == state_.log_start && state_.log_start > Offset(0) &&\n"
        "           state_.log_start == state_.snapshot->end && epoch != state_.snapshot->epoch;\n",
        "    return false;\n"),
    "BeginQuorumEpoch is not repeated to a voter that does not fetch": (
        "core/raft/machine/outgoing_requests.cpp",
        "    return std::max(voter.begin_due, voter.last_fetch + options_.timing.fetch_timeout);",
        "    return Instant::never();"),
    "a voter is added before it has caught up": (
        "core/raft/machine/membership.cpp",
        "    if (!is_caught_up(key_of(change.added))) return fail_change(WireError::request_timed_out);\n",
        ""),
    "fetches of observers keep a leader from resigning": (
        "core/raft/machine/leader.cpp",
        "    const auto fetched = std::count_if(leading.voters.begin(),\n"
        "                                       leading.voters.end(),\n"
        "                                       [](const Progress& one) { return one.has_fetched; });\n",
        "    const auto has = [](const Progress& one) { return one.has_fetched; };\n"
        "    const auto fetched = std::count_if(leading.voters.begin(), leading.voters.end(), has) +\n"
        "        std::count_if(leading.observers.begin(), leading.observers.end(), has);\n"),
    "a leader discards a voter change that timed out": (
        "core/raft/machine/membership.cpp",
        "    if (change->step == ChangeStep::probing) change.reset();",
        "    change.reset();"),
    "a snapshot chunk does not reset the fetch timeout": (
        "core/raft/machine/snapshots.cpp",
        "    state_.role_deadline = now_ + options_.timing.fetch_timeout;\n",
        ""),
    "a read completes before its record is committed": (
        "core/raft/machine/leader.cpp",
        "if (state_.high_watermark <= read.barrier) return false;",
        "if (state_.high_watermark < read.barrier) return false;"),
    "a role change discards the vote": (
        "core/raft/machine/roles.cpp",
        "    if (epoch > state_.epoch) state_.voted = {};",
        "    state_.voted = {};"),
    "a role change discards a snapshot that is being installed": (
        "core/raft/machine/roles.cpp",
        "    if (state_.snapshot_fetch && !state_.snapshot_fetch->is_installing)\n"
        "        state_.snapshot_fetch.reset();",
        "    state_.snapshot_fetch.reset();"),
    "the only voter sends unsynced records": (
        "core/raft/machine/leader.cpp",
        "state_.is_voter()) return state_.synced_end;",
        "state_.is_voter()) return state_.log_end;"),
    "a follower grants pre-votes while it fetches from a leader": (
        "core/raft/machine/votes.cpp",
        "return (!state_.has_fetched || state_.is_leader_gone) && is_up_to_date(request);",
        "return is_up_to_date(request);"),
    "a snapshot directly below a voter change discards the previous voters": (
        "core/raft/machine/snapshots.cpp",
        "        return one.offset >= event.id.end;",
        "        return one.offset > event.id.end;"),
    "a fetch does not wait for a running sync": (
        "core/raft/machine/outgoing_requests.cpp",
        "    if (must_flush && !is_durable && !effects_.sync) return;\n",
        ""),
    "a fetch is sent before the log is synced": (
        "core/raft/machine/outgoing_requests.cpp",
        "send_request(to, request, must_flush && !is_durable);",
        "send_request(to, request, false);"),
}
