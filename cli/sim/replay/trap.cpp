#include "cli/sim/replay/trap.hpp"

#include "cli/sim/workers.hpp"
#include "core/base/security/sha2.hpp"

#include <fmt/format.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstddef>
#include <execinfo.h>
#include <fstream>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <vector>

namespace glasslog::cli {
namespace {

constexpr std::array harmless_calls{SYS_brk,
                                    SYS_mmap,
                                    SYS_munmap,
                                    SYS_mremap,
                                    SYS_mprotect,
                                    SYS_madvise,
                                    SYS_futex,
                                    SYS_write,
                                    SYS_writev,
                                    SYS_rt_sigaction,
                                    SYS_rt_sigprocmask,
                                    SYS_rt_sigreturn,
                                    SYS_exit_group};

const char* purpose_of(int call) {
    switch (call) {
        case SYS_clock_gettime:
        case SYS_gettimeofday:
        case SYS_times:
            return "reads the clock";
        case SYS_getrandom:
            return "reads entropy";
        case SYS_clone:
        case SYS_clone3:
            return "starts a thread or process";
        case SYS_uname:
            return "reads the host name";
        case SYS_getpid:
        case SYS_gettid:
            return "reads its process id";
        case SYS_openat:
        case SYS_statfs:
        case SYS_newfstatat:
            return "reads the real file system";
        default:
            return "uses the operating system";
    }
}

// The signal is caused by the instruction that it interrupts, so it cannot hit the allocator.
void report_trap(int signal, siginfo_t* info, void* /*context*/) {
    const std::string what =
        signal == SIGSYS
            ? fmt::format("{} (system call {})", purpose_of(info->si_syscall), info->si_syscall)
            : "reads the clock, or invalid memory";
    send_note("it " + what);
    std::array<void*, 8> frames{};
    const int depth = backtrace(frames.data(), frames.size());
    if (depth > 2) backtrace_symbols_fd(frames.data() + 2, depth - 2, STDERR_FILENO);
    _exit(1);
}

// The C library reads clocks without a system call: by the code that the kernel maps into each
// process, or by the time stamp counter.
void hide_clocks() {
    std::ifstream maps("/proc/self/maps");
    for (std::string line; std::getline(maps, line);) {
        if (!line.ends_with("[vdso]")) continue;
        std::size_t dash = 0;
        const std::uintptr_t begin = std::stoull(line, &dash, 16);
        const std::uintptr_t end = std::stoull(line.substr(dash + 1), nullptr, 16);
        // NOLINTNEXTLINE(performance-no-int-to-ptr): the kernel gives the address as text.
        mprotect(reinterpret_cast<void*>(begin), end - begin, PROT_READ);
    }
    prctl(PR_SET_TSC, PR_TSC_SIGSEGV);
}

}  // namespace

bool trap_real_world() {
    std::array<void*, 1> frame{};
    backtrace(frame.data(), frame.size());  // the first call loads a library
    // OpenSSL reads its configuration file for the first digest. No setting changes a digest.
    sha2(Sha2::sha256, {});

    struct sigaction handler{};

    handler.sa_sigaction = report_trap;
    handler.sa_flags = SA_SIGINFO;
    sigaction(SIGSYS, &handler, nullptr);
    sigaction(SIGSEGV, &handler, nullptr);
    hide_clocks();

    std::vector<sock_filter> filter{{BPF_LD | BPF_W | BPF_ABS, 0, 0, offsetof(seccomp_data, nr)}};
    for (const int call : harmless_calls) {
        // The C library blocks all signals while it starts a thread, and the report would be lost.
        const std::uint32_t result =
            call == SYS_rt_sigprocmask ? SECCOMP_RET_ERRNO | EPERM : SECCOMP_RET_ALLOW;
        filter.push_back({BPF_JMP | BPF_JEQ | BPF_K, 0, 1, static_cast<std::uint32_t>(call)});
        filter.push_back({BPF_RET | BPF_K, 0, 0, result});
    }
    filter.push_back({BPF_RET | BPF_K, 0, 0, SECCOMP_RET_TRAP});
    const sock_fprog program{static_cast<unsigned short>(filter.size()), filter.data()};
    return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
           prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) == 0;
}

}  // namespace glasslog::cli
