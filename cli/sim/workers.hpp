#pragma once

// Runs numbered jobs in forked processes. If a job ends its process, another process continues with
// the remaining jobs.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/time.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace glasslog::cli {

struct JobResult {
    std::uint64_t job = 0;
    std::optional<std::string> line;  // empty if the job has ended its process
    std::string status;               // in that case: "killed by signal 6 (Aborted)"
    bool is_overdue = false;          // Jobs::cpu_time_max has ended it
    std::string errors;               // the first MiB of what it has written to standard error
    std::string notes;                // all that it has passed to send_note(), a line for each
};

struct Jobs {
    std::uint64_t first = 1;  // both inclusive
    std::uint64_t last = 1;
    int worker_count = 1;

    // This is called in a worker, and returns one line without the newline.
    std::function<std::string(std::uint64_t job)> run;

    // This is called in this process, in the order in which jobs end.
    std::function<void(JobResult)> take;

    // If this is set, it is called at least four times a second. When it returns false, the running
    // jobs are killed.
    std::function<bool()> may_continue;

    // A job that computes for longer is killed. Zero means that there is no limit.
    Duration cpu_time_max = {};
};

// A job calls this with one line, without the newline. It arrives even if the job ends its process.
void send_note(std::string_view line);

// A worker that exits with 0 in the middle of a job gives no result for its remaining jobs. Fails
// if no worker reports anything for an hour.
Expected<void, IoError> run_jobs(const Jobs& jobs);

}  // namespace glasslog::cli
