// Chooses the commands of a random run of Raft: first with the faults of a plan (plan.hpp), then
// without faults, to check liveness.

#include "sim/direct/raft/model.hpp"

#include <algorithm>

namespace glasslog::sim::kraft {
namespace {

constexpr std::uint64_t run_steps_max = 20'000;

// The state of a node after its last step, to detect triggers.
struct Seen {
    raft::ReplicaKey voted;
    raft::Role role = raft::Role::unattached;
    Offset high_watermark;
    Offset log_end;
};

// Each purpose has a sequence of random numbers of its own, so that one more draw changes no other
// choice. The values are keys of these sequences. The interval of an Act uses the Act's value.
enum class Purpose : std::uint8_t {
    duplicate = 20,
    drop,
    fail,
    first_trigger = 30,  // One follows for each further Trigger.
    triggered_fault = 35,
    kept_changes = 40,
    kept_saves,
    noticed_crash,
    unlist,
    same_directory,
    voter_change = 50,
    snapshot_after_change,
    wild_length = 60,
    link_priority,
    wild_move,
    reordered_link,
    delivered_message,
    ignore_priority,
    disturbed_message,
    wild_kept_changes,
    wild_kept_saves,
    isolated_follower = 70,
    one_way_isolation,
    duration = 90,
    node,
    other_than_leader,
};

constexpr std::size_t purposes_end = static_cast<std::size_t>(Purpose::other_than_leader) + 1;

// What the strategy `wild` does next.
enum class WildMove : std::uint8_t {
    deliver,
    sync,
    tick,
    propose,
    restart,
    read,
    reorder_links,
    duplicate,
    drop,
    fail,
    crash,
    snapshot,
    resign,
    change_voters,
    cut,
    heal,
};

struct WildMoveKind {
    WildMove verb;
    std::uint32_t weight;
};

// The weights are per thousand. Messages and syncs must outweigh timers, or no election would end.
constexpr WildMoveKind wild_moves[]{
    {WildMove::deliver, 560},
    {WildMove::sync, 220},
    {WildMove::tick, 70},
    {WildMove::propose, 70},
    {WildMove::restart, 20},
    {WildMove::read, 10},
    {WildMove::reorder_links, 10},
    {WildMove::duplicate, 8},
    {WildMove::drop, 4},
    {WildMove::fail, 2},
    {WildMove::crash, 12},
    {WildMove::snapshot, 3},
    {WildMove::resign, 2},
    {WildMove::change_voters, 2},
    {WildMove::cut, 3},
    {WildMove::heal, 4},
};

static_assert(direct::is_indexed_by_verb(wild_moves));

class Adversary {
public:
    Adversary(const Plan& plan, direct::Explorer<Model>& run)
        : plan_(plan), run_(run), world_(run.world().machines()), pacer_(run.world().pacer()) {}

    void drive() {
        plan_.strategy == Strategy::wild ? run_wild() : run_timed();
        run_epilogue();
    }

private:
    // A planned act, which is repeated, or the command that ends a fault.
    struct Planned {
        Instant at;
        std::optional<Act> act;
        Command undo;
    };

    bool is_over() const { return world_.finding() || world_.steps() > run_steps_max; }

    std::uint64_t draw(Purpose what) {
        const auto key = static_cast<std::size_t>(what);
        return StableHash().add(plan_.seed).add(key).add(++draws_.at(key)).value();
    }

    bool holds(Ratio ratio, Purpose what) { return ratio.parts > 0 && ratio.holds(draw(what)); }

    Duration between_ms(std::int64_t low, std::int64_t high) {
        return Duration::milliseconds(between(draw(Purpose::duration), low, high));
    }

    std::uint8_t node_count() const { return static_cast<std::uint8_t>(world_.nodes().size()); }

    std::uint8_t any_node() {
        return static_cast<std::uint8_t>(1 + below(draw(Purpose::node), node_count()));
    }

    // Returns the leader in four of five cases, and otherwise any node.
    std::uint8_t likely_leader() {
        const std::size_t leader = world_.leader();
        const bool is_other = holds({1, 5}, Purpose::other_than_leader);
        return leader == 0 || is_other ? any_node() : static_cast<std::uint8_t>(leader);
    }

