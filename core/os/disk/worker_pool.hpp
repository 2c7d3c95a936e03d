#pragma once

// Threads for operations that would block a reactor: syncs, reads from disk, work on directories.

#include "core/base/unique_function.hpp"

#include <condition_variable>
#include <cstdint>
#include <deque>
#include <mutex>
#include <thread>
#include <vector>

namespace glasslog::os {

class WorkerPool {
public:
    using Job = UniqueFunction<void()>;

    explicit WorkerPool(std::int32_t threads);

    // Calls stop().
    ~WorkerPool();

    WorkerPool(const WorkerPool&) = delete;
    WorkerPool& operator=(const WorkerPool&) = delete;

    // Any thread may call this. Jobs start in order and run in parallel. The queue needs no limit,
    // since reactors limit their operations in flight.
    void submit(Job job);

    // Starts the job before those that wait.
    void submit_first(Job job);

    // Waits for running jobs. Jobs that have not started are destroyed in the calling thread.
    void stop();

private:
    void work();

    std::mutex mutex_;  // guards the next three
    std::condition_variable changed_;
    std::deque<Job> waiting_;
    bool is_stopping_ = false;

    std::vector<std::thread> threads_;
};

// Starts a thread that blocks SIGTERM, SIGINT and SIGHUP, so that another thread can wait for
// them.
std::thread start_thread(UniqueFunction<void()> work);

}  // namespace glasslog::os
