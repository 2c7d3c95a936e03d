#include "sim/host/kernel.hpp"

#include "core/base/random.hpp"
#include "sim/host/calls/call.hpp"
#include "sim/host/command.hpp"
#include "sim/host/signals.hpp"

#include <climits>
#include <fmt/format.h>

#include <algorithm>
#include <elf.h>
#include <linux/futex.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

namespace glasslog::sim::host {
namespace {

constexpr Nanoseconds call_time = microsecond;
constexpr Nanoseconds reading_time = 100;  // Reading a clock takes this long.
constexpr Nanoseconds lead_max = 100 * microsecond;
constexpr Nanoseconds foreign_poll_interval = 10 * millisecond;

// Some libraries take the time 0 for "not set".
constexpr Nanoseconds uptime_at_start = 1'000 * second;

// The wall clock of a node counts whole milliseconds, so only a larger change is a real one.
constexpr Nanoseconds wall_tolerance = 2 * millisecond;

// Beyond this many, even calls on files take time, so that a loop which polls a file ends.
constexpr std::int64_t free_calls_max = 100'000;

// A loop that polls gets ever slower, so that it reaches its deadline after few real calls.
Nanoseconds delay_of_busy_guest(std::int64_t busy_count) {
    const std::int64_t thousands = std::clamp<std::int64_t>(busy_count / 1'000, 0, 1'000);
    return std::min(thousands * 250 + thousands * thousands * 20, millisecond);
}

// Replaces the vDSO of Linux, and the 16 random bytes that each program gets (getauxval(3)). The
// vector lies behind the arguments and the environment.
OrErrno<void> rewrite_auxiliary_vector(const Tracee& tracee, std::string_view random) {
    const Memory memory = tracee.memory();
    Word at = tracee.registers.rsp;
    at += sizeof(Word) * (TRY(memory.get<Word>(at)) + 2);
    while (TRY(memory.get<Word>(std::exchange(at, at + sizeof(Word)))) != 0) {
    }
    for (;; at += sizeof(Elf64_auxv_t)) {
        const auto [type, value] = TRY(memory.get<std::array<Word, 2>>(at));
        if (type == AT_NULL) return {};
        if (type == AT_SYSINFO_EHDR) TRY(memory.put(at + sizeof(Word), SharedPages::address));
        if (type == AT_RANDOM) TRY(memory.write(value, random));
    }
}

// Marks the robust mutexes that the thread holds, as Linux would if they had its real id
// (set_robust_list(2)). The head has the first entry, and the distance from an entry to its word.
OrErrno<void> abandon_mutexes(const Thread& thread) {
    Word head = 0;
    std::size_t size = 0;
    if (::syscall(SYS_get_robust_list, thread.tracee.thread, &head, &size) != 0 || head == 0)
        return {};
    const Memory memory = thread.tracee.memory();
    auto [entry, distance] = TRY(memory.get<std::array<Word, 2>>(head));
    for (int left = ROBUST_LIST_LIMIT; entry != head && left > 0; --left) {
        const auto word = TRY(memory.get<std::uint32_t>(entry + distance));
        if ((word & FUTEX_TID_MASK) == unsigned(thread.id))
            TRY(memory.put(entry + distance,
                           (word & FUTEX_WAITERS) | std::uint32_t{FUTEX_OWNER_DIED}));
        entry = TRY(memory.get<Word>(entry));
    }
    return {};
}

}  // namespace

Kernel::Kernel(const runtime::Runtime& runtime,
               GuestLaunch launch,
               GuestObserver& observer,
               Site& site)
    : runtime_(runtime),
      launch_(std::move(launch)),
      observer_(observer),
      site_(site),
      surroundings_{site.files,
                    [this] { return time_of(CLOCK_REALTIME); },
                    [this](std::size_t count) { return random_bytes(count); }},
      sources_{[this] {
                   spend(reading_time);
                   return static_cast<Word>(time_of(CLOCK_MONOTONIC));
               },
               [this] { return draw(entropy_state_); }},
      order_state_(runtime.random.draw("guest", "threads")),
      entropy_state_(runtime.random.draw("guest", "entropy")),
      switch_odds_(Word{2} << runtime.random.draw("guest", "switches") % 6) {
    runtime_.executor.post(gate_.wrap([this] { boot(); }));
}

Kernel::~Kernel() {
    shut_down();
}

void Kernel::boot() {
    auto tracee = tracer_.launch(command_of(launch_));
    if (!tracee) return void(refuse(tracee.error().what, tracee.error().way_out));
    first_process_ = ++site_.last_id;
    const auto process = processes_[first_process_] = std::make_shared<Process>(
        Process{.real = tracee->process, .id = first_process_, .group = first_process_});
    const auto place =
        site_.files.locate(*process, site_.files.root(), launch_.guest.directory, true);
    if (!place || !place->inode || !place->inode->is_directory()) {
        return void(refuse("has no directory " + launch_.guest.directory,
                           "correct its option `in`, which is relative to the scenario"));
    }
    process->directory = place->inode;
    const InodePtr null = FileSystem::entry(FileSystem::entry(site_.files.root(), "dev"), "null");
    if (null) process->descriptors[0] = {std::make_shared<InodeFile>(null, surroundings_)};
    for (const int stream : {1, 2}) {
        process->descriptors[stream] = {
            std::make_shared<Output>([this, stream](std::string_view bytes) {
                observer_.on_output(stream, bytes);
                // A step that waits for this line must strike before the guest's next call.
                tracer_.pages().clock().limit = now() - 1;
            })};
    }
    tracer_.pages().clock().monotonic_offset = uptime_at_start;
    begin_program(threads_.emplace_back(Thread{process, *tracee, first_process_}), "/bin/sh");
    is_run_planned_ = false;
    if (is_terminating_) terminate();
    run();
}

void Kernel::terminate() {
    is_terminating_ = true;
    for (const auto& [id, process] : processes_)
        post_signal(*process, signal_from(SIGTERM, id_of_init));
    notify();
}

Unexpected<int> Kernel::refuse(std::string what, std::string way_out) {
    if (std::exchange(is_alive_, false))
        observer_.on_refusal({std::move(what), std::move(way_out)});
    return fail(is_settled);
}

// The sockets close while the node still runs, as they do when a real process ends.
void Kernel::shut_down() {
    is_alive_ = false;
    for (const Thread& thread : threads_) {
        if (!thread.is_gone) ignore(abandon_mutexes(thread), "Linux ignores a damaged list");
    }
    tracer_.kill_all();
    for (Thread& thread : threads_) {
        thread.is_gone = true;
        thread.wait.reset();
    }
    for (const auto& [id, process] : processes_) {
        process->lock_owner.reset();
        while (!process->descriptors.empty())
            process->descriptors.erase(process->descriptors.begin());
    }
}

// --- time and chance

Nanoseconds Kernel::time_of(int clock) const {
    const SharedClock& shared = tracer_.pages().clock();
    if (is_cpu_clock(clock)) return cpu_time_;
    const bool is_wall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE ||
                         clock == CLOCK_REALTIME_ALARM || clock == CLOCK_TAI;
    return shared.now + (is_wall ? shared.wall_offset : shared.monotonic_offset);
}

void Kernel::spend(Nanoseconds time) {
    SharedClock& clock = tracer_.pages().clock();
    const Nanoseconds delay = delay_of_busy_guest(++clock.busy_count);
    clock.now += time + delay;
    clock.step = reading_time + delay;
    cpu_time_ += time + delay;
}

Word Kernel::draw(Word& state) {
    return StableHash().add(state++).value();
}

std::string Kernel::random_bytes(std::size_t count) {
    std::string bytes;
    while (bytes.size() < count)
        bytes += bytes_of(draw(entropy_state_));
    bytes.resize(count);
    return bytes;
}

// --- scheduling

void Kernel::notify() {
    if (std::exchange(is_run_planned_, true)) return;
    runtime_.executor.post(gate_.wrap([this] {
        is_run_planned_ = false;
        run();
    }));
}

// Runs threads until all of them wait, or the guest's clock is too far ahead.
void Kernel::run() {
    if (!is_alive_) return;
    SharedClock& clock = tracer_.pages().clock();
    const Nanoseconds node_now = runtime_.clock.now().nanoseconds();
    const Nanoseconds wall_offset = runtime_.clock.wall().milliseconds() * millisecond - node_now;
    if (std::abs(wall_offset - clock.wall_offset) > wall_tolerance) clock.wall_offset = wall_offset;
    clock.now = std::max(clock.now, node_now);
    clock.limit = node_now + lead_max;
    while (is_alive_) {
        const Nanoseconds next_change = review_waits();
        if (!is_alive_) return;
        if (ready_.empty()) {
            clock.busy_count = free_call_count_ = 0;
            clock.step = reading_time;
        }
        if (ready_.empty() || clock.now > clock.limit) {
            const Nanoseconds when = ready_.empty() ? next_change : clock.now;
            if (when == never) return timer_.cancel();
            timer_ = runtime_.executor.at(Instant::from_nanoseconds(when), [this] { run(); });
            return;
        }
        const bool may_stay = std::ranges::count(ready_, current_) > 0;
        if (!may_stay || (ready_.size() > 1 && draw(order_state_) % switch_odds_ == 0))
            current_ = ready_[ready_.size() == 1 ? 0 : draw(order_state_) % ready_.size()];
        step(*current_);
    }
}

// Returns the time at which the next timer expires.
Nanoseconds Kernel::advance_timers() {
    Nanoseconds next = never;
    std::erase_if(timer_files_, [](const auto& timer) { return timer.expired(); });
    for (const std::weak_ptr<TimerFile>& weak : timer_files_) {
        const auto timer = weak.lock();
        timer->advance_to(now());
        next = std::min(next, timer->alarm.due);
    }
    for (const auto& [id, process] : processes_)
        next = std::min(next, fire_timers(*this, *process));
    return next;
}

// Ends the waits that are over, collects the threads that can run, and returns when that next
// changes by itself.
Nanoseconds Kernel::review_waits() {
    if (current_ != nullptr && current_->is_gone) current_ = nullptr;
    threads_.remove_if([](const Thread& thread) { return thread.is_gone; });
    Nanoseconds next = advance_timers();
    ready_.clear();
    for (Thread& thread : threads_) {
        if (thread.wait && thread.wait->attempt) {
            if (const Result result = thread.wait->attempt(); !result.is(EAGAIN))
                wake(thread, result);
        }
        if (thread.wait && thread.wait->deadline <= now())
            wake(thread, thread.wait->progress_or(thread.wait->at_deadline));
        interrupt_for_signal(*this, thread);
        if (!thread.wait) {
            ready_.push_back(&thread);
            continue;
        }
        next = std::min(next, thread.wait->deadline);
        if (thread.wait->depends_on_other_guests)
            next = std::min(next, now() + foreign_poll_interval);
    }
    return next;
}

// Runs the thread through its next call that takes time.
void Kernel::step(Thread& thread) {
    while (is_alive_ && !thread.is_gone && !thread.wait) {
        if (thread.fault == 0) thread.fault = deliver_signal(*this, thread);
        if (!is_alive_ || thread.is_gone) return;
        thread.known_mask.reset();
        const bool has_pending = !thread.pending.empty() || !thread.process->pending.empty();
        const int signal = std::exchange(thread.fault, 0);
        const Stop stop = has_pending ? tracer_.run_to_new_mask(thread.tracee, signal)
                                      : tracer_.run(thread.tracee, signal);
        const bool takes_time = serve(thread, stop);
        const bool is_looping =
            ++free_call_count_ > free_calls_max || now() > tracer_.pages().clock().limit;
        if (is_alive_ && (takes_time || is_looping)) return spend(call_time);
    }
}

// Returns true if what the thread has stopped for takes time.
bool Kernel::serve(Thread& thread, Stop stop) {
    if (stop.sort == Stop::signal) {
        if (site_.processor.emulate(thread.tracee, stop.number, sources_)) {
            restore_handler(*this, thread, stop.number);
        } else {
            thread.fault = stop.number;
            enter_action(*thread.process, stop.number);
        }
        return false;
    }
    if (stop.sort == Stop::new_mask) return false;
    if (stop.sort != Stop::call) {
        see_end(thread, stop);
        return true;
    }
    // The thread has unblocked a signal since its last stop, so the handler comes before this call.
    if (has_deliverable_signal(thread)) {
        thread.tracee.repeat_call();
        return false;
    }
    Call call(*this, thread);
    const Result result = call.answer();
    if (!result.is(is_settled)) thread.tracee.finish_call(result);
    return call.takes_time;
}

void Kernel::see_end(Thread& thread, Stop stop) {
    if (stop.sort == Stop::process_ended) {
        end_process(*thread.process, stop.number & ~WCOREFLAG);
    } else if (stop.sort == Stop::spinning) {
        refuse(fmt::format("computes for {} s without a system call", computing_time_max / second),
               "if a thread waits in a loop for another, let it sleep or yield there");
    } else {
        refuse("has been signalled from outside the simulation",
               "check whether the machine has run out of memory");
    }
}

Result Kernel::wait(Thread& thread, Wait wait) {
    if (wait.attempt) {
        if (const Result result = wait.attempt(); !result.is(EAGAIN)) return result;
    }
    if (wait.deadline <= now()) return wait.at_deadline;
    wait.turn = ++last_turn_;
    thread.wait = std::move(wait);
    return fail(is_settled);
}

void Kernel::wake(Thread& thread, const Result& result) {
    thread.tracee.finish_call(result);
    thread.wait.reset();
}

// Two processes can have one shared futex at different addresses. So the waiters of others are
// all woken, which futex(2) allows.
int Kernel::wake_futex(const Process& process, Word address, int count, std::uint32_t bits) {
    std::map<std::uint64_t, Thread*> waiters;
    for (Thread& thread : threads_) {
        if (!thread.wait || thread.wait->futex == 0) continue;
        if (thread.process->address_space != process.address_space) {
            if (thread.wait->is_futex_shared && (thread.wait->futex ^ address) % PAGE_SIZE == 0)
                wake(thread, 0);
        } else if (thread.wait->futex == address && (thread.wait->futex_bits & bits) != 0) {
            waiters[thread.wait->turn] = &thread;
        }
    }
    int woken_count = 0;
    for (auto at = waiters.begin(); at != waiters.end() && woken_count < count; ++at, ++woken_count)
        wake(*at->second, 0);
    return woken_count;
}

// --- threads and processes

Thread* Kernel::find_thread(int id) {
    const auto found = std::ranges::find_if(threads_, [id](const Thread& thread) {
        return thread.id == id && !thread.is_gone;
    });
    return found == threads_.end() ? nullptr : &*found;
}

void Kernel::begin_program(Thread& thread, const std::string& path) {
    Process& process = *thread.process;
    for (Thread& other : threads_) {
        if (other.process != thread.process || &other == &thread) continue;
        other.is_gone = true;
        other.wait.reset();
    }
    thread.id = process.id;
    thread.address_to_clear = 0;
    release_vfork_parent(process);
    process.address_space = ++site_.last_id;
    process.mapped_descriptor = -1;
    for (const auto& [number, descriptor] : std::map(process.descriptors)) {
        if (descriptor.closes_on_exec) ignore(process.close(number), "it is open");
    }
    reset_signals(process);

    if (const auto prepared = tracer_.prepare_image(thread.tracee); !prepared)
        return void(refuse(prepared.error().what, prepared.error().way_out));
    ignore(rewrite_auxiliary_vector(thread.tracee, random_bytes(16)), "Linux has just built it");
    Processor::hide_identity(tracer_, thread.tracee);
    process.program = path;
    process.breakpoints = site_.processor.random_instructions(thread.tracee);
    Tracer::set_breakpoints(thread.tracee, process.breakpoints);
}

void Kernel::release_vfork_parent(Process& process) {
    Thread* const parent = find_thread(std::exchange(process.vfork_thread, 0));
    if (parent != nullptr && parent->wait) wake(*parent, process.id);
}

// The first thread stays stopped instead of ending, because its id names the address space.
void Kernel::end_thread(Thread& thread, int code) {
    ignore(abandon_mutexes(thread), "Linux ignores a damaged list");
    if (thread.tracee.thread != thread.process->real) {
        if (const Stop stop = tracer_.run(thread.tracee); stop.sort != Stop::thread_ended)
            return see_end(thread, stop);
    }
    thread.is_gone = true;
    ignore(thread.tracee.memory().put(thread.address_to_clear, 0), "Linux ignores a bad address");
    if (thread.address_to_clear != 0)
        wake_futex(*thread.process, thread.address_to_clear, INT_MAX, ~0U);
    const auto is_sibling = [&](const Thread& one) {
        return one.process == thread.process && !one.is_gone;
    };
    if (std::ranges::none_of(threads_, is_sibling))
        end_process(*thread.process, W_EXITCODE(code & 255, 0));
}

// The guest ends with its last process, so that a start script may leave a daemon behind. But if
// the script fails, nothing is gained by waiting for that.
void Kernel::end_process(Process& process, int status) {
    const std::shared_ptr<Process> kept = processes_.at(process.id);
    for (Thread& thread : threads_) {
        if (thread.process != kept || std::exchange(thread.is_gone, true)) continue;
        ignore(abandon_mutexes(thread), "Linux ignores a damaged list");
        thread.wait.reset();
    }
    tracer_.kill(process.real);
    process.status = status;
    process.timers.clear();
    while (!process.descriptors.empty())
        ignore(process.close(process.descriptors.begin()->first), "it is open");
    release_vfork_parent(process);
    for (const auto& [id, other] : processes_) {
        if (other->parent != process.id) continue;
        other->parent = id_of_init;
        if (other->orphan_signal != 0)
            post_signal(*other, signal_from(other->orphan_signal, process.id));
    }
    if (const auto parent = processes_.find(process.parent); parent != processes_.end()) {
        if (!report_to_parent(*parent->second, process)) process.parent = id_of_init;
    }
    std::erase_if(processes_, [](const auto& one) {
        return one.second->status && one.second->parent == id_of_init;
    });

    if (process.id == first_process_) first_status_ = status;
    if (!first_status_ || (!processes_.empty() && (*first_status_ == 0 || is_terminating_))) return;
    shut_down();
    observer_.on_exit({WEXITSTATUS(*first_status_), WTERMSIG(*first_status_)});
}

}  // namespace glasslog::sim::host
