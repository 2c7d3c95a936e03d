#pragma once

// Processor: carries out the instructions with which a guest could see the real machine without a
// system call: rdtsc, cpuid, rdrand, rdseed and rdpid.
//
// Linux can make the first two fault. The others never do, so cpuid denies that they exist, which
// libraries respect. A program that was compiled for them does not ask, and gets a hardware
// breakpoint on each one. There are four of these. Any further leak is found by a second run.

#include "sim/host/tracer.hpp"

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::sim::host {

class Processor {
public:
    // The simulated counterparts of what the instructions would read.
    struct Sources {
        std::function<Word()> ticks;
        std::function<Word()> random;
    };

    // Lets cpuid fault until the next program. Returns false if the real processor cannot do so.
    static bool hide_identity(Tracer& tracer, Tracee& tracee);

    // Returns where the new program of the process needs breakpoints.
    const std::vector<Word>& random_instructions(const Tracee& tracee);

    // Returns false if the signal has another cause. Otherwise the thread is past the instruction.
    bool emulate(Tracee& tracee, int signal, const Sources& sources);

private:
    void identify(user_regs_struct& registers);

    std::map<std::string, std::vector<Word>> random_instructions_;  // by program

    // A virtual machine takes tens of microseconds for each cpuid.
    std::map<std::pair<unsigned, unsigned>, std::array<unsigned, 4>> leaves_;
};

}  // namespace glasslog::sim::host
