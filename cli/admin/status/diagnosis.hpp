#pragma once
// Turns what `glasslog status` has seen into findings. This file does no I/O.

#include "core/client/operations/inspector.hpp"

#include <string>
#include <vector>

namespace glasslog::cli {

struct GroupLag {
    std::string id;
    std::string state;
    std::size_t member_count = 0;
    std::int64_t lag = 0;
};

struct StatusFinding {
    bool is_problem = true;  // otherwise it is only worth a note
    std::string runbook;     // a heading of docs/how-to/runbooks.md; it may be empty
    std::string text;
    std::string next_step;
};

// Returns causes before their effects, and problems before notes.
std::vector<StatusFinding> diagnose_cluster(const client::operations::Inspection& now,
                                            const std::vector<GroupLag>& groups,
                                            const std::set<NodeId>& observing_controllers);

}  // namespace glasslog::cli
