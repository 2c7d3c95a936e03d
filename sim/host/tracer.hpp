#pragma once

// Tracer: the real processes of one guest, under ptrace(2). At most one of their threads runs. A
// seccomp filter lets it manage its memory, and any other system call stops it.
//
// A library that the guest preloads would be simpler, but it would miss static programs, such as
// those of Go, and the futexes inside glibc.

#include "sim/host/memory.hpp"
#include "sim/host/shared_pages.hpp"
#include "sim/workloads/guests/guest_host.hpp"

#include <array>
#include <csignal>
#include <ctime>
#include <map>
#include <optional>
#include <set>
#include <sys/user.h>

namespace glasslog::sim::host {

// A guest that computes for longer between two stops is taken to wait for another thread.
inline constexpr Nanoseconds computing_time_max = 10 * second;

// One real thread.
struct Tracee {
    pid_t process = 0;
    pid_t thread = 0;
    user_regs_struct registers{};  // as of its last stop
    bool has_new_registers = false;

    Memory memory() const { return Memory(process); }

    // The thread skips the call at which it has stopped, and goes on with this result.
    void finish_call(const Result& result);

    // It makes the call again when it goes on.
    void repeat_call();
};

struct Stop {
    enum Sort : std::uint8_t {
        call,
        signal,    // the thread is about to receive `number`
        new_mask,  // it blocks other signals now, and is between two calls
        executed,  // it has a new program
        thread_ended,
        process_ended,  // `number` is the status of wait(2)
        spinning,
        lost,  // something outside has killed it
    };

    Sort sort = lost;
    int number = 0;
};

using Arguments = std::array<Word, 6>;

// A set of signals, in which signal n is bit n - 1.
using SignalMask = std::uint64_t;

class Tracer {
public:
    struct Command {
        std::string line;  // for /bin/sh
        std::vector<std::string> environment;
    };

    Tracer() = default;
    Tracer(const Tracer&) = delete;
    Tracer& operator=(const Tracer&) = delete;

    ~Tracer() { kill_all(); }

    // Starts the first process, which stops before the first instruction of the shell. Called once.
    Expected<Tracee, GuestRefusal> launch(const Command& command);

    // Must be called after launch() and after Stop::executed. It maps the shared pages.
    Expected<void, GuestRefusal> prepare_image(Tracee& tracee);

    const SharedPages& pages() const { return pages_; }

    // Runs the thread to its next stop. `signal` answers a Stop::signal, and 0 suppresses it.
    Stop run(Tracee& tracee, int signal = 0);

    // Like run(), but slower, and also stops when the thread has changed its mask of signals.
    Stop run_to_new_mask(Tracee& tracee, int signal);

    // Lets the thread make a real system call. Its registers are as before afterwards. The error is
    // `is_settled` if the call has not returned, and last_stop() then says why.
    Result inject(Tracee& tracee, Word number, const Arguments& arguments);

    Stop last_stop() const { return last_stop_; }

    // Injects clone(2) with these flags, and returns the new thread, which is stopped at the same
    // place. A new process is a child of the simulator, so that its parent gets no real SIGCHLD.
    OrErrno<Tracee> clone(Tracee& parent, Arguments arguments);

    // Makes the thread enter its handler of the signal. If `mask_after` is set, the thread has that
    // mask when the handler returns. The result must be passed to the next run().
    int enter_handler(Tracee& tracee, const siginfo_t& info, std::optional<SignalMask> mask_after);

    static SignalMask blocked_signals(const Tracee& tracee);
    static void block_signals(const Tracee& tracee, SignalMask mask);

    // The thread gets SIGTRAP before it executes an instruction at one of at most four addresses.
    static void set_breakpoints(const Tracee& tracee, const std::vector<Word>& addresses);

    void kill(pid_t process);
    void kill_all();

private:
    Stop resume(Tracee& tracee, int request, int signal);
    Stop wait_for(Tracee& tracee);
    void watch(pid_t process);
    void forget(pid_t process);

    SharedPages pages_;
    pid_t group_ = 0;  // All processes stay in the real group of the first.
    std::map<pid_t, std::optional<timer_t>> watchdogs_;  // for each living process
    std::set<pid_t> early_children_;                     // They have stopped before their parent.
    Stop last_stop_;
};

}  // namespace glasslog::sim::host
