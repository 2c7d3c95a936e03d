"""Mistakes in responses and in derived state. Each names a swarm, and the property that must find it there.
Most of them harm no client of the simulator, or only after a second accident."""

MUTANTS = {
    "a refused commit is answered only for its first partition": (
        "core/broker/handlers/groups.cpp",
        "failed.topics.back().partitions.push_back({partition.partition_index, failure->error});",
        "if (failed.topics.back().partitions.empty()) "
        "failed.topics.back().partitions.push_back({partition.partition_index, failure->error});",
        "groups", "responses-well-formed"),
    "a Produce that waits gets no response when its leader steps down": (
        "core/replication/partition/leading.cpp",
        "reject_produces(WireError::not_leader_or_follower);",
        "state_.produces.clear();",
        "replication", "responses-timely"),
    "a Produce passes on the error of a coordinator that is loading": (
        "core/broker/handlers/produce.cpp",
        "return {.error = WireError::not_enough_replicas,",
        "return {.error = error,",
        "transactions", "errors-legal"),
    "the response to a Produce lacks the log start": (
        "core/broker/handlers/produce.cpp",
        "out.log_start_offset = result.log_start;",
        "out.log_start_offset = Offset(0);",
        "tiered/tiered", "produce-matches-log"),
    "a Fetch reports the high watermark as the last stable offset": (
        "core/broker/handlers/fetch/fetch.cpp",
        "out.last_stable_offset = result.last_stable_offset;",
        "out.last_stable_offset = result.high_watermark;",
        "transactions", "fetch-matches-log"),
    "the earliest offset is the first one on the disk": (
        "core/replication/partition/reads.cpp",
        "return at(state_.log_start);",
        "return at(std::max(state_.log_start, state_.local_start));",
        "tiered/tiered", "offsets-match-log"),
    "Metadata shows all replicas as in sync": (
        "core/broker/handlers/metadata.cpp",
        "partition.isr_nodes = state.isr;",
        "partition.isr_nodes = state.replicas;",
        "replication", "metadata-matches-image"),
    "AlterPartition returns the partition epoch from before the change": (
        "core/metadata/controller/alter_partition.cpp",
        "answer.partition_epoch = after.partition_epoch;",
        "answer.partition_epoch = before->partition_epoch;",
        "replication", "controller-answers-committed"),
    "a heartbeat does not announce a rebalance to a member that has synced": (
        "core/coordinator/group/machine/classic_requests.cpp",
        "if (step.group.classic.state == ClassicState::preparing_rebalance)\n",
        "if (step.group.classic.state == ClassicState::preparing_rebalance && step.group.classic.joining.empty())\n",
        "groups", "group-answers-committed"),
    "a repeated EndTxn returns the epoch of its request": (
        "core/coordinator/transaction/machine/step.cpp",
        "    return {stored.producer};",
        "    return {request.producer};",
        "transactions", "transaction-answers-committed"),
    "the share coordinator returns a state without its finished records": (
        "core/coordinator/share/machine/state_coordinator.cpp",
        ".progress = stored.progress,",
        ".progress = {stored.progress.start, {}},",
        "share/queue", "share-answers-stored"),
    "a snapshot of the producers lacks the epoch of their coordinator": (
        "core/log/producer_state.cpp",
        "producer.coordinator_epoch = entry.coordinator_epoch;",
        "producer.coordinator_epoch = -1;",
        "transactions", "recovery-matches-files"),
    "the previous epoch of a member is not stored": (
        "core/coordinator/group/machine/log_format.cpp",
        ".previous_member_epoch = current.previous_epoch,",
        ".previous_member_epoch = current.epoch,",
        "groups", "coordinator-matches-log"),
    "a snapshot of the metadata omits the eligible leader replicas": (
        "core/metadata/image/image_records.cpp",
        "record.eligible_leader_replicas = unless_empty(partition.eligible_leader_replicas);",
        "record.eligible_leader_replicas = std::nullopt;",
        "replication", "snapshot-restores-state"),
    "a snapshot of the tree omits the version of an ACL and the count of children": (
        "core/zookeeper/tree/snapshot.cpp",
        "io(znode.version, znode.aversion, znode.created_count);",
        "io(znode.version);",
        "zookeeper/ensemble", "snapshot-restores-state"),
    "a segment counts as copied while it is being uploaded": (
        "core/replication/tiered/remote_log.cpp",
        "(segment.state == RemoteState::copying && rule == TieringRule::counts_started);",
        "segment.state == RemoteState::copying;",
        "tiered/tiered", "copies-match-log"),
}
