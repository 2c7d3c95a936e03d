#pragma once

// Traces in the formats of other viewers.

#include "core/trace/event.hpp"

#include <functional>
#include <span>
#include <string>

namespace glasslog::sim {

// Receives the output, one line at a time, without the newline.
using LineSink = std::function<void(const std::string& line)>;

// The JSON of Chrome's trace events, which ui.perfetto.dev opens. Each node is a process, each
// event a slice of one microsecond, and each delivered message a flow between two of them.
void write_perfetto(std::span<const trace::Event> events, const LineSink& write);

// A log for ShiViz (Beschastnikh and others, 2016): its first line is the expression that parses
// it, then each event of a node has a line with its vector clock.
void write_shiviz(std::span<const trace::Event> events, const LineSink& write);

}  // namespace glasslog::sim
