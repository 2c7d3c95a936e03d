#pragma once

// The two checkers that watch every run.

#include "sim/checkers/checker.hpp"
#include "sim/history/history.hpp"

#include <memory>

namespace glasslog::sim {

// Checks the log end and the high watermark of each replica, event by event.
std::unique_ptr<Checker> make_basic_log_checks(const Promises& promises, Reporter report);

// Checks what producers and consumers have seen. `history` must outlive the checker.
std::unique_ptr<Checker> make_basic_client_checks(const History& history, Reporter report);

}  // namespace glasslog::sim
