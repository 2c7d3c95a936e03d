#pragma once

// Exit codes of all commands.

namespace glasslog::cli {

enum class ExitCode : int {
    done = 0,            // success; the scenario holds
    failed = 1,          // failure; a violation, or an expected violation that did not happen
    unusable = 2,        // invalid command line or input file
    nondeterminism = 3,  // two runs with the same seed differ
    false_green = 4,     // the scenario holds, but has not tested all that it names
    refused = 5,         // a guest cannot be simulated
    internal = 70,
    interrupted = 130,
};

}  // namespace glasslog::cli
