#pragma once

// The faults that the world can inject. A fault is a value. The world injects it (World::inject),
// heals it if it can be healed, and counts how often it had an effect. A run in which a fault never
// had an effect does not test the fault.
//
// Each struct has a row in fault_table.cpp, which gives it its name. arguments() lists its nodes
// and then its parameters, in the order in which a scenario writes them.

#include "core/base/ids.hpp"
#include "core/base/strong.hpp"
#include "core/base/time.hpp"
#include "sim/faults/crash_model.hpp"

#include <cstdint>
#include <string>
#include <tuple>
#include <variant>

namespace glasslog::sim {

// --- processes. These have one effect, if the process is in the state that they change. A pause
// has one for each event that had to wait, counted when it heals.

// The process ends. Its machine and page cache stay; peers get connection resets.
struct Crash {
    NodeId node;

    auto arguments() { return std::tie(node); }
};

// The machine loses power: peers get no reset, and `model` decides what remains of unsynced data.
// It has an effect on a running machine, and on one whose page cache held unsynced data.
struct PowerLoss {
    NodeId node;
    CrashModel model;

    auto arguments() { return std::tie(node, model); }
};

// Starts the program again on the data that its disk holds.
struct Restart {
    NodeId node;

    auto arguments() { return std::tie(node); }
};

// The process is paused. Its sockets stay open, and receive bytes until their buffers are full.
// Healing resumes the process.
struct Pause {
    NodeId node;

    auto arguments() { return std::tie(node); }
};

// One reactor, chosen at random, is busy with a long task: it handles nothing until the fault is
// healed, while the other reactors go on.
struct Busy {
    NodeId node;
    std::int32_t reactor = 0;

    auto arguments() { return std::tie(node); }
};

// What a trigger counts. A change of the disk is a write, a truncation, a sync, or an operation
// that creates, renames or removes a name.
enum class CountedStep : std::uint8_t { disk_change, sent_message, received_message };

// Injects a Crash at the node's `number`-th step from now on: in place of a change of the disk, or
// right after a message. It counts across restarts, and has one effect when it fires.
struct CrashAt {
    NodeId node;
    CountedStep step = CountedStep::disk_change;
    std::uint64_t number = 1;

    auto arguments() { return std::tie(node, step, number); }
};

// Works like CrashAt, but injects a PowerLoss.
struct PowerLossAt {
    NodeId node;
    CountedStep step = CountedStep::disk_change;
    std::uint64_t number = 1;
    CrashModel model = {};

    auto arguments() { return std::tie(node, step, number, model); }
};

// --- network. These have an effect on each packet that they lose, hold or delay. A loss overrides
// a hold, a hold overrides delays, and delays add up.

// Drops all packets between the two nodes. no_node: all other nodes.
struct Cut {
    NodeId a;
    NodeId b;

    auto arguments() { return std::tie(a, b); }
};

// Drops all packets in one direction.
struct CutOneWay {
    NodeId from;
    NodeId to;

    auto arguments() { return std::tie(from, to); }
};

// ZooKeeper servers count as controllers.
enum class PeerRole : std::uint8_t { brokers, controllers, clients };

// Seen from the node that is cut off.
enum class CutDirection : std::uint8_t { both_ways, inbound, outbound };

// Drops the packets between the node and all others that have this role. A peer that is both broker
// and controller has the role of the listener to which the connection was opened.
struct CutOff {
    NodeId node;
    PeerRole peers = PeerRole::brokers;
    CutDirection direction = CutDirection::both_ways;

    auto arguments() { return std::tie(node, peers, direction); }
};

// Holds packets in both directions; healing delivers them.
struct Clog {
    NodeId a;
    NodeId b;

    auto arguments() { return std::tie(a, b); }
};

// Holds packets only on the connections that exist now, as if they took a congested route. New
// connections work, and held packets arrive even if their sender has closed the connection. So a
// request can arrive after its retry.
struct StallConnections {
    NodeId a;
    NodeId b;
    std::int64_t last_connection = 0;  // set by the network

