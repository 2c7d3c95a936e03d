"""Forty mutants over all rooms, chosen from the code without a look at its tests."""
import collections

# tests: the folder whose tests run first. swarms: the scenarios that execute the code of the room.
# label: of tests in that folder that count although they are not in `ctest -L fast`.
Room = collections.namedtuple("Room", "tests swarms label", defaults=[(), "fast"])
LOGS = ("replica-disks", "rolling", "compaction", "transactions")
CLUSTER = ("replication", "reassignment", "rolling", "groups", "transactions")
ROOMS = {
    "base": Room("tests/core/base", CLUSTER),
    "protocol": Room("tests/core/protocol", CLUSTER),
    "log": Room("tests/core/log", ("transactions", "old-transactions", "compaction")),
    "storage": Room("tests/core/storage", LOGS),
    "compaction": Room("tests/core/storage", ("compaction",)),
    "rpc": Room("tests/core/rpc", CLUSTER),
    "raft": Room("tests/core/raft", ("quorum", "rolling")),
    "shard": Room("tests/core/replication", ("groups", "transactions")),
    "metadata": Room("tests/core/metadata", CLUSTER),
    "replication": Room("tests/core/replication", ("replication", "transactions", "old-transactions")),
    "groups": Room("tests/core/coordinator", ("groups", "transactions")),
    "transactions": Room("tests/core/coordinator", ("transactions", "old-transactions")),
    "broker": Room("tests/core/broker", CLUSTER),
    "quotas": Room("tests/core/broker"),
    "client": Room("tests/core/client", CLUSTER),
    "os": Room("tests/core/os"),
    "trace": Room("tests/core/trace"),
    "cli": Room("tests/cli"),
    "sim": Room("tests/sim", CLUSTER),
    "gui": Room("tests/gui", label="gui"),  # its tests need Qt, which the build with sanitizers omits
}