    void apply(Command command) {
        if (plan_.strategy != Strategy::wild && command.verb < Verb::run && command.node != 0)
            command.at = pacer_.now();
        run_.apply(command);
    }

    void schedule(Duration delay, Command undo) {
        planned_.push_back({pacer_.now() + delay, std::nullopt, undo});
    }

    // --- strategies with virtual time
    void run_timed() {
        for (std::size_t i = 0; i < act_count; ++i) {
            if (plan_.every[i] > Duration{}) plan_next(static_cast<Act>(i));
        }
        const Instant end = pacer_.now() + plan_.length;
        while (!is_over()) {
            const Due due = pacer_.next();
            const auto first = std::ranges::min_element(planned_, {}, &Planned::at);
            const bool is_plan_next = first != planned_.end() && first->at <= due.at;
            if ((is_plan_next ? first->at : due.at) > end) break;
            if (is_plan_next) {
                const Planned planned = *first;
                planned_.erase(first);
                pacer_.advance(planned.at);
                perform(planned);
            } else {
                perform(due);
            }
        }
        planned_.clear();
    }

    void plan_next(Act act) {
        const std::int64_t every = plan_.every_of(act).nanoseconds();
        const std::uint64_t drawn = draw(static_cast<Purpose>(act));
        const Duration wait = Duration::nanoseconds(between(drawn, every / 4, every * 7 / 4));
        planned_.push_back({pacer_.now() + wait, act, {}});
    }

    void perform(const Planned& planned) {
        if (!planned.act) {
            apply(planned.undo);
            return;
        }
        plan_next(*planned.act);
        perform(*planned.act);
    }

    void perform(const Due& due) {
        pacer_.advance(due.at);
        const Command command = pacer_.command_of(due);
        std::size_t number = due.index;
        if (due.verb == Verb::deliver) {
            number = command.message.to;
            if (lose_or_duplicate(command)) return;
        }
        run_.record(command);
        pacer_.perform(due);
        const Ratio on_election = plan_.triggers[static_cast<std::size_t>(Trigger::lead)];
        if (plan_.strategy == Strategy::state_triggered || on_election.parts > 0)
            fire_triggers(number);
    }

    // Returns true if the message is lost.
    bool lose_or_duplicate(Command command) {
        if (holds(plan_.duplicate, Purpose::duplicate)) {
            Command copy = command;
            copy.verb = Verb::duplicate;
            run_.apply(copy);
        }
        const bool is_dropped = holds(plan_.drop, Purpose::drop);
        const bool is_failed = !is_dropped && holds(plan_.fail, Purpose::fail);
        if (!is_dropped && !is_failed) return false;
        command.verb = is_dropped ? Verb::drop : Verb::fail;
        run_.apply(command);
        return true;
    }