    auto arguments() { return std::tie(a, b); }
};

enum class MessageSort : std::uint8_t { request, response };

// Holds the `number`-th message of an API, and so all that follow it on its connection. As with
// StallConnections, it arrives even if its sender has closed the connection.
struct HoldMessage {
    // The values of `api`. From first_named on, they stand for the rows of protocol::apis().
    static constexpr std::int64_t any = 0;
    static constexpr std::int64_t first_of_kind = 1;  // only the first message of each API counts
    static constexpr std::int64_t first_named = 2;

    NodeId from;
    NodeId to;
    std::int64_t api = any;
    MessageSort sort = MessageSort::request;
    std::uint64_t number = 1;

    auto arguments() { return std::tie(from, to, api, sort, number); }
};

// Delays every packet in both directions by `extra`.
struct SlowLink {
    NodeId a;
    NodeId b;
    Duration extra;

    auto arguments() { return std::tie(a, b, extra); }
};

// Limits the bandwidth of each direction of the link.
struct Throttle {
    NodeId a;
    NodeId b;
    std::uint64_t bytes_per_second = 0;

    auto arguments() { return std::tie(a, b, bytes_per_second); }
};

// Resets every connection between the two nodes now, with one effect for each.
struct Reset {
    NodeId a;
    NodeId b;

    auto arguments() { return std::tie(a, b); }
};

// `silent` drops its connections to `other` without a reset; `other` keeps sending until TCP times
// out. New connections work. It has one effect for each connection.
struct HalfOpen {
    NodeId silent;
    NodeId other;

    auto arguments() { return std::tie(silent, other); }
};

// Connections to `node` are refused.
struct RefuseConnects {
    NodeId node;

    auto arguments() { return std::tie(node); }
};

// Attempts to connect to `node` get no answer.
struct HangConnects {
    NodeId node;

    auto arguments() { return std::tie(node); }
};

// The host name of `from` leads to `to`, as with an old DNS entry or a reused address. New
// connections reach the wrong node.
struct WrongHost {
    NodeId from;
    NodeId to;

    auto arguments() { return std::tie(from, to); }
};

// --- disks. These have an effect on each operation that they delay or fail.

// Every operation takes `factor` times as long.
struct SlowDisk {
    NodeId node;
    std::int64_t factor = 1;

    auto arguments() { return std::tie(node, factor); }
};

// No operation completes until the fault is healed.
struct StallDisk {
    NodeId node;

    auto arguments() { return std::tie(node); }
};

// No more than `free_bytes` can be written. Then no file and no directory can be created either.
struct FullDisk {
    NodeId node;
    std::uint64_t free_bytes = 0;

    auto arguments() { return std::tie(node, free_bytes); }
};

// The next sync of a file whose path begins with `path` fails once; the file is poisoned, and what
// this sync should have written never reaches the disk.
struct FailSync {
    NodeId node;
    std::string path;

    auto arguments() { return std::tie(node, path); }
};

// Reads of files whose path begins with `path` fail.
struct FailRead {
    NodeId node;
    std::string path;

    auto arguments() { return std::tie(node, path); }
};

// No file can be opened: the process has too many open files.
struct NoDescriptors {
    NodeId node;

    auto arguments() { return std::tie(node); }
};

// Every operation fails.
struct DeadDisk {
    NodeId node;

    auto arguments() { return std::tie(node); }
};

// Every operation in one log directory, such as "data2", fails.
struct DeadDirectory {
    NodeId node;
    std::string directory;

    auto arguments() { return std::tie(node, directory); }
};

// --- damage. These change one file for good, on the disk and in the page cache. They have an
// effect each time the node meets the change: when it reads the place, or looks for a file that is
// missing or too short.

struct BitRot {
    NodeId node;
    std::string path;
    std::uint64_t position = 0;
    std::uint8_t bit = 0;

