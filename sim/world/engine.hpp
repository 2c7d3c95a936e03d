#pragma once

// Engine: the event queue of a World, the state of each process, the random numbers, and the trace
// with its hash. Events are ordered by Instant, then by Order (config.hpp), then by sequence
// number. The simulated clocks, network and disks use it.

#include "core/runtime/executor.hpp"
#include "core/trace/event.hpp"
#include "sim/world/config.hpp"
#include "sim/world/keyed_random.hpp"

#include <cstdint>
#include <utility>
#include <vector>

namespace glasslog::sim {

// The process whose code an event runs: one incarnation of a node, or the world itself (no_node),
// which never ends: links, disks and faults.
struct Owner {
    NodeId node = no_node;
    std::uint32_t incarnation = 0;
    std::int32_t reactor = 0;
};

// The events of one lane keep their order, also at the same Instant: the posts of an executor, the
// completions of a file, the bytes of a connection, the messages between two reactors.
struct Lane {
    std::uint64_t key = 0;
    Instant last_at = Instant::from_nanoseconds(-1);
    std::uint64_t last_order = 0;
    std::uint64_t count = 0;  // random numbers drawn so far
};

class Engine {
public:
    // A planned event, for cancel().
    struct Ticket {
        std::uint32_t slot = UINT32_MAX;
        std::uint32_t generation = 0;
    };

    explicit Engine(const WorldConfig& config);

    ~Engine() { clear(); }

    Engine(const Engine&) = delete;
    Engine& operator=(const Engine&) = delete;

    // --- the queue

    Instant now() const { return now_; }

    // Plans `task` for the time `at`, or for now if `at` is in the past. The cause of the event is
    // `cause`, or the event being handled.
    Ticket plan(Instant at, Lane& lane, Owner owner, runtime::Task task);
    Ticket plan_caused(
        Instant at, Lane& lane, Owner owner, trace::EventId cause, runtime::Task task);

    // No effect when the event already ran.
    void cancel(Ticket ticket);

    // Runs `task` as the code of `owner`, within the current event. If the owner is paused, the
    // task runs when it resumes. If the owner has ended, the task never runs.
    template <typename F>
    void enter(Owner owner, trace::EventId cause, F task) {
        if (!is_alive(owner)) return;
        if (must_wait(owner)) {
            hold(owner, cause, std::move(task));
        } else {
            call(cause, task);
        }
    }

    // Runs the next event; returns false when none is planned up to and including `limit`.
    bool step(Instant limit);

    // Sets the time without running events. The time never goes back.
    void advance_to(Instant when);

    // Runs `task` when the current event has returned, or at once when called outside of events.
    void after_event(runtime::Task task);

    // Ends all processes and destroys all planned events. Called when the world is destroyed.
    void clear();

    // True when no planned event is left.
    bool is_idle();

    bool is_inside_event() const { return depth_ > 0; }

    std::uint64_t event_count() const { return event_count_; }

    // --- processes

    NodeId add_node();
    Owner begin_incarnation(NodeId node);

    // Ends the current incarnation. Its remaining events never run.
    void end_incarnation(NodeId node);
    bool is_alive(Owner owner) const;

    bool is_running(NodeId node) const { return at(node).is_alive; }

    void pause(NodeId node);
    void resume(NodeId node);

    bool is_paused(NodeId node) const { return at(node).is_paused; }

    // While a reactor is busy, its events wait. Ends with the incarnation.
    void set_busy(NodeId node, std::int32_t reactor, bool is_busy);

    // The number of events that have waited because the node was paused or a reactor was busy.
    std::uint64_t held_count(NodeId node) const { return at(node).held_count; }

    // --- random numbers

    KeyedRandom& random() { return random_; }

    // --- trace

    trace::EventId emit(NodeId node,
                        trace::EventKind kind,
                        ByteView bytes,
                        trace::EventId second_cause = trace::no_event);

    template <typename Kind>
    trace::EventId emit(NodeId node, const Kind& fields) {
        return emit(node, trace::EventKind(Kind::kind.number), trace::encode(fields).view());
    }

    trace::EventId cause() const { return cause_; }

    void set_cause(trace::EventId cause) { cause_ = cause; }

    std::uint64_t hash() const { return hash_.value(); }

    void observe(UniqueFunction<void(const trace::Event&)> observer);

private:
    struct Entry {
        std::int64_t at = 0;
        std::uint64_t order = 0;
        std::uint64_t sequence = 0;
        std::uint32_t slot = 0;
        std::uint32_t generation = 0;
    };

    struct Slot {
        runtime::Task task;
        Owner owner;
        trace::EventId cause;
        std::uint32_t generation = 0;
    };

    struct Process {
        std::uint32_t incarnation = 0;
        bool is_alive = false;
        bool is_paused = false;
        std::uint64_t busy = 0;  // a bit for each reactor
        std::vector<Entry> held;
        std::uint64_t held_count = 0;
    };

    bool must_wait(Owner owner) const {
        if (owner.node == no_node) return false;
        const Process& process = at(owner.node);
        return process.is_paused || (process.busy >> owner.reactor & 1) != 0;
    }

    static bool later(const Entry& a, const Entry& b);
    void push(const Entry& entry);
    static Entry take_first(std::vector<Entry>& heap);
    std::uint32_t fill_slot(Owner owner, trace::EventId cause, runtime::Task task);
    void empty_slot(std::uint32_t slot);
    void drop_cancelled();
    std::uint64_t order_in(Lane& lane, Instant at);
    void run(const Entry& entry);
    void hold(Owner owner, trace::EventId cause, runtime::Task task);
    void release(Process& process);

    template <typename F>
    void call(trace::EventId cause, F& task) {
        const trace::EventId outer = std::exchange(cause_, cause);
        ++depth_;
        {
            // Destroy what the task owns before the next event runs.
            F running = std::move(task);
            running();
        }
        --depth_;
        cause_ = outer;
        if (depth_ == 0) finish_event();
    }

    void finish_event();
    Process& at(NodeId node);
    const Process& at(NodeId node) const;

    Order order_;
    std::uint64_t events_at_one_instant_max_;
    KeyedRandom random_;

    Instant now_;
    // Most events are due within a moment, and most of the waiting ones are timeouts. In a heap of
    // their own, these do not slow the others down.
    std::vector<Entry> near_;
    std::vector<Entry> far_;
    std::vector<Slot> slots_;
    std::vector<std::uint32_t> free_slots_;
    std::size_t cancelled_ = 0;  // entries of both heaps that were cancelled
    std::uint64_t sequence_ = 0;
    std::uint64_t event_count_ = 0;
    std::uint64_t events_at_now_ = 0;
    int depth_ = 0;
    std::vector<runtime::Task> after_event_;

    std::vector<Process> processes_;

    trace::EventId cause_;
    std::uint64_t last_id_ = 0;
    trace::TraceHash hash_;
    std::vector<UniqueFunction<void(const trace::Event&)>> observers_;
};

}  // namespace glasslog::sim
