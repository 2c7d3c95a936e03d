#pragma once

// Host: runs the machine of a coordinator on one partition of its internal topic, whenever this
// broker leads that partition. In each leader epoch it builds a new machine from the log, and hands
// it to a shard (core/shard/shard.hpp).
//
//              on_leader              the log is read
//   unloaded ─────────────> loading ───────────────────> active
//       ^                    │   ^────── on_leader ───────┤
//       └──── on_resigned ───┴────────────────────────────┘
//
// A machine never outlives its leader epoch. Another broker may have led the partition meanwhile,
// and a machine that has missed its records would, for example, return an outdated offset.
// finish_load() asserts that the epoch has lasted through the whole reading.
//
// In addition to what a shard needs (core/shard/decision.hpp), a Machine has:
//   Surroundings                   what the machines of a reactor share, including `runtime`
//   topic                          the name of the internal topic
//   static ShardOptions shard_options(const Surroundings&)
//   Machine(Surroundings&)         a machine without state
//   Expected<void, DecodeError> load(const BatchView&)     called for each batch of the log
//   void end_load(Offset log_end)                          called after the last batch

#include "core/base/check.hpp"
#include "core/coordinator/log_loader.hpp"
#include "core/replication/replica_manager.hpp"
#include "core/shard/shard.hpp"

#include <memory>
#include <optional>

namespace glasslog::coordinator {

template <typename HostedMachine>
class Host : public replication::ShardLogListener {
public:
    using Machine = HostedMachine;
    using Surroundings = typename Machine::Surroundings;

    // The surroundings and the replicas must outlive the host.
    Host(Surroundings& surroundings,
         replication::ReplicaManager& replicas,
         const replication::PartitionId& id)
        : surroundings_(surroundings),
          replicas_(replicas),
          id_(id),
          log_(replicas.shard_log(id, this)),
          shard_(surroundings.runtime.clock,
                 surroundings.runtime.executor,
                 *log_,
                 Machine::shard_options(surroundings)) {}

    ~Host() override { replicas_.shard_log(id_, nullptr); }

    // ShardListeners reports the epochs in order, so this guard is a second line of defence. The
    // shard ignores news of an epoch that is over, and the host must do likewise. If news of epoch
    // 4 replaced the reading for epoch 5, the shard would wait for its machine, and refuse all
    // requests, forever. The CHECK asserts that both go on with the same epoch.
    void on_leader(LeaderEpoch epoch) final {
        if (epoch <= shard_.epoch()) return;
        on_unloading();
        shard_.begin_load(epoch);
        CHECK(shard_.epoch() == epoch);
        loading_.emplace(surroundings_);
        loader_.emplace(
            surroundings_.runtime,
            LogLoader::Source{replicas_, *log_, Machine::topic, id_, epoch},
            [this](const protocol::BatchView& batch) { return loading_->load(batch); },
            [this, epoch] { finish_load(epoch); });
    }

    // A resignation from an earlier epoch is ignored for the reason that on_leader() gives.
    void on_resigned(LeaderEpoch epoch) final {
        if (epoch < shard_.epoch()) return;
        on_unloading();
        loader_.reset();
        loading_.reset();
        shard_.unload(epoch);
    }

    void on_committed(Offset end) override { shard_.commit(end); }

    void on_closed() final { shard_.forget_epoch(); }

    const replication::PartitionId& id() const { return id_; }

    // True if another broker may have taken over, although this one cannot learn of it.
    bool is_outdated() const { return replicas_.is_outdated(id_); }

    shard::Shard<Machine>& shard() { return shard_; }

    // The shard must be active.
    Machine& machine() { return *shard_.machine(); }

protected:
    // A coordinator that works between requests starts and stops that work here.
    virtual void on_loaded() {}

    virtual void on_unloading() {}

    Surroundings& surroundings() { return surroundings_; }

    replication::ReplicaManager& replicas() { return replicas_; }

private:
    void finish_load(LeaderEpoch epoch) {
        loading_->end_load(log_->end());
        const bool is_current_epoch = shard_.finish_load(epoch, std::move(*loading_));
        CHECK(is_current_epoch);
        loading_.reset();
        on_loaded();
    }

    Surroundings& surroundings_;
    replication::ReplicaManager& replicas_;
    replication::PartitionId id_;
    std::unique_ptr<replication::ShardLog> log_;
    shard::Shard<Machine> shard_;
    std::optional<Machine> loading_;  // moves to the shard when the log is read
    std::optional<LogLoader> loader_;
};

}  // namespace glasslog::coordinator
