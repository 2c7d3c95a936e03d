#pragma once

// Promises: whether this run is still within Kafka's promises, and why a record may be gone.
// PromiseModel (sim/checkers/promises) decides the facts, and docs/explanation/promises.md explains
// its rules.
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

    // These follow from the options of a load, or from the settings.
    uncommitted,  // acknowledged with acks=1, and then the leader changed
    producer_forgotten,

    // These make a run wild. After the first three, a follower still finds where its log diverges.
    unclean_election,
    power_loss,
    failed_sync,
    disk_replaced,
    disk_restored,
    clone,
    bit_rot,
    meddling,
    metadata_lost,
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

// When and why a strict run has become wild.
struct Breach {
    LossReason reason = LossReason::unclean_election;
    Instant at;

    std::string text() const;
};

// Committed records that have gone with their topic, or in a wild run.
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
};

// The facts about one partition. All but `losses` describe the present topic with its name.
struct PartitionFate {
    std::vector<Loss> losses;          // in the order in which they began
    std::vector<LeaderTerm> terms;     // by epoch
    std::vector<OffsetFacts> offsets;  // by offset, up to the committed end
    Offset log_start{0};               // the highest of all replicas
    Offset compacted_end{0};           // no replica has compacted from here on

    // The batches whose producer the leader may have forgotten, by their base offsets.
    std::set<Offset> unrecognized;

    OffsetFacts facts_at(Offset offset) const;

    // Whether a tombstone was old enough is checked in the files, by `compaction-keeps-latest`.
    bool may_be_compacted(Offset offset) const;
};

struct TopicFate {
    std::int32_t incarnation = 0;  // how often a topic with this name was deleted
    std::int32_t partition_count = 0;
    bool may_be_deleted = false;  // a step has asked for it
    bool has_compacted = false;   // cleanup.policy has had `compact`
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
    // The time of the run, for WrittenRecord::sent_at and was_deleted_since().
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

    // True if the topic was deleted at this time or later.
    bool was_deleted_since(const TopicPartition& partition, Instant since) const;

    // --- the whole run

    // The first one; empty while the run is strict.
    const std::optional<Breach>& breach() const { return breach_; }

    bool is_wild() const { return breach_.has_value(); }

    // Says why the property need not hold any more.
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

    void make_wild(LossReason reason);

    void note_forgotten(NodeId voter, Offset end) { forgotten_ends_[voter] = end; }

private:
    std::map<TopicPartition, PartitionFate> partitions_;
    std::map<std::string, TopicFate> topics_;
    std::map<NodeId, Offset> forgotten_ends_;
    std::optional<Breach> breach_;
    bool may_replicas_differ_ = false;
    mutable UniqueFunction<Instant()> clock_;
};

}  // namespace glasslog::sim
