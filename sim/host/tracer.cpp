#include "sim/host/tracer.hpp"

#include "core/os/die_with_parent.hpp"

#include <fmt/format.h>

#include <cstddef>
#include <cstring>
#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <ucontext.h>
#include <unistd.h>

namespace glasslog::sim::host {
namespace {

// A guest never sees its real descriptors, so this one stays open across all its programs.
constexpr int pages_descriptor = 3;

constexpr int call_boundary_signal = SIGTRAP | 0x80;
constexpr Word syscall_instruction_size = 2;
constexpr Word code_segment_of_64_bits = 0x33;

// These neither wait, nor show anything that differs between two runs.
constexpr unsigned unstopped_calls[]{
    SYS_rt_sigprocmask, SYS_mprotect,   SYS_munmap,          SYS_madvise,    SYS_brk,
    SYS_rt_sigreturn,   SYS_mremap,     SYS_sigaltstack,     SYS_arch_prctl, SYS_set_robust_list,
    SYS_msync,          SYS_membarrier, SYS_get_robust_list, SYS_getuid,     SYS_geteuid,
    SYS_getgid,         SYS_getegid,    SYS_getresuid,       SYS_getresgid,  SYS_getgroups};

std::vector<sock_filter> call_filter() {
    const auto load = [](std::size_t offset) {
        return sock_filter{BPF_LD | BPF_W | BPF_ABS, 0, 0, static_cast<unsigned>(offset)};
    };
    const auto skip_unless = [](int test, Word value, std::uint8_t count) {
        return sock_filter{std::uint16_t(BPF_JMP | test | BPF_K), 0, count, unsigned(value)};
    };
    const auto decide = [](unsigned action) { return sock_filter{BPF_RET | BPF_K, 0, 0, action}; };
    const sock_filter allow = decide(SECCOMP_RET_ALLOW);
    const Word injected = SharedPages::injection_address() + syscall_instruction_size;
    std::vector<sock_filter> code{load(offsetof(seccomp_data, arch)),
                                  {BPF_JMP | BPF_JEQ | BPF_K, 1, 0, AUDIT_ARCH_X86_64},
                                  decide(SECCOMP_RET_KILL_PROCESS),
                                  load(offsetof(seccomp_data, nr))};
    for (const unsigned number : unstopped_calls)
        code.insert(code.end(), {skip_unless(BPF_JEQ, number, 1), allow});
    code.insert(code.end(),
                {skip_unless(BPF_JEQ, SYS_mmap, 3),
                 load(offsetof(seccomp_data, args) + 3 * sizeof(Word)),
                 skip_unless(BPF_JSET, MAP_ANONYMOUS, 1),
                 allow,
                 load(offsetof(seccomp_data, instruction_pointer)),
                 skip_unless(BPF_JEQ, injected, 3),
                 load(offsetof(seccomp_data, instruction_pointer) + sizeof(unsigned)),
                 skip_unless(BPF_JEQ, injected >> 32, 1),
                 allow,
                 decide(SECCOMP_RET_TRACE)});
    return code;
}

// The child exits with one of these if a step of its set-up fails.
enum SetupFailure : std::uint8_t { no_fixed_addresses = 1, no_ptrace, no_filter, no_shell };

GuestRefusal refusal_of_setup(int status) {
    const char* const in_docker = "in Docker, add --security-opt seccomp=unconfined";
    switch (WIFEXITED(status) ? WEXITSTATUS(status) : 0) {
        case no_fixed_addresses:
            return {"needs fixed addresses, but personality(ADDR_NO_RANDOMIZE) is denied",
                    in_docker};
        case no_ptrace:
            return {
                "needs ptrace, which is denied",
                fmt::format("run glasslog outside a debugger, and with kernel.yama.ptrace_scope "
                            "at most 1; {}",
                            in_docker)};
        case no_shell:
            return {"needs /bin/sh, which cannot be started",
                    "install a shell, or shorten the command and its variables"};
        default:
            return {"needs a seccomp filter and PR_SET_TSC, which are denied",
                    "run it on Linux itself, and not under an emulator such as gVisor or Rosetta"};
    }
}

// The parent may have other threads, so this calls only what is safe in a signal handler.
[[noreturn]] void become_guest(char* const* words,
                               char* const* environment,
                               const sock_fprog& filter,
                               int pages) {
    ::setsid();  // Ctrl-C is for the simulator.
    ::dup2(pages, pages_descriptor);
    ::fcntl(pages_descriptor, F_SETFD, 0);
    for (int inherited = 0; inherited < pages_descriptor; ++inherited)
        ::dup2(pages_descriptor, inherited);
    if (::syscall(SYS_close_range, pages_descriptor + 1, ~0U, 0) != 0) {
        for (int inherited = pages_descriptor + 1; inherited < 1'024; ++inherited)
            ::close(inherited);
    }
    const std::array<Word, 4> default_action{};
    for (int number = 1; number < NSIG; ++number)
        ::syscall(SYS_rt_sigaction, number, &default_action, nullptr, sizeof(SignalMask));
    const sigset_t none{};
    ::sigprocmask(SIG_SETMASK, &none, nullptr);
    const rlimit stack{8 << 20, 8 << 20};  // Its size moves all mappings.
    const rlimit no_core{0, 0};
    ::setrlimit(RLIMIT_STACK, &stack);
    ::setrlimit(RLIMIT_CORE, &no_core);
    if (::personality(ADDR_NO_RANDOMIZE) == -1) ::_exit(no_fixed_addresses);
    if (::ptrace(PTRACE_TRACEME, 0, nullptr, nullptr) != 0) ::_exit(no_ptrace);
    ::kill(::getpid(), SIGSTOP);
    if (::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0 || ::prctl(PR_SET_TSC, PR_TSC_SIGSEGV) != 0 ||
        ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) != 0)
        ::_exit(no_filter);
    ::syscall(SYS_execve, "/bin/sh", words, environment);
    ::syscall(SYS_exit_group, no_shell);
    __builtin_trap();
}

std::vector<char*> pointers_to(std::vector<std::string>& texts) {
    std::vector<char*> pointers;
    for (std::string& text : texts)
        pointers.push_back(text.data());
    pointers.push_back(nullptr);
    return pointers;
}

// Returns -1 if there is no such child.
pid_t wait_patiently(pid_t which, int& status) {
    pid_t found = -1;
    while ((found = ::waitpid(which, &status, __WALL)) < 0 && errno == EINTR) {
    }
    return found;
}

Nanoseconds cpu_time_of(pid_t process) {
    clockid_t clock{};
    timespec time{};
    if (::clock_getcpuclockid(process, &clock) == 0) ::clock_gettime(clock, &time);
    return time.tv_sec * second + time.tv_nsec;
}

void set_arguments(user_regs_struct& registers, const Arguments& arguments) {
    registers.rdi = arguments[0];
    registers.rsi = arguments[1];
    registers.rdx = arguments[2];
    registers.r10 = arguments[3];
    registers.r8 = arguments[4];
    registers.r9 = arguments[5];
}

}  // namespace

void Tracee::finish_call(const Result& result) {
    registers.rax = static_cast<Word>(result ? *result : -result.error());
    registers.orig_rax = ~Word{0};
    has_new_registers = true;
}

void Tracee::repeat_call() {
    registers.rip -= syscall_instruction_size;
    finish_call(registers.orig_rax);
}

Expected<Tracee, GuestRefusal> Tracer::launch(const Command& command) {
    std::vector<std::string> words{"sh", "-c", command.line};
    std::vector<std::string> environment = command.environment;
    const std::vector<char*> word_pointers = pointers_to(words);
    const std::vector<char*> variable_pointers = pointers_to(environment);
    std::vector<sock_filter> code = call_filter();
    const sock_fprog filter{static_cast<std::uint16_t>(code.size()), code.data()};
    const pid_t simulator = ::getpid();
    const pid_t child = pages_.descriptor() < 0 ? -1 : ::fork();
    if (child == 0) {
        os::die_with_parent(simulator);
        become_guest(word_pointers.data(), variable_pointers.data(), filter, pages_.descriptor());
    }
    if (child < 0) {
        return Unexpected{GuestRefusal{fmt::format("cannot start: {}", std::strerror(errno)),
                                       "free some memory, or use fewer --jobs"}};
    }
    int status = 0;
    if (wait_patiently(child, status) != child || !WIFSTOPPED(status))
        return Unexpected{refusal_of_setup(status)};
    watch(group_ = child);
    ::ptrace(PTRACE_SETOPTIONS,
             child,
             nullptr,
             long{PTRACE_O_EXITKILL | PTRACE_O_TRACESECCOMP | PTRACE_O_TRACEEXEC |
                  PTRACE_O_TRACESYSGOOD});
    Tracee tracee{child, child};
    Stop stop = run(tracee);
    while (stop.sort == Stop::call)
        stop = run(tracee);
    if (stop.sort == Stop::executed) return tracee;
    return Unexpected{refusal_of_setup(stop.sort == Stop::process_ended ? stop.number : 0)};
}

// The new program has no `syscall` instruction at a known place, so its first instructions are
// replaced for a moment. execve(2) returns 0, and so it is enough to set the low byte of rax.
Expected<void, GuestRefusal> Tracer::prepare_image(Tracee& tracee) {
    constexpr Word mmap_and_jump = 0x00'E4'FF'41'05'0F'09'B0;  // mov al, 9; syscall; jmp r12
    const user_regs_struct entry = tracee.registers;
    if (entry.cs != code_segment_of_64_bits)
        return Unexpected{GuestRefusal{"starts a 32-bit program", "use its build for x86-64"}};
    const long instructions = ::ptrace(PTRACE_PEEKTEXT, tracee.thread, entry.rip, nullptr);
    ::ptrace(PTRACE_POKETEXT, tracee.thread, entry.rip, mmap_and_jump);
    set_arguments(tracee.registers,
                  {SharedPages::address,
                   SharedPages::size,
                   PROT_READ | PROT_WRITE | PROT_EXEC,
                   MAP_SHARED | MAP_FIXED_NOREPLACE,
                   pages_descriptor});
    tracee.registers.r12 = SharedPages::report_address();
    tracee.has_new_registers = true;
    const bool is_mapped = run(tracee).sort == Stop::call && run(tracee).sort == Stop::call &&
                           tracee.registers.rdi == SharedPages::address;
    ::ptrace(PTRACE_POKETEXT, tracee.thread, entry.rip, instructions);
    tracee.registers = entry;
    tracee.finish_call(0);
    if (is_mapped && tracee.memory().get<char>(SharedPages::address)) return {};
    return Unexpected{GuestRefusal{"cannot share memory with the simulator",
                                   "allow process_vm_readv, and set vm.memfd_noexec to 0"}};
}

Stop Tracer::run(Tracee& tracee, int signal) {
    return resume(tracee, PTRACE_CONT, signal);
}

// The calls that change the mask pass the filter, so every call is watched as it begins and ends.
Stop Tracer::run_to_new_mask(Tracee& tracee, int signal) {
    const SignalMask before = blocked_signals(tracee);
    Stop stop = resume(tracee, PTRACE_SYSCALL, signal);
    while (stop.sort == Stop::signal && stop.number == call_boundary_signal) {
        const bool is_entry = static_cast<std::int64_t>(tracee.registers.rax) == -ENOSYS;
        if (!is_entry && blocked_signals(tracee) != before) return last_stop_ = {Stop::new_mask};
        stop = resume(tracee, PTRACE_SYSCALL, 0);
    }
    return stop;
}

Stop Tracer::resume(Tracee& tracee, int request, int signal) {
    if (std::exchange(tracee.has_new_registers, false))
        ::ptrace(PTRACE_SETREGS, tracee.thread, nullptr, &tracee.registers);
    if (::syscall(SYS_ptrace, long{request}, long{tracee.thread}, 0L, long{signal}) != 0)
        return last_stop_ = {Stop::lost};
    last_stop_ = wait_for(tracee);
    if (last_stop_.sort <= Stop::executed)
        ::ptrace(PTRACE_GETREGS, tracee.thread, nullptr, &tracee.registers);
    return last_stop_;
}

// Linux reports the end of a process only when the ends of all its other threads are collected.
Stop Tracer::wait_for(Tracee& tracee) {
    for (std::optional<Nanoseconds> since;;) {
        int status = 0;
        const pid_t who = ::waitpid(-group_, &status, __WALL);
        if (who < 0) {
            if (errno != EINTR) return {Stop::lost};
            const Nanoseconds time = cpu_time_of(tracee.process);
            since = since.value_or(time);
            if (time - *since >= computing_time_max) return {Stop::spinning};
        } else if (!WIFSTOPPED(status)) {
            forget(who);
            if (who == tracee.process) return {Stop::process_ended, status};
            if (who == tracee.thread && WIFEXITED(status)) return {Stop::thread_ended};
        } else if (status >> 16 == PTRACE_EVENT_EXEC) {
            tracee.thread = who;
            return {Stop::executed};
        } else if (who != tracee.thread) {
            early_children_.insert(who);
        } else {
            if (status >> 16 == PTRACE_EVENT_SECCOMP) return {Stop::call};
            return {Stop::signal, WSTOPSIG(status)};
        }
    }
}

Result Tracer::inject(Tracee& tracee, Word number, const Arguments& arguments) {
    const user_regs_struct saved = tracee.registers;
    set_arguments(tracee.registers, arguments);
    tracee.registers.rip = SharedPages::injection_address();
    tracee.finish_call(number);
    if (run(tracee).sort != Stop::call) return fail(is_settled);
    const auto result = static_cast<std::int64_t>(tracee.registers.rdi);
    tracee.registers = saved;
    tracee.has_new_registers = true;
    return result < 0 && result > -4'096 ? Result(fail(int(-result))) : Result(result);
}

OrErrno<Tracee> Tracer::clone(Tracee& parent, Arguments arguments) {
    const bool is_thread = (arguments[0] & CLONE_THREAD) != 0;
    arguments[0] |= CLONE_PTRACE | (is_thread ? 0U : Word{CLONE_PARENT});
    const auto id = static_cast<pid_t>(TRY(inject(parent, SYS_clone, arguments)));
    if (int status = 0; early_children_.erase(id) == 0) wait_patiently(id, status);
    if (!is_thread) watch(id);
    user_regs_struct own{};
    ::ptrace(PTRACE_GETREGS, id, nullptr, &own);
    Tracee child{is_thread ? parent.process : id, id, parent.registers};
    child.registers.rsp = own.rsp;
    child.registers.fs_base = own.fs_base;
    child.finish_call(0);
    return child;
}

// Linux builds the frame of the handler. One step later the thread is at its first instruction, and
// rdx points to the context that rt_sigreturn(2) will restore.
int Tracer::enter_handler(Tracee& tracee,
                          const siginfo_t& info,
                          std::optional<SignalMask> mask_after) {
    ::tgkill(tracee.process, tracee.thread, info.si_signo);
    if (run(tracee).sort != Stop::signal) return 0;
    ::ptrace(PTRACE_SETSIGINFO, tracee.thread, nullptr, &info);
    if (!mask_after) return info.si_signo;
    const Stop stop = resume(tracee, PTRACE_SINGLESTEP, info.si_signo);
    if (stop.sort != Stop::signal || stop.number != SIGTRAP) return stop.number;
    const Word place = tracee.registers.rdx + offsetof(ucontext_t, uc_sigmask);
    ignore(tracee.memory().put(place, *mask_after), "Linux has just written there");
    return 0;
}

SignalMask Tracer::blocked_signals(const Tracee& tracee) {
    SignalMask mask = 0;
    ::ptrace(PTRACE_GETSIGMASK, tracee.thread, sizeof mask, &mask);
    return mask;
}

void Tracer::block_signals(const Tracee& tracee, SignalMask mask) {
    ::ptrace(PTRACE_SETSIGMASK, tracee.thread, sizeof mask, &mask);
}

// Bit 2n of the debug register 7 enables the address in register n (Intel's manual, volume 3).
void Tracer::set_breakpoints(const Tracee& tracee, const std::vector<Word>& addresses) {
    const auto set = [&tracee](std::size_t index, Word value) {
        const std::size_t offset = offsetof(user, u_debugreg) + index * sizeof(Word);
        ::ptrace(PTRACE_POKEUSER, tracee.thread, offset, value);
    };
    Word enabled = 0;
    for (std::size_t index = 0; index < addresses.size(); ++index) {
        set(index, addresses[index]);
        enabled |= Word{1} << (2 * index);
    }
    if (enabled != 0) set(7, enabled);
}

// The timer interrupts waitpid() in this thread after each second that the process computes.
void Tracer::watch(pid_t process) {
    struct sigaction interruption{};
    interruption.sa_handler = [](int) {};
    ::sigaction(SIGRTMIN, &interruption, nullptr);
    sigevent event{};
    event.sigev_notify = SIGEV_THREAD_ID;
    event.sigev_signo = SIGRTMIN;
    event._sigev_un._tid = ::gettid();
    clockid_t clock{};
    timer_t timer{};
    const itimerspec every_second{{1, 0}, {1, 0}};
    watchdogs_[process].reset();
    if (::clock_getcpuclockid(process, &clock) != 0 || ::timer_create(clock, &event, &timer) != 0)
        return;
    ::timer_settime(timer, 0, &every_second, nullptr);
    watchdogs_[process] = timer;
}

void Tracer::forget(pid_t process) {
    const auto watchdog = watchdogs_.extract(process);
    if (watchdog && watchdog.mapped()) ::timer_delete(*watchdog.mapped());
}

// Only a process that is not collected yet is signalled, because its id cannot be used again.
void Tracer::kill(pid_t process) {
    if (!watchdogs_.contains(process)) return;
    ::kill(process, SIGKILL);
    for (int status = 0; watchdogs_.contains(process);) {
        const pid_t who = wait_patiently(-group_, status);
        if (who < 0 || !WIFSTOPPED(status)) forget(who < 0 ? process : who);
    }
}

void Tracer::kill_all() {
    while (!watchdogs_.empty())
        kill(watchdogs_.begin()->first);
}

}  // namespace glasslog::sim::host
