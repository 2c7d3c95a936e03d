#pragma once

// Plots a distribution of times as text.

#include "core/base/time.hpp"

#include <string>
#include <vector>

namespace glasslog::cli {

// Returns a text such as "p50 12 ms, p99 30 ms, max 31 ms". There must be at least one time.
std::string percentiles_text(std::vector<Duration> times);

// Returns a line with a bar for the times below each of these rising ends, and one for later times.
std::string time_plot(const std::vector<Duration>& times, const std::vector<Duration>& row_ends);

// Returns about ten evenly spaced, round ends that cover the times. There must be at least one
// time.
std::vector<Duration> even_row_ends(const std::vector<Duration>& times);

// Returns one such line, for `count` of `all` cases.
std::string plot_row(const std::string& label, std::size_t count, std::size_t all);

}  // namespace glasslog::cli