    void fire_triggers(std::size_t number) {
        const Node& node = world_.node(number);
        if (!node.is_up()) return;
        const raft::State& state = node.state();
        Seen& seen = seen_[number - 1];
        const Seen now{state.voted, state.role, state.high_watermark, state.log_end};
        const std::array<bool, trigger_count> pulled{
            now.voted != seen.voted && now.voted.id != no_node,
            now.role != seen.role && now.role == raft::Role::leader,
            now.high_watermark > seen.high_watermark,
            now.log_end > seen.log_end};
        seen = now;
        for (std::size_t i = 0; i < trigger_count; ++i) {
            const auto purpose = static_cast<std::size_t>(Purpose::first_trigger) + i;
            if (!pulled[i] || !holds(plan_.triggers[i], static_cast<Purpose>(purpose))) continue;
            const bool is_crash = holds({3, 4}, Purpose::triggered_fault);
            if (is_crash) return crash(static_cast<std::uint8_t>(number), between_ms(1, 400));
            return isolate(static_cast<std::uint8_t>(number), between_ms(500, 3'000));
        }
    }

    // --- acts
    void perform(Act act) {
        switch (act) {
            case Act::propose:
                return apply({.verb = Verb::propose, .node = likely_leader(), .count = 1});
            case Act::read:
                return read();
            case Act::crash:
                return crash(any_node(), between_ms(1, 1'500));
            case Act::crash_pair:
                return crash_pair();
            case Act::isolate:
                return isolate(any_node(), between_ms(200, 4'000));
            case Act::one_way:
                return cut_one_link_to(any_node());
            case Act::cut_incoming:
                return cut_incoming(any_node(), between_ms(200, 4'000));
            case Act::pause:
                return pause(any_node(), between_ms(50, 3'000));
            case Act::wipe:
                return wipe(any_node());
            case Act::resign:
                return apply({.verb = Verb::resign, .node = likely_leader()});
            case Act::snapshot:
                return apply({.verb = Verb::snapshot, .node = any_node()});
            case Act::change_voters:
                return change_voters();
            case Act::upgrade:
                return apply({.verb = Verb::upgrade, .node = likely_leader()});
        }
    }

    // Sends a read to every node that considers itself leader.
    void read() {
        for (std::uint8_t number = 1; number <= node_count(); ++number) {
            const Node& node = world_.node(number);
            if (node.can_run() && node.state().role == raft::Role::leader)
                apply({.verb = Verb::read, .node = number});
        }
    }

    void crash(std::uint8_t number, Duration down) {
        const Node& node = world_.node(number);
        if (!node.is_up()) return;
        const std::uint64_t changes = node.disk.unsynced_changes();
        const std::uint64_t saves = node.disk.unsynced_saves();
        Command command{.verb = Verb::crash, .node = number};
        const std::uint64_t kept = draw(Purpose::kept_changes);
        command.count = static_cast<std::uint32_t>(below(kept, changes + 1));
        command.extra = static_cast<std::uint32_t>(below(draw(Purpose::kept_saves), saves + 1));
        const bool is_raised = plan_.every_of(Act::upgrade) > Duration{} && has_dynamic_voters();
        apply(command);
        // After the upgrade, controller.quorum.voters can be removed from the configuration.
        if (is_raised && holds({1, 2}, Purpose::unlist))
            apply({.verb = Verb::unlist, .node = number});
        seen_[number - std::size_t{1}] = {};
        schedule(down, {.verb = Verb::restart, .node = number});
        const Duration soon = between_ms(1, 20);
        for (std::uint8_t other = 1; other <= node_count(); ++other) {
            if (other == number || holds({1, 4}, Purpose::noticed_crash)) continue;
            const bool is_refused = plan_.world.timing.fast_election_delay_max > Duration{};
            schedule(soon, {.verb = Verb::reset, .node = other, .peer = number});
            if (is_refused) schedule(soon, {.verb = Verb::refused, .node = other, .peer = number});
        }
    }

    void crash_pair() {
        const std::uint8_t first = any_node();
        crash(first, between_ms(1, 150));
        const std::uint8_t second = any_node();
        if (second != first) schedule(between_ms(0, 60), {.verb = Verb::crash, .node = second});
        if (second != first) schedule(between_ms(61, 200), {.verb = Verb::restart, .node = second});
    }

    void cut_link(std::uint8_t from, std::uint8_t to, Duration length) {
        apply({.verb = Verb::cut, .node = from, .peer = to});
        schedule(length, {.verb = Verb::heal, .node = from, .peer = to});
    }

    void isolate(std::uint8_t number, Duration length) {
        for (std::uint8_t other = 1; other <= node_count(); ++other) {
            if (other == number) continue;
            cut_link(number, other, length);
            cut_link(other, number, length);
        }
    }

    void cut_incoming(std::uint8_t number, Duration length) {
        for (std::uint8_t other = 1; other <= node_count(); ++other) {
            if (other != number) cut_link(other, number, length);
        }
    }

    void cut_one_link_to(std::uint8_t to) {
        const std::uint8_t from = any_node();
        if (from != to) cut_link(from, to, between_ms(200, 4'000));
    }

    void pause(std::uint8_t number, Duration length) {
        if (!world_.node(number).can_run()) return;
        apply({.verb = Verb::pause, .node = number});
        ++world_.fault_effects()[static_cast<std::size_t>(FaultEffect::pause)];
        schedule(length, {.verb = Verb::resume, .node = number});
    }

    // True if the log has the directory ids of the voters: then a node with a lost disk is a
    // different voter after its restart.
    bool has_dynamic_voters() const {
        if (plan_.world.kraft_version > 0) return true;
        const std::size_t leader = world_.leader();
        if (leader == 0) return false;
        const raft::State& state = world_.node(leader).state();
        return state.kraft_version() > 0 &&
               state.voter_history.back().offset < state.high_watermark;
    }

    // At most one node per run loses its disk. With a new directory id it is no longer a voter, so
    // a majority must remain. A voter without records, or with a debt, is a second such node.
    void wipe(std::uint8_t number) {
        if (wiped_ != 0 || has_emptied_ || !world_.can_lose_a_disk()) return;
        const bool keeps_id = !has_dynamic_voters() || holds({1, 2}, Purpose::same_directory);
        if (!keeps_id && (plan_.world.voters < 3 || has_removed_)) return;
        has_emptied_ = keeps_id;
        if (!keeps_id) wiped_ = number;
        apply({.verb = Verb::crash, .node = number});
        apply({.verb = keeps_id ? Verb::empty : Verb::wipe, .node = number});
        schedule(between_ms(1, 1'000), {.verb = Verb::restart, .node = number});
    }

    void change_voters() {
        const std::uint8_t leader = likely_leader();
        const std::uint8_t peer = any_node();
        const Node& subject = world_.node(peer);
        if (!subject.can_vote) return;
        const std::uint64_t kind = below(draw(Purpose::voter_change), 10);
        if (kind == 0) {
            apply({.verb = Verb::update_voter, .node = leader, .peer = peer});
        } else if (kind < 6) {
            apply({.verb = Verb::add_voter, .node = leader, .peer = peer});
        } else if (wiped_ == 0 || wiped_ == peer) {
            has_removed_ = true;
            apply({.verb = Verb::remove_voter, .node = leader, .peer = peer});
        }
        // If all other records are committed, the snapshot ends directly below the new voters.
        if (plan_.every_of(Act::snapshot) > Duration{} &&
            holds({1, 4}, Purpose::snapshot_after_change))
            apply({.verb = Verb::snapshot, .node = leader});
    }

    // --- the strategy `wild`, without virtual time
    void run_wild() {
        const std::uint64_t length = 150 + below(draw(Purpose::wild_length), 1'200);
        for (std::size_t i = 0; i < links_.size(); ++i)
            links_[i] = draw(Purpose::link_priority);
        const direct::Weights<WildMove> weights(wild_moves);
        for (std::uint64_t i = 0; i < length && !is_over(); ++i) {
            const WildMove move = weights.pick(draw(Purpose::wild_move));
            perform(move, any_node());
        }
    }

    void perform(WildMove move, std::uint8_t number) {
        switch (move) {
            case WildMove::deliver:
                return deliver_some();
            case WildMove::sync:
                return sync_some(number);
            case WildMove::tick:
                return apply({.verb = Verb::tick, .node = number});
            case WildMove::propose:
                return perform(Act::propose);
            case WildMove::restart:
                return apply({.verb = Verb::restart, .node = number});
            case WildMove::read:
                return read();
            case WildMove::reorder_links:
                return reorder_links();
            case WildMove::duplicate:
                return disturb_message(Verb::duplicate, number);
            case WildMove::drop:
                return disturb_message(Verb::drop, number);
            case WildMove::fail:
                return disturb_message(Verb::fail, number);
            case WildMove::crash:
                return crash_wildly(number);
            case WildMove::snapshot:
                return apply({.verb = Verb::snapshot, .node = number});
            case WildMove::resign:
                return apply({.verb = Verb::resign, .node = number});
            case WildMove::change_voters:
                return awaits_upgrade() ? perform(Act::upgrade) : change_voters();
            case WildMove::cut:
                return cut_to_any(number);
            case WildMove::heal:
                return apply({.verb = Verb::heal});
        }
    }

    void reorder_links() {
        const std::uint64_t priority = draw(Purpose::link_priority);
        links_[below(draw(Purpose::reordered_link), links_.size())] = priority;
    }

    // Delivers a message of the link with the highest priority in three of four cases, and
    // otherwise any message.
    void deliver_some() {
        const auto& flights = world_.flights();
        if (flights.empty()) return;
        std::size_t chosen = below(draw(Purpose::delivered_message), flights.size());
        const bool is_random = holds({1, 4}, Purpose::ignore_priority);
        for (std::size_t i = 0; i < flights.size() && !is_random; ++i) {
            if (priority(flights[i].name) > priority(flights[chosen].name)) chosen = i;
        }
        apply({.verb = Verb::deliver, .message = flights[chosen].name});
    }

    std::uint64_t priority(const MessageName& name) const {
        return links_[(name.from * nodes_max + name.to) % links_.size()];
    }

    void sync_some(std::uint8_t number) {
        for (std::size_t i = 0; i < node_count(); ++i) {
            const std::size_t at = (number + i) % node_count() + 1;
            if (world_.node(at).pending.empty()) continue;
            return apply({.verb = Verb::sync, .node = static_cast<std::uint8_t>(at)});
        }
    }

    // Without a message in flight, the node crashes instead.
    void disturb_message(Verb verb, std::uint8_t number) {
        const auto& flights = world_.flights();
        if (flights.empty()) return crash_wildly(number);
        const std::size_t chosen = below(draw(Purpose::disturbed_message), flights.size());
        apply({.verb = verb, .message = flights[chosen].name});
    }

    void crash_wildly(std::uint8_t number) {
        Command command{.verb = Verb::crash, .node = number};
        command.count = below(draw(Purpose::wild_kept_changes), 4U);
        command.extra = below(draw(Purpose::wild_kept_saves), 3U);
        apply(command);
    }

    bool awaits_upgrade() const {
        return !has_dynamic_voters() && plan_.every_of(Act::upgrade) > Duration{};
    }

    void cut_to_any(std::uint8_t from) {
        const std::uint8_t to = any_node();
        if (to != from) apply({.verb = Verb::cut, .node = from, .peer = to});
    }

    // --- after the faults
    void run_epilogue() {
        if (is_over()) return;
        apply({.verb = Verb::settle, .count = 60'000});
        if (is_over()) return;
        const std::size_t leader = world_.leader();
        if (leader == 0 || plan_.epilogue == Epilogue::none) return;
        if (plan_.epilogue == Epilogue::alone) {
            apply(
                {.verb = Verb::alone, .node = static_cast<std::uint8_t>(leader), .count = 12'000});
        } else {
            run_rejoin(leader);
        }
        if (!is_over()) apply({.verb = Verb::settle, .count = 60'000});
    }

    // Isolates a follower for a while; when it returns, the leader must not change.
    void run_rejoin(std::size_t leader) {
        std::uint8_t away = 0;
        for (std::uint8_t number = 1; number <= node_count(); ++number) {
            const Node& node = world_.node(number);
            const bool is_voter = node.is_up() && node.state().is_voter();
            if (is_voter && number != leader &&
                (away == 0 || holds({1, 2}, Purpose::isolated_follower)))
                away = number;
        }
        if (away == 0 || world_.node(leader).state().voters().size() < 3) return;
        const bool is_incoming_only = holds({1, 3}, Purpose::one_way_isolation);
        for (std::uint8_t other = 1; other <= node_count(); ++other) {
            if (other == away) continue;
            apply({.verb = Verb::cut, .node = other, .peer = away});
            if (!is_incoming_only) apply({.verb = Verb::cut, .node = away, .peer = other});
        }
        apply({.verb = Verb::run, .count = 7'000});
        apply({.verb = Verb::heal});
        apply({.verb = Verb::steady, .count = 5'000});
    }

    const Plan& plan_;
    direct::Explorer<Model>& run_;
    World& world_;
    Pacer& pacer_;
    std::vector<Planned> planned_;
    std::array<Seen, nodes_max> seen_{};
    std::array<std::uint64_t, purposes_end> draws_{};  // how many numbers each Purpose has drawn
    std::array<std::uint64_t, 64> links_{};            // the priority of each link in `wild`
    std::uint8_t wiped_ = 0;
    bool has_emptied_ = false;
    bool has_removed_ = false;
};

}  // namespace

std::vector<direct::EffectCount> Model::drive(const Plan& plan, direct::Explorer<Model>& run) {
    Adversary(plan, run).drive();
    const std::uint32_t planned = planned_effects(plan);
    std::vector<direct::EffectCount> effects;
    for (std::size_t i = 0; i < fault_effect_count; ++i) {
        effects.push_back({.name = name_of(static_cast<FaultEffect>(i)),
                           .count = run.world().machines().fault_effects()[i],
                           .is_planned = (planned >> i & 1U) != 0});
    }
    return effects;
}

}  // namespace glasslog::sim::kraft
