#pragma once

// A simulated machine: its clocks, disk and configuration, and the current incarnation of its
// process.

#include "core/runtime/runtime.hpp"
#include "sim/world/disk/sim_disk.hpp"
#include "sim/world/forced_paths.hpp"
#include "sim/world/network/sim_network.hpp"
#include "sim/world/node_clock.hpp"
#include "sim/world/world.hpp"

#include <deque>
#include <memory>
#include <string>
#include <vector>

namespace glasslog::sim {

class Node {
public:
    // The parts of the world that all nodes share.
    struct Surroundings {
        Engine& engine;
        SimNetwork& network;
        ForcedPaths& forced_paths;
    };

    Node(const Surroundings& around,
         const WorldConfig& world,
         NodeConfig config,
         ProgramFactory factory);
    ~Node();

    // Creates the next incarnation and its program, and plans the program's start().
    void begin();

    // Ends the incarnation and returns the program, to be destroyed.
    std::unique_ptr<Program> end();

    const NodeConfig& config() const { return config_; }

    NodeId id() const { return id_; }

    NodeClock& clock() { return clock_; }

    DiskDrive& drive() { return drive_; }

    // nullptr if the node is not running.
    Program* program() { return program_.get(); }

    void destroy_program() { program_.reset(); }

private:
    class SimExecutor;
    class SimMailbox;
    class SimRandom;
    class SimTrace;
    struct Reactor;

    // Messages from one reactor to another.
    struct Pair {
        std::uint64_t key = 0;
        Lane lane;
        Instant last_at;
        std::size_t waiting = 0;
    };

    // The state that the Runtimes of one incarnation refer to. It is kept after the end of the
    // incarnation, because handles and callbacks can still call it; these calls have no effect.
    struct Incarnation {
        std::vector<std::unique_ptr<Reactor>> reactors;
        std::deque<Pair> pairs;                             // sender * count + receiver
        std::vector<std::unique_ptr<runtime::Disk>> disks;  // for each reactor
    };

    Engine& engine_;
    SimNetwork& network_;
    ForcedPaths& forced_paths_;
    NodeConfig config_;
    ProgramFactory factory_;
    NodeId id_;
    NodeClock clock_;
    DiskDrive drive_;
    Owner owner_;
    std::unique_ptr<Program> program_;
    std::vector<std::unique_ptr<Incarnation>> incarnations_;
};

}  // namespace glasslog::sim
