#include "sim/direct/raft/exhaustive.hpp"

#include "sim/direct/raft/pacer.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::sim::kraft {
namespace {

// Maps a fingerprint to the greatest remaining depth from which it was explored. A hash table with
// open addressing.
class Visited {
public:
    explicit Visited(std::uint64_t states_max) {
        std::size_t size = 1024;
        while (size < states_max * 2)
            size *= 2;
        slots_.resize(size);
    }

    // Returns true if the state is new, or was only explored with less remaining depth.
    bool enter(std::uint64_t fingerprint, int left) {
        std::size_t at = static_cast<std::size_t>(fingerprint) & (slots_.size() - 1);
        while (slots_[at].left != 0 && slots_[at].fingerprint != fingerprint)
            at = (at + 1) & (slots_.size() - 1);
        Slot& slot = slots_[at];
        if (slot.left == 0) ++count_;
        if (slot.left >= left) return false;
        slot = {fingerprint, left};
        return true;
    }

    std::uint64_t count() const { return count_; }

private:
    struct Slot {
        std::uint64_t fingerprint = 0;
        int left = 0;  // 0 marks a free slot
    };

    std::vector<Slot> slots_;
    std::uint64_t count_ = 0;
};

// Timeouts of a few nanoseconds, so that few different times are possible.
raft::Timing small_timing() {
    raft::Timing timing;
    timing.election_timeout = Duration::nanoseconds(1);
    timing.fetch_timeout = Duration::nanoseconds(4);
    timing.request_timeout = Duration::nanoseconds(4);
    timing.retry_backoff = Duration::nanoseconds(1);
    timing.election_backoff_max = Duration::nanoseconds(1);
    timing.fetch_wait_max = Duration::nanoseconds(2);
    return timing;
}

class Search {
public:
    explicit Search(const ExhaustiveOptions& options) : options_(options) {
        WorldOptions world;
        world.voters = options.voters;
        world.has_endpoints = false;
        world.begins_asking = options.emptied_max > 0 && !options.begins_led;
        world.rules = options.rules;
        world.watched = options.watched;
        if (!options.begins_led) world.timing = small_timing();
        root_.emplace(world);
        if (!options.begins_led) return;
        Pace pace;
        Pacer pacer(*root_, pace);
        pacer.apply({.verb = Verb::settle, .count = 60'000});
        if (options.emptied_max > 0 && options.voters > 2) commit_without_one(pacer);
        root_->flights().clear();
    }

    ExhaustiveReport run() {
        ExhaustiveReport report;
        for (int depth = 1; depth <= options_.depth; ++depth) {
            Visited visited(options_.states_max);
            visited_ = &visited;
            visit(*root_,
                  {depth, options_.crashes_max, options_.proposals_max, options_.emptied_max});
            report.states = visited.count();
            if (finding_ || is_full()) break;
            report.depth = depth;
        }
        report.steps = steps_;
        report.is_complete = report.depth == options_.depth;
        report.finding = finding_;
        report.path = path_;
        return report;
    }

private:
    struct Left {
        int depth = 0;
        int crashes = 0;
        int proposals = 0;
        int emptied = 0;
    };

    // An emptied voter is most dangerous if another lacks a committed record.
    void commit_without_one(Pacer& pacer) {
        const auto leader = static_cast<std::uint8_t>(root_->leader());
        const auto lagging = static_cast<std::uint8_t>(leader % options_.voters + 1);
        pacer.apply({.verb = Verb::cut, .node = leader, .peer = lagging});
        pacer.apply({.verb = Verb::propose, .node = leader, .count = 1});
        pacer.apply({.verb = Verb::run, .count = 100});
        pacer.apply({.verb = Verb::heal});
    }

    bool is_full() const { return visited_->count() >= options_.states_max; }

    bool is_over() const { return finding_ || is_full(); }

    void visit(const World& world, const Left& left) {
        const auto budget =
            static_cast<std::uint64_t>(left.emptied << 16 | left.crashes << 8 | left.proposals);
        const std::uint64_t key = StableHash().add(world.fingerprint()).add(budget).value();
        if (!visited_->enter(key, left.depth) || left.depth == 0) return;
        for (const Flight& flight : world.flights())
            try_it(world, left, {.verb = Verb::deliver, .message = flight.name});
        for (std::size_t number = 1; number <= world.nodes().size(); ++number)
            visit_node(world, left, static_cast<std::uint8_t>(number));
    }

    void visit_node(const World& world, const Left& left, std::uint8_t number) {
        const Node& node = world.node(number);
        if (!node.is_up()) return try_it(world, left, {.verb = Verb::restart, .node = number});
        if (!node.pending.empty()) try_it(world, left, {.verb = Verb::sync, .node = number});
        if (node.wake_at != Instant::never())
            try_it(world, left, {.verb = Verb::tick, .node = number});
        if (left.proposals > 0 && node.state().role == raft::Role::leader) {
            Left next = left;
            --next.proposals;
            try_it(world, next, {.verb = Verb::propose, .node = number, .count = 1});
        }
        if (left.emptied > 0 && world.can_lose_a_disk()) {
            Left next = left;
            --next.emptied;
            try_it(world, next, {.verb = Verb::empty, .node = number});
        }
        if (left.crashes == 0) return;
        Left next = left;
        --next.crashes;
        try_it(world, next, {.verb = Verb::crash, .node = number});
        const bool has_unsynced = node.disk.unsynced_changes() + node.disk.unsynced_saves() > 0;
        if (has_unsynced)
            try_it(world, next, {.verb = Verb::crash, .node = number, .count = 99, .extra = 99});
    }

    void try_it(const World& world, Left left, const Command& command) {
        if (is_over()) return;
        World branch = world;
        const std::size_t length = path_.size();
        // A node loses its directory and starts again in one step.
        const bool empties = command.verb == Verb::empty;
        if (empties) follow(branch, {.verb = Verb::crash, .node = command.node});
        if (!branch.apply(command)) return;
        path_.push_back(command);
        if (empties || (options_.is_coarse && command.verb == Verb::crash))
            follow(branch, {.verb = Verb::restart, .node = command.node});
        if (options_.is_coarse) complete_step(branch, command);
        ++steps_;
        if (branch.finding()) {
            finding_ = branch.finding();
            return;
        }
        --left.depth;
        visit(branch, left);
        if (!finding_) path_.resize(length);
    }

    bool follow(World& world, const Command& command) {
        if (world.finding() || !world.apply(command)) return false;
        path_.push_back(command);
        return true;
    }

    void complete_step(World& world, const Command& command) {
        complete_syncs(world);
        const MessageName& request = command.message;
        if (command.verb == Verb::deliver && request.kind < first_answer_kind) {
            drop_older_messages(world);
            const auto answer = std::ranges::find_if(world.flights(), [&](const Flight& one) {
                return is_same_way(one.name, {request.to, request.from, first_answer_kind});
            });
            if (answer != world.flights().end())
                follow(world, {.verb = Verb::deliver, .message = answer->name});
            complete_syncs(world);
        }
        drop_older_messages(world);
    }

    void complete_syncs(World& world) {
        for (const Node& node : world.nodes()) {
            const Command sync{.verb = Verb::sync,
                               .node = static_cast<std::uint8_t>(node.id.value())};
            while (node.is_up() && !node.state().inquiry && follow(world, sync)) {
            }
        }
    }

    static bool is_same_way(const MessageName& one, const MessageName& other) {
        return one.from == other.from && one.to == other.to &&
               (one.kind < first_answer_kind) == (other.kind < first_answer_kind);
    }

    // They are never delivered, so the path needs no command for them.
    static void drop_older_messages(World& world) {
        std::vector<Flight> newest;
        for (const Flight& flight : world.flights()) {
            std::erase_if(newest,
                          [&](const Flight& one) { return is_same_way(one.name, flight.name); });
            newest.push_back(flight);
        }
        world.flights() = std::move(newest);
    }

    ExhaustiveOptions options_;
    std::optional<World> root_;
    Visited* visited_ = nullptr;
    std::uint64_t steps_ = 0;
    std::optional<Finding> finding_;
    std::vector<Command> path_;
};

}  // namespace

ExhaustiveReport explore_all(const ExhaustiveOptions& options) {
    return Search(options).run();
}

}  // namespace glasslog::sim::kraft
