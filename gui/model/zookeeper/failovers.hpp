#pragma once

// The fail-overs of real controllers that docs/images/failover.csv records. The build puts that
// table into the program, so the lesson shows the figures of the last measurement.

#include <cstdint>
#include <string>
#include <vector>

namespace glasslog::gui {

// One row of the table; tests/bench/zookeeper/failover.py defines its columns.
struct Failover {
    std::string system;  // "apache-zookeeper"
    std::int64_t partitions = 0;
    double wait_seconds = 0;  // from the kill until the timeouts have ended
    double work_seconds = 0;  // from then until all partitions are served
};

// Returns the rows in the order of the table: by system, and then by partitions.
std::vector<Failover> measured_failovers();

}  // namespace glasslog::gui
