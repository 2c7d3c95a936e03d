#pragma once

// What the partitions of the three coordinators describe, batch by batch. A coordinator has built
// its state from a compacted log and its own decisions; these folds see only the records that its
// replica has appended. They keep recent values, by which responses are judged.

#include "core/coordinator/group/machine/coordinator.hpp"
#include "core/coordinator/group/machine/log_format.hpp"
#include "core/coordinator/share/machine/progress.hpp"
#include "core/protocol/messages/coordinator_log/transaction_log_records.hpp"
#include "sim/checkers/servers/replica_mirror.hpp"

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

namespace glasslog::broker {
class Reactor;
}

namespace glasslog::sim::servers {

// The recent values of one key, each with the end of the batch that has set it.
template <typename T>
struct Logged {
    T value = {};
    Offset end{0};
};

template <typename Key, typename T>
class LoggedTable {
public:
    using Row = Recent<Logged<T>>;

    // A key without records has the value T().
    const Row& operator[](const Key& key) const {
        const auto found = rows_.find(key);
        return found == rows_.end() ? absent_ : found->second;
    }

    void set(const Key& key, T value, const MirroredBatch& batch, const Ticks& ticks) {
        rows_[key].set(batch.at, {std::move(value), batch.facts.last_offset + 1}, ticks);
    }

    const std::map<Key, Row>& rows() const { return rows_; }

private:
    std::map<Key, Row> rows_;
    Row absent_;
};

class CoordinatorLog {
public:
    CoordinatorLog(PartitionIndex index, const Ticks& ticks) : index_(index), ticks_(ticks) {}

    virtual ~CoordinatorLog() = default;

    // Returns a fold of the mirror's batches, or nullptr if its topic has no coordinator, or if the
    // mirror lacks batches.
    static std::unique_ptr<CoordinatorLog> of(const ReplicaMirror& mirror, const Ticks& ticks);

    // Complains about a record that no coordinator may write.
    Complaint add(const MirroredBatch& batch);

    // `owner` is the reactor of the partition.
    virtual bool is_loaded(broker::Reactor& owner) const = 0;

    // The coordinator must be loaded, and all its batches added.
    virtual Complaint judge_state(broker::Reactor& owner, Offset log_start) const = 0;

    // Complains if the parts of a loaded state contradict each other.
    virtual Complaint judge_invariants(broker::Reactor& /*owner*/) const { return std::nullopt; }

    // False if compaction has left rows without those that they depend on, because records were
    // lost. The coordinator then drops them, and differs from its log.
    virtual bool is_complete() const { return true; }

protected:
    using Added = Expected<void, DecodeError>;

    virtual Added add_record(const protocol::RecordView& record, const MirroredBatch& batch) = 0;

    // Called before add_record() for the records of this batch.
    virtual Added begin_batch(const MirroredBatch& /*batch*/) { return {}; }

    PartitionIndex index() const { return index_; }

    const Ticks& ticks() const { return ticks_; }

private:
    PartitionIndex index_;
    const Ticks& ticks_;
};

// --- __consumer_offsets

struct GroupOffsets {
    struct Pending {
        ProducerId producer;
        protocol::OffsetCommitValue offset;
    };

    std::optional<protocol::OffsetCommitValue> committed;
    std::vector<Pending> pending;  // newer than `committed`, in the order of the log
};

// A topic id or the id of a subtopology, and a partition.
using Holdings = std::set<std::pair<std::string, PartitionIndex>>;

struct GroupMembers {
    // A member of a consumer, share or streams group.
    struct Member {
        std::int32_t epoch = 0;
        std::int32_t previous_epoch = 0;
        Holdings assigned = {};
        // Only a consumer group has this: since when the member has owned each partition, including
        // those that it is revoking.
        std::optional<coordinator::PartitionEpochs> owned = {};
    };

    std::optional<protocol::GroupMetadataValue> classic;
    std::map<std::string, Member> members;
    std::map<std::string, std::string> instances;  // by the id of a static member
};

class GroupLog final : public CoordinatorLog {
public:
    using OffsetKey = std::tuple<std::string, std::string, PartitionIndex>;  // group and topic

    using CoordinatorLog::CoordinatorLog;

    static std::string_view topic();

    bool is_loaded(broker::Reactor& owner) const override;
    Complaint judge_state(broker::Reactor& owner, Offset log_start) const override;
    Complaint judge_invariants(broker::Reactor& owner) const override;
    bool is_complete() const override;

    const LoggedTable<OffsetKey, GroupOffsets>& offsets() const { return offsets_; }

    const LoggedTable<std::string, GroupMembers>& groups() const { return groups_; }

private:
    Added begin_batch(const MirroredBatch& batch) override;
    Added add_record(const protocol::RecordView& record, const MirroredBatch& batch) override;
    Added add_offset(const protocol::RecordView& record, const MirroredBatch& batch);
    void end_transaction(const MirroredBatch& marker);
    Complaint judge_offsets(const coordinator::State& state) const;

    // The rows of members are too many kinds to fold twice. They are replayed as a new coordinator
    // would, which still exposes each difference between deciding, writing and loading.
    coordinator::LogReplay replay_;
    LoggedTable<OffsetKey, GroupOffsets> offsets_;
    LoggedTable<std::string, GroupMembers> groups_;
    std::set<OffsetKey> with_pending_;
};

// --- __transaction_state

using LoggedTransaction = protocol::TransactionLogValue;

class TransactionLog final : public CoordinatorLog {
public:
    using Table = LoggedTable<std::string, std::optional<LoggedTransaction>>;

    using CoordinatorLog::CoordinatorLog;

    static std::string_view topic();

    bool is_loaded(broker::Reactor& owner) const override;
    Complaint judge_state(broker::Reactor& owner, Offset log_start) const override;

    const Table& transactions() const { return transactions_; }

private:
    Added add_record(const protocol::RecordView& record, const MirroredBatch& batch) override;

    Table transactions_;
};

// --- __share_group_state

struct LoggedShare {
    std::int32_t state_epoch = 0;
    LeaderEpoch leader_epoch;
    coordinator::share::Progress progress;
    Offset snapshot_offset;
};

// True if `later` has lost nothing of `earlier`.
bool includes(const coordinator::share::Progress& later,
              const coordinator::share::Progress& earlier);

class ShareLog final : public CoordinatorLog {
public:
    using Table = LoggedTable<coordinator::share::ShareKey, std::optional<LoggedShare>>;

    using CoordinatorLog::CoordinatorLog;

    static std::string_view topic();

    bool is_loaded(broker::Reactor& owner) const override;
    Complaint judge_state(broker::Reactor& owner, Offset log_start) const override;

    const Table& shares() const { return shares_; }

private:
    Added add_record(const protocol::RecordView& record, const MirroredBatch& batch) override;

    Table shares_;
};

// StoredProgress: the progress that the share coordinators have committed. What a reset has taken
// back still counts for an acknowledgement that has arrived before it. The times are the world's.
class StoredProgress {
public:
    void add(const protocol::BatchView& batch, Instant now);

    // True if the records have been finished at some time from `since` on.
    bool has_finished(const coordinator::share::ShareKey& key,
                      const coordinator::share::OffsetRange& range,
                      Instant since) const;

    bool has_state(const coordinator::share::ShareKey& key) const { return stored_.contains(key); }

private:
    struct Version {
        coordinator::share::Progress progress = {};
        Instant replaced_at = Instant::never();
    };

    std::map<coordinator::share::ShareKey, std::vector<Version>> versions_;  // the oldest first
    std::set<coordinator::share::ShareKey> stored_;
};

}  // namespace glasslog::sim::servers
