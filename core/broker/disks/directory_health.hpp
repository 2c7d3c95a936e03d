#pragma once

// DirectoryHealth: what /health and the metrics show of a log directory.

#include "core/replication/directories/disk_guard.hpp"
#include "core/runtime/disk.hpp"

#include <cstdint>
#include <string>

namespace glasslog::broker {

struct DirectoryHealth {
    std::string path;
    replication::DiskCondition condition = {};
    bool has_failed = false;
    std::int64_t stall_count = 0;
    runtime::Disk::Space space = {};
};

}  // namespace glasslog::broker
