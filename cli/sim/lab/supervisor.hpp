#pragma once

// Runs the laboratory in a forked process, because a user's code may crash, exit or never return.
// The two processes share a Probe, from which this one learns the progress and the failed call.

#include "cli/common/exit_code.hpp"
#include "sim/lab/probe.hpp"

#include <functional>
#include <string>

namespace glasslog::cli {

struct LabOutcome {
    ExitCode code = ExitCode::done;
    std::string output = {};     // for standard output
    std::string complaint = {};  // for standard error, after the name of the command
};

// Writes the progress, and the end of what the user's code has printed, to standard error.
LabOutcome supervise_lab(const std::function<LabOutcome(sim::lab::Probe&)>& work);

}  // namespace glasslog::cli