    auto arguments() { return std::tie(node, path, position, bit); }
};

// The path can also be that of a folder. A process that has the file open can go on using it.
struct LoseFile {
    NodeId node;
    std::string path;

    auto arguments() { return std::tie(node, path); }
};

// A process that has the file open appends at the former end, which leaves a hole of zeros.
struct ShortenFile {
    NodeId node;
    std::string path;
    std::uint64_t size_bytes = 0;

    auto arguments() { return std::tie(node, path, size_bytes); }
};

struct ZeroFile {
    NodeId node;
    std::string path;

    auto arguments() { return std::tie(node, path); }
};

struct ZeroRange {
    NodeId node;
    std::string path;
    std::uint64_t position = 0;
    std::uint64_t length_bytes = 1;

    auto arguments() { return std::tie(node, path, position, length_bytes); }
};

// The file gets an earlier durable content; 1 is the latest of those that the disk remembers.
struct OutdateFile {
    NodeId node;
    std::string path;
    std::uint64_t version_count = 1;

    auto arguments() { return std::tie(node, path, version_count); }
};

// --- clocks. These have an effect each time a process reads a clock that they changed.

// The wall clock is ahead by `by` (behind when negative) until the fault is healed.
struct ClockSkew {
    NodeId node;
    Duration by;

    auto arguments() { return std::tie(node, by); }
};

// Both clocks run faster by this many parts per million (slower when negative).
struct ClockDrift {
    NodeId node;
    std::int32_t parts_per_million = 0;

    auto arguments() { return std::tie(node, parts_per_million); }
};

// The monotonic clock jumps forward by `monotonic` (not negative), the wall clock by `wall`.
struct ClockJump {
    NodeId node;
    Duration monotonic;
    Duration wall;

    auto arguments() { return std::tie(node, monotonic, wall); }
};

// --- the object store. These have an effect on each call that they change.

// Each call takes `extra` longer.
struct SlowStore {
    Duration extra;

    auto arguments() { return std::tie(extra); }
};

// One call in `every` fails, possibly after it has taken effect.
struct FlakyStore {
    std::uint64_t every = 1;

    auto arguments() { return std::tie(every); }
};

// All calls fail.
struct DeadStore {
    auto arguments() { return std::tie(); }
};

// A get sees a put or a remove only after `delay`.
struct StaleStore {
    Duration delay;

    auto arguments() { return std::tie(delay); }
};

// --- the code. This has an effect each time a node takes a path because of it.

// All nodes take a rare path (core/runtime/rare_paths.hpp) at some of their visits.
struct ForceRarePath {
    // The values of `path`. From first_named on, they stand for the rows of runtime::rare_paths().
    static constexpr std::int64_t some = 0;
    static constexpr std::int64_t all = 1;
    static constexpr std::int64_t first_named = 2;

    std::int64_t path = some;
    std::uint64_t every = 1;

    auto arguments() { return std::tie(path, every); }
};

using Fault = std::variant<Crash,
                           PowerLoss,
                           Restart,
                           Pause,
                           Busy,
                           CrashAt,
                           PowerLossAt,
                           Cut,
                           CutOff,
                           CutOneWay,
                           Clog,
                           StallConnections,
                           HoldMessage,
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
                           FailRead,
                           NoDescriptors,
                           DeadDisk,
                           DeadDirectory,
                           BitRot,
                           LoseFile,
                           ShortenFile,
                           ZeroFile,
                           ZeroRange,
                           OutdateFile,
                           ClockSkew,
                           ClockDrift,
                           ClockJump,
                           SlowStore,
                           FlakyStore,
                           DeadStore,
                           StaleStore,
                           ForceRarePath>;

using FaultId = Strong<struct FaultIdTag, std::int32_t>;

// The state of one injected fault.
struct FaultReport {
    FaultId id;
    Fault fault;
    Instant injected_at;
    bool is_healed = false;
    std::uint64_t effects = 0;
};

}  // namespace glasslog::sim
