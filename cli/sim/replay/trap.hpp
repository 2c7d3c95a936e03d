#pragma once

// Traps everything by which a simulation could read the real world. Only for a forked process: a
// trap cannot be removed.

namespace glasslog::cli {

// From now on, this process ends if it reads a clock, or makes a system call other than to manage
// memory, to write to an open file, or to exit. It then says why with send_note(), and writes
// its call stack to standard error. Returns false if the kernel refuses the filter.
bool trap_real_world();

}  // namespace glasslog::cli
