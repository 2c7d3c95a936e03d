#pragma once

// Promises: what Kafka still promises in this run, and why a record may be gone. Every checker asks
// here before it reports a loss. PromiseModel (sim/checkers/promises) decides the facts from the
// settings and the faults, and docs/explanation/promises.md explains its rules.
//
// Without any facts, as in a test that builds a History by hand, nothing may be gone.

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/base/unique_function.hpp"
#include "core/client/records.hpp"
#include "sim/specification/property.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace glasslog::sim {

using client::TopicPartition;

enum class LossReason : std::uint8_t {
    // These remove records on purpose.
    below_log_start,  // by retention or DeleteRecords
    compaction,
    topic_deleted,  // also by `recreate`

    // With these, Kafka gives up records that an application may still want.
    uncommitted,  // acknowledged with acks=1, and then the leader changed
    unclean_election,
    power_loss,
    failed_sync,
    disk_replaced,
    disk_restored,
    clone,
    bit_rot,
    meddling,
    metadata_lost,

    // These explain why something has happened twice.
    producer_forgotten,
    vote_forgotten,
};

// True if the records were removed on purpose, so that there is nothing to report.
constexpr bool is_intended(LossReason reason) {
    return reason <= LossReason::topic_deleted;
}

// Returns the reason in words, for Evidence::excuse. It is empty without a reason.
std::string excuse_for(std::optional<LossReason> reason);

// The words for LossReason::producer_forgotten.
inline constexpr const char* forgotten_producer_excuse =
    "the producer had expired on the leader, or its last batch was deleted or lost";

// Committed records that a partition has lost with Kafka's consent.
struct Loss {
    LossReason reason = LossReason::unclean_election;
    Offset from{0};
    Offset to{0};  // exclusive
    Instant at;    // only what was sent up to this time is affected

    // The epoch of the first leader without the records.
    LeaderEpoch epoch = no_leader_epoch;
};

// The offsets that a leader has appended in one epoch.
struct LeaderTerm {
    LeaderEpoch epoch = no_leader_epoch;
    Offset start{0};
    Offset end{0};
    Offset committed_before{0};  // the committed end when it took over
};

// What is known about one committed offset.
struct OffsetFacts {
    bool is_marker : 1 = false;
    bool is_aborted : 1 = false;
    bool is_obsolete : 1 = false;  // it is a tombstone, or a later record has its key

    // Its transaction was open in the log of a leader that took over with a loss. A reader may
    // have seen a marker that only the former leader had.
    bool may_have_lost_marker : 1 = false;
};

// The facts about one partition. All but `losses` describe the present topic with its name.
struct PartitionFate {
    std::vector<Loss> losses;          // in the order in which they began
    std::vector<LeaderTerm> terms;     // by epoch
    std::vector<OffsetFacts> offsets;  // by offset, up to the committed end
    Offset log_start{0};               // the highest of all replicas
    Offset deposed_log_start{0};       // the highest that a loss has taken back
    Offset compacted_end{0};           // no replica has compacted from here on

    // A replica has compacted below `to` with records that were already lost. The older values that
    // these replaced stay missing there, as in Kafka, whose truncation restores nothing.
    std::optional<Loss> astray_compaction;

    // The batches whose producer the leader may have forgotten, by their base offsets.
    std::set<Offset> unrecognized;

    // Nothing is promised for the partition, because a leader has served damaged files.
    std::optional<LossReason> corruption;

    // The partition may stay without a leader, because the replica that it waits for is gone.
    std::optional<LossReason> outage;

    OffsetFacts facts_at(Offset offset) const;

    // Whether a tombstone was old enough is checked in the files, by `compaction-keeps-latest`.
    bool may_be_compacted(Offset offset) const;
};

struct TopicFate {
    std::int32_t incarnation = 0;  // how often a topic with this name was deleted
    std::int32_t partition_count = 0;
    bool may_be_deleted = false;  // a step has asked for it
    bool has_compacted = false;   // cleanup.policy has had `compact`

