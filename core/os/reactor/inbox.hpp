#pragma once

// Inbox: the queue through which other threads send tasks to a reactor. Protected by a lock.

#include "core/runtime/executor.hpp"
#include "core/runtime/trace.hpp"

#include <cstddef>
#include <mutex>
#include <vector>

namespace glasslog::os {

// A task and the event that was being handled when it was posted.
struct CausedTask {
    runtime::Task task;
    runtime::EventId cause = runtime::no_event;
};

class Inbox {
public:
    // senders: number of reactors. Each may have at most `messages_max` messages waiting here.
    Inbox(std::size_t senders, std::size_t messages_max);

    enum class Pushed {
        first,  // the inbox was empty: wake the reactor
        more,
        full,  // the message was not added
    };

    // Any thread may call this.
    Pushed push_from(std::size_t sender, CausedTask&& message);

    // Any thread may call this, and the number of tasks is not limited. It is for completions of
    // operations, and for threads that are not reactors.
    Pushed push(CausedTask&& message);

    // Moves all waiting tasks, in order of arrival, to `out`, which must be empty.
    void take(std::vector<CausedTask>& out);

private:
    const std::size_t messages_max_;

    std::mutex mutex_;  // guards what follows
    std::vector<CausedTask> waiting_;
    std::vector<std::size_t> waiting_from_;  // for each sender
};

}  // namespace glasslog::os
