// The table of all planted mistakes. The parsers, the help and the reference page derive from it.

#include "sim/mistakes/mistakes.hpp"

namespace glasslog::sim {
namespace {

using coordinator::ShareMistake;
using coordinator::StreamsMistake;
using replication::TieringRule;
using storage::CompactionRule;
using SyncRule = storage::StorageRules::Sync;

// clang-format off
constexpr Mistake mistakes_of_storage[]{
    {.name = "keep-torn-tail",
     .about = "Recovery keeps a batch that was written only in part.",
     .plant = [](PlantedRules& r) { r.storage.recovery = storage::RecoveryRule::keep_torn_tail; }},
    {.name = "torn-write-no-crc",
     .about = "Recovery does not verify checksums, so it keeps a batch with a lost middle.",
     .source = "KAFKA-14104",
     .plant = [](PlantedRules& r) { r.storage.recovery = storage::RecoveryRule::trust_length; }},
    {.name = "sync-answers-unwritten",
     .about = "A sync completes at once, so a power loss loses records that count as synced.",
     .source = "Redpanda, \"Why fsync()\"",
     .plant = [](PlantedRules& r) { r.storage.sync = SyncRule::answer_unwritten; }},
    {.name = "fsync-gate",
     .about = "A failed sync counts as a success.",
     .source = "PostgreSQL, 2018",
     .plant = [](PlantedRules& r) { r.storage.sync = SyncRule::ignore_failure; }},
    {.name = "trusts-disk",
     .about = "As in Apache Kafka, a server serves its files unchecked, and recovery cuts a log at "
              "the first damaged batch.",
     .source = "Ganesan and others, 2017",
     .plant = [](PlantedRules& r) { r.storage.integrity = storage::IntegrityRule::trusts_disk; }},
};

constexpr Mistake mistakes_of_compaction[]{
    {.name = "tombstone-dropped-early",
     .about = "The first pass removes a tombstone, so a reader that has the old value keeps it.",
     .source = "KIP-534",
     .plant = [](PlantedRules& r) {
         r.storage.compaction = CompactionRule::tombstone_dropped_early; }},
    {.name = "txn-marker-dropped-early",
     .about = "A marker is removed although records of its transaction remain.",
     .source = "KAFKA-14055",
     .plant = [](PlantedRules& r) { r.storage.compaction = CompactionRule::marker_dropped_early; }},
    {.name = "aborted-records-count",
     .about = "An aborted record replaces the committed value of its key.",
     .plant = [](PlantedRules& r) {
         r.storage.compaction = CompactionRule::aborted_records_count; }},
    {.name = "compact-beyond-high-watermark",
     .about = "A record that can still be truncated replaces a committed one.",
     .plant = [](PlantedRules& r) {
         r.storage.compaction = CompactionRule::beyond_high_watermark; }},
    {.name = "producer-batch-dropped",
     .about = "The last batch of a producer is removed, so a new replica lacks the producer's "
              "sequence number.",
     .plant = [](PlantedRules& r) {
         r.storage.compaction = CompactionRule::producer_batch_dropped; }},
    {.name = "swap-without-sync",
     .about = "A cleaned segment replaces the old ones before it is durable.",
     .plant = [](PlantedRules& r) { r.storage.compaction = CompactionRule::swap_without_sync; }},
};

constexpr Mistake mistakes_of_replication[]{
    {.name = "high-watermark-ahead",
     .about = "Records are committed before they are written.",
     .planted_in = in_scenarios | in_partitions,
     .plant = [](PlantedRules& r) {
         r.replication.high_watermark = replication::HighWatermarkRule::ahead_of_log_end; }},
    {.name = "retry-stored-twice",
     .about = "A batch that an idempotent producer sends again is stored again.",
     .planted_in = in_scenarios | in_partitions,
     .plant = [](PlantedRules& r) {
         r.storage.duplicates = log::DuplicateRule::forget;
         r.replication.duplicates = log::DuplicateRule::forget; }},
    {.name = "hw-truncation-loss",
     .about = "A new follower truncates its log at its own high watermark, and so removes "
              "committed records.",
     .source = "KIP-101",
     .planted_in = in_scenarios | in_partitions,
     .plant = [](PlantedRules& r) {
         r.replication.truncation = replication::TruncationRule::own_high_watermark; }},
    {.name = "epoch-next-start",
     .about = "The leader returns a wrong end for an epoch that it does not have, so logs diverge.",
     .source = "KIP-279",
     .planted_in = in_scenarios | in_partitions,
     .plant = [](PlantedRules& r) {
         r.replication.epoch_end = replication::EpochEndRule::next_start; }},
    {.name = "zombie-fetcher",
     .about = "The leader accepts a Fetch with another leader epoch.",
     .source = "KIP-320",
     .planted_in = in_scenarios | in_partitions,
     .plant = [](PlantedRules& r) {
         r.replication.fetch_epoch = replication::FetchEpochRule::ignored; }},
    {.name = "isr-join-at-stale-hw",
     .about = "A follower joins the ISR before it has all records that the previous leader "
              "committed.",
     .source = "KAFKA-7128",
     .planted_in = in_scenarios | in_partitions,
     .plant = [](PlantedRules& r) { r.replication.join = replication::JoinRule::high_watermark; }},
    {.name = "min-not-maximal-isr",
     .about = "While an ISR change is pending, records are committed without the new members.",
     .source = "KIP-497",
     .planted_in = in_scenarios | in_partitions,
     .plant = [](PlantedRules& r) { r.replication.commit = replication::CommitRule::isr_before; }},
    {.name = "commit-below-min-isr",
     .about = "Records are committed with fewer in-sync replicas than `min.insync.replicas`.",
     .source = "KIP-966",
     .planted_in = in_scenarios | in_partitions,
     .plant = [](PlantedRules& r) { r.replication.min_isr = replication::MinIsrRule::ignored; }},
    {.name = "end-offset-too-early",
     .about = "A new leader returns the end of its partition before it knows what its predecessor "
              "has committed.",
     .source = "KIP-207",
     .planted_in = in_partitions,
     .plant = [](PlantedRules& r) {
         r.replication.end_offset = replication::EndOffsetRule::at_once; }},
    {.name = "wait-for-offline-follower",
     .about = "A leader commits nothing while it waits for a follower whose log directory has "
              "failed.",
     .source = "measured on Kafka 4.3.1",
     .plant = [](PlantedRules& r) {
         r.replication.offline = replication::OfflineRule::waited_for; }},
    {.name = "keep-uncompared-transaction",
     .about = "A follower keeps a transaction open after retention has deleted its marker on the "
              "leader.",
     .plant = [](PlantedRules& r) {
         r.replication.uncompared = replication::UncomparedRule::kept; }},
    {.name = "follower-misses-expired",
     .about = "As in Apache Kafka, a follower that was away goes on behind tombstones and markers "
              "that have expired, and keeps deleted values and aborted records.",
     .source = "KIP-534",
     .plant = [](PlantedRules& r) { r.replication.expiry = replication::ExpiryRule::goes_on; }},
};

constexpr Mistake mistakes_of_tiering[]{
    {.name = "tier-counts-started",
     .about = "A segment counts as copied when its upload begins.",
     .plant = [](PlantedRules& r) { r.replication.tiering = TieringRule::counts_started; }},
    {.name = "tier-forgets-start",
     .about = "A new leader takes the start of its local log as the log start.",
     .source = "KAFKA-15351",
     .plant = [](PlantedRules& r) { r.replication.tiering = TieringRule::forgets_start; }},
    {.name = "tier-counts-twice",
     .about = "`retention.bytes` counts a copied segment on both tiers.",
     .source = "KAFKA-20732",
     .plant = [](PlantedRules& r) { r.replication.tiering = TieringRule::counts_twice; }},
    {.name = "tier-ignores-epochs",
     .about = "A remote segment is used although it is from a truncated history.",
     .plant = [](PlantedRules& r) { r.replication.tiering = TieringRule::ignores_epochs; }},
    {.name = "tier-skips-producers",
     .about = "A follower that starts from the store ignores the producer snapshot.",
     .plant = [](PlantedRules& r) { r.replication.tiering = TieringRule::skips_producers; }},
    {.name = "tier-one-txn-index",
     .about = "A read looks for aborted transactions only in its own segment.",
     .plant = [](PlantedRules& r) { r.replication.tiering = TieringRule::one_txn_index; }},
};

constexpr Mistake mistakes_of_raft[]{
    {.name = "raft-figure-8",
     .about = "A leader commits a record of an earlier epoch because a majority has it.",
     .source = "Raft, figure 8",
     .planted_in = in_raft,
     .plant = [](PlantedRules& r) { r.quorum.commit = raft::CommitRule::any_epoch; }},
    {.name = "kraft-hw-off-by-one",
     .about = "A leader commits the records before the first of its epoch without waiting for that "
              "record.",
     .source = "KAFKA-12619",
     .planted_in = in_raft,
     .plant = [](PlantedRules& r) { r.quorum.commit = raft::CommitRule::reaches_epoch_start; }},
    {.name = "vote-not-persisted",
     .about = "A vote is sent before it is durable.",
     .source = "Raft, figure 2",
     .planted_in = in_scenarios | in_raft,
     .plant = [](PlantedRules& r) {
         r.quorum.vote = raft::VoteRule::reply_at_once;
         r.ensemble_quorum.vote = raft::VoteRule::reply_at_once; }},
    {.name = "no-log-check-in-vote",
     .about = "A node votes for a candidate whose log is behind its own.",
     .source = "Raft, 5.4.1",
     .planted_in = in_scenarios | in_raft,
     .plant = [](PlantedRules& r) {
         r.quorum.vote_log = raft::VoteLogRule::any_log;
         r.ensemble_quorum.vote_log = raft::VoteLogRule::any_log; }},
    {.name = "stale-append-truncates",
     .about = "A follower accepts an old Fetch response, and truncates its log to it.",
     .source = "Redpanda 17731",
     .planted_in = in_raft,
     .plant = [](PlantedRules& r) {
         r.quorum.fetch_answer = raft::FetchAnswerRule::cut_to_answer; }},
    {.name = "commit-past-verified",
     .about = "A follower takes the high watermark from a response that reports a divergence.",
     .source = "Raft, figure 2",
     .planted_in = in_raft,
     .plant = [](PlantedRules& r) {
         r.quorum.follower_commit = raft::FollowerCommitRule::any_answer; }},
    {.name = "no-prev-check",
     .about = "A leader compares only the end offset of a follower's log, without its epoch.",
     .source = "Raft, 5.3",
     .planted_in = in_raft,
     .plant = [](PlantedRules& r) { r.quorum.prefix = raft::PrefixRule::offset_only; }},
    {.name = "single-server-change-no-noop",
     .about = "A leader changes the voters before it has committed a record of its epoch.",
     .source = "raft-dev, July 2015",
     .planted_in = in_raft,
     .plant = [](PlantedRules& r) { r.quorum.reconfigure = raft::ReconfigureRule::at_once; }},
    {.name = "disruptive-rejoin",
     .about = "Nodes skip the pre-vote, so one that was isolated deposes the leader.",
     .source = "KIP-996",
     .planted_in = in_scenarios | in_raft,
     .plant = [](PlantedRules& r) {
         r.quorum.pre_vote = raft::PreVoteRule::none;
         r.ensemble_quorum.pre_vote = raft::PreVoteRule::none; }},
    {.name = "leader-without-checkquorum",
     .about = "A leader that reaches no other voter does not resign.",
     .source = "KAFKA-15489",
     .planted_in = in_scenarios | in_raft,
     .plant = [](PlantedRules& r) {
         r.quorum.check_quorum = raft::CheckQuorumRule::none;
         r.ensemble_quorum.check_quorum = raft::CheckQuorumRule::none; }},
    {.name = "stale-leader-read",
     .about = "A leader answers a read without checking that it still leads.",
     .source = "Raft, 8",
     .planted_in = in_raft,
     .plant = [](PlantedRules& r) { r.quorum.read = raft::ReadRule::from_memory; }},
    {.name = "kraft-rejoin-same-epoch",
     .about = "A leader that restarts leads the same epoch again.",
     .source = "KAFKA-10527",
     .planted_in = in_raft,
     .plant = [](PlantedRules& r) { r.quorum.restart = raft::RestartRule::leader_again; }},
    {.name = "kraft-no-flush",
     .about = "Leader and followers acknowledge records that they have not synced.",
     .source = "KAFKA-10533",
     .planted_in = in_scenarios | in_raft,
     .plant = [](PlantedRules& r) {
         r.quorum.flush = raft::FlushRule::never;
         r.ensemble_quorum.flush = raft::FlushRule::never; }},
    {.name = "damaged-voter-votes",
     .about = "A voter that has lost synced records votes as if it had never had them.",
     .source = "Alagappan and others, 2018",
     .planted_in = in_scenarios,
     .plant = [](PlantedRules& r) {
         r.quorum.loss = raft::LossRule::forgets;
         r.ensemble_quorum.loss = raft::LossRule::forgets; }},
    {.name = "empty-voter-votes",
     .about = "As in a static quorum of Apache Kafka, a voter with an empty directory votes as if "
              "it were new.",
     .source = "KIP-853",
     .planted_in = in_scenarios | in_raft,
     .plant = [](PlantedRules& r) {
         r.quorum.empty = raft::EmptyRule::takes_itself_for_new;
         r.ensemble_quorum.empty = raft::EmptyRule::takes_itself_for_new; }},
};

constexpr Mistake mistakes_of_controller[]{
    {.name = "unclean-election",
     .about = "Without in-sync replicas, any running replica becomes leader, although unclean "
              "elections are disabled.",
     .source = "KIP-106",
     .planted_in = in_scenarios | in_partitions,
     .plant = [](PlantedRules& r) {
         r.controller.election = metadata::ElectionRule::any_live_replica; }},
    {.name = "last-replica-standing",
     .about = "The last in-sync replica stays in the ISR when it fails, and can lead again without "
              "all records.",
     .source = "KIP-966",
     .planted_in = in_scenarios | in_partitions,
     .plant = [](PlantedRules& r) {
         r.controller.last_member = metadata::LastMemberRule::stays_in_sync; }},
    {.name = "unclean-restart-eligible",
     .about = "A broker can become leader after a crash, although its log may lack records.",
     .source = "KIP-966",
     .planted_in = in_scenarios | in_partitions,
     .plant = [](PlantedRules& r) {
         r.controller.unclean_restart = metadata::UncleanRestartRule::keeps_eligibility; }},
    {.name = "last-leader-without-comparison",
     .about = "After unclean restarts the last leader is elected, although another log is longer.",
     .source = "KIP-966",
     .planted_in = in_scenarios | in_partitions,
     .plant = [](PlantedRules& r) {
         r.controller.recovery = metadata::RecoveryRule::last_known_leader; }},
    {.name = "cut-off-leader-stays",
     .about = "As in Apache Kafka, a leader that reaches the controller, but too few followers to "
              "commit, keeps its partition.",
     .plant = [](PlantedRules& r) {
         r.controller.cut_off_leader = metadata::CutOffLeaderRule::stays; }},
    {.name = "fenced-replica-joins-isr",
     .about = "Fenced brokers and former incarnations can join the ISR.",
     .source = "KIP-841, KIP-903",
     .planted_in = in_scenarios | in_partitions,
     .plant = [](PlantedRules& r) { r.controller.isr = metadata::IsrRule::any_replica; }},
    {.name = "former-incarnation-alters-isr",
     .about = "The controller accepts requests of a broker's former process.",
     .planted_in = in_partitions,
     .plant = [](PlantedRules& r) {
         r.controller.broker_epoch = metadata::BrokerEpochRule::ignored; }},
    {.name = "outdated-isr-wins",
     .about = "An ISR change that is based on old metadata overwrites later changes.",
     .source = "KIP-497",
     .planted_in = in_scenarios | in_partitions,
     .plant = [](PlantedRules& r) {
         r.controller.partition_epoch = metadata::PartitionEpochRule::ignored; }},
    {.name = "removed-replica-counts",
     .about = "Removing a replica does not change the leader epoch, so a leader with old metadata "
              "still counts it.",
     .planted_in = in_scenarios | in_partitions,
     .plant = [](PlantedRules& r) {
         r.controller.reassignment_epoch = metadata::ReassignmentEpochRule::by_leader_only; }},
    {.name = "topic-identity-by-name",
     .about = "A topic that is deleted and created again keeps its identity.",
     .source = "KIP-516",
     .plant = [](PlantedRules& r) { r.controller.topic_identity = metadata::TopicIdentity::name; }},
    {.name = "producer-ids-not-logged",
     .about = "A block of producer ids is handed out without a record, so two producers get the "
              "same id.",
     .plant = [](PlantedRules& r) {
         r.controller.producer_ids = metadata::ProducerIdRule::answered_only; }},
};

constexpr Mistake mistakes_of_group[]{
    {.name = "zombie-commit",
     .about = "The coordinator accepts offsets from expelled members and from old generations.",
     .source = "KIP-345",
     .plant = [](PlantedRules& r) { r.groups.commit_fencing = coordinator::CommitFencing::none; }},
    {.name = "assign-before-revocation",
     .about = "In the consumer protocol, a new owner receives a partition before the old one has "
              "revoked it.",
     .source = "KIP-848",
     .plant = [](PlantedRules& r) { r.groups.handover = coordinator::Handover::at_once; }},
    {.name = "streams-task-unrevoked",
     .about = "A new owner receives an active task before the old one has revoked it.",
     .plant = [](PlantedRules& r) { r.groups.streams = StreamsMistake::task_unrevoked; }},
    {.name = "streams-process-ignored",
     .about = "Each member counts as a process of its own.",
     .plant = [](PlantedRules& r) { r.groups.streams = StreamsMistake::process_ignored; }},
    {.name = "streams-sessions-not-resumed",
     .about = "A new coordinator never expels a member from which it has had no heartbeat.",
     .plant = [](PlantedRules& r) { r.groups.streams = StreamsMistake::sessions_not_resumed; }},
};

constexpr Mistake mistakes_of_share[]{
    {.name = "share-start-unwritten",
     .about = "The leader writes the start offset only with the first acknowledgement.",
     .source = "Kafka 4.3",
     .plant = [](PlantedRules& r) { r.groups.share = ShareMistake::start_unwritten; }},
    {.name = "share-reply-unwritten",
     .about = "The leader confirms an acknowledgement before it is written.",
     .plant = [](PlantedRules& r) { r.groups.share = ShareMistake::reply_unwritten; }},
    {.name = "share-foreign-ack",
     .about = "The leader accepts the acknowledgement of a worker that has lost its lock.",
     .plant = [](PlantedRules& r) { r.groups.share = ShareMistake::foreign_ack; }},
    {.name = "share-start-over-locks",
     .about = "The leader moves the start offset past locked records.",
     .plant = [](PlantedRules& r) { r.groups.share = ShareMistake::start_over_locks; }},
    {.name = "share-no-delivery-limit",
     .about = "The leader never archives a released record.",
     .plant = [](PlantedRules& r) { r.groups.share = ShareMistake::no_delivery_limit; }},
    {.name = "share-letter-early",
     .about = "The leader writes a dead letter before the rejection is stored.",
     .plant = [](PlantedRules& r) { r.groups.share = ShareMistake::letter_early; }},
    {.name = "share-letter-unsent",
     .about = "The leader archives a record although its dead letter has failed.",
     .plant = [](PlantedRules& r) { r.groups.share = ShareMistake::letter_unsent; }},
};

constexpr Mistake mistakes_of_transaction[]{
    {.name = "zombie-producer-unfenced",
     .about = "A new producer gets the epoch of the previous one, which can still write.",
     .source = "KIP-98",
     .plant = [](PlantedRules& r) {
         r.transactions.epoch_at_init = coordinator::transaction::EpochRule::kept; }},
    {.name = "timeout-keeps-epoch",
     .about = "The epoch stays the same when a transaction times out.",
     .plant = [](PlantedRules& r) {
         r.transactions.epoch_at_timeout = coordinator::transaction::EpochRule::kept; }},
    {.name = "end-keeps-epoch",
     .about = "The epoch stays the same after EndTxn version 5.",
     .source = "KIP-890",
     .plant = [](PlantedRules& r) {
         r.transactions.epoch_at_end = coordinator::transaction::EpochRule::kept; }},
    {.name = "decision-not-durable",
     .about = "Markers are sent before the decision is committed.",
     .source = "Redpanda 6018",
     .plant = [](PlantedRules& r) {
         r.transactions.marker_start = coordinator::transaction::MarkerStart::after_append; }},
    {.name = "complete-after-first-marker",
     .about = "A transaction counts as complete when one partition has its marker.",
     .plant = [](PlantedRules& r) {
         r.transactions.completion = coordinator::transaction::Completion::first_marker; }},
    {.name = "markers-not-resumed",
     .about = "A new coordinator sends no markers for a transaction that is decided.",
     .plant = [](PlantedRules& r) {
         r.transactions.resumption = coordinator::transaction::Resumption::assume_written; }},
    {.name = "read-past-lso",
     .about = "A `read_committed` consumer also receives the batch at the last stable offset.",
     .source = "KAFKA-9807",
     .plant = [](PlantedRules& r) {
         r.replication.stable_read = replication::StableReadRule::inclusive; }},
};

constexpr Mistake mistakes_of_ensemble[]{
    {.name = "zk-event-after-reply",
     .about = "A watch event is sent only after the next reply.",
     .planted_in = in_scenarios | in_zookeeper,
     .plant = [](PlantedRules& r) { r.ensemble.event = zookeeper::EventRule::after_next_reply; }},
    {.name = "zk-watch-after-read",
     .about = "A read sets its watch only after the next write.",
     .planted_in = in_scenarios | in_zookeeper,
     .plant = [](PlantedRules& r) { r.ensemble.watch = zookeeper::WatchRule::after_next_write; }},
    {.name = "zk-last-zxid-ignored",
     .about = "A server accepts a client that has seen a newer zxid.",
     .planted_in = in_scenarios | in_zookeeper,
     .plant = [](PlantedRules& r) { r.ensemble.last_zxid = zookeeper::LastZxidRule::ignored; }},
    {.name = "zk-resume-from-own-state",
     .about = "A server resumes a session without asking the leader.",
     .planted_in = in_scenarios | in_zookeeper,
     .plant = [](PlantedRules& r) { r.ensemble.resume = zookeeper::ResumeRule::own_state; }},
    {.name = "zk-ephemeral-survives-restart",
     .about = "Loading a snapshot does not restore the owners of ephemeral znodes.",
     .source = "ZOOKEEPER-1367",
     .planted_in = in_scenarios | in_zookeeper,
     .plant = [](PlantedRules& r) { r.ensemble.snapshot = zookeeper::SnapshotRule::drops_owners; }},
    {.name = "zk-multi-keeps-counter",
     .about = "A failed multi uses up a sequence number.",
     .source = "ZOOKEEPER-1624",
     .planted_in = in_scenarios | in_zookeeper,
     .plant = [](PlantedRules& r) {
         r.ensemble.rollback = zookeeper::RollbackRule::keeps_counter; }},
    {.name = "zk-moved-session-stuck",
     .about = "A connection stays open although its session has moved to another server.",
     .source = "ZOOKEEPER-710",
     .planted_in = in_scenarios | in_zookeeper,
     .plant = [](PlantedRules& r) { r.ensemble.moved = zookeeper::MovedRule::keeps_connection; }},
    {.name = "zk-unappliable-write",
     .about = "An invalid write fails an assertion in every server, which also ends the simulator.",
     .planted_in = in_scenarios | in_zookeeper,
     .plant = [](PlantedRules& r) {
         r.ensemble.invalid_write = zookeeper::InvalidWriteRule::stops_replica; }},
    {.name = "zk-local-expiry",
     .about = "Every server expires sessions, instead of the leader alone.",
     .planted_in = in_scenarios | in_zookeeper,
     .plant = [](PlantedRules& r) { r.ensemble.expiry = zookeeper::ExpiryRule::each_server; }},
    {.name = "zk-timeouts-not-renewed",
     .about = "A new leader keeps the old deadlines of the sessions.",
     .planted_in = in_scenarios | in_zookeeper,
     .plant = [](PlantedRules& r) {
         r.ensemble.new_leader = zookeeper::NewLeaderRule::keeps_timeouts; }},
    {.name = "zab-ack-newleader-early",
     .about = "Servers acknowledge records that they have not synced.",
     .source = "ZOOKEEPER-3911",
     .plant = [](PlantedRules& r) { r.ensemble_quorum.flush = raft::FlushRule::never; }},
};

constexpr Mistake mistakes_of_ensemble_client[]{
    {.name = "lock-without-fencing",
     .about = "A resource ignores fencing tokens, so it accepts writes from a client that has lost "
              "the lock.",
     .source = "Kleppmann 2016",
     .planted_in = in_scenarios | in_zookeeper,
     .plant = [](PlantedRules& r) { r.ignores_lock_tokens = true; }},
    {.name = "zk-herd",
     .about = "Releasing a lock wakes all clients that wait for it.",
     .plant = [](PlantedRules& r) { r.wakes_all_waiters = true; }},
    {.name = "stale-controller-command",
     .about = "A broker obeys a request with an outdated controller epoch.",
     .source = "KAFKA-6082",
     .planted_in = in_scenarios | in_zookeeper,
     .plant = [](PlantedRules& r) {
         r.zookeeper_mode.controller_epoch = zookeeper::kafka::ControllerEpochRule::ignored; }},
    {.name = "zk-resigns-late",
     .about = "A controller keeps its role until ZooKeeper rejects one of its writes, which "
              "fencing makes harmless.",
     .plant = [](PlantedRules& r) {
         r.zookeeper_mode.resign = zookeeper::kafka::ResignRule::when_fenced; }},
    {.name = "zk-expiry-zombie",
     .about = "A controller keeps its role after its session has expired, and its writes do not "
              "check `/controller_epoch`.",
     .source = "KAFKA-6082",
     .planted_in = in_scenarios | in_zookeeper,
     .plant = [](PlantedRules& r) {
         r.zookeeper_mode.writes = zookeeper::kafka::WriteRule::unconditional;
         r.zookeeper_mode.resign = zookeeper::kafka::ResignRule::when_fenced; }},
    {.name = "zk-unfenced-controller",
     .about = "This plants both `stale-controller-command` and `zk-expiry-zombie`.",
     .source = "KAFKA-6082",
     .plant = [](PlantedRules& r) {
         r.zookeeper_mode.controller_epoch = zookeeper::kafka::ControllerEpochRule::ignored;
         r.zookeeper_mode.writes = zookeeper::kafka::WriteRule::unconditional;
         r.zookeeper_mode.resign = zookeeper::kafka::ResignRule::when_fenced; }},
};
// clang-format on

constexpr MistakeGroup groups_of_mistakes[]{
    {"Storage", mistakes_of_storage},
    {"Compaction", mistakes_of_compaction},
    {"Replication", mistakes_of_replication},
    {"Tiered storage", mistakes_of_tiering},
    {"Raft", mistakes_of_raft},
    {"Controller", mistakes_of_controller},
    {"Consumer groups and streams groups", mistakes_of_group},
    {"Share groups", mistakes_of_share},
    {"Transactions", mistakes_of_transaction},
    {"ZooKeeper", mistakes_of_ensemble},
    {"Clients of ZooKeeper", mistakes_of_ensemble_client},
};

}  // namespace

std::span<const MistakeGroup> mistake_groups() {
    return groups_of_mistakes;
}

}  // namespace glasslog::sim
