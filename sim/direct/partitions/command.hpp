#pragma once

// Commands: every event in a world of partitions is a command, so a run is a list of commands. A
// command that does not apply (no response is in flight, the broker is down) has no effect. There
// is no command to cut a link or to pause a broker: then nothing is delivered, and a list of
// commands only has what is.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/ids.hpp"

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

inline constexpr std::size_t verb_count = 26;

// Brokers are numbered from 1, partitions from 0.
struct Command {
    Verb verb = Verb::fetch;
    std::uint8_t broker = 0;
    std::uint8_t partition = 0;
    std::uint32_t count = 0;

    friend bool operator==(const Command&, const Command&) = default;
};

// The brokers in the operand of `move`.
std::vector<NodeId> brokers_of(std::uint32_t target);

std::string_view word(Verb verb);

// "fetch 2", "produce 1 0 1", "learn 3", "move 0 243".
std::string text(const Command& command);

// Parses one line of text().
Expected<Command, InputError> parse_command(std::string_view line, std::string_view where);

}  // namespace glasslog::sim::partitions
