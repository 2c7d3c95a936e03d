#pragma once

// The processes and threads of a guest, as its Kernel knows them. Their ids are simulated, and
// unique within a run.

#include "sim/host/files.hpp"
#include "sim/host/tracer.hpp"

#include <array>
#include <map>
#include <optional>
#include <sys/resource.h>

namespace glasslog::sim::host {

inline constexpr int descriptors_max = 4'096;  // for each process
inline constexpr int id_of_init = 1;           // It adopts the processes without a parent.

struct Descriptor {
    std::shared_ptr<File> file;
    bool closes_on_exec = false;
};

// The argument of rt_sigaction(2).
struct SignalAction {
    Word handler = 0;  // 0: the default action; 1: ignored
    Word flags = 0;
    Word restorer = 0;
    SignalMask mask = 0;
};

// A timer of timer_create(2), or that of alarm(2).
struct SignalTimer {
    int clock = CLOCK_MONOTONIC;
    int signal = SIGALRM;  // 0: it sends none
    sigval value{};
    int thread = 0;  // the receiver; 0: any thread
    Alarm alarm = {};
    int overrun_count = 0;
};

// The key of the timer of alarm(2) and setitimer(2) among the others.
inline constexpr int alarm_timer = -1;

struct Process {
    // Returns the lowest free descriptor from `lowest` on.
    Result add(std::shared_ptr<File> file, bool closes_on_exec, int lowest = 0);

    // Fails with EBADF if the descriptor is not open.
    OrErrno<std::shared_ptr<File>> file(int descriptor) const;
    OrErrno<void> close(int descriptor);

    pid_t real = 0;
    int id = 0;
    int parent = id_of_init;
    int group = 0;
    int orphan_signal = 0;  // It gets this when its parent ends.
    int address_space = 0;  // Until its execve(2), the child of vfork(2) has that of its parent.
    int vfork_thread = 0;   // This thread of the parent waits until then.
    std::optional<int> status = {};  // as wait(2) reports it, once the process has ended

    std::string program = {};
    std::vector<Word> breakpoints = {};

    std::map<int, Descriptor> descriptors = {};
    InodePtr directory = {};
    mode_t umask = 022;
    std::shared_ptr<const void> lock_owner = std::make_shared<char>();

    // The process has one real descriptor, for the file that it has mapped last.
    std::weak_ptr<Inode> mapped_inode = {};
    bool is_mapped_inode_real = false;
    int mapped_descriptor = -1;

    std::array<SignalAction, NSIG> actions = {};
    std::vector<siginfo_t> pending = {};
    std::map<int, SignalTimer> timers = {};
    std::map<int, rlimit> limits = {};  // only those that it has set
};

// What a thread waits for in a system call.
struct Wait {
    // A transfer that has begun reports its bytes, and not why it has ended early.
    Result progress_or(const Result& failure) const {
        return moved_count && *moved_count > 0 ? Result(*moved_count) : failure;
    }

    // Returns the result of the call, or EAGAIN while it must wait. It may be empty.
    std::function<Result()> attempt = {};

    Nanoseconds deadline = never;
    Result at_deadline = 0;

    // What the handler of a signal does to the call (signal(7)).
    enum Interruption : std::uint8_t { fails, may_restart, impossible } interruption = fails;

    std::shared_ptr<const std::size_t> moved_count = {};

    Word remaining_time_address = 0;       // After an interruption, the time left is stored here.
    Nanoseconds remaining_time_unit = 1;   // Its second field has this unit.
    bool depends_on_other_guests = false;  // Nothing then reports a change, so it is polled.

    Word futex = 0;
    std::uint32_t futex_bits = 0;
    bool is_futex_shared = false;
    std::uint64_t turn = 0;  // The thread that has waited longest is woken first.
};

struct Thread {
    std::shared_ptr<Process> process;
    Tracee tracee;
    int id = 0;
    Word address_to_clear = 0;  // set_tid_address(2)
    std::optional<Wait> wait = {};
    bool is_gone = false;

    int fault = 0;  // It has stopped for this real signal, which it gets when it goes on.
    std::vector<siginfo_t> pending = {};
    std::optional<SignalMask> known_mask = {};  // what it blocks; valid until it runs again
    std::optional<SignalMask> saved_mask = {};  // what it blocks after a call such as ppoll(2)
};

}  // namespace glasslog::sim::host
