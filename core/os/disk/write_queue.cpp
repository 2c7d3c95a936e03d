#include "core/os/disk/write_queue.hpp"

#include <chrono>
#include <utility>

namespace glasslog::os {

bool WriteQueue::is_blocked() {
    const std::lock_guard guard(mutex_);
    return is_blocked_;
}

bool WriteQueue::execute(Writes& writes) {
    current_.clear();
    current_.swap(writes);
    {
        const std::lock_guard guard(mutex_);
        is_executing_ = true;
        ++execution_;
        if (std::exchange(is_watcher_asleep_, false)) changed_.notify_one();
    }
    for (FileWrite& write : current_)
        write.execute();
    Writes late;
    {
        const std::lock_guard guard(mutex_);
        is_executing_ = false;
        if (!std::exchange(is_blocked_, false)) return true;
        late.swap(current_);
    }
    send_(std::move(late));
    return false;
}

bool WriteQueue::watch() {
    Lock lock(mutex_);
    while (!has_ended_) {
        if (is_executing_ && execution_ == watched_execution_) {
            is_blocked_ = true;
            return true;
        }
        watch_for_an_interval(lock);
    }
    return false;
}

// Afterwards execution_ == watched_execution_ if no execution has begun during the interval.
// Without writes this sleeps until the next one.
void WriteQueue::watch_for_an_interval(Lock& lock) {
    if (!is_executing_ && execution_ == watched_execution_) {
        is_watcher_asleep_ = true;
        changed_.wait(lock, [this] { return !is_watcher_asleep_ || has_ended_; });
    }
    watched_execution_ = execution_;
    changed_.wait_for(lock, std::chrono::nanoseconds(watch_interval.nanoseconds()), [this] {
        return has_ended_;
    });
}

void WriteQueue::end() {
    const std::lock_guard guard(mutex_);
    has_ended_ = true;
    changed_.notify_one();
}

}  // namespace glasslog::os
