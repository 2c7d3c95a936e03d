#pragma once

// The main() of a program that adds extensions to the simulator
// (docs/how-to/extend-the-simulator.md).

#include "sim/language/extension.hpp"

namespace glasslog::cli {

// Offers `PROGRAM sim run|explore|report|shrink|replay|trace`, as glasslog does, for scenarios
// whose `use` lines name these extensions. Returns the exit code.
int simulator_main(int argc, char** argv, const sim::Extensions& extensions);

}  // namespace glasslog::cli
