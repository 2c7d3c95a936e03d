#pragma once

// Executor: runs the tasks and timers of one reactor.

#include "core/base/time.hpp"
#include "core/base/unique_function.hpp"

#include <memory>
#include <utility>

namespace glasslog::runtime {

using Task = UniqueFunction<void()>;

// A timer. The destructor cancels it.
class Timer {
public:
    class Pending {
    public:
        virtual ~Pending() = default;
    };

    Timer() = default;

    explicit Timer(std::unique_ptr<Pending> pending) : pending_(std::move(pending)) {}

    void cancel() { pending_.reset(); }

    // True from at() until cancel(), also after it fired.
    bool is_armed() const { return pending_ != nullptr; }

private:
    std::unique_ptr<Pending> pending_;
};

// An executor has one thread: tasks run one after another, each to completion.
class Executor {
public:
    virtual ~Executor() = default;

    // Runs `task` after the current task, in the order of the calls.
    virtual void post(Task task) = 0;

    // Runs `task` at `when` or later; as soon as possible if `when` is in the past. Timers of the
    // same Instant run in any order.
    [[nodiscard]] virtual Timer at(Instant when, Task task) = 0;
};

}  // namespace glasslog::runtime
