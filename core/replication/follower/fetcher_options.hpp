#pragma once

// The settings of a follower's Fetch requests.

#include "core/base/time.hpp"
#include "core/base/uuid.hpp"
#include "core/config/settings/replication.hpp"

#include <cstdint>
#include <string>

namespace glasslog::replication {

struct FetcherOptions {
    std::string listener;  // inter.broker.listener.name
    Uuid incarnation;      // with which this process registers; zero in ZooKeeper mode
    Duration wait_max = settings::replica_fetch_wait_max.default_value;
    std::int32_t bytes_min = settings::replica_fetch_min_bytes.default_value;
    std::int32_t partition_bytes_max = settings::replica_fetch_max_bytes.default_value;
    std::int32_t response_bytes_max = settings::replica_fetch_response_max_bytes.default_value;
    Duration backoff_max = settings::replica_fetch_backoff.default_value;
    Duration request_timeout = settings::replica_socket_timeout.default_value;
};

}  // namespace glasslog::replication
