#pragma once

// Every event in a world of partitions is a command, so a run is a list of commands. A command that
// does not apply, because no response is in flight or the broker is down, has no effect. Cuts and
// pauses need no commands: they are stretches of the list in which nothing is delivered.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/ids.hpp"
#include "sim/direct/names.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::sim::partitions {

enum class Verb : std::uint8_t {
    // Clients; the request goes to `broker`.
    produce,  // client `count` sends its next batch, or the last one again if it has no ack
    retry,    // client `count` sends its last batch again, because the response was lost
    consume,  // consumer `count` reads
    list,     // a client asks for the end offset
    prune,    // DeleteRecords up to `count` below the high watermark
    // Replication; `broker` follows.
    fetch,  // sends a Fetch
    serve,  // the leader receives it
    take,   // the response arrives
    lose,   // the connection ends: the response is lost, but the request may still arrive
    late,   // a Fetch of an earlier connection arrives
    // One replica of `broker`.
    write,  // the log has written all appends, and a truncation
    sync,   // a sync is complete
    tick,   // the next timer expires
    save,   // writes the checkpoint of the high watermark
    // Metadata.
    learn,    // `broker` applies the next `count` versions of the metadata; 0: all
    alter,    // the controller receives the AlterPartition of the leader; `count` 1: again,
              // because the response was lost; 2: that of the former process
    altered,  // its response arrives
    beat,     // the controller receives a heartbeat, and unfences `broker`
    fence,    // the session of `broker` expires; `count` 1: that of its former process
    elect,    // a preferred leader election
    move,     // reassigns the replicas to the brokers `count`: 243 are 2, 4, 3; 0 cancels
    // Processes.
    kill,      // the process crashes; what it has written remains
    power,     // a power loss: of the unsynced batches, the first `count` remain
    shutdown,  // begins a controlled shutdown, which `beat` continues
    start,     // the broker starts and registers
    settle,    // ends all faults, runs until all is quiet, and checks the liveness properties
};

// The numbers after the name of a command. `replica` is a broker, a partition and a count. Zeros at
// the end are omitted.
enum class Operands : std::uint8_t { none, broker, broker_count, replica, partition_count };

struct CommandKind {
    Verb verb;
    std::string_view name;
    Operands operands = Operands::replica;
    std::uint32_t weight = 0;    // how often random runs try it, relative to the others
    bool is_fault = false;       // It disturbs replication, and a swarm run may omit it.
    std::string_view narration;  // for the window; {0} is the broker
};

// Deliveries outweigh faults, so that records are committed between two faults. Random runs use
// `settle` only at their end.
// clang-format off
inline constexpr CommandKind command_kinds[]{
    {.verb = Verb::produce, .name = "produce", .weight = 30,
     .narration = "a producer sends a batch to {0}"},
    {.verb = Verb::retry, .name = "retry", .weight = 5, .is_fault = true,
     .narration = "a producer sends its last batch to {0} again"},
    {.verb = Verb::consume, .name = "consume", .weight = 6,
     .narration = "a consumer reads from {0}"},
    {.verb = Verb::list, .name = "list", .weight = 4,
     .narration = "a client asks {0} for the end offset"},
    {.verb = Verb::prune, .name = "prune", .weight = 1, .is_fault = true,
     .narration = "an operator deletes old records on {0}"},
    {.verb = Verb::fetch, .name = "fetch", .weight = 60,
     .narration = "{0} sends a Fetch"},
    {.verb = Verb::serve, .name = "serve", .weight = 60,
     .narration = "the leader receives the Fetch of {0}"},
    {.verb = Verb::take, .name = "take", .weight = 60,
     .narration = "{0} receives the response"},
    {.verb = Verb::lose, .name = "lose", .weight = 4, .is_fault = true,
     .narration = "the connection of {0} to its leader ends"},
    {.verb = Verb::late, .name = "late", .weight = 4, .is_fault = true,
     .narration = "an old Fetch of {0} arrives"},
    {.verb = Verb::write, .name = "write", .weight = 60,
     .narration = "{0} writes to its log"},
    {.verb = Verb::sync, .name = "sync", .weight = 20,
     .narration = "{0} completes a sync"},
    {.verb = Verb::tick, .name = "tick", .weight = 4, .is_fault = true,
     .narration = "a timer of {0} expires"},
    {.verb = Verb::save, .name = "save", .weight = 4, .is_fault = true,
     .narration = "{0} saves its high watermark"},
    {.verb = Verb::learn, .name = "learn", .operands = Operands::broker_count, .weight = 20,
     .narration = "{0} receives new metadata"},
    {.verb = Verb::alter, .name = "alter", .weight = 12,
     .narration = "the controller receives the ISR change of {0}"},
    {.verb = Verb::altered, .name = "altered", .weight = 12,
     .narration = "{0} receives the response to its ISR change"},
    {.verb = Verb::beat, .name = "beat", .operands = Operands::broker, .weight = 12,
     .narration = "the controller receives a heartbeat of {0}"},
    {.verb = Verb::fence, .name = "fence", .operands = Operands::broker_count, .weight = 2,
     .is_fault = true, .narration = "the session of {0} expires, so the controller fences it"},
    {.verb = Verb::elect, .name = "elect", .operands = Operands::partition_count, .weight = 2,
     .is_fault = true, .narration = "an operator elects the preferred leader"},
    {.verb = Verb::move, .name = "move", .operands = Operands::partition_count, .weight = 1,
     .is_fault = true, .narration = "an operator changes the replicas"},
    {.verb = Verb::kill, .name = "kill", .operands = Operands::broker, .weight = 2,
     .is_fault = true, .narration = "{0} crashes"},
    {.verb = Verb::power, .name = "power", .operands = Operands::broker_count, .weight = 1,
     .is_fault = true, .narration = "{0} loses power"},
    {.verb = Verb::shutdown, .name = "shutdown", .operands = Operands::broker, .weight = 1,
     .is_fault = true, .narration = "{0} begins a controlled shutdown"},
    {.verb = Verb::start, .name = "start", .operands = Operands::broker, .weight = 10,
     .narration = "{0} starts again"},
    {.verb = Verb::settle, .name = "settle", .operands = Operands::none,
     .narration = "all faults end, and time passes"},
};
// clang-format on

static_assert(std::size(command_kinds) == static_cast<std::size_t>(Verb::settle) + 1);
static_assert(direct::is_indexed_by_verb(command_kinds));

constexpr const CommandKind& kind_of(Verb verb) {
    return command_kinds[static_cast<std::size_t>(verb)];
}

// Brokers are numbered from 1, partitions from 0.
struct Command {
    Verb verb = Verb::fetch;
    std::uint8_t broker = 0;
    std::uint8_t partition = 0;
    std::uint32_t count = 0;

    friend bool operator==(const Command&, const Command&) = default;
};

// Returns the brokers in the operand of `move`.
std::vector<NodeId> brokers_of(std::uint32_t target);

// Returns a line such as "fetch 2", "produce 1 0 1", "learn 3" or "move 0 243".
std::string text(const Command& command);

// Parses one line of text().
Expected<Command, InputError> parse_command(std::string_view line, std::string_view where);

}  // namespace glasslog::sim::partitions
