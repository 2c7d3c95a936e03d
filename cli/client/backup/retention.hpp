#pragma once

// Keeps a cluster from deleting the records that a restore has just written. Retention counts from
// their original timestamps, and they can take more space than in the cluster that they come from.

#include "cli/client/backup/job.hpp"

namespace glasslog::cli::backup {

// What the saved records of a topic are like. The sizes are upper bounds, without compression.
struct Extent {
    std::int64_t oldest_ms = INT64_MAX;  // among the records that have a timestamp
    std::int64_t partition_bytes = 0;    // The largest partition has this size.
    std::int64_t record_bytes = 0;       // The largest record has this size.
};

// Changes `final_settings`, with which the existing topic is to be left, and adds a warning for
// each change to the manifest. Only warns of a key in `chosen`.
Result<> protect_records(Job& job,
                         const std::string& topic,
                         const Extent& extent,
                         const Settings& chosen,
                         Settings& final_settings);

}  // namespace glasslog::cli::backup
