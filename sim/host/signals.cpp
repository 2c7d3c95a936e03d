#include "sim/host/signals.hpp"

#include <climits>

#include <algorithm>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

namespace glasslog::sim::host {
namespace {

constexpr std::size_t pending_signals_max = 1'024;
constexpr int first_queued_signal = 32;  // Below it, only one signal of each kind waits.

constexpr Word default_handler = 0;
constexpr Word ignoring_handler = 1;

constexpr SignalMask harmless_signals =
    mask_of(SIGCHLD) | mask_of(SIGCONT) | mask_of(SIGURG) | mask_of(SIGWINCH);
constexpr SignalMask stopping_signals =
    mask_of(SIGSTOP) | mask_of(SIGTSTP) | mask_of(SIGTTIN) | mask_of(SIGTTOU);

SignalAction& action_of(Process& process, int signal) {
    return process.actions.at(static_cast<std::size_t>(signal));
}

void enqueue(std::vector<siginfo_t>& pending, const siginfo_t& signal) {
    const bool merges = signal.si_signo < first_queued_signal || signal.si_code == SI_TIMER;
    if (merges && std::ranges::count(pending, signal.si_signo, &siginfo_t::si_signo) > 0) return;
    if (pending.size() < pending_signals_max) pending.push_back(signal);
}

// Returns the signal that the thread must act on next, which is then the first in its own list.
const siginfo_t* deliverable_signal(Thread& thread) {
    while (!thread.pending.empty() || !thread.process->pending.empty()) {
        const auto signal = take_signal(thread, ~blocked_signals(thread));
        if (!signal) break;
        const Word handler = action_of(*thread.process, signal->si_signo).handler;
        const bool is_harmless = (mask_of(signal->si_signo) & harmless_signals) != 0;
        if (handler == ignoring_handler || (handler == default_handler && is_harmless)) continue;
        return &*thread.pending.insert(thread.pending.begin(), *signal);
    }
    return nullptr;
}

}  // namespace

siginfo_t signal_from(int number, int sender) {
    siginfo_t signal{};
    signal.si_signo = number;
    signal.si_code = SI_USER;
    signal.si_pid = sender;
    signal.si_uid = ::getuid();
    return signal;
}

siginfo_t signal_of_end(const Process& child) {
    const int status = child.status.value();
    siginfo_t signal = signal_from(SIGCHLD, child.id);
    signal.si_code = WIFEXITED(status) ? CLD_EXITED : CLD_KILLED;
    signal.si_status = WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status);
    return signal;
}

void post_signal(Process& process, const siginfo_t& signal) {
    enqueue(process.pending, signal);
}

void post_signal(Thread& thread, const siginfo_t& signal) {
    enqueue(thread.pending, signal);
}

bool report_to_parent(Process& parent, const Process& child) {
    post_signal(parent, signal_of_end(child));
    const SignalAction& action = action_of(parent, SIGCHLD);
    return action.handler != ignoring_handler && (action.flags & SA_NOCLDWAIT) == 0;
}

Nanoseconds fire_timers(Kernel& kernel, Process& process) {
    Nanoseconds next = never;
    for (auto& [id, timer] : process.timers) {
        const std::uint64_t count = timer.alarm.expire(kernel.now());
        next = std::min(next, timer.alarm.due);
        if (count == 0 || timer.signal == 0) continue;
        timer.overrun_count = static_cast<int>(std::min<std::uint64_t>(count - 1, INT_MAX));
        siginfo_t signal{};
        signal.si_signo = timer.signal;
        signal.si_code = id == alarm_timer ? int{SI_KERNEL} : int{SI_TIMER};
        signal.si_timerid = std::max(id, 0);
        signal.si_overrun = timer.overrun_count;
        signal.si_value = timer.value;
        Thread* const receiver = kernel.find_thread(timer.thread);
        receiver != nullptr ? post_signal(*receiver, signal) : post_signal(process, signal);
    }
    return next;
}

void reset_signals(Process& process) {
    for (SignalAction& action : process.actions)
        action = {action.handler == ignoring_handler ? ignoring_handler : default_handler};
    std::erase_if(process.timers, [](const auto& timer) { return timer.first != alarm_timer; });
}

void enter_action(Process& process, int signal) {
    SignalAction& action = action_of(process, signal);
    if ((action.flags & SA_RESETHAND) != 0) action.handler = default_handler;
}

