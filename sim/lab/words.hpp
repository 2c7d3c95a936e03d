#pragma once

// Puts the steps, states and elections of the laboratory into plain words.

#include "sim/lab/probe.hpp"

#include <span>
#include <string>
#include <vector>

namespace glasslog::sim::lab {

// Brokers are b1, b2, …, and the voters of a quorum c1, c2, …, as in the window.
std::string name_of(Arena arena, int id);
std::string name_of(const Record& record);

// Returns "a", "a and b", or "a, b and c".
std::string joined(const std::vector<std::string>& words);

// Says what the last of these steps is.
std::string sentence_of(Arena arena, std::span<const Step> steps);

// Returns a line such as "b1 [r1 r2] leads epoch 0   b2 [r1]   b3 [] down".
std::string state_line(Arena arena, const Cluster& cluster);

// Both return the lines of a table with all that a rule is given.
std::vector<std::string> table_of(const Election& election);
std::vector<std::string> table_of(const Vote& vote);

// Describes the call that the probe shows, with the steps before it and its arguments.
std::string call_text(const Probe& probe);

}  // namespace glasslog::sim::lab
