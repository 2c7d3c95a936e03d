#pragma once

// WriteQueue: executes the writes of one reactor, and lets the reactor go on while a write is
// blocked in the kernel, because the disk stalls.
//
// Each reactor has two threads. One runs the reactor, and executes its writes between two tasks. If
// a write takes longer than one or two watch intervals, the other thread runs the reactor instead:
//
//   first thread    tasks, write, tasks, write ...blocked..., writes, watches
//   second thread   watches .................. tasks, tasks, tasks, tasks, write, tasks
//
// The blocked thread does not touch the reactor any further. It executes the writes that are
// requested meanwhile, in order, and sends the results to the reactor. When no write is left, the
// reactor executes its writes itself again.

#include "core/base/time.hpp"
#include "core/base/unique_function.hpp"
#include "core/os/disk/file_write.hpp"

#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <string>
#include <vector>

namespace glasslog::os {

class WriteQueue {
public:
    using Writes = std::vector<FileWrite>;

    static constexpr Duration watch_interval = Duration::milliseconds(50);

    // send: passes executed writes to the reactor, which must call received() for them. Called by
    // the thread that does not run the reactor.
    explicit WriteQueue(UniqueFunction<void(Writes)> send) : send_(std::move(send)) {}

    // --- on the reactor

    // The queue needs no limit, since the callers limit their operations in flight.
    void add(FileWrite write) { added_.push_back(std::move(write)); }

    bool has_added() const { return !added_.empty(); }

    enum class Outcome : std::uint8_t {
        executed,      // take the results with executed()
        queued,        // the other thread executes them
        lost_reactor,  // the other thread runs the reactor now: the caller must leave it alone
    };

    // Executes the writes that were added. Only called while no task of the reactor is running.
    Outcome execute();

    // Valid until the next execute().
    Writes& executed() { return current_; }

    // The reactor has handled writes that were sent.
    void received();

    // A file whose write has been blocked since the reactor changed its thread; empty when the
    // writes have continued.
    const std::string& stalled_path() const { return stalled_path_; }

    // --- on the thread that does not run the reactor

    // Returns true when the caller must run the reactor; false after end().
    bool watch();

    // The reactor was stopped. Writes that still wait are not executed.
    void end();

private:
    using Lock = std::unique_lock<std::mutex>;

    void watch_for_an_interval(Lock& lock);
    void execute_queued(Lock& lock);

    UniqueFunction<void(Writes)> send_;
    Writes added_;
    std::string stalled_path_;

    Writes current_;  // belongs to the thread that executes writes

    std::mutex mutex_;  // guards what follows
    std::condition_variable changed_;
    Writes queued_;                // for the other thread, while is_detached_
    std::uint64_t execution_ = 0;  // number of the latest execution by the reactor's thread
    std::uint64_t watched_execution_ = 0;
    bool is_executing_ = false;  // by the reactor's thread
    bool is_detached_ = false;   // the other thread executes the writes
    int sending_count_ = 0;      // results that the reactor has not received
    bool is_watcher_asleep_ = false;
    bool has_ended_ = false;
};

}  // namespace glasslog::os
