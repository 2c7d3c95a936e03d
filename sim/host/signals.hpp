#pragma once

// The signals of a guest. They wait in the Kernel, and not in Linux, until a thread is between two
// system calls. Only then does it get the real signal, so that Linux enters its handler. A signal
// therefore arrives at the same instruction in every run, and names simulated ids.

#include "sim/host/kernel.hpp"

namespace glasslog::sim::host {

constexpr SignalMask mask_of(int signal) {
    return SignalMask{1} << (signal - 1);
}

// What kill(2) sends.
siginfo_t signal_from(int number, int sender);

// What SIGCHLD and waitid(2) say about a process that has ended.
siginfo_t signal_of_end(const Process& child);

void post_signal(Process& process, const siginfo_t& signal);
void post_signal(Thread& thread, const siginfo_t& signal);

// Sends SIGCHLD. Returns false if the parent has declined to wait for its children.
bool report_to_parent(Process& parent, const Process& child);

// Sends the signals of the timers that have expired, and returns when the next one does.
Nanoseconds fire_timers(Kernel& kernel, Process& process);

// Does to the handlers and timers what execve(2) does.
void reset_signals(Process& process);

// Notes what the arrival of a signal does to its action, which with SA_RESETHAND is used up.
void enter_action(Process& process, int signal);

// Must be called after an instruction was emulated. If the thread blocks or ignores the signal of a
// fault, as all threads of librdkafka do, Linux unblocks it and removes the action of the process.
// The next null pointer in Java or Go would then end it.
void restore_handler(Kernel& kernel, Thread& thread, int signal);

// Sets the action, and drops the waiting signals that are ignored from now on.
void change_action(Kernel& kernel, Process& process, int signal, const SignalAction& action);

SignalMask blocked_signals(Thread& thread);

// The thread blocks just these signals until its present call has returned.
void block_during_call(Thread& thread, SignalMask mask);

// Removes the first of the waiting signals in the set, as sigtimedwait(2) does.
std::optional<siginfo_t> take_signal(Thread& thread, SignalMask wanted);
std::optional<siginfo_t> take_signal(std::vector<siginfo_t>& pending, SignalMask wanted);

// True if the thread has to act on a signal. It then takes that signal from its process.
bool has_deliverable_signal(Thread& thread);

// Ends the wait of the thread if it has a deliverable signal.
void interrupt_for_signal(Kernel& kernel, Thread& thread);

// Acts on one deliverable signal, which may end the process. The thread must be between two calls.
// Returns the real signal with which it must go on, or 0.
int deliver_signal(Kernel& kernel, Thread& thread);

}  // namespace glasslog::sim::host
