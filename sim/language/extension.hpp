#pragma once

// Extensions: invariants, faults and workloads that a program outside this tree adds to scenarios.
// The line `use NAME WORD…` attaches one to a run. docs/how-to/extend-the-simulator.md has an
// example.

#include <functional>
#include <string>
#include <vector>

namespace glasslog::sim {

class Testbed;  // testbed.hpp

struct Extension {
    std::string name;   // in `use` lines, and of its violations
    std::string about;  // one line for --help

    // Called for each `use` line, before the first event of each run. Must be deterministic: it
    // may keep no state between runs, and gets time and random numbers only from the world.
    std::function<void(Testbed&)> attach;
};

using Extensions = std::vector<Extension>;

// A `use` line.
struct Use {
    std::string name;
    std::vector<std::string> words;
};

}  // namespace glasslog::sim
