#pragma once

// The rules of `glasslog doctor`: from a configuration and measurements to findings. No I/O.

#include "core/broker/config/config.hpp"
#include "core/os/machine.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::cli {

// failure: the node would not start, or would soon stop.
enum class Severity : std::uint8_t { ok, warning, failure };

struct Diagnosis {
    Severity severity = Severity::ok;
    std::string
        check;  // "ports", "limits", "disk", "files", "topics", "clock", "settings", "guests"
    std::string text;  // what was found; unless it is ok, also what to do
};

using Diagnoses = std::vector<Diagnosis>;

struct LimitFacts {
    std::size_t descriptor_count_max = 0;
    std::int64_t processor_count = 0;
};

struct ClockFacts {
    std::optional<bool> is_synchronized;
    WallTime now;
    std::optional<WallTime> last_write;  // to the data directory
};

// Connections get less than half of the file descriptors: without a descriptor for a log file the
// broker would have to stop.
std::int64_t connections_within(std::size_t descriptor_count_max);

// True for equal names, and for localhost and 127.0.0.1.
bool is_same_host(std::string_view left, std::string_view right);

// Each function appends its findings. The second function includes the checks of the first.
void diagnose_advertised_ports(const broker::Config& config, Diagnoses& out);
void diagnose_advertised(const broker::Config& config, Diagnoses& out);
void diagnose_limits(const broker::Config& config, const LimitFacts& facts, Diagnoses& out);
void diagnose_disk(const os::DiskFacts& facts, Diagnoses& out);
void diagnose_clock(const ClockFacts& facts, Diagnoses& out);
void diagnose_unused_settings(const broker::Config& config, Diagnoses& out);

}  // namespace glasslog::cli
