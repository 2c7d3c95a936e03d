#pragma once

// PartitionLog::Mover moves a log to another log directory (docs/how-to/manage-disks.md). It is
// private to storage.
//
// It copies the files in passes while the log is used; each pass adds what the copy lacks. After a
// short pass, writes and reads from the disk wait for a last one and for three durable steps:
//   1. the copy gets its partition.metadata, which marks it as complete;
//   2. the original is renamed to `…-delete`;
//   3. the copy gets the name of the partition.
// After a crash LogDirectories keeps the original if it has its name, and else the complete copy.
//
// The scrubber's step runs ahead of the copy. Damage ends the move, as it would have prevented it.

#include "core/runtime/gate.hpp"
#include "core/storage/integrity/seal.hpp"
#include "core/storage/job.hpp"
#include "core/storage/partition_log/partition_log.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::storage {

class PartitionLog::Mover {
public:
    Mover(State& log, MovePlan plan, runtime::IoDone<void> done);

    // Destroys this object, unless the last pass has begun.
    void cancel();

    std::uint64_t moved_bytes() const { return moved_bytes_; }

private:
    using Entries = std::vector<runtime::DirectoryEntry>;

    // The bytes [begin, end) of a file, which its copy lacks.
    struct Range {
        std::uint64_t begin = 0;
        std::uint64_t end = 0;
    };

    void run(Job job, UniqueFunction<void()> then);
    void list(const std::string& folder, UniqueFunction<void(const Entries&)> then);
    void begin_pass();
    std::optional<Damage> damage_of_active_file() const;
    void compare(const Entries& copies, bool are_outdated);
    void copy_next();
    void copy_file();
    void resume_file();
    bool must_verify() const;
    void verify();
    Instant throttled_until() const;
    Step copy_step(Completion completion);
    void end_pass();
    void begin_last_pass();
    void write_from_memory();
    Seal seal_of_copy() const;
    void rename();
    void continue_in_copy();
    void finish(Expected<void, IoError> outcome);

    State& log_;
    MovePlan plan_;
    runtime::IoDone<void> done_;
    JobRunner runner_;
    std::map<std::string, Range> to_copy_;  // in this pass, by file name
    int step_count_ = 0;                    // steps of the job that copies the first of them
    std::uint64_t rewrite_count_ = 0;       // the log's count when this pass began
    std::uint64_t pass_bytes_ = 0;
    std::uint64_t left_bytes_ = 0;  // the size of to_copy_
    std::uint64_t moved_bytes_ = 0;
    Offset unverified_{0};  // no_offset once the log is verified to its end
    std::uint64_t verified_bytes_ = 0;
    std::uint64_t read_bytes_ = 0;  // the sum over all passes
    FileSum epoch_file_sum_;        // write_from_memory() sets it
    bool is_last_pass_ = false;
    bool is_renaming_ = false;
    bool is_paused_ = false;  // the job has ended in the middle of its file
    runtime::Timer pause_;
    runtime::Gate gate_;
};

}  // namespace glasslog::storage
