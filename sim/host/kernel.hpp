#pragma once

// Kernel: the operating system of one start of a guest. It decides by the seed which thread runs,
// and answers the system calls (calls/call.hpp) from the simulated node.
//
// One thread runs at a time, from one system call to the next. When all threads wait, the world
// goes on. Computing takes no simulated time, and a call takes a microsecond, so the guest's clock
// runs ahead of its node's, by at most 100 µs.
//
// Calls on files take no time, and let no other thread run. Otherwise a cache, such as the .pyc
// files of Python, would change the order of all that follows.
//
// Two runs are equal because a guest learns nothing but what the Kernel tells it, and its memory
// has the same addresses. Races between two system calls are never explored.

#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"
#include "sim/host/process.hpp"
#include "sim/host/processor.hpp"

#include <list>

namespace glasslog::sim::host {

// What the guests of one run share.
struct Site {
    FileSystem files;
    Processor processor;
    int last_id = 99;  // Processes and threads share these ids.
    std::map<std::uint16_t, std::set<std::string>> listeners;  // the guests that have used a port

    // These guests have reached a port as localhost. Redis, for one, refuses any other client.
    std::set<std::pair<std::string, std::uint16_t>> loopback_clients;
};

class Kernel final : public GuestProcesses {
public:
    Kernel(const runtime::Runtime& runtime,
           GuestLaunch launch,
           GuestObserver& observer,
           Site& site);
    ~Kernel() override;

    void terminate() override;

    // --- the rest is for system calls

    const runtime::Runtime& runtime() const { return runtime_; }

    const GuestLaunch& launch() const { return launch_; }

    Site& site() { return site_; }

    Tracer& tracer() { return tracer_; }

    const InodeFile::Surroundings& surroundings() const { return surroundings_; }

    // Ends the guest, because the simulator cannot do what it wants. See GuestRefusal.
    Unexpected<int> refuse(std::string what, std::string way_out);

    // Lets the threads look again at what they wait for.
    void notify();

    // --- time and chance

    Nanoseconds now() const { return tracer_.pages().clock().now; }

    // The time on a clock of clock_gettime(2).
    Nanoseconds time_of(int clock) const;

    std::string random_bytes(std::size_t count);

    void add_timer(const std::shared_ptr<TimerFile>& timer) { timer_files_.push_back(timer); }

    // --- threads and processes

    std::list<Thread>& threads() { return threads_; }

    // Those that have ended are here until their parent has waited for them.
    std::map<int, std::shared_ptr<Process>>& processes() { return processes_; }

    // Returns null if there is no such thread.
    Thread* find_thread(int id);

    // Returns the result at once if there is one. Otherwise the thread waits for it.
    Result wait(Thread& thread, Wait wait);
    void wake(Thread& thread, const Result& result);

    // Wakes at most `count` threads that wait for the futex, and returns their number.
    int wake_futex(const Process& process, Word address, int count, std::uint32_t bits);

    // The next step belongs to any thread.
    void yield() { current_ = nullptr; }

    // Completes an execve(2) that has succeeded.
    void begin_program(Thread& thread, const std::string& path);

    // If it is the last one, its process ends with the code.
    void end_thread(Thread& thread, int code);

    // `status` is as in wait(2).
    void end_process(Process& process, int status);

    // Deals with a stop at which the thread has not returned from the real Linux.
    void see_end(Thread& thread, Stop stop);

private:
    void boot();
    void run();
    Nanoseconds review_waits();
    Nanoseconds advance_timers();
    void step(Thread& thread);
    bool serve(Thread& thread, Stop stop);
    void spend(Nanoseconds time);
    void release_vfork_parent(Process& process);
    void shut_down();
    Word draw(Word& state);

    runtime::Runtime runtime_;
    GuestLaunch launch_;
    GuestObserver& observer_;
    Site& site_;
    InodeFile::Surroundings surroundings_;
    Processor::Sources sources_;
    Word order_state_;
    Word entropy_state_;
    Word switch_odds_;  // Another thread takes over after one call in so many.

    Tracer tracer_;
    std::map<int, std::shared_ptr<Process>> processes_;
    std::list<Thread> threads_;
    std::vector<Thread*> ready_;
    Thread* current_ = nullptr;
    std::vector<std::weak_ptr<TimerFile>> timer_files_;

    int first_process_ = 0;
    std::optional<int> first_status_;
    Nanoseconds cpu_time_ = 0;
    std::int64_t free_call_count_ = 0;  // since all threads last waited
    std::uint64_t last_turn_ = 0;
    bool is_alive_ = true;
    bool is_terminating_ = false;
    bool is_run_planned_ = true;
    runtime::Timer timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::sim::host