void restore_handler(Kernel& kernel, Thread& thread, int signal) {
    const SignalAction& action = action_of(*thread.process, signal);
    if (action.handler == default_handler) return;
    const Word place = kernel.tracer().pages().put_scratch(bytes_of(action));
    const Word old_place = place + sizeof action;
    const Result result =
        kernel.tracer().inject(thread.tracee,
                               SYS_rt_sigaction,
                               {Word(signal), place, old_place, sizeof(SignalMask)});
    if (result.is(is_settled)) return kernel.see_end(thread, kernel.tracer().last_stop());
    const auto old = thread.tracee.memory().get<SignalAction>(old_place);
    if (old && old->handler != action.handler && action.handler != ignoring_handler)
        Tracer::block_signals(thread.tracee,
                              Tracer::blocked_signals(thread.tracee) | mask_of(signal));
}

void change_action(Kernel& kernel, Process& process, int signal, const SignalAction& action) {
    action_of(process, signal) = action;
    if (action.handler != ignoring_handler) return;
    while (take_signal(process.pending, mask_of(signal))) {
    }
    for (Thread& thread : kernel.threads()) {
        while (thread.process.get() == &process && take_signal(thread.pending, mask_of(signal))) {
        }
    }
}

SignalMask blocked_signals(Thread& thread) {
    if (!thread.known_mask) thread.known_mask = Tracer::blocked_signals(thread.tracee);
    return *thread.known_mask;
}

void block_during_call(Thread& thread, SignalMask mask) {
    thread.saved_mask = blocked_signals(thread);
    Tracer::block_signals(thread.tracee, mask);
    thread.known_mask.reset();
}

std::optional<siginfo_t> take_signal(std::vector<siginfo_t>& pending, SignalMask wanted) {
    const auto found = std::ranges::find_if(pending, [wanted](const siginfo_t& one) {
        return (mask_of(one.si_signo) & wanted) != 0;
    });
    if (found == pending.end()) return std::nullopt;
    const siginfo_t signal = *found;
    pending.erase(found);
    return signal;
}

std::optional<siginfo_t> take_signal(Thread& thread, SignalMask wanted) {
    const auto own = take_signal(thread.pending, wanted);
    return own ? own : take_signal(thread.process->pending, wanted);
}

bool has_deliverable_signal(Thread& thread) {
    return deliverable_signal(thread) != nullptr;
}

// The Kernel asks the threads in the order of their creation. So the first one gets a signal of its
// process unless it blocks it, as in Linux. Python depends on that.
void interrupt_for_signal(Kernel& kernel, Thread& thread) {
    if (thread.wait && thread.wait->interruption == Wait::impossible) return;
    const siginfo_t* const signal = deliverable_signal(thread);
    if (signal == nullptr || !thread.wait) return;
    const Word flags = action_of(*thread.process, signal->si_signo).flags;
    const bool has_progress = thread.wait->moved_count && *thread.wait->moved_count > 0;
    if (thread.wait->interruption == Wait::may_restart && (flags & SA_RESTART) != 0 &&
        !has_progress) {
        thread.tracee.repeat_call();
        return thread.wait.reset();
    }
    const Nanoseconds left = thread.wait->deadline - kernel.now();
    const timespec time{left / second, left % second / thread.wait->remaining_time_unit};
    ignore(thread.tracee.memory().put(thread.wait->remaining_time_address, time),
           "the call fails anyway");
    kernel.wake(thread, thread.wait->progress_or(fail(EINTR)));
}

int deliver_signal(Kernel& kernel, Thread& thread) {
    const bool has_signal = has_deliverable_signal(thread);
    const std::optional<SignalMask> mask_after = std::exchange(thread.saved_mask, std::nullopt);
    if (!has_signal) {
        if (mask_after) Tracer::block_signals(thread.tracee, *mask_after);
        return 0;
    }
    const siginfo_t signal = *take_signal(thread.pending, ~SignalMask{0});
    if (action_of(*thread.process, signal.si_signo).handler != default_handler) {
        enter_action(*thread.process, signal.si_signo);
        return kernel.tracer().enter_handler(thread.tracee, signal, mask_after);
    }
    if ((mask_of(signal.si_signo) & stopping_signals) != 0) {
        kernel.refuse("stops one of its processes with a signal", "use the fault `pause` instead");
    } else {
        kernel.end_process(*thread.process, signal.si_signo);
    }
    return 0;
}

}  // namespace glasslog::sim::host
