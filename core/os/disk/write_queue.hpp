#pragma once

// WriteQueue: executes the writes of one reactor, and lets the reactor go on while a write is
// blocked in the kernel, because the disk stalls.
//
// Each reactor has two threads. One runs the reactor, and executes its writes between two tasks. If
// a write takes longer than one or two watch intervals, the other thread runs the reactor instead:
//
//   first thread    tasks, write, tasks, write ...blocked..., watches
//   second thread   watches .................. tasks, tasks, tasks, write, tasks
//
// The blocked thread does not touch the reactor any further, but sends it the results. Until then
// no thread watches, so the reactor leaves its writes to the workers of their directories.

#include "core/base/time.hpp"
#include "core/base/unique_function.hpp"
#include "core/os/disk/file_write.hpp"

#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <vector>

namespace glasslog::os {

class WriteQueue {
public:
    using Writes = std::vector<FileWrite>;

    static constexpr Duration watch_interval = Duration::milliseconds(50);

    // send: passes executed writes to the reactor. Called by the thread that has lost it.
    explicit WriteQueue(UniqueFunction<void(Writes)> send) : send_(std::move(send)) {}

    // --- on the reactor

    // True while the other thread is blocked by a write. Then execute() must not be called.
    bool is_blocked();

    // Takes the writes out of `writes`, and executes them. Only called while no task of the reactor
    // is running. Returns false if the other thread runs the reactor now: the caller must leave it
    // alone.
    bool execute(Writes& writes);

    // Valid until the next execute().
    Writes& executed() { return current_; }

    // --- on the thread that does not run the reactor

    // Returns true when the caller must run the reactor; false after end().
    bool watch();

    // The reactor was stopped.
    void end();

private:
    using Lock = std::unique_lock<std::mutex>;

    void watch_for_an_interval(Lock& lock);

    UniqueFunction<void(Writes)> send_;
    Writes current_;  // belongs to the thread that executes writes

    std::mutex mutex_;  // guards what follows
    std::condition_variable changed_;
    std::uint64_t execution_ = 0;  // number of the latest execution
    std::uint64_t watched_execution_ = 0;
    bool is_executing_ = false;
    bool is_blocked_ = false;  // the thread that executes has lost the reactor
    bool is_watcher_asleep_ = false;
    bool has_ended_ = false;
};

}  // namespace glasslog::os
