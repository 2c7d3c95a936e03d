#pragma once

// The files of the election laboratory that the program carries in itself, so that it needs neither
// the sources nor installed headers. The build defines them from carried_files.cpp.in.

#include <string_view>

namespace glasslog::cli {

extern const std::string_view lab_header;  // sim/lab/experiment.hpp

// These two are examples in docs/examples/elections.
extern const std::string_view lab_leader_starter;
extern const std::string_view lab_vote_starter;

}  // namespace glasslog::cli
