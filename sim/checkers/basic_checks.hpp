#pragma once

// The checker that watches every run.

#include "sim/checkers/checker.hpp"
#include "sim/history/history.hpp"

#include <memory>

namespace glasslog::sim {

std::unique_ptr<Checker> make_basic_checks(const History& history, Reporter report);

}  // namespace glasslog::sim
