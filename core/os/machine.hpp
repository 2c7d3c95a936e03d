#pragma once

// Measurements of this machine and this process, for `glasslog doctor` and the metrics. They may
// block: none may be called on a reactor.

#include "core/base/time.hpp"
#include "core/runtime/disk.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace glasslog::os {

struct DiskFacts {
    std::string path;  // the directory that was measured
    runtime::Disk::Space space;
    bool is_in_memory = false;
    bool is_remote = false;
    Duration sync_time;  // the median for a write of 4 KiB and its sync
};

// Measures the directory, or its nearest parent that exists, with a temporary file. Fails if it
// cannot be written.
Expected<DiskFacts, IoError> measure_disk(const std::string& directory);

// True if a service such as NTP keeps the clock right. Empty if the kernel does not report it.
std::optional<bool> is_clock_synchronized();

// The name of this machine; "localhost" if it has none.
std::string host_name();

// The processors on which this process may run.
std::int64_t processor_count();

struct ProcessUsage {
    Duration cpu_time;
    std::int64_t resident_bytes = 0;
    std::int64_t descriptor_count = 0;
    std::int64_t descriptor_count_max = 0;
};

ProcessUsage process_usage();

// Keeps the secrets in this process's memory out of core dumps.
void forbid_core_dumps();

// Reads a line from standard input. At a terminal it prints the prompt, and hides what is typed.
std::string read_password(const char* prompt);

}  // namespace glasslog::os
