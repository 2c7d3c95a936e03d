#pragma once

// The faults that the simulator can inject. A fault is a value. The world injects it
// (World::inject), heals it if it can be healed, and counts its bites, that is, how often it had an
// effect. A run in which a fault never had an effect does not test the fault.

#include "core/base/ids.hpp"
#include "core/base/strong.hpp"
#include "core/base/time.hpp"
#include "sim/world/disk/crash_model.hpp"

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

namespace glasslog::sim {

// --- processes. They bite once, if the process is in the state that they change. A pause bites for
// each event that had to wait, counted when it heals.

// The process ends. Its machine and page cache stay; peers get connection resets.
struct Crash {
    NodeId node;
};

// The machine loses power: peers get no reset, and `model` decides what remains of unsynced data.
// Bites on a running machine, and on one whose page cache held unsynced data.
struct PowerLoss {
    NodeId node;
    CrashModel model;
};

// Starts the program again on the data that its disk holds.
struct Restart {
    NodeId node;
};

// The process is paused. Its sockets stay open, and receive bytes until their buffers are full.
// Healing resumes the process.
struct Pause {
    NodeId node;
};

// One reactor, chosen at random, is busy with a long task: it handles nothing until the fault is
// healed, while the other reactors go on.
struct Busy {
    NodeId node;
    std::int32_t reactor = 0;
};

// --- network. They can be healed, and bite for each packet that they affect. A loss overrides a
// hold, a hold overrides delays, and delays add up.

// Drops all packets between the two nodes. no_node: all other nodes.
struct Cut {
    NodeId a;
    NodeId b;
};

// Drops all packets in one direction.
struct CutOneWay {
    NodeId from;
    NodeId to;
};

// Holds packets in both directions; healing delivers them.
struct Clog {
    NodeId a;
    NodeId b;
};

// The same only for the connections that exist now, as if they took a congested route. New
// connections work, and held packets arrive even if their sender has closed the connection. So a
// request can arrive after its retry.
struct StallConnections {
    NodeId a;
    NodeId b;
    std::int64_t last_connection = 0;  // set by the network
};

// Delays every packet in both directions by `extra`.
struct SlowLink {
    NodeId a;
    NodeId b;
    Duration extra;
};

// Limits the bandwidth of each direction of the link.
struct Throttle {
    NodeId a;
    NodeId b;
    std::uint64_t bytes_per_second = 0;
};

// Resets every connection between the two nodes now; bites for each.
struct Reset {
    NodeId a;
    NodeId b;
};

// `silent` drops its connections to `other` without a reset; `other` keeps sending until TCP times
// out. New connections work. Bites for each connection.
struct HalfOpen {
    NodeId silent;
    NodeId other;
};

// Connections to `node` are refused.
struct RefuseConnects {
    NodeId node;
};

// Attempts to connect to `node` get no answer.
struct HangConnects {
    NodeId node;
};

// The host name of `from` leads to `to`, as with an old DNS entry or a reused address. New
// connections reach the wrong node.
struct WrongHost {
    NodeId from;
    NodeId to;
};

// --- disks. They bite for each operation that they affect.

// Every operation takes `factor` times as long.
struct SlowDisk {
    NodeId node;
    std::int64_t factor = 1;
};

// No operation completes until the fault is healed.
struct StallDisk {
    NodeId node;
};

// No more than `free_bytes` can be written. Then no file and no directory can be created either.
struct FullDisk {
    NodeId node;
    std::uint64_t free_bytes = 0;
};

// The next sync of a file whose path begins with `path` fails once; the file is poisoned, and what
// this sync should have written never reaches the disk.
struct FailSync {
    NodeId node;
    std::string path;
};

// Permanently flips one bit of a file, on the disk and in the page cache. Bites if a read returns
// this bit.
struct BitRot {
    NodeId node;
    std::string path;
    std::uint64_t position = 0;
    std::uint8_t bit = 0;
};

// Reads of files whose path begins with `path` fail.
struct FailRead {
    NodeId node;
    std::string path;
};

// No file can be opened: the process has too many open files.
struct NoDescriptors {
    NodeId node;
};

// Every operation fails. With a directory, such as "data2", only those in it.
struct DeadDisk {
    NodeId node;
    std::string directory = {};
};

// --- clocks. They bite each time a process reads a clock that they changed.

// The wall clock is ahead by `by` (behind when negative) until the fault is healed.
struct ClockSkew {
    NodeId node;
    Duration by;
};

// Both clocks run faster by this many parts per million (slower when negative).
struct ClockDrift {
    NodeId node;
    std::int32_t parts_per_million = 0;
};

// The monotonic clock jumps forward by `monotonic` (not negative), the wall clock by `wall`.
struct ClockJump {
    NodeId node;
    Duration monotonic;
    Duration wall;
};

// --- the object store. It bites for each call that it affects.

// slow: each call takes `time` longer. flaky: one call in `every` fails, possibly after it has
// taken effect. dead: all calls fail. stale: a get sees a put or a remove only after `time`.
struct StoreFault {
    enum class Kind : std::uint8_t { slow, flaky, dead, stale };

    Kind kind = Kind::dead;
    Duration time = {};
    std::uint64_t every = 0;
};

using Fault = std::variant<Crash,
                           PowerLoss,
                           Restart,
                           Pause,
                           Busy,
                           Cut,
                           CutOneWay,
                           Clog,
                           StallConnections,
                           SlowLink,
                           Throttle,
                           Reset,
                           HalfOpen,
                           RefuseConnects,
                           HangConnects,
                           WrongHost,
                           SlowDisk,
                           StallDisk,
                           FullDisk,
                           FailSync,
                           BitRot,
                           FailRead,
                           NoDescriptors,
                           DeadDisk,
                           ClockSkew,
                           ClockDrift,
                           ClockJump,
                           StoreFault>;

using FaultId = Strong<struct FaultIdTag, std::int32_t>;

// The state of one injected fault.
struct FaultReport {
    FaultId id;
    Fault fault;
    Instant injected_at;
    bool is_healed = false;
    std::uint64_t bites = 0;
};

// True for faults that last until they are healed; false for faults with a single or permanent
// effect.
bool heals(const Fault& fault);

// "power-loss", "slow-disk": the verb of the scenario language.
std::string kind_of(const Fault& fault);

// "cut b1 | p1". names[i]: of node i + 1.
std::string text(const Fault& fault, const std::vector<std::string>& names);

}  // namespace glasslog::sim
