#include "sim/mistakes/scenario_mistakes.hpp"

#include "sim/direct/zookeeper/mistakes.hpp"

#include <algorithm>
#include <array>

namespace glasslog::sim {
namespace {

namespace transaction = coordinator::transaction;
namespace mode = zookeeper::kafka;
using broker::BrokerRules;

struct Mistake {
    const char* name;
    void (*make)(BrokerRules& rules);
};

template <storage::CompactionRule rule>
void compact_with(BrokerRules& rules) {
    rules.storage.compaction = rule;
}

template <coordinator::ShareMistake mistake>
void share_with(BrokerRules& rules) {
    rules.groups.share = mistake;
}

template <coordinator::StreamsMistake mistake>
void streams_with(BrokerRules& rules) {
    rules.groups.streams = mistake;
}

template <replication::TieringRule rule>
void tier_with(BrokerRules& rules) {
    rules.replication.tiering = rule;
}

constexpr std::array mistakes{
    Mistake{
        "keep-torn-tail",
        [](BrokerRules& rules) { rules.storage.recovery = storage::RecoveryRule::keep_torn_tail; }},
    Mistake{"sync-answers-unwritten",
            [](BrokerRules& rules) {
                rules.storage.sync = storage::StorageRules::Sync::answer_unwritten;
            }},
    Mistake{"fsync-gate",
            [](BrokerRules& rules) {
                rules.storage.sync = storage::StorageRules::Sync::ignore_failure;
            }},
    Mistake{
        "torn-write-no-crc",
        [](BrokerRules& rules) { rules.storage.recovery = storage::RecoveryRule::trust_length; }},
    Mistake{"tombstone-dropped-early",
            compact_with<storage::CompactionRule::tombstone_dropped_early>},
    Mistake{"txn-marker-dropped-early",
            compact_with<storage::CompactionRule::marker_dropped_early>},
    Mistake{"aborted-records-count", compact_with<storage::CompactionRule::aborted_records_count>},
    Mistake{"compact-beyond-high-watermark",
            compact_with<storage::CompactionRule::beyond_high_watermark>},
    Mistake{"producer-batch-dropped",
            compact_with<storage::CompactionRule::producer_batch_dropped>},
    Mistake{"swap-without-sync", compact_with<storage::CompactionRule::swap_without_sync>},
    Mistake{"high-watermark-ahead",
            [](BrokerRules& rules) {
                rules.replication.high_watermark = replication::HighWatermarkRule::ahead_of_log_end;
            }},
    Mistake{"forget-duplicates",
            [](BrokerRules& rules) {
                rules.storage.duplicates = log::DuplicateRule::forget;
                rules.replication.duplicates = log::DuplicateRule::forget;
            }},
    Mistake{"truncate-to-high-watermark",
            [](BrokerRules& rules) {
                rules.replication.truncation = replication::TruncationRule::own_high_watermark;
            }},
    Mistake{"keep-uncompared-transaction",
            [](BrokerRules& rules) {
                rules.replication.uncompared = replication::UncomparedRule::kept;
            }},
    Mistake{"wait-for-offline-follower",
            [](BrokerRules& rules) {
                rules.replication.offline = replication::OfflineRule::waited_for;
            }},
    Mistake{"epoch-ends-at-next-start",
            [](BrokerRules& rules) {
                rules.replication.epoch_end = replication::EpochEndRule::next_start;
            }},
    Mistake{"fetch-ignores-epoch",
            [](BrokerRules& rules) {
                rules.replication.fetch_epoch = replication::FetchEpochRule::ignored;
            }},
    Mistake{
        "join-isr-at-high-watermark",
        [](BrokerRules& rules) { rules.replication.join = replication::JoinRule::high_watermark; }},
    Mistake{
        "commit-with-old-isr",
        [](BrokerRules& rules) { rules.replication.commit = replication::CommitRule::isr_before; }},
    Mistake{
        "commit-below-min-isr",
        [](BrokerRules& rules) { rules.replication.min_isr = replication::MinIsrRule::ignored; }},
    Mistake{"elect-any-replica",
            [](BrokerRules& rules) {
                rules.controller.election = metadata::ElectionRule::any_live_replica;
            }},
    Mistake{"last-replica-stays-in-sync",
            [](BrokerRules& rules) {
                rules.controller.last_member = metadata::LastMemberRule::stays_in_sync;
            }},
    Mistake{"unclean-restart-stays-eligible",
            [](BrokerRules& rules) {
                rules.controller.unclean_restart = metadata::UncleanRestartRule::keeps_eligibility;
            }},
    Mistake{"any-replica-joins-isr",
            [](BrokerRules& rules) { rules.controller.isr = metadata::IsrRule::any_replica; }},
    Mistake{"partition-epoch-ignored",
            [](BrokerRules& rules) {
                rules.controller.partition_epoch = metadata::PartitionEpochRule::ignored;
            }},
    Mistake{"removal-keeps-leader-epoch",
            [](BrokerRules& rules) {
                rules.controller.reassignment_epoch =
                    metadata::ReassignmentEpochRule::by_leader_only;
            }},
    Mistake{"topic-identity-by-name",
            [](BrokerRules& rules) {
                rules.controller.topic_identity = metadata::TopicIdentity::name;
            }},
    Mistake{"producer-ids-not-logged",
            [](BrokerRules& rules) {
                rules.controller.producer_ids = metadata::ProducerIdRule::answered_only;
            }},
    Mistake{
        "zombie-commit",
        [](BrokerRules& rules) { rules.groups.commit_fencing = coordinator::CommitFencing::none; }},
    Mistake{"assign-before-revocation",
            [](BrokerRules& rules) { rules.groups.handover = coordinator::Handover::at_once; }},
    Mistake{"share-start-unwritten", share_with<coordinator::ShareMistake::start_unwritten>},
    Mistake{"share-reply-unwritten", share_with<coordinator::ShareMistake::reply_unwritten>},
    Mistake{"share-foreign-ack", share_with<coordinator::ShareMistake::foreign_ack>},
    Mistake{"share-start-over-locks", share_with<coordinator::ShareMistake::start_over_locks>},
    Mistake{"share-no-delivery-limit", share_with<coordinator::ShareMistake::no_delivery_limit>},
    Mistake{"share-letter-early", share_with<coordinator::ShareMistake::letter_early>},
    Mistake{"share-letter-unsent", share_with<coordinator::ShareMistake::letter_unsent>},
    Mistake{"streams-task-unrevoked", streams_with<coordinator::StreamsMistake::task_unrevoked>},
    Mistake{"streams-process-ignored", streams_with<coordinator::StreamsMistake::process_ignored>},
    Mistake{"streams-sessions-not-resumed",
            streams_with<coordinator::StreamsMistake::sessions_not_resumed>},
    Mistake{"tier-counts-started", tier_with<replication::TieringRule::counts_started>},
    Mistake{"tier-forgets-start", tier_with<replication::TieringRule::forgets_start>},
    Mistake{"tier-counts-twice", tier_with<replication::TieringRule::counts_twice>},
    Mistake{"tier-ignores-epochs", tier_with<replication::TieringRule::ignores_epochs>},
    Mistake{"tier-skips-producers", tier_with<replication::TieringRule::skips_producers>},
    Mistake{"tier-one-txn-index", tier_with<replication::TieringRule::one_txn_index>},
    Mistake{"read-past-lso",
            [](BrokerRules& rules) {
                rules.replication.stable_read = replication::StableReadRule::inclusive;
            }},
    Mistake{"zombie-producer-unfenced",
            [](BrokerRules& rules) {
                rules.transactions.epoch_at_init = transaction::EpochRule::kept;
            }},
    Mistake{"timeout-keeps-epoch",
            [](BrokerRules& rules) {
                rules.transactions.epoch_at_timeout = transaction::EpochRule::kept;
            }},
    Mistake{
        "end-keeps-epoch",
        [](BrokerRules& rules) { rules.transactions.epoch_at_end = transaction::EpochRule::kept; }},
    Mistake{"decision-not-durable",
            [](BrokerRules& rules) {
                rules.transactions.marker_start = transaction::MarkerStart::after_append;
            }},
    Mistake{"complete-after-first-marker",
            [](BrokerRules& rules) {
                rules.transactions.completion = transaction::Completion::first_marker;
            }},
    Mistake{"markers-not-resumed",
            [](BrokerRules& rules) {
                rules.transactions.resumption = transaction::Resumption::assume_written;
            }},
    Mistake{"stale-controller-command",
            [](BrokerRules& rules) {
                rules.zookeeper_mode.controller_epoch = mode::ControllerEpochRule::ignored;
            }},
    Mistake{
        "zk-resigns-late",
        [](BrokerRules& rules) { rules.zookeeper_mode.resign = mode::ResignRule::when_fenced; }},
    Mistake{"zk-expiry-zombie",
            [](BrokerRules& rules) {
                rules.zookeeper_mode.writes = mode::WriteRule::unconditional;
                rules.zookeeper_mode.resign = mode::ResignRule::when_fenced;
            }},
    Mistake{"zk-unfenced-controller",
            [](BrokerRules& rules) {
                rules.zookeeper_mode = {mode::ControllerEpochRule::ignored,
                                        mode::WriteRule::unconditional,
                                        mode::ResignRule::when_fenced};
            }},
    Mistake{"quorum-never-flushes",
            [](BrokerRules& rules) { rules.quorum.flush = raft::FlushRule::never; }},
    Mistake{"disruptive-rejoin",
            [](BrokerRules& rules) { rules.quorum.pre_vote = raft::PreVoteRule::none; }},
    Mistake{"leader-without-checkquorum",
            [](BrokerRules& rules) { rules.quorum.check_quorum = raft::CheckQuorumRule::none; }},
    Mistake{"no-log-check-in-vote",
            [](BrokerRules& rules) { rules.quorum.vote_log = raft::VoteLogRule::any_log; }},
    Mistake{"vote-not-persisted",
            [](BrokerRules& rules) { rules.quorum.vote = raft::VoteRule::reply_at_once; }},
};

struct EnsembleMistake {
    const char* name;
    void (*make)(EnsembleRules& rules);
};

constexpr std::array ensemble_mistakes{
    EnsembleMistake{
        "zab-ack-newleader-early",
        [](EnsembleRules& rules) { rules.server.quorum.flush = raft::FlushRule::never; }},
    EnsembleMistake{"lock-without-fencing",
                    [](EnsembleRules& rules) { rules.ignores_tokens = true; }},
    EnsembleMistake{"zk-herd", [](EnsembleRules& rules) { rules.makes_herds = true; }},
};

}  // namespace

const std::vector<std::string>& mistake_names() {
    static const std::vector<std::string> names = [] {
        std::vector<std::string> out;
        for (const Mistake& mistake : mistakes)
            out.emplace_back(mistake.name);
        // The other ones of the direct simulation are in its models of clients.
        for (const zk::Mistake& mistake : zk::mistakes()) {
            if (mistake.exhibit.starts_with("zk-")) out.emplace_back(mistake.exhibit);
        }
        for (const EnsembleMistake& mistake : ensemble_mistakes)
            out.emplace_back(mistake.name);
        return out;
    }();
    return names;
}

broker::BrokerRules rules_with(const std::string& mistake) {
    BrokerRules rules;
    for (const Mistake& known : mistakes) {
        if (known.name == mistake) known.make(rules);
    }
    return rules;
}

EnsembleRules ensemble_rules_with(const std::string& mistake) {
    EnsembleRules rules;
    zk::PlantedRules planted;
    for (const zk::Mistake& known : zk::mistakes()) {
        if (known.exhibit == mistake) known.plant(planted);
    }
    rules.member = planted.ensemble;
    rules.server.quorum = rules_with(mistake).quorum;
    for (const EnsembleMistake& known : ensemble_mistakes) {
        if (known.name == mistake) known.make(rules);
    }
    return rules;
}

}  // namespace glasslog::sim
