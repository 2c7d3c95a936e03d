#pragma once

// Turns a user's C++ file into an Experiment: the system's compiler makes a shared object of it,
// which this program then loads (decision 0038).

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "sim/lab/experiment.hpp"

#include <string>
#include <vector>

namespace glasslog::cli {

struct ExperimentFile {
    std::string source;
    std::vector<std::string> libraries;  // to link, such as "rapidcheck"
    std::string directory;               // an empty one, for the header and the shared object
};

// The compiler writes its messages to standard error.
Expected<void, InputError> compile_experiment(const ExperimentFile& file);

// Runs the initializers of the compiled file, so call it only in a process that may crash.
Expected<sim::lab::Experiment, InputError> load_experiment(const ExperimentFile& file);

}  // namespace glasslog::cli
