"""Mutants from the protocol in core/replication, for the properties of the simulation of partitions."""

MUTANTS = {
    "a follower appends a response from before a change of the leader": (
        "core/replication/partition/following.cpp",
        "           requested == next_request(state_);",
        "           requested.offset == next_request(state_).offset;"),
    "a follower truncates to the leader's end of an epoch that it does not have": (
        "core/replication/partition/following.cpp",
        "    truncate_to(own.epoch == event.end.epoch ? std::min(own.end, event.end.end) : own.end);",
        "    truncate_to(event.end.end);"),
    "a follower fetches with the epoch of its leader, not of its last record": (
        "core/replication/partition/following.cpp",
        "    return state.epochs.epoch_at(state.log_end - 1).value_or(no_leader_epoch);",
        "    return state.epochs.latest().value_or(no_leader_epoch);"),
    "a follower keeps epochs without records": (
        "core/replication/partition/writes.cpp",
        "    if (state_.epochs.latest() > facts.leader_epoch)\n"
        "        state_.epochs.truncate_from_end(facts.base_offset);\n",
        ""),
    "a follower truncates to its own end of the leader's epoch": (
        "core/replication/partition/following.cpp",
        "std::min(own.end, event.end.end) : own.end);",
        "std::max(own.end, event.end.end) : own.end);"),
    "a follower confirms records before it has written them": (
        "core/replication/partition/following.cpp",
        "!state.is_truncating && state.local_end == state.log_end;",
        "!state.is_truncating;"),
    "a follower considers all its records committed": (
        "core/replication/partition/following.cpp",
        "    state_.leader_high_watermark = event.high_watermark;",
        "    state_.leader_high_watermark = state_.log_end;"),
    "a follower below the leader's log start continues at the leader's end": (
        "core/replication/partition/following.cpp",
        "restart_at(event.start);",
        "restart_at(event.end);"),
    "a follower keeps its producers after a truncation": (
        "core/replication/partition/partition.cpp",
        "    state_.producers = with_rules(event.producers, rules_);\n",
        ""),
    "a follower keeps its epochs after a truncation": (
        "core/replication/partition/partition.cpp",
        "    state_.epochs = event.epochs;\n",
        ""),
    "the leader counts the offset of a follower whose log diverges": (
        "core/replication/partition/reads.cpp",
        "event.reader.is_follower() && reply.error == WireError::none && !reply.diverging;",
        "event.reader.is_follower() && reply.error == WireError::none;"),
    "a leader keeps the progress of its followers in the next epoch": (
        "core/replication/partition/leading.cpp",
        "former = std::exchange(state_.followers, {});",
        "former = state_.followers;"),
    "the end of a follower never decreases": (
        "core/replication/partition/followers.cpp",
        "    follower->log_end = event.offset;",
        "    follower->log_end = std::max(follower->log_end, event.offset);"),
    "a leader accepts a Fetch of a former incarnation": (
        "core/replication/partition/reads.cpp",
        "    return is_former ? WireError::not_leader_or_follower : WireError::none;",
        "    return is_former ? WireError::none : WireError::none;"),
    "every error of AlterPartition ends the proposal": (
        "core/replication/partition/followers.cpp",
        "    if (event.error != WireError::none || !is_newer) return;\n",
        "    if (event.error != WireError::none) {\n"
        "        withdraw_proposal();\n"
        "        return isr_changed();\n"
        "    }\n"
        "    if (!is_newer) return;\n"),
    "the response to an earlier AlterPartition ends the proposal": (
        "core/replication/partition/followers.cpp",
        "    if (event.based_on != state_.partition_epoch) return;\n",
        ""),
    "a follower joins the ISR without the committed records": (
        "core/replication/partition/isr.cpp",
        "    return follower.log_end >= state.high_watermark &&\n",
        "    return follower.log_end >= state.log_start &&\n"),
    "the leader waits only for the proposed ISR": (
        "core/replication/partition/isr.cpp",
        "        if (is_member(state.isr, follower.node) || is_proposed || is_joining) {",
        "        const bool is_counted =\n"
        "            state.proposed ? is_proposed : is_member(state.isr, follower.node);\n"
        "        if (is_counted || is_joining) {"),
}