    // A meddler has changed a record on its way to this topic or from it, without TLS.
    bool has_forged_records = false;
};

// A record that a partition has accepted.
struct WrittenRecord {
    TopicPartition partition;
    Offset offset;
    Instant sent_at;           // tells it from a later record that gets the same offset
    bool is_committed = true;  // it was acknowledged with acks=all, or a consumer has read it
};

class Promises {
public:
    // The time of the run, for WrittenRecord::sent_at and loss_since().
    Instant now() const { return clock_ ? clock_() : Instant(); }

    // --- records

    // Says why the record may be missing in the log now. It is empty if the record must be there.
    std::optional<LossReason> why_gone(const WrittenRecord& record) const;

    // The first offset in [from, to) that a reader must not skip, if there is one. A reader may
    // skip deleted and compacted records, markers, and with read_committed also aborted records.
    std::optional<Offset> first_due(const TopicPartition& partition,
                                    Offset from,
                                    Offset to,
                                    bool is_read_committed) const;

    // Says why a retry of the record at `first` may have been stored again at `second`.
    std::optional<LossReason> why_repeated(const TopicPartition& partition,
                                           Offset first,
                                           Offset second) const;

    Offset log_start(const TopicPartition& partition) const { return of(partition).log_start; }

    // --- whole partitions, also those of internal topics

    // Says why something that was written to the partition at `since` or later may be gone,
    // although it was committed. This is the question for an offset commit, the state of a
    // transaction or a marker. Retention and compaction do not count.
    std::optional<LossReason> loss_since(const TopicPartition& partition, Instant since) const;

    // Like loss_since(), for any partition of the topic.
    std::optional<LossReason> topic_loss_since(const std::string& topic, Instant since) const;

    // Says why the partition has ever lost committed records that nobody meant to delete.
    std::optional<LossReason> damage(const TopicPartition& partition) const;

    // Like damage(), for any partition of the topic.
    std::optional<LossReason> topic_damage(std::string_view topic) const;

    // Says why the partition may stay unavailable after all faults are healed.
    std::optional<LossReason> why_unavailable(const TopicPartition& partition) const;

    // Like why_unavailable(), for any partition.
    std::optional<LossReason> any_outage() const;

    // Says why all partitions may stay unavailable, and not only those with an outage of their own.
    std::optional<LossReason> cluster_outage() const;

    // True once the controllers or the ensemble have lost committed metadata, or the majority that
    // could elect a leader. From then on no record is promised, and all functions above say so.
    bool is_metadata_lost() const { return is_metadata_lost_; }

    // Says why the property need not hold anywhere in the cluster.
    std::optional<LossReason> why_not_promised(const Property& property) const;

    // The offset below which this voter may lack what it has confirmed, because of its disk.
    Offset forgotten_end(NodeId voter) const;

    const PartitionFate& of(const TopicPartition& partition) const;
    const TopicFate& of_topic(const std::string& topic) const;

    // --- for the model, and for tests

    void set_clock(UniqueFunction<Instant()> clock) { clock_ = std::move(clock); }

    // The references stay valid.
    PartitionFate& edit(const TopicPartition& partition) { return partitions_[partition]; }

    TopicFate& edit_topic(const std::string& topic) { return topics_[topic]; }

    void lose_metadata() { is_metadata_lost_ = true; }

    void note_forgotten(NodeId voter, Offset end) { forgotten_ends_[voter] = end; }

private:
    std::optional<LossReason> why_void(const TopicPartition& partition) const;

    std::map<TopicPartition, PartitionFate> partitions_;
    std::map<std::string, TopicFate> topics_;
    std::map<NodeId, Offset> forgotten_ends_;
    bool is_metadata_lost_ = false;
    mutable UniqueFunction<Instant()> clock_;
};

}  // namespace glasslog::sim
