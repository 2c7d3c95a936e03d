#pragma once

// A script without faults, and the digest of the records that it leaves. A script is a list of the
// client commands of sim/partitions: produce, prune, move and elect. Each is complete before the
// next one begins.

#include "core/base/random.hpp"
#include "core/client/cluster.hpp"
#include "core/client/records.hpp"
#include "sim/direct/partitions/command.hpp"
#include "sim/direct/partitions/options.hpp"

#include <array>
#include <functional>
#include <vector>

namespace glasslog::digest {

inline constexpr sim::partitions::WorldOptions shape{.brokers = 4, .replicas = 3, .partitions = 2};

struct Script {
    std::string topic;
    std::vector<sim::partitions::Command> commands;
};

// A hash over the offsets, keys, values and headers of one partition.
struct Digest {
    std::int64_t record_count = 0;
    StableHash hash;

    void add(Offset offset, const client::NewRecord& record);
};

using Digests = std::array<Digest, sim::partitions::partitions_max>;

// The records of a partition's batch with this number, counted from 1.
std::vector<client::NewRecord> records_of(std::size_t partition, std::int64_t number);

// Runs the runtime until the condition holds.
using RunUntil = std::function<void(const std::function<bool()>&)>;

// Executes the script with producers and an admin client, and reads the result with a consumer.
// The cluster has the brokers 1 to 4. Ends the program after an error.
Digests run_with_clients(const Script& script,
                         const runtime::Runtime& runtime,
                         const client::ClusterConfig& cluster,
                         const RunUntil& run_until);

}  // namespace glasslog::digest
