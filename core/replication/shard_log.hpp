#pragma once

// ShardLog is the partition of a coordinator (groups, transactions), as core/shard uses it. It
// appends the batches of the shard on the leader, and notifies it of changes of the leader and of
// the high watermark. A batch is only accepted if enough replicas are in sync to commit it.

#include "core/base/bytes.hpp"
#include "core/replication/requests.hpp"
#include "core/runtime/executor.hpp"
#include "core/runtime/gate.hpp"
#include "core/shard/leader_log.hpp"

#include <cstddef>

namespace glasslog::replication {

class Replica;

// Records of a coordinator, encoded as one batch with the base offset 0.
struct ShardBatch {
    Bytes bytes;

    std::size_t size_bytes() const { return bytes.size(); }
};

// These functions are called in tasks of their own, in the order of the changes.
class ShardLogListener {
public:
    virtual ~ShardLogListener() = default;

    virtual void on_leader(LeaderEpoch epoch) = 0;

    // This node is no longer the leader. `epoch` is the latest that it knows.
    virtual void on_resigned(LeaderEpoch epoch) = 0;
    virtual void on_committed(Offset end) = 0;

    // The log has failed, and this node has resigned. A sole replica leads again in the same epoch
    // when its log has been recovered.
    virtual void on_closed() {}
};

class ShardLog final : public shard::LeaderLog<ShardBatch> {
public:
    // `find` returns the replica of a partition, or nullptr.
    ShardLog(const PartitionId& partition, UniqueFunction<Replica*(const PartitionId&)> find)
        : partition_(partition), find_(std::move(find)) {}

    Expected<shard::Appended, shard::Refusal> propose(const ShardBatch& batch) override;
    Offset end() const override;
    std::optional<LeaderEpoch> leader_epoch() const override;

private:
    PartitionId partition_;
    mutable UniqueFunction<Replica*(const PartitionId&)> find_;
};

// Notifies the coordinators of a reactor of changes of their partitions, each in a later task.
class ShardListeners {
public:
    explicit ShardListeners(runtime::Executor& executor) : executor_(executor) {}

    // Replaces the listener of a partition; nullptr removes it.
    void listen(const PartitionId& id, ShardLogListener* listener);

    void report(const PartitionId& id, const State& state);
    void report_closed(const PartitionId& id);

private:
    // Holds what the listener of a partition knows.
    struct News {
        ShardLogListener* listener = nullptr;
        std::optional<LeaderEpoch> leads;
        Offset committed{0};
    };

    void notify(const PartitionId& id, UniqueFunction<void(ShardLogListener&)> call);

    runtime::Executor& executor_;
    std::map<PartitionId, News> shards_;
    runtime::Gate gate_;
};

}  // namespace glasslog::replication
