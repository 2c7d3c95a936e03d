#pragma once

// The event loop of one reactor: an Asio context, tasks and timers, and the inbox for tasks from
// other threads.

#include "core/os/os_clock.hpp"
#include "core/os/reactor/inbox.hpp"
#include "core/os/reactor/timer_queue.hpp"
#include "core/runtime/executor.hpp"
#include "core/runtime/trace.hpp"

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>

#include <atomic>
#include <cstddef>
#include <memory>
#include <thread>
#include <vector>

namespace glasslog::os {

// Work of a reactor that can block in the kernel.
class BetweenTasks {
public:
    virtual ~BetweenTasks() = default;

    enum class Outcome : std::uint8_t {
        idle,
        has_worked,
        lost_reactor,  // another thread runs the reactor now: the caller must not use it any longer
    };

    // Called when no task is running, and before the reactor waits.
    virtual Outcome run_between_tasks() = 0;
};

class OsExecutor final : public runtime::Executor {
public:
    struct Options {
        std::size_t senders = 1;
        std::size_t messages_max = 0;
    };

    OsExecutor(const OsClock& clock, runtime::Trace& trace, Options options);

    // Destroys waiting tasks.
    ~OsExecutor() override;

    // --- on the reactor's thread, or on any single one while the reactor does not run

    void post(runtime::Task task) override;
    runtime::Timer at(Instant when, runtime::Task task) override;

    Instant now() const { return clock_.now(); }

    runtime::Timer after(Duration delay, runtime::Task task) {
        return at(clock_.now() + delay, std::move(task));
    }

    // Runs `callback` with `cause` as the current cause of trace events.
    template <typename F>
    void run_under(runtime::EventId cause, F&& callback) {
        trace_.set_current_cause(cause);
        callback();
        trace_.set_current_cause(runtime::no_event);
    }

    // Runs the handler of an Asio operation. Tasks that the handler posts run before the sockets
    // are polled again, for a limited number of rounds, which saves a system call for each message.
    template <typename F>
    void handle(F&& handler) {
        is_handling_ = true;
        handler();
        finish_handling();
    }

    // The cause of operations that are requested now: the event being handled. The task of a timer
    // has the cause that was current when the timer was set. Operations that this task requests
    // have no cause; otherwise a periodic timer would always refer to the event that started it.
    runtime::EventId cause() const {
        const runtime::EventId current = trace_.current_cause();
        return current == timer_cause_ ? runtime::no_event : current;
    }

    // Replaces the work that runs between tasks. A null pointer removes it.
    void set_between_tasks(BetweenTasks* work) { between_tasks_ = work; }

    // Calls run_between_tasks() again soon.
    void wake_between_tasks();

    runtime::Trace& trace() { return trace_; }

    boost::asio::io_context& context() { return asio_->context; }

    // --- on any thread

    // False when too many messages of `sender` are waiting here.
    bool post_message(std::size_t sender, runtime::Task&& message, runtime::EventId cause);
    void post_from_outside(runtime::Task task, runtime::EventId cause = runtime::no_event);

    // Ends run() after the current task.
    void stop();

    // --- for OsNode

    // Returns true after stop(), or false if another thread has taken over the reactor.
    bool run();

    // Runs what is ready, or waits for at most `wait`. True when something ran.
    bool run_some(Duration wait);

    bool is_stopped() const { return is_stopped_.load(std::memory_order_relaxed); }

    // Destroys all waiting tasks, timers and socket operations, including those that are added
    // during the destruction. All sockets must have been destroyed before. No task runs afterwards.
    void close();

private:
    struct Asio {
        boost::asio::io_context context{1};  // one thread
        boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work{
            context.get_executor()};
        boost::asio::steady_timer alarm{context};
    };

    BetweenTasks::Outcome run_between_tasks() {
        if (between_tasks_ == nullptr) return BetweenTasks::Outcome::idle;
        return between_tasks_->run_between_tasks();
    }

    void clear();
    void check_thread() const;
    void run_task(CausedTask& task);
    void run_batch(std::vector<CausedTask>& batch);
    void wake_for_posts();
    void run_posted();
    void finish_handling();
    void wake_for_inbox();
    void run_inbox();
    void arm_alarm();
    void on_alarm();

    const OsClock& clock_;
    runtime::Trace& trace_;
    BetweenTasks* between_tasks_ = nullptr;

    std::vector<CausedTask> posted_;
    std::vector<CausedTask> running_;
    bool is_woken_for_posts_ = false;
    bool is_handling_ = false;

    TimerQueue timers_;
    runtime::EventId timer_cause_ = runtime::no_event;  // while the task of a timer runs
    Instant alarm_at_ = Instant::never();               // what alarm_ waits for

    Inbox inbox_;
    std::vector<CausedTask> received_;

    std::atomic<bool> is_stopped_ = false;
    std::atomic<std::thread::id> thread_;  // the thread that is in run()

    std::unique_ptr<Asio> asio_;  // null after close()
};

}  // namespace glasslog::os
