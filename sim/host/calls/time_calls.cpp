// The calls that read clocks, sleep, and set timers.

#include "sim/host/calls/call.hpp"

#include <algorithm>
#include <sys/time.h>
#include <sys/times.h>

namespace glasslog::sim::host {
namespace {

constexpr std::size_t timers_max = 1'024;            // for each process
constexpr Nanoseconds tick_time = 10 * millisecond;  // the unit of times(2)

Unexpected<int> refuse_cpu_timer(const Call& call) {
    return call.kernel.refuse(
        "sets a timer of processor time, but computing takes no simulated time",
        "turn off its profiler");
}

timespec time_in(Nanoseconds time, Nanoseconds unit) {
    return {time / second, time % second / unit};
}

Result read_seconds(Call& call) {
    const std::int64_t seconds = call.kernel.time_of(CLOCK_REALTIME) / second;
    TRY(call.memory.put(call.word(0), seconds));
    return seconds;
}

Result read_ticks(Call& call) {
    TRY(call.memory.put(call.word(0),
                        tms{call.kernel.time_of(CLOCK_PROCESS_CPUTIME_ID) / tick_time}));
    return call.kernel.time_of(CLOCK_MONOTONIC) / tick_time;
}

// The arguments are those of clock_nanosleep(2).
Result sleep_on_clock(const Call& call) {
    const Nanoseconds time = TRY(call.span_at(call.word(2)));
    if (is_cpu_clock(call.integer(0))) return refuse_cpu_timer(call);
    if (call.has_flag(1, TIMER_ABSTIME))
        return call.wait({.deadline = call.deadline_on(call.integer(0), time)});
    return call.wait(
        {.deadline = call.kernel.now() + time, .remaining_time_address = call.word(3)});
}

// Stores an itimerspec, or an itimerval if the `unit` is a microsecond. Both begin with the
// interval.
OrErrno<void> put_alarm(const Call& call, Word address, const Alarm& alarm, Nanoseconds unit = 1) {
    const Nanoseconds left = alarm.due == never ? 0 : std::max(alarm.due - call.kernel.now(), unit);
    return call.memory.put(address, itimerspec{time_in(alarm.interval, unit), time_in(left, unit)});
}

// Reads what put_alarm() stores. With a `clock`, the first expiration is a time on it.
OrErrno<Alarm> alarm_at(const Call& call,
                        Word address,
                        std::optional<int> clock,
                        Nanoseconds unit = 1) {
    const Nanoseconds interval = TRY(call.span_at(address, unit));
    const Nanoseconds first = TRY(call.span_at(address + sizeof(timespec), unit));
    if (first == 0) return Alarm{};
    return Alarm{clock ? call.deadline_on(*clock, first) : call.kernel.now() + first, interval};
}

// Answers timer_settime(2) and timerfd_settime(2), whose arguments are alike.
Result set_alarm(const Call& call, Alarm& alarm, int clock) {
    const auto absolute = call.has_flag(1, TIMER_ABSTIME) ? std::optional(clock) : std::nullopt;
    const Alarm wanted = TRY(alarm_at(call, call.word(2), absolute));
    return put_alarm(call, call.word(3), std::exchange(alarm, wanted));
}

Result set_seconds_alarm(Call& call) {
    const Nanoseconds now = call.kernel.now();
    const Nanoseconds span = static_cast<unsigned>(call.word(0)) * second;
    const Alarm wanted{span == 0 ? never : now + span};
    const Alarm before = std::exchange(call.process.timers[alarm_timer].alarm, wanted);
    return before.due == never ? 0
                               : std::max<Nanoseconds>((before.due - now + second / 2) / second, 1);
}

Result set_interval_timer(Call& call) {
    const Alarm wanted =
        call.word(1) == 0 ? Alarm{} : TRY(alarm_at(call, call.word(1), {}, microsecond));
    Alarm before;
    if (call.integer(0) == ITIMER_REAL) {
        before = std::exchange(call.process.timers[alarm_timer].alarm, wanted);
    } else if (wanted.due != never) {
        return refuse_cpu_timer(call);
    }
    return put_alarm(call, call.word(2), before, microsecond);
}

Result get_interval_timer(Call& call) {
    const Alarm alarm =
        call.integer(0) == ITIMER_REAL ? call.process.timers[alarm_timer].alarm : Alarm{};
    return put_alarm(call, call.word(1), alarm, microsecond);
}

Result make_signal_timer(Call& call) {
    std::map<int, SignalTimer>& timers = call.process.timers;
    if (timers.size() >= timers_max) return fail(EAGAIN);
    int id = 0;
    while (timers.contains(id))
        ++id;
    SignalTimer timer{.clock = call.integer(0), .value = {id}};
    if (call.word(1) != 0) {
        const auto event = TRY(call.memory.get<sigevent>(call.word(1)));
        timer.signal = event.sigev_notify == SIGEV_NONE ? 0 : event.sigev_signo;
        timer.value = event.sigev_value;
        if (event.sigev_notify == SIGEV_THREAD_ID) timer.thread = event._sigev_un._tid;
        if (timer.signal < 0 || timer.signal >= NSIG) return fail(EINVAL);
    }
    timers[id] = timer;
    return call.memory.put(call.word(2), id);
}

OrErrno<SignalTimer*> signal_timer_of(const Call& call) {
    const auto found = call.process.timers.find(call.integer(0));
    if (call.integer(0) < 0 || found == call.process.timers.end()) return fail(EINVAL);
    return &found->second;
}

Result set_signal_timer(Call& call) {
    SignalTimer& timer = *TRY(signal_timer_of(call));
    return is_cpu_clock(timer.clock) ? refuse_cpu_timer(call)
                                     : set_alarm(call, timer.alarm, timer.clock);
}

Result delete_signal_timer(Call& call) {
    TRY(signal_timer_of(call));
    call.process.timers.erase(call.integer(0));
    return 0;
}

Result make_timer_file(Call& call) {
    if (is_cpu_clock(call.integer(0))) return fail(EINVAL);
    const auto timer = std::make_shared<TimerFile>(call.integer(0));
    call.kernel.add_timer(timer);
    return add_file(call, timer, call.integer(1));
}

Result set_timer_file(Call& call) {
    const auto timer = TRY(call.file<TimerFile>(0));
    timer->count = 0;
    return set_alarm(call, timer->alarm, timer->clock);
}

constexpr CallRow time_rows[]{
    {SYS_clock_gettime,
     [](Call& c) -> Result {
         return c.memory.put(c.word(1), time_in(c.kernel.time_of(c.integer(0)), 1));
     }},
    {SYS_gettimeofday,
     [](Call& c) -> Result {
         return c.memory.put(c.word(0), time_in(c.kernel.time_of(CLOCK_REALTIME), microsecond));
     }},
    {SYS_clock_getres, [](Call& c) -> Result { return c.memory.put(c.word(1), timespec{0, 1}); }},
    {SYS_time, read_seconds},
    {SYS_times, read_ticks},
    {SYS_clock_nanosleep, [](Call& c) { return sleep_on_clock(c); }},
    {SYS_nanosleep,
     [](Call& c) { return sleep_on_clock(c.with({CLOCK_MONOTONIC, 0, c.word(0), c.word(1)})); }},
    {SYS_alarm, set_seconds_alarm},
    {SYS_setitimer, set_interval_timer},
    {SYS_getitimer, get_interval_timer},
    {SYS_timer_create, make_signal_timer},
    {SYS_timer_settime, set_signal_timer},
    {SYS_timer_gettime,
     [](Call& c) -> Result { return put_alarm(c, c.word(1), TRY(signal_timer_of(c))->alarm); }},
    {SYS_timer_getoverrun,
     [](Call& c) -> Result { return TRY(signal_timer_of(c))->overrun_count; }},
    {SYS_timer_delete, delete_signal_timer},
    {SYS_timerfd_create, make_timer_file},
    {SYS_timerfd_settime, set_timer_file},
    {SYS_timerfd_gettime,
     [](Call& c) -> Result { return put_alarm(c, c.word(1), TRY(c.file<TimerFile>(0))->alarm); }}};

}  // namespace

std::span<const CallRow> time_calls() {
    return time_rows;
}

}  // namespace glasslog::sim::host
