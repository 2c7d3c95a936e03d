#include "core/os/disk/worker_pool.hpp"

#include "core/os/termination_handler.hpp"

namespace glasslog::os {

WorkerPool::WorkerPool(std::int32_t threads) {
    for (std::int32_t i = 0; i < threads; ++i)
        threads_.push_back(start_thread([this] { work(); }));
}

WorkerPool::~WorkerPool() {
    stop();
}

void WorkerPool::submit(Job job) {
    std::unique_lock lock(mutex_);
    if (is_stopping_) return;
    waiting_.push_back(std::move(job));
    // A worker that woke up before this would go back to sleep at the mutex.
    lock.unlock();
    changed_.notify_one();
}

void WorkerPool::submit_first(Job job) {
    std::unique_lock lock(mutex_);
    if (is_stopping_) return;
    waiting_.push_front(std::move(job));
    lock.unlock();
    changed_.notify_one();
}

void WorkerPool::stop() {
    {
        const std::lock_guard guard(mutex_);
        is_stopping_ = true;
        changed_.notify_all();
    }
    for (std::thread& thread : threads_)
        thread.join();
    threads_.clear();
    waiting_.clear();
}

void WorkerPool::work() {
    while (true) {
        Job job;
        {
            std::unique_lock lock(mutex_);
            changed_.wait(lock, [this] { return is_stopping_ || !waiting_.empty(); });
            if (is_stopping_) return;
            job = std::move(waiting_.front());
            waiting_.pop_front();
        }
        job();
    }
}

std::thread start_thread(UniqueFunction<void()> work) {
    const TerminationBlocker blocker;
    return std::thread([work = std::move(work)]() mutable { work(); });
}

}  // namespace glasslog::os
