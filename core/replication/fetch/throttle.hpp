#pragma once

// Throttle limits the bytes per second that are replicated, so that moving partitions does not slow
// down clients. Only the replicas that the topic lists are limited, and only while they are not in
// sync. The limit is an average: a response can exceed it, and the following ones then wait.
// Source: KIP-73.

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/metadata/configs/configs.hpp"
#include "core/metadata/image/image.hpp"
#include "core/replication/partition/state.hpp"

#include <cstdint>
#include <optional>
#include <string_view>

namespace glasslog::replication {

// `replicas` is leader.replication.throttled.replicas or follower.replication.throttled.replicas of
// the topic, "*" or "PARTITION:BROKER,…".
bool is_throttled(std::string_view replicas, PartitionIndex partition, NodeId broker);

// Returns the rate of a broker as leader or follower, in bytes per second, divided among the
// reactors that have a throttled replica to copy. An empty rate means no limit.
std::optional<std::int64_t> rate_per_reactor(const metadata::Image& image,
                                             NodeId broker,
                                             Role role,
                                             std::int32_t reactor_count);

// A broker's setting of bytes per second, divided among its reactors. An empty rate means no limit.
std::optional<std::int64_t> share_of_rate(const metadata::ConfigLayers& layers,
                                          const config::Setting<std::int64_t>& setting,
                                          std::int32_t reactor_count);

class Throttle {
public:
    // Sets the rate of this reactor, which must be positive. An empty rate means no limit. The rate
    // also applies to bytes that were added before.
    void set_rate(Instant now, std::optional<std::int64_t> bytes_per_second);

    // Returns a time up to `now` if throttled replicas may continue. Otherwise it returns when to
    // check again, which is within half a second, because the configuration can change.
    Instant free_at(Instant now) const;

    void add(Instant now, std::size_t bytes);

private:
    std::optional<std::int64_t> rate_;
    Instant free_at_;
};

// The limits of this reactor as leader and as follower.
struct Throttles {
    Throttle leader;    // leader.replication.throttled.rate
    Throttle follower;  // follower.replication.throttled.rate
};

}  // namespace glasslog::replication
