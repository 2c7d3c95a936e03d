"""Mistakes for the properties that no rule of sim/mistakes breaks. Each names a search, and the properties that must
find it there. A search is a model of `glasslog sim direct`, or a file in tests/planted/searches."""

MUTANTS = {
    "a new leader discards the records above its high watermark": (
        "core/raft/machine/roles.cpp",
        "    state_.leading.epoch_start = state_.log_end;\n",
        "    state_.leading.epoch_start = state_.log_end;\n"
        "    if (Offset(0) < state_.high_watermark && state_.high_watermark < state_.log_end)\n"
        "        effects_.truncate = state_.high_watermark;\n",
        "raft", "leader-append-only"),
    "the log keeps the last record of its snapshot": (
        "core/raft/machine/snapshots.cpp",
        "    state_.log_start = event.id.end;\n    state_.epochs.truncate_from_start(",
        "    state_.log_start = event.id.end - 1;\n    state_.epochs.truncate_from_start(",
        "raft", "snapshot-at-log-start"),
    "the driver does not learn of a new role": (
        "core/raft/machine/roles.cpp",
        "    effects_.has_role_changed = true;\n",
        "",
        "raft", "local-sanity"),
    "a voter refuses a log that is exactly as new as its own": (
        "core/raft/machine/votes.cpp",
        "request.end} >= LogTail{",
        "request.end} > LogTail{",
        "ensemble.scenario", "ensemble-eventual-leader"),
    "recovery keeps only the records below the recovery point": (
        "core/storage/recovery/recovery_segment.cpp",
        "    if (!fits) return fmt::format(\"offset {} is outside this segment\", facts.base_offset);\n",
        "    if (!fits || (pass_ == Pass::recover && plan_.open.recovery_point > Offset(0) &&\n"
        "                  facts.base_offset >= plan_.open.recovery_point))\n"
        "        return fmt::format(\"offset {} is outside this segment\", facts.base_offset);\n",
        "broker.scenario", "committed-records-recovered"),
    "a checkpoint is renamed before it is synced": (
        "core/storage/atomic_file.cpp",
        "    operations.emplace_back(SyncFile{slot});\n",
        "",
        "broker.scenario", "checkpoints-complete"),
    "a broker hands out the first producer id of its block again": (
        "core/broker/cluster/producer_ids.cpp",
        "        ++*next_;\n",
        "",
        "broker.scenario", "producer-id-unique"),
    "a fetch that is behind begins one record late": (
        "core/replication/fetch/fetch_join.cpp",
        "std::max(reply.offset, job.resume_at);",
        "std::max(reply.offset + (reply.offset + 1 < reply.upto ? 1 : 0), job.resume_at);",
        "replicas.scenario", "log-contiguous"),
    "a node that has known a leader refuses every pre-vote": (
        "core/raft/machine/votes.cpp",
        "    if (request.is_pre_vote) {\n        switch",
        "    if (request.is_pre_vote && state_.leader != no_node) return false;\n"
        "    if (request.is_pre_vote) {\n        switch",
        "links.scenario", "quorum-available"),
    "a follower that has once caught up stays in sync": (
        "core/replication/partition/isr.cpp",
        "now - *follower.caught_up_at <= state.config.replica_lag_max;",
        "now >= *follower.caught_up_at;",
        "links.scenario", "partitions-available"),
    "a controller in ZooKeeper mode elects nobody while a replica is gone": (
        "core/zookeeper_mode/plan.cpp",
        "    if (state.leader != no_node && !may_complete) return;\n",
        "    if (state.leader != no_node && !may_complete) return;\n"
        "    for (const NodeId id : state.replicas) if (!image_.find_broker(id)) return;\n",
        "gone-leader.scenario", "partitions-available"),
    "a new controller begins at the last producer id of the stored block": (
        "core/zookeeper_mode/znodes.cpp",
        "return ProducerId(*last + 1);",
        "return ProducerId(*last);",
        "producer-ids.scenario", "producer-ids-disjoint"),
    "a classic group with one member returns to its first generation": (
        "core/coordinator/group/machine/classic_rebalance.cpp",
        "group.generation = next_epoch(group.generation);",
        "group.generation = group.members.size() == 1 ? 1 : next_epoch(group.generation);",
        "classic-group.scenario", "generation-monotonic"),
    "a partition accepts the marker of a former coordinator": (
        "core/log/producer_state.cpp",
        "if (is_fenced) return",
        "if (is_fenced && false) return",
        "late-markers.scenario", "coordinator-fenced"),
    # No broker can return a record before it is written, but a damaged value can look like one.
    "a consumer flips a bit of each value": (
        "core/client/consumer/fetched_batches.cpp",
        "    result.value = share(owner, record.value);\n",
        "    result.value = share(owner, record.value);\n"
        "    if (record.value && record.value->size() > 3) {\n"
        "        std::vector<std::uint8_t> flipped(record.value->begin(), record.value->end());\n"
        "        flipped[3] ^= 1;\n"
        "        result.value = Bytes::from(std::move(flipped));\n"
        "    }\n",
        "chained-transactions.scenario", "never-sent precommitted-read no-circular-read G1c G1c-process G1c-realtime"),
    "retention plans no next check": (
        "core/replication/maintenance/log_maintenance.cpp",
        "        }));\n    }\n    arm_retention();\n",
        "        }));\n    }\n",
        "chores.scenario", "retention-runs"),
    "a log rests for ever after its first compaction": (
        "core/replication/maintenance/log_cleaner.cpp",
        "if (need && is_enabled && !resting_.contains(id))",
        "if (need && is_enabled && replica->log().clean_end() == Offset(0))",
        "chores.scenario", "compaction-runs"),
    "a change of a replica does not outdate the checkpoints": (
        "core/replication/maintenance/log_maintenance.cpp",
        "    is_outdated_.fill(true);\n",
        "",
        "chores.scenario", "logs-saved"),
    "a copy below the log start stays in the store": (
        "core/replication/tiered/remote_tasks.cpp",
        "RemoteState::copied || segment.end() <= state.log_start ||",
        "RemoteState::copied ||",
        "tiers.scenario", "tiers-advance"),
    "the cleaner deletes the metadata of segments that exist": (
        "core/replication/tiered/metadata_cleaner.cpp",
        "live.empty() ? end : live.begin()->first;",
        "end;",
        "cleaned-tiers.scenario", "groups-converge"),
    "a replica ignores new settings of its topic": (
        "core/replication/replica_set.cpp",
        "            if (topic != nullptr) configure_topic(*topic);\n",
        "            if (topic != nullptr && !has_started_) configure_topic(*topic);\n",
        "metadata.scenario", "metadata-applied"),
    "no snapshot follows the first": (
        "core/raft/driver/snapshot_schedule.cpp",
        "is_writing_ = false;",
        "is_writing_ = true;",
        "metadata.scenario", "metadata-tended"),
    "a transactional id expires only before its first transaction": (
        "core/coordinator/transaction/machine/coordinator.cpp",
        "deadline(stored.updated, options_.id_expiration, context));",
        "stored.phase == Phase::empty ? deadline(stored.updated, options_.id_expiration, context)"
        " : context.now + Duration::seconds(86'400));",
        "metadata.scenario", "state-expires"),
    "a Fetch at the end of the log does not count as catching up": (
        "core/replication/partition/followers.cpp",
        "        follower->caught_up_at = now_;\n",
        "",
        "timeouts.scenario", "timeouts-respected"),
    "an append does not start the timer of the ISR": (
        "core/replication/partition/writes.cpp",
        "    arm_isr_timer();\n",
        "",
        "timeouts.scenario", "work-scheduled"),
    "a setACL needs only the permission to read": (
        "core/zookeeper/tree/transaction.cpp",
        "access(request.path, Permission::admin)",
        "access(request.path, Permission::read)",
        "znodes.scenario", "replies-match-model"),
    "a lower min.insync.replicas keeps the ELR": (
        "core/metadata/controller/alter_configs.cpp",
        "if (std::none_of(first, records.end(), is_min_isr)) return;",
        "if (std::none_of(first, first, is_min_isr)) return;",
        "outage.scenario", "candidates-current"),
    "an idle partition does not wake for a new record": (
        "core/replication/fetch/idle_watches.cpp",
        "return {state->high_watermark,",
        "return {Offset(0),",
        "idle-sessions.scenario", "fetch-matches-log"),
    "a partition becomes idle although a record was committed since its read": (
        "core/replication/fetch/idle_watches.cpp",
        "    if (!is_same) return report(read.partition, {watcher});\n",
        "",
        "idle-sessions.scenario", "fetch-matches-log"),
}
