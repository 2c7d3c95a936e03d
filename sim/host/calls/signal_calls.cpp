// The calls that send signals to threads, wait for them, and choose what they do.

#include "sim/host/calls/call.hpp"
#include "sim/host/signals.hpp"

#include <sys/signalfd.h>

namespace glasslog::sim::host {
namespace {

constexpr SignalMask untakeable_signals = mask_of(SIGKILL) | mask_of(SIGSTOP);

SignalMask mask_of_all(const std::vector<siginfo_t>& signals) {
    SignalMask mask = 0;
    for (const siginfo_t& signal : signals)
        mask |= mask_of(signal.si_signo);
    return mask;
}

// signalfd(2). It has the signals of the process that has made it.
class SignalFile final : public File {
public:
    explicit SignalFile(const std::shared_ptr<Process>& process) : process_(process) {}

    unsigned events() override {
        const auto process = process_.lock();
        return process && (mask_of_all(process->pending) & mask) != 0 ? EPOLLIN : 0U;
    }

    std::uint64_t edge_count() override { return read_count_ + 1; }

    OrErrno<std::string> read(std::size_t max, bool /*is_peek*/) override {
        if (max < sizeof(signalfd_siginfo)) return fail(EINVAL);
        if (events() == 0) return fail(EAGAIN);
        const siginfo_t signal = *take_signal(process_.lock()->pending, mask);
        ++read_count_;
        signalfd_siginfo record{};
        record.ssi_signo = unsigned(signal.si_signo);
        record.ssi_code = signal.si_code;
        record.ssi_pid = unsigned(signal.si_pid);
        record.ssi_uid = signal.si_uid;
        record.ssi_int = record.ssi_status = signal.si_status;
        return bytes_of(record);
    }

    SignalMask mask = 0;

private:
    std::weak_ptr<Process> process_;
    std::uint64_t read_count_ = 0;
};

// Linux must know the handler, because it builds its frame, also for a fault such as SIGSEGV.
Result set_action(Call& call) {
    const int number = call.integer(0);
    if (number < 1 || number >= NSIG) return fail(EINVAL);
    const SignalAction before = call.process.actions.at(std::size_t(number));
    if (call.word(1) != 0) {
        const auto wanted = TRY(call.memory.get<SignalAction>(call.word(1)));
        TRY(call.inject(SYS_rt_sigaction, {call.word(0), call.word(1), 0, call.word(3)}));
        change_action(call.kernel, call.process, number, wanted);
    }
    return call.memory.put(call.word(2), before);
}

Result signal_thread(const Call& call, int id, int number) {
    Thread* const thread = call.kernel.find_thread(id);
    if (number < 0 || number >= NSIG) return fail(EINVAL);
    if (thread == nullptr) return fail(ESRCH);
    siginfo_t signal = signal_from(number, call.process.id);
    signal.si_code = SI_TKILL;
    if (number != 0) post_signal(*thread, signal);
    return 0;
}

Result suspend(Call& call) {
    block_during_call(call.thread, TRY(call.memory.get<SignalMask>(call.word(0))));
    return call.wait({});
}

Result wait_for_signal(Call& call) {
    const SignalMask wanted = TRY(call.memory.get<SignalMask>(call.word(0))) & ~untakeable_signals;
    const auto attempt = [call, wanted]() -> Result {
        const auto signal = take_signal(call.thread, wanted);
        if (!signal) return fail(EAGAIN);
        TRY(call.memory.put(call.word(1), *signal));
        return signal->si_signo;
    };
    const auto deadline = TRY(call.deadline_at(call.word(2)));
    return call.wait({attempt, deadline, fail(EAGAIN)});
}

Result list_pending(Call& call) {
    return call.memory.put(call.word(0),
                           mask_of_all(call.thread.pending) | mask_of_all(call.process.pending));
}

Result make_signal_file(Call& call) {
    const bool is_new = call.integer(0) == -1;
    const auto file =
        is_new ? std::make_shared<SignalFile>(call.thread.process) : TRY(call.file<SignalFile>(0));
    file->mask = TRY(call.memory.get<SignalMask>(call.word(1))) & ~untakeable_signals;
    return is_new ? add_file(call, file, call.integer(3)) : Result(call.integer(0));
}

constexpr CallRow signal_rows[]{
    {SYS_rt_sigaction, set_action, Cost::free},
    {SYS_tgkill, [](Call& c) { return signal_thread(c, c.integer(1), c.integer(2)); }},
    {SYS_tkill, [](Call& c) { return signal_thread(c, c.integer(0), c.integer(1)); }},
    {SYS_pause, [](Call& c) { return c.wait({}); }},
    {SYS_rt_sigsuspend, suspend},
    {SYS_rt_sigtimedwait, wait_for_signal},
    {SYS_rt_sigpending, list_pending},
    {SYS_signalfd4, make_signal_file}};

}  // namespace

std::span<const CallRow> signal_calls() {
    return signal_rows;
}

}  // namespace glasslog::sim::host
