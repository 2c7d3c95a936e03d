#pragma once

// ReplicaMirror: the batches of one replica, and where it has stood recently. The batches are read
// from its files after a recovery or truncation, and then follow its appends. What the mirror
// derives from them does not use the code of core/log, so that it can judge that code.

#include "core/protocol/batch/record_batch.hpp"
#include "core/replication/replica.hpp"
#include "sim/checkers/servers/recent.hpp"
#include "sim/properties/log_files.hpp"

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::sim::servers {

// Says what is wrong. It is empty if a comparison has held.
using Complaint = std::optional<std::string>;

// The part of a replica's state on which its responses depend.
struct Stance {
    replication::Role role = replication::Role::none;
    LeaderEpoch epoch = no_leader_epoch;
    Offset epoch_start;
    Offset log_start;
    Offset isr_log_start;  // the lowest that the leader knows of any member of the ISR
    Offset local_start;
    Offset copied_end;
    Offset stable_end;
    Offset high_watermark;
    Offset local_end;
    Offset copyable_end;
    Offset log_end;
    std::size_t producer_count = 0;
    std::int64_t batch_bytes_max = 0;  // the lower of max.message.bytes and segment.bytes
    bool recompresses = false;
    bool lacks_replicas = false;  // the ISR is smaller than min.insync.replicas
    bool is_truncating = false;

    bool leads() const { return role == replication::Role::leader; }

    // A request without an epoch fits every leader.
    bool has_epoch(LeaderEpoch current) const { return current.value() < 0 || current == epoch; }

    // `reader` is the replica id in the request: -1 for a consumer.
    Offset readable_end(NodeId reader, protocol::IsolationLevel isolation) const;

    friend bool operator==(const Stance&, const Stance&) = default;
};

// What has become of the transaction of a batch.
enum class Fate : std::uint8_t { no_transaction, open, committed, aborted };

struct MirroredBatch {
    log::BatchFacts facts;
    Bytes bytes;
    Tick at = 0;
    Fate fate = Fate::no_transaction;

    protocol::BatchView view() const { return *protocol::BatchView::read(bytes.view()); }
};

struct MirroredProducer {
    ProducerEpoch epoch = no_producer_epoch;
    Offset last = no_offset;  // its last batch or marker ends here
    Tick changed_at = 0;
    std::vector<Offset> window;  // where the last five batches of this epoch end, oldest first
    std::vector<Offset> open;    // where the batches of its open transaction begin
    std::optional<std::int32_t> coordinator_epoch;  // is set after a marker
};

// Where an epoch may end. The ranges are wide only next to batches that were removed.
struct EpochEnds {
    LeaderEpoch epoch_min;
    LeaderEpoch epoch_max;
    Offset end_min;
    Offset end_max;

    bool contains(LeaderEpoch epoch, Offset end) const {
        return epoch >= epoch_min && epoch <= epoch_max && end >= end_min && end <= end_max;
    }
};

class ReplicaMirror {
public:
    using Batches = std::deque<MirroredBatch>;

    // The mirror must be destroyed with the replica.
    ReplicaMirror(const replication::Replica& replica, Ticks& ticks);

    // Replaces all batches. Call trim() when they are no longer needed in full.
    void load(std::span<const FileSegment> segments);

    // Adds the first batch of `bytes`.
    const MirroredBatch& add(ByteView bytes);

    // Notes the present stance of the replica.
    void look();

    // Called when the replica has replaced all its producers.
    void note_last_appends();

    // Returns the producers that the replica has dropped since the last call, with the time of
    // their last append.
    std::map<ProducerId, WallTime> take_forgotten_producers();

    // Forgets the batches below the log start, and the oldest ones beyond the limit of memory.
    void trim();

    const replication::Replica& replica() const { return replica_; }

    std::string name() const;

    const Recent<Stance>& stances() const { return stances_; }

    const Batches& batches() const { return batches_; }

    const std::map<ProducerId, MirroredProducer>& producers() const { return producers_; }

    // The mirror lacks no batch from this offset on.
    Offset known_from() const { return known_from_; }

    Offset end() const { return end_; }

    // True if the log may have lost records in its middle, which the mirror may still have.
    bool is_compacted() const { return is_compacted_; }

    bool has_existed_since(Tick tick) const { return created_at_ < tick; }

    // True if no batch was replaced from `tick` on.
    bool has_only_grown_since(Tick tick) const { return loaded_at_ < tick; }

    // Returns the batch that contains `offset`, or else the first one after it.
    Batches::const_iterator from(Offset offset) const;

    // Returns nullptr if no batch contains `offset`.
    const MirroredBatch* at(Offset offset) const;

    // Returns the highest high watermark that the replica has had as the leader from `tick` on, or
    // no_offset if it has not led.
    Offset committed_since(Tick tick) const;

    // Returns what a leader with this stance may answer for the end of `epoch` (KIP-279).
    EpochEnds ends_of(LeaderEpoch epoch, const Stance& leader) const;

    // Compares a batch that the replica has served with its own.
    Complaint judge_served(const protocol::BatchView& served) const;

private:
    void follow_producer(MirroredBatch& batch);

    const replication::Replica& replica_;
    Ticks& ticks_;
    Tick created_at_;
    Tick loaded_at_ = 0;
    Recent<Stance> stances_;
    Batches batches_;
    std::size_t memory_bytes_ = 0;
    std::map<ProducerId, MirroredProducer> producers_;
    std::map<ProducerId, WallTime> last_appends_;  // has each producer that the replica knows
    Offset known_from_;
    Offset end_ = no_offset;
    bool is_compacted_ = false;
};

// AbortedFilter: drops batches as a read_committed consumer of Kafka does.
class AbortedFilter {
public:
    // Lists an aborted transaction. All must be listed before the first batch.
    void list(ProducerId producer, Offset first_offset) { listed_.emplace(first_offset, producer); }

    // Takes the batches in order. Complains if the consumer would keep an aborted one, or drop a
    // committed one.
    Complaint judge(const log::BatchFacts& served, Fate fate);

private:
    std::set<std::pair<Offset, ProducerId>> listed_;
    std::set<ProducerId> aborting_;
};

}  // namespace glasslog::sim::servers
