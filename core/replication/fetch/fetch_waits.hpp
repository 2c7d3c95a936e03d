#pragma once

// FetchWaits is the purgatory for Fetch requests that have read less than min_bytes. A wait ends
// when enough bytes were committed in the partitions of this reactor, when a partition has an
// error, or after max_wait; then the request reads again. A wait keeps no records. The number of
// waits is limited.

#include "core/base/unique_function.hpp"
#include "core/replication/replica.hpp"
#include "core/replication/requests.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"

#include <map>
#include <vector>

namespace glasslog::replication {

class FetchWaits {
public:
    // `find` returns the replica of a partition, or nullptr.
    FetchWaits(const runtime::Runtime& runtime,
               UniqueFunction<Replica*(const PartitionId&)> find,
               std::size_t count_max);

    void start(WaitRequest request, Answer<WaitEnd> done);

    // See ReplicaManager::cancel_wait.
    void cancel(WaitId id);

    // Called by a replica during its step.
    void on_notify(const Notify& notify);

    void end_all();

    std::size_t count() const { return waits_.size(); }

private:
    struct Wait {
        WaitRequest request;
        Answer<WaitEnd> done;
        std::uint64_t bytes_come = 0;
        bool is_due = false;
        runtime::Timer timer;
    };

    struct Due {
        WaitId id;
        WaitEnd how = WaitEnd::read_again;
    };

    void watch(WaitId id, const WaitRequest& request);
    void unwatch(WaitId id, const Wait& wait);
    void end_soon(WaitId id, WaitEnd how);
    void end_due();
    void end(WaitId id, WaitEnd how);

    const runtime::Runtime& runtime_;
    UniqueFunction<Replica*(const PartitionId&)> find_;
    std::size_t count_max_;
    std::map<WaitId, Wait> waits_;
    std::vector<Due> due_;
    runtime::Gate gate_;
};

}  // namespace glasslog::replication
