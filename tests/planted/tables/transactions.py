"""Mistakes in transactions and compaction, for the properties of the swarm scenarios."""

MUTANTS = {
    "an added partition replaces the others of its topic": (
        "core/coordinator/transaction/machine/step.cpp",
        "        next.partitions[topic].insert(indexes.begin(), indexes.end());",
        "        next.partitions[topic] = {indexes.begin(), indexes.end()};"),
    "a repeated EndTxn succeeds whatever the outcome was": (
        "core/coordinator/transaction/machine/step.cpp",
        "if (stored.phase != wanted)",
        "if (false)"),
    "the coordinator does not compare epochs": (
        "core/coordinator/transaction/machine/step.cpp",
        "is_current = producer == stored.producer &&",
        "is_current ="),
    "a replaced producer gets the current epoch": (
        "core/coordinator/transaction/machine/step.cpp",
        "if (is_stale && request.current != step.entry->replaced)",
        "if (false)"),
    "a marker counts as written after NOT_LEADER_OR_FOLLOWER": (
        "core/coordinator/transaction/driver/marker_sender.cpp",
        "        return error == protocol::WireError::none;",
        "        return error == protocol::WireError::none ||\n"
        "               error == protocol::WireError::not_leader_or_follower;"),
    "a loaded transaction has no timeout": (
        "core/coordinator/transaction/machine/coordinator.cpp",
        "    if (options_.rules.resumption == Resumption::send_markers) return;\n",
        "    if (record.value->phase == Phase::ongoing) state_.timers.cancel(record.id);\n"
        "    if (options_.rules.resumption == Resumption::send_markers) return;\n"),
    "TxnOffsetCommit does not check the member": (
        "core/coordinator/group/machine/offsets.cpp",
        "    TRY(check_producer(step, request.commit, offsets));",
        ""),
    "OffsetFetch ignores require_stable": (
        "core/coordinator/group/machine/offsets.cpp",
        "if (step.client.requires_stable &&",
        "if (false &&"),
    "a new group coordinator loads pending offsets as committed": (
        "core/coordinator/group/machine/log_format.cpp",
        "offset->value && batch.is_transactional())",
        "offset->value && false)"),
    "a leader ignores that a marker has removed the guard": (
        "core/replication/partition/transactions.cpp",
        "return is_valid ? WireError::none",
        "return true ? WireError::none"),
    "the horizon of a tombstone counts from its timestamp": (
        "core/storage/compaction/batch_filter.cpp",
        "unmapped_tombstone_, facts.base_offset);\n        return std::nullopt;\n    }\n",
        "unmapped_tombstone_, facts.base_offset);\n        return std::nullopt;\n    }\n"
        "    if (!horizon)\n"
        "        horizon = facts.max_timestamp + Duration::milliseconds(plan_.request.policy.delete_retention_ms);\n"),
    "an abort marker also aborts earlier transactions": (
        "core/storage/compaction/transaction_survey.cpp",
        "next->second <= facts.base_offset;",
        "true;"),
    "a cleaned segment omits an aborted transaction of an earlier one": (
        "core/storage/compaction/compaction_job.cpp",
        "if (kept->aborted) segment",
        "if (kept->aborted && !(kept->aborted->first_offset < segment.base)) segment"),
    "the record that does not fit into the offset map counts as clean": (
        "core/storage/compaction/batch_filter.cpp",
        "        end_ = offset;",
        "        end_ = offset + 1;"),
    "the positions of earlier reads are used after a swap": (
        "core/storage/partition_log/search.cpp",
        "    hints_ = {};\n",
        ""),
}
