#pragma once

// Commands: every event in a direct world is a command, so a run is a list of commands. The
// shrinker prints such a list, and --replay reads one. A command that does not apply (its message
// is not in flight, its node is down) has no effect.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/ids.hpp"
#include "core/base/time.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::sim::direct {

enum class Verb : std::uint8_t {
    deliver,    // the message arrives
    drop,       // the message is lost
    fail,       // the message is lost, and the sender of the request gets event Failed
    duplicate,  // the message will arrive twice
    tick,       // node: its next timer expires
    sync,       // node: its oldest pending sync completes
    crash,      // node: keeps `count` unsynced log changes and `extra` unsynced quorum states
    restart,    // node
    cut,        // node > peer
    heal,       // node > peer; node 0: all links
    pause,      // node
    resume,     // node
    wipe,       // node, which is down: gets an empty disk with a new directory id
    unlist,     // node, which is down: the voters are removed from its configuration
    refused,    // node: event Refused for peer, which is down
    reset,      // node: its requests to peer fail
    propose,    // node: count records
    read,       // node
    snapshot,   // node: takes a snapshot of all applied records
    add_voter,  // node receives a request to add peer
    remove_voter,
    update_voter,
    upgrade,  // node: to kraft.version 1
    resign,   // node
    run,      // without faults for `count` milliseconds
    steady,   // like run, then checks that the leader is the same (no_disruption)
    alone,    // like run, with node cut off; then checks that it is not leader (progress)
    settle,   // heals all links, starts all nodes, runs, checks the liveness properties
};

// Identifies a message: number n of its kind on a link; n 0: the oldest in flight. kind: the index
// in raft::Request, or 16 + the index in raft::Response.
struct MessageName {
    std::uint8_t from = 0;
    std::uint8_t to = 0;
    std::uint8_t kind = 0;
    std::uint32_t n = 0;

    friend bool operator==(const MessageName&, const MessageName&) = default;
};

inline constexpr std::uint8_t first_answer_kind = 16;
inline constexpr std::uint8_t any_kind = 255;

// Nodes are numbered from 1. at: advances the node's clock to this time; 0: does not.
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

// The name of the command, for example "deliver".
std::string_view word(Verb verb);

// True if the operand of the verb is a message.
bool names_message(Verb verb);

// "@12000000 deliver 1>2 vote#3", "crash 1 2 1", "cut 1>2", "heal", "add-voter 1 4".
std::string text(const Command& command);

// Parses one line of text().
Expected<Command, InputError> parse_command(std::string_view line, std::string_view where);

}  // namespace glasslog::sim::direct
