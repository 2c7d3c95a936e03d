#pragma once

// PartitionLog::Repairer repairs one damaged segment. It is private to storage.
//
//   ask --> copy and patch --> take over --> recover
//             ^      |
//             +------+  ask for each bad batch
//
// The log serves all calls until the copy takes over. Then they wait as in a truncation, because
// recovery rebuilds whatever depended on the lost batches. A damaged index needs only that last
// step.

#include "core/storage/integrity/repair_job.hpp"
#include "core/storage/partition_log/partition_log.hpp"

#include <array>
#include <memory>
#include <optional>

namespace glasslog::storage {

class PartitionLog::Repairer {
public:
    Repairer(State& log, BatchSource source, runtime::IoDone<void> done);

    void start();

    // Destroys this object. A copy that is left is removed by the next repair or start.
    void cancel();

private:
    RepairPlan plan() const;
    void ask(Offset from, std::uint32_t attempt);
    void read_index(Bytes first_batches);
    void run_job();
    void job_paused();
    void discard_copy(IoError why);
    void take_over(Job change);
    void finish(Expected<void, IoError> outcome);

    State& log_;
    const Damage damage_;
    BatchSource source_;
    runtime::IoDone<void> done_;
    std::optional<IoError> source_error_;
    std::optional<RepairJob> job_;
    Bytes first_batches_;  // fetched before the job began
    std::array<std::shared_ptr<runtime::File>, 2> files_;
    JobRunner runner_;
    runtime::Gate gate_;
};

}  // namespace glasslog::storage
