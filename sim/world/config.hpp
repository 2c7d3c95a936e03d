#pragma once

// Configuration of a simulated world. The defaults are those of a small data centre.

#include "core/base/random.hpp"
#include "core/base/time.hpp"
#include "core/trace/kinds/node.hpp"
#include "sim/world/latency.hpp"

#include <cstdint>
#include <functional>
#include <string>

namespace glasslog::sim {

// The order of events at the same Instant. fifo: the order in which they were planned. shuffled: a
// keyed-random order. In both cases, tasks of one executor, completions of one file, bytes of one
// connection and messages between two reactors keep their order, as on a real machine.
enum class Order : std::uint8_t { fifo, shuffled };

struct NetworkConfig {
    Latency latency{Duration::microseconds(100), Duration::microseconds(500), Shape::exponential};
    std::uint64_t bytes_per_second = 1'000'000'000;  // for each direction of a link

    // How often a message arrives in several chunks, cut at any byte, and the time between them.
    Ratio chunked{1, 4};
    std::int64_t chunks_max = 4;
    Latency chunk_gap{Duration{}, Duration::microseconds(50)};

    std::size_t socket_buffer_bytes = 256 * 1024;  // for each side of each direction
    std::size_t backlog_max = 128;                 // connections waiting for accept

    // TCP retransmission, with the figures of Linux: the first delay, doubled at each attempt up to
    // the last delay.
    Duration retry_first = Duration::milliseconds(200);
    Duration retry_last = Duration::seconds(120);
    Duration give_up_after = Duration::seconds(924);  // tcp_retries2 = 15
    Duration connect_retry_first = Duration::seconds(1);
    Duration connect_give_up_after = Duration::seconds(127);  // tcp_syn_retries = 6
};

struct DiskConfig {
    std::uint64_t capacity_bytes = 64ULL << 30;
    Latency append{Duration::microseconds(2), Duration::microseconds(20)};  // into the page cache
    Latency read{Duration::microseconds(2), Duration::microseconds(60), Shape::exponential};
    Latency sync{Duration::milliseconds(1), Duration::milliseconds(4), Shape::exponential};
    Latency name{Duration::microseconds(5), Duration::microseconds(50)};  // open, rename, list, …
    std::uint64_t sync_bytes_per_second = 500'000'000;

    // Syncs and operations on names that run at the same time, like the workers of a real node.
    std::int32_t slots = 2;
};

// The clocks of a node at its start.
struct ClockConfig {
    Duration wall_skew;
    std::int32_t drift_parts_per_million = 0;
};

struct NodeConfig {
    std::string name;  // also its host name: "b1"
    trace::NodeRole role = trace::NodeRole::broker;
    std::int32_t reactors = 1;
    DiskConfig disk;
    ClockConfig clock;
    Latency mailbox{Duration::microseconds(1), Duration::microseconds(20)};
    std::size_t mailbox_messages_max = 4096;  // waiting for each (sender, receiver)
    std::uint16_t controller_port = 0;        // a node that is no controller has 0
};

// How late timers fire. Usually it is less than `usual`. On a busy machine a process sometimes
// waits for the processor: in some of the periods of length `late_max`, its timers wait up to that
// long. Timers keep their order. 0: exact.
struct TimerConfig {
    Duration usual = Duration::microseconds(64);
    Duration late_max = Duration::milliseconds(20);
    Ratio late{1, 64};  // the share of periods with such a wait
};

struct WorldConfig {
    std::uint64_t seed = 1;
    Order order = Order::shuffled;
    NetworkConfig network;
    TimerConfig timers;

    // The wall clock of a node without skew when the world begins: 2026-01-01T00:00:00Z.
    WallTime wall_start = WallTime::from_milliseconds(1'767'225'600'000);

    // More events than this at one Instant mean that the program makes no progress, which is a bug.
    std::uint64_t events_at_one_instant_max = 1'000'000;
};

}  // namespace glasslog::sim
