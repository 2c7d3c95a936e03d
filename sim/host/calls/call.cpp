#include "sim/host/calls/call.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim::host {
namespace {

constexpr std::size_t call_numbers_max = 512;

// A longer time means "never", and this one keeps all sums from overflowing.
constexpr std::int64_t seconds_max = 4'000'000'000;

struct WayOut {
    std::string_view prefix;  // The names of the calls begin with this.
    const char* text;
};

constexpr WayOut ways_out[]{
    {"inotify", "turn off the watching of files, such as a reload of settings"},
    {"fanotify", "turn off the watching of files"},
    {"mknod", "use an anonymous pipe or a file in place of a named pipe"},
    {"shm", "use POSIX shared memory, or run this program outside the simulator"},
    {"sem", "use POSIX semaphores, or run this program outside the simulator"},
    {"ptrace", "start the program without a debugger or a crash reporter"},
    {"io_", "turn off asynchronous disk I/O"},
    {"", "turn off the feature that needs it, or use real brokers with glasslog up --scenario"}};

const CallRow* find_call(Word number) {
    static const auto rows = [] {
        std::array<const CallRow*, call_numbers_max> all{};
        for (const auto subject : {descriptor_calls,
                                   file_calls,
                                   machine_calls,
                                   poll_calls,
                                   process_calls,
                                   signal_calls,
                                   socket_calls,
                                   time_calls}) {
            for (const CallRow& row : subject())
                all.at(static_cast<std::size_t>(row.number)) = &row;
        }
        return all;
    }();
    return number < rows.size() ? rows[number] : nullptr;
}

}  // namespace

Call::Call(Kernel& its_kernel, Thread& its_thread)
    : kernel(its_kernel),
      thread(its_thread),
      process(*thread.process),
      memory(thread.tracee.memory()),
      number_(thread.tracee.registers.orig_rax) {
    const user_regs_struct& at = thread.tracee.registers;
    arguments_ = {at.rdi, at.rsi, at.rdx, at.r10, at.r8, at.r9};
}

// uname(2) reports Linux 6.1, so a program expects that a later call may be missing.
Result Call::answer() {
    if (const CallRow* const row = find_call(number_)) {
        takes_time = row->cost == Cost::timed;
        return row->answer(*this);
    }
    const std::span<const std::string_view> names = system_call_names();
    if (number_ >= names.size() || names[number_].empty()) return fail(ENOSYS);
    const std::string_view name = names[number_];
    const auto fits = [name](const WayOut& one) { return name.starts_with(one.prefix); };
    return kernel.refuse(fmt::format("makes the system call {}, which is not simulated", name),
                         std::ranges::find_if(ways_out, fits)->text);
}

Call Call::with(const Arguments& arguments) const {
    Call other = *this;
    other.arguments_ = arguments;
    return other;
}

Result Call::inject(Word number, const Arguments& arguments) const {
    const Result result = kernel.tracer().inject(thread.tracee, number, arguments);
    if (result.is(is_settled)) kernel.see_end(thread, kernel.tracer().last_stop());
    return result;
}

OrErrno<Nanoseconds> Call::span_at(Word address, Nanoseconds unit) const {
    const timespec time = TRY(memory.get<timespec>(address));
    if (time.tv_sec < 0 || time.tv_nsec < 0 || time.tv_nsec >= second / unit) return fail(EINVAL);
    return std::min(time.tv_sec, seconds_max) * second + time.tv_nsec * unit;
}

OrErrno<Nanoseconds> Call::deadline_at(Word address, Nanoseconds unit) const {
    if (address == 0) return never;
    return kernel.now() + TRY(span_at(address, unit));
}

Nanoseconds Call::deadline_on(int clock, Nanoseconds time) const {
    return kernel.now() + time - kernel.time_of(clock);
}

bool is_cpu_clock(int clock) {
    return clock < 0 || clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID;
}

}  // namespace glasslog::sim::host
