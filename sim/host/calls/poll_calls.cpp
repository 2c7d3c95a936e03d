// The calls that wait for several descriptors.

#include "sim/host/calls/call.hpp"
#include "sim/host/signals.hpp"

#include <algorithm>
#include <poll.h>

namespace glasslog::sim::host {
namespace {

constexpr unsigned unasked_events = POLLERR | POLLHUP | POLLNVAL;

unsigned events_of(const Process& process, int descriptor) {
    if (descriptor < 0) return 0;
    const auto found = process.descriptors.find(descriptor);
    return found == process.descriptors.end() ? POLLNVAL : found->second.file->events();
}

Nanoseconds deadline_in(const Call& call, int milliseconds) {
    return milliseconds < 0 ? never : call.kernel.now() + milliseconds * millisecond;
}

OrErrno<void> use_mask_at(const Call& call, Word address) {
    if (address != 0) block_during_call(call.thread, TRY(call.memory.get<SignalMask>(address)));
    return {};
}

Result poll_until(const Call& call, Nanoseconds deadline) {
    auto asked = TRY(call.memory.array<pollfd>(call.word(0), call.word(1), descriptors_max));
    auto attempt = [call, deadline, all = std::move(asked)]() mutable -> Result {
        int count = 0;
        for (pollfd& one : all) {
            unsigned present = events_of(call.process, one.fd);
            present |= ((present & POLLIN) != 0 ? POLLRDNORM : 0U) |
                       ((present & POLLOUT) != 0 ? POLLWRNORM : 0U);
            one.revents = static_cast<short>(present & (unsigned(one.events) | unasked_events));
            count += one.revents != 0 ? 1 : 0;
        }
        if (count == 0 && call.kernel.now() < deadline) return fail(EAGAIN);
        TRY(call.memory.put_array(call.word(0), all));
        return count;
    };
    return call.wait({std::move(attempt), deadline});
}

// The three sets of select(2), for reading, writing and exceptions. A missing one is empty.
using DescriptorSets = std::array<std::vector<Word>, 3>;

// Clears the bits of the descriptors that are not ready, and counts the others.
Result keep_ready(const Process& process, DescriptorSets& sets, int limit) {
    constexpr std::array<unsigned, 3> wanted{POLLIN | POLLHUP | POLLERR,
                                             POLLOUT | POLLERR,
                                             POLLPRI};
    int count = 0;
    for (std::size_t set = 0; set < sets.size(); ++set) {
        for (std::size_t bit = 0; bit < sets[set].size() * 64; ++bit) {
            Word& word = sets[set][bit / 64];
            const Word mask = Word{1} << bit % 64;
            const unsigned present =
                (word & mask) == 0 || int(bit) >= limit ? 0 : events_of(process, int(bit));
            if (present == POLLNVAL) return fail(EBADF);
            if ((present & wanted[set]) == 0) word &= ~mask;
            count += (word & mask) != 0 ? 1 : 0;
        }
    }
    return count;
}

// Linux stores the time that is left, and programs wait for it after an interruption.
Result select_until(const Call& call, Nanoseconds unit) {
    const int limit = std::clamp(call.integer(0), 0, descriptors_max);
    const Nanoseconds deadline = TRY(call.deadline_at(call.word(4), unit));
    DescriptorSets asked;
    for (std::size_t set = 0; set < asked.size(); ++set) {
        const Word count = call.word(set + 1) == 0 ? 0 : Word(limit + 63) / 64;
        asked[set] = TRY(call.memory.array<Word>(call.word(set + 1), count, descriptors_max));
    }
    const auto attempt = [=]() -> Result {
        DescriptorSets ready = asked;
        const std::int64_t count = TRY(keep_ready(call.process, ready, limit));
        const Nanoseconds left = std::max<Nanoseconds>(deadline - call.kernel.now(), 0);
        if (count == 0 && left > 0) return fail(EAGAIN);
        for (std::size_t set = 0; set < ready.size(); ++set)
            TRY(call.memory.put_array(call.word(set + 1), ready[set]));
        TRY(call.memory.put(call.word(4), timespec{left / second, left % second / unit}));
        return count;
    };
    return call.wait({.attempt = attempt,
                      .deadline = deadline,
                      .remaining_time_address = call.word(4),
                      .remaining_time_unit = unit});
}

Result select_with_mask(Call& call) {
    const Word mask_address = call.word(5) == 0 ? 0 : TRY(call.memory.get<Word>(call.word(5)));
    TRY(use_mask_at(call, mask_address));
    return select_until(call, 1);
}

Result poll_with_mask(Call& call) {
    TRY(use_mask_at(call, call.word(3)));
    return poll_until(call, TRY(call.deadline_at(call.word(2))));
}

Result change_epoll(Call& call) {
    const auto epoll = TRY(call.file<Epoll>(0));
    const auto file = TRY(call.file(2));
    const int operation = call.integer(1);
    const epoll_event wanted = operation == EPOLL_CTL_DEL
                                   ? epoll_event{}
                                   : TRY(call.memory.get<epoll_event>(call.word(3)));
    return epoll->change(operation, call.integer(2), file, wanted);
}

Result wait_for_epoll(Call& call) {
    const auto epoll = TRY(call.file<Epoll>(0));
    if (call.integer(2) <= 0) return fail(EINVAL);
    if (call.number() != SYS_epoll_wait) TRY(use_mask_at(call, call.word(4)));
    const Nanoseconds deadline = call.number() == SYS_epoll_pwait2
                                     ? TRY(call.deadline_at(call.word(3)))
                                     : deadline_in(call, call.integer(3));
    const auto attempt = [call, epoll]() -> Result {
        const std::vector<epoll_event> ready = epoll->collect(std::size_t(call.integer(2)), true);
        if (ready.empty()) return fail(EAGAIN);
        TRY(call.memory.put_array(call.word(1), ready));
        return ready.size();
    };
    return call.wait({attempt, deadline});
}

constexpr CallRow poll_rows[]{
    {SYS_poll, [](Call& c) { return poll_until(c, deadline_in(c, c.integer(2))); }},
    {SYS_ppoll, poll_with_mask},
    {SYS_select, [](Call& c) { return select_until(c, microsecond); }},
    {SYS_pselect6, select_with_mask},
    {SYS_epoll_create, [](Call& c) { return add_file(c, std::make_shared<Epoll>(), 0); }},
    {SYS_epoll_create1,
     [](Call& c) { return add_file(c, std::make_shared<Epoll>(), c.integer(0)); }},
    {SYS_epoll_ctl, change_epoll},
    {SYS_epoll_wait, wait_for_epoll},
    {SYS_epoll_pwait, wait_for_epoll},
    {SYS_epoll_pwait2, wait_for_epoll}};

}  // namespace

std::span<const CallRow> poll_calls() {
    return poll_rows;
}

}  // namespace glasslog::sim::host
