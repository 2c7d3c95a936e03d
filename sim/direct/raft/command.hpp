#pragma once

// Every event in a world of Raft is a command, so a run is a list of commands. A command has no
// effect if it does not apply, for example because its message is not in flight.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "sim/direct/names.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::sim::kraft {

enum class Verb : std::uint8_t {
    deliver,    // the message arrives
    drop,       // the message is lost
    fail,       // the message is lost, and the sender of the request gets event Failed
    duplicate,  // the message will arrive twice
    tick,       // the next timer of `node` expires
    sync,       // the oldest pending sync of `node` completes
    crash,      // `node` keeps `count` unsynced log changes and `extra` unsynced quorum states
    restart,    // `node` starts from its disk
    cut,        // messages from `node` to `peer` are lost from here on
    heal,       // that link works again; with `node` 0, all links do
    pause,      // `node` stops running
    resume,     // `node` continues
    wipe,       // `node`, which is down, gets an empty disk with a new directory id
    empty,      // `node`, which is down, gets an empty disk with the same id and first voters
    unlist,     // `node`, which is down, loses the voters in its configuration
    refused,    // `node` gets the event Refused for `peer`, which is down
    reset,      // the requests of `node` to `peer` fail
    propose,    // a client writes `count` records to `node`
    read,       // a client reads from `node`
    snapshot,   // `node` takes a snapshot of all applied records
    add_voter,  // `node` receives a request to add `peer`
    remove_voter,
    update_voter,
    upgrade,  // `node` is asked to upgrade to kraft.version 1
    resign,   // `node` gives up its leadership
    run,      // `count` milliseconds pass without faults
    steady,   // like `run`, but the leader must stay the same
    alone,    // like `run`, but `node` is cut off and must resign
    settle,   // heals all links, starts all nodes, runs, checks the liveness properties
};

// What follows the name of a command: `1>2 vote`, `1`, `1 5`, `1>2`, `1 4` or `5000`.
enum class Operands : std::uint8_t { message, node, node_count, link, link_or_all, pair, count };

struct CommandKind {
    Verb verb;
    std::string_view name;
    Operands operands;
    std::string_view narration;  // for the window; {0}: node or sender, {1}: peer, {2}: count
};

// Commands have no weights here, because time orders them (plan.hpp).
// clang-format off
inline constexpr CommandKind command_kinds[]{
    {Verb::deliver, "deliver", Operands::message, "{1} receives this message from {0}"},
    {Verb::drop, "drop", Operands::message, "a message from {0} to {1} is lost"},
    {Verb::fail, "fail", Operands::message, "a request between {0} and {1} fails"},
    {Verb::duplicate, "duplicate", Operands::message, "a message from {0} to {1} is duplicated"},
    {Verb::tick, "tick", Operands::node, "a timer of {0} expires"},
    {Verb::sync, "sync", Operands::node, "{0} completes a sync"},
    {Verb::crash, "crash", Operands::node_count, "{0} loses power"},
    {Verb::restart, "restart", Operands::node, "{0} starts again"},
    {Verb::cut, "cut", Operands::link, "the link from {0} to {1} is cut"},
    {Verb::heal, "heal", Operands::link_or_all, "the link from {0} to {1} works again"},
    {Verb::pause, "pause", Operands::node, "{0} is paused"},
    {Verb::resume, "resume", Operands::node, "{0} continues"},
    {Verb::wipe, "wipe", Operands::node, "{0} gets an empty disk"},
    {Verb::empty, "empty", Operands::node, "{0} finds its directory empty"},
    {Verb::unlist, "unlist", Operands::node, "{0} loses its list of voters"},
    {Verb::refused, "refused", Operands::pair, "{0} cannot connect to {1}"},
    {Verb::reset, "reset", Operands::pair, "the requests of {0} to {1} fail"},
    {Verb::propose, "propose", Operands::node_count, "a client writes to {0}"},
    {Verb::read, "read", Operands::node, "a client reads from {0}"},
    {Verb::snapshot, "snapshot", Operands::node, "{0} takes a snapshot"},
    {Verb::add_voter, "add-voter", Operands::pair, "{0} is asked to add the voter {1}"},
    {Verb::remove_voter, "remove-voter", Operands::pair, "{0} is asked to remove the voter {1}"},
    {Verb::update_voter, "update-voter", Operands::pair, "{0} is asked to update the voter {1}"},
    {Verb::upgrade, "upgrade", Operands::node, "{0} is asked to upgrade kraft.version"},
    {Verb::resign, "resign", Operands::node, "{0} resigns"},
    {Verb::run, "run", Operands::count, "{2} ms pass"},
    {Verb::steady, "steady", Operands::count, "{2} ms pass, in which the leader should stay"},
    {Verb::alone, "alone", Operands::node_count, "{0} is cut off for {2} ms"},
    {Verb::settle, "settle", Operands::count, "all faults end, and time passes"},
};
// clang-format on

static_assert(std::size(command_kinds) == static_cast<std::size_t>(Verb::settle) + 1);
static_assert(direct::is_indexed_by_verb(command_kinds));

constexpr const CommandKind& kind_of(Verb verb) {
    return command_kinds[static_cast<std::size_t>(verb)];
}

constexpr bool names_message(Verb verb) {
    return kind_of(verb).operands == Operands::message;
}

// Identifies message number `n` of its kind on a link. With `n` 0, it is the oldest in flight.
// `kind` is the index in raft::Request, or first_answer_kind plus the index in raft::Response.
struct MessageName {
    std::uint8_t from = 0;
    std::uint8_t to = 0;
    std::uint8_t kind = 0;
    std::uint32_t n = 0;

    friend bool operator==(const MessageName&, const MessageName&) = default;
};

inline constexpr std::uint8_t first_answer_kind = 16;
inline constexpr std::uint8_t any_kind = 255;

// Nodes are numbered from 1. Unless `at` is 0, the command advances its node's clock to that time.
struct Command {
    Verb verb = Verb::tick;
    std::uint8_t node = 0;
    std::uint8_t peer = 0;
    std::uint32_t count = 0;
    std::uint32_t extra = 0;
    MessageName message;
    Instant at;

    friend bool operator==(const Command&, const Command&) = default;
};

// Returns a line such as "@12000000 deliver 1>2 vote#3", "crash 1 2 1", "cut 1>2" or "heal".
std::string text(const Command& command);

// Parses one line of text().
Expected<Command, InputError> parse_command(std::string_view line, std::string_view where);

}  // namespace glasslog::sim::kraft
