// The calls that start, synchronize and end threads and processes.

#include "sim/host/calls/call.hpp"
#include "sim/host/signals.hpp"
#include "sim/host/system_files.hpp"

#include <climits>
#include <fmt/format.h>

#include <linux/futex.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/wait.h>

namespace glasslog::sim::host {
namespace {

constexpr std::size_t threads_max = 2'000;  // for each guest
constexpr std::size_t processes_max = 500;
constexpr Nanoseconds shared_futex_interval = 20 * millisecond;

// The Kernel does what these ask for, because the ids are its own, and Linux must not let a parent
// wait.
constexpr Word simulated_clone_flags = CLONE_PARENT_SETTID | CLONE_CHILD_SETTID | CLONE_VFORK;

constexpr Word thread_clone_flags =
    CLONE_THREAD | CLONE_SIGHAND | CLONE_FILES | CLONE_FS | CLONE_SYSVSEM;
constexpr Word common_clone_flags = simulated_clone_flags | CSIGNAL | CLONE_VM | CLONE_SETTLS |
                                    CLONE_CHILD_CLEARTID | CLONE_DETACHED;

std::shared_ptr<Process> child_of(const Process& parent, const Tracee& real, int id, Word flags) {
    const auto child = std::make_shared<Process>(parent);
    child->real = real.process;
    child->id = id;
    child->parent = parent.id;
    child->vfork_thread = child->orphan_signal = 0;
    if ((flags & CLONE_VM) == 0) child->address_space = id;
    child->lock_owner = std::make_shared<char>();
    child->pending.clear();
    child->timers.clear();
    return child;
}

// The arguments are the flags, the stack, the places for the id in the parent and in the child, and
// the thread-local storage.
Result clone_thread(const Call& call) {
    Kernel& kernel = call.kernel;
    const Word flags = call.word(0);
    const bool is_thread = (flags & CLONE_THREAD) != 0;
    if ((flags & CLONE_PIDFD) != 0) return fail(EINVAL);  // as before Linux 5.2
    if ((flags & ~(common_clone_flags | (is_thread ? thread_clone_flags : 0))) != 0) {
        return kernel.refuse(fmt::format("calls clone with the flags {:#x}", flags),
                             "start the program without a sandbox or a container of its own");
    }
    if (kernel.threads().size() >= threads_max || kernel.processes().size() >= processes_max) {
        return kernel.refuse(fmt::format("has {} threads in {} processes",
                                         kernel.threads().size(),
                                         kernel.processes().size()),
                             "give it smaller pools, and let it wait for its children");
    }
    Arguments real_arguments = call.arguments();
    real_arguments[0] &= ~simulated_clone_flags;
    const auto real = kernel.tracer().clone(call.thread.tracee, real_arguments);
    if (!real) {
        if (real.error() == EINVAL) return fail(EINVAL);
        return kernel.refuse("cannot start a further thread or process",
                             "free some memory, or raise ulimit -u");
    }
    const int id = ++kernel.site().last_id;
    const auto process = is_thread ? call.thread.process : child_of(call.process, *real, id, flags);
    kernel.processes()[process->id] = process;
    kernel.threads().push_back(
        {process, *real, id, (flags & CLONE_CHILD_CLEARTID) != 0 ? call.word(3) : 0});
    Tracer::set_breakpoints(*real, process->breakpoints);
    if ((flags & CLONE_PARENT_SETTID) != 0)
        ignore(call.memory.put(call.word(2), id), "as in Linux");
    if ((flags & CLONE_CHILD_SETTID) != 0)
        ignore(real->memory().put(call.word(3), id), "as in Linux");
    if ((flags & CLONE_VFORK) == 0) return id;
    process->vfork_thread = call.thread.id;
    return call.wait({.interruption = Wait::impossible});
}

// `which` is a process, or -1 for any child, or else a negated group, with 0 for the own one.
bool is_selected(const Process& caller, const Process& other, int which) {
    return which > 0 ? other.id == which
                     : which == -1 || other.group == (which == 0 ? caller.group : -which);
}

// Waits until a selected child has ended, and passes it to `report`.
Result wait_for_child(const Call& call,
                      int which,
                      int options,
                      std::function<Result(const Process&)> report) {
    const auto attempt = [=]() -> Result {
        bool has_child = false;
        for (const auto& [id, child] : call.kernel.processes()) {
            if (child->parent != call.process.id || !is_selected(call.process, *child, which))
                continue;
            has_child = true;
            if (!child->status) continue;
            const Result result = report(*child);
            if ((options & WNOWAIT) == 0) call.kernel.processes().erase(int{id});
            return result;
        }
        if (!has_child) return fail(ECHILD);
        return (options & WNOHANG) != 0 ? Result(0) : Result(fail(EAGAIN));
    };
    return call.wait({.attempt = attempt, .interruption = Wait::may_restart});
}

Result wait_for_status(Call& call) {
    return wait_for_child(call,
                          call.integer(0),
                          call.integer(2),
                          [call](const Process& child) -> Result {
                              TRY(call.memory.put(call.word(1), *child.status));
                              TRY(call.memory.put(call.word(3), rusage{}));
                              return child.id;
                          });
}

Result wait_for_information(Call& call) {
    const int sort = call.integer(0);
    if (sort != P_ALL && sort != P_PID && sort != P_PGID) return fail(EINVAL);
    TRY(call.memory.put(call.word(2), siginfo_t{}));
    TRY(call.memory.put(call.word(4), rusage{}));
    const int which = sort == P_ALL ? -1 : sort == P_PID ? call.integer(1) : -call.integer(1);
    return wait_for_child(call, which, call.integer(3), [call](const Process& child) -> Result {
        return call.memory.put(call.word(2), signal_of_end(child));
    });
}

OrErrno<Process*> process_named(const Call& call, int id) {
    const auto found = call.kernel.processes().find(id == 0 ? call.process.id : id);
    if (found == call.kernel.processes().end()) return fail(ESRCH);
    return found->second.get();
}

Result set_group(Call& call) {
    Process& process = *TRY(process_named(call, call.integer(0)));
    process.group = call.integer(1) == 0 ? process.id : call.integer(1);
    return 0;
}

Result signal_processes(Call& call) {
    const int number = call.integer(1);
    if (number < 0 || number >= NSIG) return fail(EINVAL);
    const int which = call.integer(0);
    std::vector<std::shared_ptr<Process>> receivers;
    for (const auto& [id, process] : call.kernel.processes()) {
        if (is_selected(call.process, *process, which) && (which != -1 || id != call.process.id))
            receivers.push_back(process);
    }
    for (const std::shared_ptr<Process>& receiver : receivers) {
        if (number != 0 && !receiver->status)
            post_signal(*receiver, signal_from(number, call.process.id));
    }
    return receivers.empty() ? Result(fail(ESRCH)) : Result(0);
}

Result wait_for_futex(const Call& call, int command) {
    if (TRY(call.memory.get<int>(call.word(0))) != call.integer(2)) return fail(EAGAIN);
    Nanoseconds deadline = never;
    if (call.word(3) != 0) {
        const Nanoseconds time = TRY(call.span_at(call.word(3)));
        const int clock = call.has_flag(1, FUTEX_CLOCK_REALTIME) ? CLOCK_REALTIME : CLOCK_MONOTONIC;
        deadline = command == FUTEX_WAIT ? call.kernel.now() + time : call.deadline_on(clock, time);
    }
    // Another guest, or the end of an owner, wakes nobody here. So such a wait ends early, which
    // futex(2) allows, and its caller looks again.
    const bool is_shared = !call.has_flag(1, FUTEX_PRIVATE_FLAG);
    const Nanoseconds next_look = is_shared && is_in_shared_memory(call.process.real, call.word(0))
                                      ? call.kernel.now() + shared_futex_interval
                                      : never;
    return call.wait({.deadline = std::min(deadline, next_look),
                      .at_deadline = next_look < deadline ? Result(0) : Result(fail(ETIMEDOUT)),
                      .interruption = deadline == never ? Wait::may_restart : Wait::fails,
                      .futex = call.word(0),
                      .futex_bits = command == FUTEX_WAIT ? ~0U : unsigned(call.word(5)),
                      .is_futex_shared = is_shared});
}

// A waiter that would be moved to another futex is woken instead, and then waits there itself.
Result operate_futex(Call& call) {
    const auto wake = [&call](int count, std::uint32_t bits) {
        return call.kernel.wake_futex(call.process, call.word(0), std::max(count, 1), bits);
    };
    switch (const int command = call.integer(1) & FUTEX_CMD_MASK) {
        case FUTEX_WAIT:
        case FUTEX_WAIT_BITSET:
            return wait_for_futex(call, command);
        case FUTEX_WAKE:
            return wake(call.integer(2), ~0U);
        case FUTEX_WAKE_BITSET:
            return wake(call.integer(2), unsigned(call.word(5)));
        case FUTEX_REQUEUE:
        case FUTEX_CMP_REQUEUE:
            return wake(INT_MAX, ~0U);
        case FUTEX_UNLOCK_PI:
            return fail(ENOSYS);  // glibc asks in this way whether there are such mutexes.
        default:
            return call.kernel.refuse(
                fmt::format("uses the futex operation {}, which is not simulated", command),
                "use mutexes without priority inheritance");
    }
}

Result control_process(Call& call) {
    const int option = call.integer(0);
    if (option == PR_SET_NAME || option == PR_GET_NAME)
        return call.inject(SYS_prctl, call.arguments());
    if (option == PR_SET_PDEATHSIG && call.word(1) < NSIG) {
        call.process.orphan_signal = call.integer(1);
        return 0;
    }
    const bool has_no_effect = option == PR_SET_DUMPABLE || option == PR_SET_NO_NEW_PRIVS ||
                               option == PR_SET_TIMERSLACK || option == PR_SET_THP_DISABLE ||
                               option == PR_SET_PTRACER;
    return has_no_effect ? Result(0) : Result(fail(EINVAL));
}

Result exit_thread(Call& call) {
    call.kernel.end_thread(call.thread, call.integer(0));
    return fail(is_settled);
}

Result exit_process(Call& call) {
    call.kernel.end_process(call.process, W_EXITCODE(call.integer(0) & 255, 0));
    return fail(is_settled);
}

Result set_address_to_clear(Call& call) {
    call.thread.address_to_clear = call.word(0);
    return call.thread.id;
}

Result yield_processor(Call& call) {
    call.kernel.yield();
    return 0;
}

constexpr CallRow process_rows[]{
    {SYS_clone, [](Call& c) { return clone_thread(c); }},
    {SYS_fork, [](Call& c) { return clone_thread(c.with({SIGCHLD})); }},
    {SYS_vfork, [](Call& c) { return clone_thread(c.with({CLONE_VM | CLONE_VFORK | SIGCHLD})); }},
    {SYS_execve, execute},
    {SYS_exit, exit_thread},
    {SYS_exit_group, exit_process},
    {SYS_wait4, wait_for_status},
    {SYS_waitid, wait_for_information},
    {SYS_kill, signal_processes},
    {SYS_futex, operate_futex},
    {SYS_sched_yield, yield_processor},
    {SYS_set_tid_address, set_address_to_clear},
    {SYS_prctl, control_process},
    {SYS_gettid, [](Call& c) { return Result(c.thread.id); }},
    {SYS_getpid, [](Call& c) { return Result(c.process.id); }},
    {SYS_getppid, [](Call& c) { return Result(c.process.parent); }},
    {SYS_getpgrp, [](Call& c) { return Result(c.process.group); }},
    {SYS_getpgid, [](Call& c) -> Result { return TRY(process_named(c, c.integer(0)))->group; }},
    {SYS_getsid, [](Call& c) -> Result { return TRY(process_named(c, c.integer(0)))->group; }},
    {SYS_setpgid, set_group},
    {SYS_setsid, [](Call& c) { return Result(c.process.group = c.process.id); }},

    // Libraries have an older way for each of these.
    {SYS_clone3, always_fail<ENOSYS>},
    {SYS_rseq, always_fail<ENOSYS>},
    {SYS_pidfd_open, always_fail<ENOSYS>},
    {SYS_pidfd_send_signal, always_fail<ENOSYS>}};

}  // namespace

std::span<const CallRow> process_calls() {
    return process_rows;
}

}  // namespace glasslog::sim::host
