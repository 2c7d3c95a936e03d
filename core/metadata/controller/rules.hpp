#pragma once

// Rules of the metadata controller. The default of each is the correct protocol; the other values
// are mistakes of real systems, or mistakes that an invariant must detect. Only the simulator and
// tests select them.

#include <cstdint>

namespace glasslog::metadata {

// Who can lead a partition without in-sync and eligible replicas. any_live_replica: committed
// records are lost (the default of Kafka before KIP-106).
enum class ElectionRule : std::uint8_t { in_sync_or_eligible, any_live_replica };

// What happens when the last in-sync replica leaves, with eligible leader replicas. stays_in_sync:
// it can become leader again although its log may lack records (Kafka before KIP-966).
enum class LastMemberRule : std::uint8_t { becomes_eligible, stays_in_sync };

// Effect of a restart without a clean shutdown. keeps_eligibility: the broker can become leader
// although its log may lack records (Kafka before KIP-966).
enum class UncleanRestartRule : std::uint8_t { loses_eligibility, keeps_eligibility };

// Who leads when all in-sync and eligible replicas have restarted uncleanly. last_known_leader: its
// log may be shorter than that of another replica (Kafka 4.3).
enum class RecoveryRule : std::uint8_t { most_complete_log, last_known_leader };

// Which replicas a leader can add to the ISR. any_replica: also fenced brokers and earlier
// incarnations (Kafka before KIP-841 and KIP-903).
enum class IsrRule : std::uint8_t { live_incarnation, any_replica };

// ignored: requests of an earlier incarnation are accepted.
enum class BrokerEpochRule : std::uint8_t { must_match, ignored };

// ignored: an ISR that is based on an outdated one overwrites the changes since (it lacks the
// compare-and-set of KIP-497).
enum class PartitionEpochRule : std::uint8_t { must_match, ignored };

// name: a topic that is deleted and created again keeps its identity (Kafka before KIP-516).
enum class TopicIdentity : std::uint8_t { id, name };

// answered_only: a block of producer ids is allocated without a record, so it is allocated twice.
enum class ProducerIdRule : std::uint8_t { logged, answered_only };

// by_leader_only: removing a replica does not change the leader epoch, so a leader with old
// metadata still counts the replica.
enum class ReassignmentEpochRule : std::uint8_t { removal_bumps, by_leader_only };

// What happens to a leader that reaches the controller, but too few of its followers to commit.
// stays: it refuses writes for as long as that lasts (Kafka 4.3).
enum class CutOffLeaderRule : std::uint8_t { is_replaced, stays };

class LeaderChooser;

struct Rules {
    ElectionRule election = ElectionRule::in_sync_or_eligible;
    LastMemberRule last_member = LastMemberRule::becomes_eligible;
    UncleanRestartRule unclean_restart = UncleanRestartRule::loses_eligibility;
    RecoveryRule recovery = RecoveryRule::most_complete_log;
    IsrRule isr = IsrRule::live_incarnation;
    BrokerEpochRule broker_epoch = BrokerEpochRule::must_match;
    PartitionEpochRule partition_epoch = PartitionEpochRule::must_match;
    TopicIdentity topic_identity = TopicIdentity::id;
    ProducerIdRule producer_ids = ProducerIdRule::logged;
    ReassignmentEpochRule reassignment_epoch = ReassignmentEpochRule::removal_bumps;
    CutOffLeaderRule cut_off_leader = CutOffLeaderRule::is_replaced;
    LeaderChooser* chooser = nullptr;  // If it is set, it replaces choose_leader().
};

}  // namespace glasslog::metadata
