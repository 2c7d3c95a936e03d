#pragma once

// The steps of the election laboratory. A step is a fault, or a whole exchange of messages such as
// "b2 copies from b1". So a counter-example has a few steps where `sim direct` needs dozens of
// commands, and an exhaustive search reaches the second and third election.

#include "sim/lab/experiment.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::sim::lab {

// What elects a leader: the controller for a partition, or the voters of a Raft quorum.
enum class Arena : std::uint8_t { partition, quorum };

enum class Action : std::uint8_t {
    replicate,
    write,
    copy,
    crash,
    cut_off,
    power_loss,
    restart,
    reconnect,
    campaign,
    contest,
    reboot,
    outage,
    wait,
};

// The nodes that a step names. With `majority`, the node and its peers are just enough to win. With
// `survivors`, so are the peers alone.
enum class Parties : std::uint8_t { all, node, pair, majority, survivors };

// A rule has this long to elect a leader.
inline constexpr std::int64_t patience_ms = 60'000;

struct ActionKind {
    Action action;
    std::string_view name;
    Parties parties = Parties::node;
    bool is_in_partition = false;
    bool is_in_quorum = false;
    bool is_optional = false;   // The cluster works without it, so a user may leave it out.
    std::string_view sentence;  // {0}: the node, {1}: its peers, {2}: the next record

    constexpr bool is_in(Arena arena) const {
        return arena == Arena::partition ? is_in_partition : is_in_quorum;
    }
};

// Among counter-examples of one length, the search finds that with the earliest rows.
// clang-format off
inline constexpr ActionKind action_kinds[]{
    {.action = Action::replicate, .name = "replicate", .is_in_partition = true,
     .is_in_quorum = true, .sentence = "A client writes {2} to {0}, whose followers copy it."},
    {.action = Action::write, .name = "write", .is_in_partition = true, .is_in_quorum = true,
     .sentence = "A client writes {2} to {0}. Nobody has copied it yet."},
    {.action = Action::copy, .name = "copy", .parties = Parties::pair, .is_in_partition = true,
     .is_in_quorum = true, .sentence = "{0} copies the log of {1}."},
    {.action = Action::crash, .name = "crash", .is_in_partition = true, .is_optional = true,
     .sentence = "{0} crashes."},
    {.action = Action::cut_off, .name = "cut-off", .is_in_partition = true, .is_optional = true,
     .sentence = "{0} is cut off from the others."},
    {.action = Action::power_loss, .name = "power-loss", .is_in_partition = true,
     .is_optional = true, .sentence = "{0} loses power."},
    {.action = Action::restart, .name = "restart", .is_in_partition = true,
     .sentence = "{0} starts again."},
    {.action = Action::reconnect, .name = "reconnect", .is_in_partition = true,
     .sentence = "{0} reaches the others again."},
    {.action = Action::campaign, .name = "campaign", .parties = Parties::majority,
     .is_in_quorum = true,
     .sentence = "{0} times out, and stands for election. It reaches only {1}."},
    {.action = Action::contest, .name = "contest", .parties = Parties::all, .is_in_quorum = true,
     .sentence = "All nodes time out, reach each other, and stand in turn until one wins."},
    {.action = Action::reboot, .name = "reboot", .is_in_quorum = true, .is_optional = true,
     .sentence = "{0} crashes, and starts again."},
    {.action = Action::outage, .name = "outage", .parties = Parties::survivors,
     .is_in_quorum = true,
     .sentence = "Only {1} reach each other. They time out, and stand in turn until one wins."},
    {.action = Action::wait, .name = "wait", .parties = Parties::all, .is_in_partition = true,
     .sentence = "A minute passes."},
};
// clang-format on

constexpr const ActionKind& kind_of(Action action) {
    return action_kinds[static_cast<std::size_t>(action)];
}

// A set of nodes, with the bit `1 << id` for each.
using NodeSet = std::uint8_t;

constexpr NodeSet only_node(int id) {
    return static_cast<NodeSet>(1U << id);
}

std::vector<int> ids_in(NodeSet nodes);

struct Step {
    Action action = Action::replicate;
    std::uint8_t node = 0;
    NodeSet peers = 0;

    friend bool operator==(const Step&, const Step&) = default;
};

// Returns the action and its nodes, as in "copy:2:1".
std::string name_of(const Step& step);

// The cluster of an experiment, and what may happen in it.
struct Setup {
    int nodes = 3;
    int min_isr = 2;                        // Only a partition has it.
    std::vector<Action> without = {};       // optional actions that never happen
    std::vector<std::string> watched = {};  // names of properties; empty: all
};

Arena arena_of(const Experiment& experiment);

// True if the rule has a clock and a memory.
bool has_state(const Experiment& experiment);

// Every step that can happen in some state, in the order of action_kinds.
std::vector<Step> all_steps(const Experiment& experiment, const Setup& setup);

}  // namespace glasslog::sim::lab
