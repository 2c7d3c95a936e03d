#pragma once

// Traps everything by which a simulation could read the real world. Only for a forked process: a
// trap cannot be removed.

#include <string>

namespace glasslog::cli {

// From now on, this process ends if it reads a clock, or makes a system call other than to manage
// memory, to write to an open file, or to exit. It then writes a line "trap: it reads the clock"
// and its call stack to standard error. Returns false if the kernel refuses the filter.
bool trap_real_world();

// Returns the rest of that line and the lines after it, or "" if the output has no such line.
std::string trap_report(const std::string& errors);

}  // namespace glasslog::cli
