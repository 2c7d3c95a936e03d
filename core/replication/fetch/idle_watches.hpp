#pragma once

// IdleWatches reports the next change of partitions that fetch sessions have stopped reading. A
// watch belongs to the reactor of the sessions, and ends with its report. So there is at most one
// for each partition and reactor, and none has to be cancelled.

#include "core/replication/requests.hpp"
#include "core/runtime/executor.hpp"
#include "core/runtime/gate.hpp"

#include <map>
#include <set>
#include <vector>

namespace glasslog::replication {

class Replica;

class IdleWatches {
public:
    explicit IdleWatches(runtime::Executor& executor) : executor_(executor) {}

    // `wake` runs in a later task than the change, but before the result of any later read.
    void on_wake(WakeIdle wake) { wake_ = std::move(wake); }

    // Reports the partition at once if it has changed since the consumer's read. `replica` is null
    // if it is gone.
    void watch(ReactorId watcher, const IdlePartition& idle, Replica* replica);

    // Called after the state of the replica may have changed.
    void review(const Replica& replica);

    void wake_all();

private:
    // What decides the result of a consumer's read at the high watermark.
    struct Visible {
        Offset high_watermark;
        Offset log_start;
        LeaderEpoch epoch;
        NodeId leader;
        bool is_serving = false;

        static Visible of(const Replica& replica);
        friend bool operator==(const Visible&, const Visible&) = default;
    };

    struct Watched {
        Visible visible;
        std::set<ReactorId> watchers;
    };

    void report(const PartitionId& partition, const std::set<ReactorId>& watchers);

    runtime::Executor& executor_;
    WakeIdle wake_;
    std::map<PartitionId, Watched> watched_;
    std::map<ReactorId, std::vector<PartitionId>> changed_;  // until the next task
    runtime::Gate gate_;
};

}  // namespace glasslog::replication