MUTANTS = {
    "a varint may have one bit too many": (
        "core/base/encoding/varint.cpp",
        "group >> (bits - shift) != 0;",
        "group >> (bits - shift + 1) != 0;", "base", "boundary"),
    "the text of an id may have a bit beyond the 128th": (
        "core/base/uuid.cpp",
        "if ((digit & 15) != 0)",
        "if ((digit & 7) != 0)", "base", "boundary"),
    "a batch of exactly max.message.bytes is rejected": (
        "core/protocol/batch/batch_validation.cpp",
        "if (batch.size() > rules.batch_bytes_max)",
        "if (batch.size() >= rules.batch_bytes_max)", "protocol", "boundary"),
    "a compact string of exactly the maximum length is rejected": (
        "core/protocol/codec/reader.cpp",
        "length > std::int64_t{string_bytes_max}",
        "length >= std::int64_t{string_bytes_max}", "protocol", "boundary"),
    "a batch of another producer epoch counts as a duplicate": (
        "core/log/producer_state.cpp",
        "    if (producer.epoch != facts.producer_epoch) return nullptr;\n",
        "", "log", "epoch"),
    "a marker of a former coordinator is appended": (
        "core/log/producer_state.cpp",
        "    if (is_fenced) return WireError::transaction_coordinator_fenced;\n",
        "", "log", "epoch"),
    "a checkpoint is renamed without a sync of its bytes": (
        "core/storage/atomic_file.cpp",
        "    operations.emplace_back(SyncFile{slot});\n",
        "", "storage", "fsync"),
    "the removal of the clean-shutdown marker is not synced": (
        "core/storage/integrity/small_files.cpp",
        "runner_.run(run_in_order(remove_pair(path)),",
        "std::vector<DiskOp> unsynced;\n"
        "        for (DiskOp& one : remove_pair(path))\n"
        "            if (!std::holds_alternative<SyncDirectory>(one)) unsynced.push_back(std::move(one));\n"
        "        runner_.run(run_in_order(std::move(unsynced)),", "storage", "fsync"),
    "the directory is unlocked before the clean-shutdown marker is written": (
        "core/storage/log_directory.cpp",
        "    run(run_in_order(write_pair(in(clean_file_name),",
        "    lock_.reset(), run(run_in_order(write_pair(in(clean_file_name),", "storage", "order"),
    "retention deletes the record at the high watermark": (
        "core/storage/retention.cpp",
        "if (segment.end > input.high_watermark ||",
        "if (segment.end > input.high_watermark + 1 ||", "storage", "boundary"),
    "a swap does not sync the removal of the old segments": (
        "core/storage/compaction/swap.cpp",
        "    operations.emplace_back(SyncDirectory{directory});\n    const SegmentFileName log{",
        "    const SegmentFileName log{", "compaction", "fsync"),
    "the recovery of a swap also removes the next segment": (
        "core/storage/compaction/swap.cpp",
        "base > swap.base && base < end_",
        "base > swap.base && base <= end_", "compaction", "boundary"),
    "a connection has one request too many in flight": (
        "core/rpc/server_connection.cpp",
        "slots_.size() >= context_.limits.in_flight_count_max",
        "slots_.size() > context_.limits.in_flight_count_max", "rpc", "boundary"),
    "a connection is closed before its last requests are answered": (
        "core/rpc/server_connection.cpp",
        "    if (!slots_.empty() || unsent_bytes_ > 0) return;\n",
        "    if (unsent_bytes_ > 0) return;\n", "rpc", "order"),
    "a leader that has resigned stays in its epoch": (
        "core/raft/machine/candidate.cpp",
        "            return become_unattached(state_.epoch + 1);",
        "            return become_unattached(state_.epoch);", "raft", "epoch"),
    "a fetched snapshot is renamed without a sync": (
        "core/raft/driver/snapshot_store.cpp",
        "IfMissing::fail});\n    operations.emplace_back(storage::SyncFile{slot});\n",
        "IfMissing::fail});\n", "raft", "fsync"),
    "the log of a shard reports a leader epoch on a follower": (
        "core/replication/shard_log.cpp",
        "state != nullptr && state->role == Role::leader &&",
        "state != nullptr &&", "shard", "check"),
    "a former incarnation of a broker may join an ISR": (
        "core/metadata/controller/alter_partition.cpp",
        "|| state.broker_epoch == broker->epoch;",
        "|| state.broker_epoch <= broker->epoch;", "metadata", "epoch"),
    "a heartbeat with a stale broker epoch is accepted": (
        "core/metadata/controller/heartbeats.cpp",
        "if (is_stale(id, request.broker_epoch)) {",
        "if (image_.find_broker(id) == nullptr) {", "metadata", "epoch"),
    "a broker may stop before the others have applied the last change of leaders": (
        "core/metadata/controller/heartbeats.cpp",
        "static_cast<std::int64_t>(records.size()) - 1;",
        "static_cast<std::int64_t>(records.size()) - 2;", "metadata", "order"),
    "a transaction is stable before its marker is committed": (
        "core/replication/partition/transactions.cpp",
        "return one.marker >= high_watermark;",
        "return one.marker > high_watermark;", "replication", "boundary"),
    "a leader starts a verification for a fenced producer": (
        "core/replication/partition/transactions.cpp",
        "if (producer != nullptr && event.producer_epoch < producer->epoch)",
        "if (false)", "replication", "epoch"),
    "a sync that is requested during another one is dropped": (
        "core/replication/partition/flushing.cpp",
        "        state_.wants_sync = true;\n",
        "", "replication", "fsync"),
    "a commit with a future member epoch is accepted": (
        "core/coordinator/group/machine/offsets.cpp",
        "if (epoch >= current.epoch) return epoch == current.epoch;",
        "if (epoch >= current.epoch) return true;", "groups", "epoch"),
    "metadata of exactly offset.metadata.max.bytes is rejected": (
        "core/coordinator/group/machine/offsets.cpp",
        "std::ssize(*text) > step.options.offsets.metadata_bytes_max",
        "std::ssize(*text) >= step.options.offsets.metadata_bytes_max", "groups", "boundary"),
    "EndTxn of any older epoch counts as a retry": (
        "core/coordinator/transaction/machine/step.cpp",
        "producer.epoch.value() + 1 == stored.producer.epoch.value();",
        "producer.epoch.value() + 1 <= stored.producer.epoch.value();", "transactions", "epoch"),
    "each added partition restarts the timeout of the transaction": (
        "core/coordinator/transaction/machine/step.cpp",
        "if (step.entry->stored.phase != Phase::ongoing) next.started = step.context.wall;\n    for (",
        "next.started = step.context.wall;\n    for (", "transactions", "check"),
    "a fetch session accepts an epoch that it has already seen": (
        "core/broker/handlers/fetch/consumer_sessions.cpp",
        "found->second.next_epoch != request.session_epoch",
        "found->second.next_epoch < request.session_epoch", "broker", "epoch"),
    "a broker uses one producer id beyond its block": (
        "core/broker/cluster/producer_ids.cpp",
        "? 1 : block.producer_id_len;",
        "? 1 : block.producer_id_len + 1;", "broker", "boundary"),
    "idle time counts as credit beyond the burst": (
        "core/broker/quotas/ledger.cpp",
        "std::min(std::max(paid_at, now) + cost,",
        "std::min(paid_at + cost,", "quotas", "check"),
    "a consumer returns the first batch of an aborted transaction": (
        "core/client/consumer/fetched_batches.cpp",
        "aborted_.back().first_offset < batch.next_offset()",
        "aborted_.back().first_offset < batch.base_offset()", "client", "boundary"),
    "a batch is retried after the batches that wait": (
        "core/client/producer/accumulator.cpp",
        "waiting_.insert(place, std::move(batch));",
        "waiting_.insert(waiting_.end(), std::move(batch));", "client", "order"),
    "timers of the same instant fire in reverse order": (
        "core/os/reactor/timer_queue.cpp",
        ": a.sequence < b.sequence;",
        ": a.sequence > b.sequence;", "os", "order"),
    "the sync of a directory does not call fsync": (
        "core/os/disk/directory_work.cpp",
        "    if (::fsync(directory.get()) != 0) return Unexpected{sync_error(errno, path)};\n",
        "", "os", "fsync"),
    "the picture of an instant omits the events of that instant": (
        "core/timeline/snapshot/timeline.cpp",
        "return t < e.time;",
        "return t <= e.time;", "trace", "boundary"),
    "a reassignment also throttles the followers that are in sync": (
        "core/client/operations/throttle.cpp",
        "            if (std::ranges::count(sources, id) > 0) continue;\n",
        "", "cli", "check"),
    "a new drift of a clock is set before the elapsed time is read": (
        "sim/world/node_clock.cpp",
        "    const std::int64_t local = elapsed(engine_.now());\n",
        "    const std::int64_t local = (drift_ = parts_per_million, elapsed(engine_.now()));\n", "sim", "order"),
    "leader-candidate-complete ignores the eligible leader replicas": (
        "sim/checkers/replica_checks.cpp",
        "node : partition.guardians) {",
        "node : partition.state.isr) {", "sim", "check"),
    "a response is not drawn at the instant of its sending": (
        "gui/model/flights.cpp",
        "&& event.time <= time) {",
        "&& event.time < time) {", "gui", "boundary"),
    "a branch keeps the index of its parent when an earlier branch is closed": (
        "gui/session/branch.cpp",
        "        --*origin_.parent;\n",
        "", "gui", "check"),
}

# The tests of their rooms passed with these, so each has led to a new test. They are printed in bold.
SURVIVED_AT_FIRST = {
    "the text of an id may have a bit beyond the 128th",
    "a batch of exactly max.message.bytes is rejected",
    "the directory is unlocked before the clean-shutdown marker is written",
    "a leader that has resigned stays in its epoch",
    "the log of a shard reports a leader epoch on a follower",
    "a broker may stop before the others have applied the last change of leaders",
    "a commit with a future member epoch is accepted",
    "metadata of exactly offset.metadata.max.bytes is rejected",
    "EndTxn of any older epoch counts as a retry",
    "a fetch session accepts an epoch that it has already seen",
    "a broker uses one producer id beyond its block",
    "timers of the same instant fire in reverse order",
    "the sync of a directory does not call fsync",
    "leader-candidate-complete ignores the eligible leader replicas",
}
