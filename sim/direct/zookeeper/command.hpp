#pragma once

// Every event in a world of ZooKeeper is a command, so a run is a list of commands. A command that
// does not apply has no effect. Pauses and delays need no commands: they are stretches of the list
// in which nothing is delivered.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "sim/direct/names.hpp"

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace glasslog::sim::zk {

enum class Verb : std::uint8_t {
    // Client `who` sends a request for `path`.
    create,      // `count` is the CreateMode; 7: a createTTL without a TTL mode
    remove,      // `count` 0: any version; otherwise the version plus 1
    set,         // likewise
    set_acl,     // likewise
    multi,       // a part for each digit of `count`: see part_of() in requests.cpp
    get,         // `count` 1: with a watch
    exists,      // likewise
    ls,          // likewise
    reads,       // likewise; a multiRead of data and children
    count,       // getAllChildrenNumber
    ephemerals,  // getEphemerals
    watch,       // addWatch; `count` 1: recursive
    unwatch,     // removeWatches of the type `count`
    // Further requests of client `who`.
    sync,
    ping,
    close,  // closeSession
    // Client `who` runs a recipe (recipes.hpp).
    lock,     // queues for the lock
    act,      // writes to the resource, if it believes that it holds the lock
    unlock,   // releases the lock
    elect,    // tries to become the controller
    control,  // writes to ZooKeeper, if it believes that it is the controller
    direct,   // likewise, sends a request to a broker
    // These act on the connection of client `who`.
    connect,  // to server `count`; the server of its last connection does not notice that
    serve,    // the server receives the next frame
    late,     // like `serve`, on the connection that the client has left
    take,     // the client receives the next frame, or the end of the connection
    cut,      // the connection ends for both; frames in flight are lost
    // These act on server `who`.
    forward,   // the leader receives its message number `count`, from 0
    drop,      // its oldest message is lost
    resubmit,  // it sends its unanswered commands again
    apply,     // it applies the next `count` records of the log; 0: all
    snapshot,  // it takes a snapshot
    install,   // it loads the newest snapshot of any server
    restart,   // it crashes, and starts from its snapshot
    look,      // it loses the quorum; if it leads, the ensemble has no leader
    lead,      // it becomes the leader; the former one notices that when it applies the log
    stall,     // it misses its next `count` + 1 timers
    // These act on the whole world.
    wait,     // `count` + 1 timer intervals pass
    deliver,  // delivers and applies everything; no time passes
    settle,   // ends all faults, and checks liveness
};

struct CommandKind {
    Verb verb;
    std::string_view name;
    std::uint32_t weight = 0;   // how often random runs try it, relative to the others
    bool is_essential = false;  // Nothing would happen without it, so no strategy disables it.
};

// A request needs `serve`, `forward`, `apply` and `take` to complete, so these outweigh all others.
// Random runs use `settle` only at their end.
// clang-format off
inline constexpr CommandKind command_kinds[]{
    {.verb = Verb::create, .name = "create", .weight = 14, .is_essential = true},
    {.verb = Verb::remove, .name = "delete", .weight = 8},
    {.verb = Verb::set, .name = "set", .weight = 10},
    {.verb = Verb::set_acl, .name = "set-acl", .weight = 1},
    {.verb = Verb::multi, .name = "multi", .weight = 8},
    {.verb = Verb::get, .name = "get", .weight = 6},
    {.verb = Verb::exists, .name = "exists", .weight = 6},
    {.verb = Verb::ls, .name = "ls", .weight = 6},
    {.verb = Verb::reads, .name = "reads", .weight = 2},
    {.verb = Verb::count, .name = "count", .weight = 1},
    {.verb = Verb::ephemerals, .name = "ephemerals", .weight = 1},
    {.verb = Verb::watch, .name = "watch-all", .weight = 2},
    {.verb = Verb::unwatch, .name = "unwatch", .weight = 1},
    {.verb = Verb::sync, .name = "sync", .weight = 2},
    {.verb = Verb::ping, .name = "ping", .weight = 4},
    {.verb = Verb::close, .name = "close", .weight = 1},
    {.verb = Verb::lock, .name = "lock", .weight = 3},
    {.verb = Verb::act, .name = "act", .weight = 4},
    {.verb = Verb::unlock, .name = "unlock", .weight = 2},
    {.verb = Verb::elect, .name = "elect", .weight = 2},
    {.verb = Verb::control, .name = "control", .weight = 2},
    {.verb = Verb::direct, .name = "direct", .weight = 2},
    {.verb = Verb::connect, .name = "connect", .weight = 3, .is_essential = true},
    {.verb = Verb::serve, .name = "serve", .weight = 90, .is_essential = true},
    {.verb = Verb::late, .name = "late", .weight = 10},
    {.verb = Verb::take, .name = "take", .weight = 90, .is_essential = true},
    {.verb = Verb::cut, .name = "cut", .weight = 2},
    {.verb = Verb::forward, .name = "forward", .weight = 70, .is_essential = true},
    {.verb = Verb::drop, .name = "drop", .weight = 2},
    {.verb = Verb::resubmit, .name = "resubmit", .weight = 6},
    {.verb = Verb::apply, .name = "apply", .weight = 80, .is_essential = true},
    {.verb = Verb::snapshot, .name = "snapshot", .weight = 3},
    {.verb = Verb::install, .name = "install", .weight = 2},
    {.verb = Verb::restart, .name = "restart", .weight = 1},
    {.verb = Verb::look, .name = "look", .weight = 1},
    {.verb = Verb::lead, .name = "lead", .weight = 2, .is_essential = true},
    {.verb = Verb::stall, .name = "stall", .weight = 1},
    {.verb = Verb::wait, .name = "wait", .weight = 5},
    {.verb = Verb::deliver, .name = "deliver", .weight = 6},
    {.verb = Verb::settle, .name = "settle"},
};
// clang-format on

static_assert(std::size(command_kinds) == static_cast<std::size_t>(Verb::settle) + 1);
static_assert(direct::is_indexed_by_verb(command_kinds));

constexpr const CommandKind& kind_of(Verb verb) {
    return command_kinds[static_cast<std::size_t>(verb)];
}

// The path "last" is the znode that the client has created last, which may have a sequence number.
inline constexpr std::array<std::string_view, 6> paths{"/a", "/a/b", "/a/b/b", "/b", "/", "last"};

// Clients and servers are numbered from 1. `path` is an index into `paths`.
struct Command {
    Verb verb = Verb::deliver;
    std::uint8_t who = 0;
    std::uint8_t path = 0;
    std::uint32_t count = 0;

    friend bool operator==(const Command&, const Command&) = default;
};

constexpr bool has_path(Verb verb) {
    return verb <= Verb::unwatch;
}

constexpr bool is_of_client(Verb verb) {
    return verb <= Verb::cut;
}

constexpr bool is_of_server(Verb verb) {
    return Verb::cut < verb && verb < Verb::wait;
}

// Returns a line such as "connect 1 2", "get 1 /a 1" or "deliver". A count of 0 is omitted.
std::string text(const Command& command);

// Parses one line of text().
Expected<Command, InputError> parse_command(std::string_view line, std::string_view where);

}  // namespace glasslog::sim::zk
