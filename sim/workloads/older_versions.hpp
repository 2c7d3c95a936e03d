#pragma once

// Makes a client send older versions of its requests. A layer on its connections lowers the highest
// versions in each response to ApiVersions, so the client negotiates as it would with an old
// broker, and the broker sees what an old client would send.

#include "core/protocol/api.hpp"
#include "core/runtime/runtime.hpp"
#include "sim/language/scenario.hpp"
#include "sim/workloads/layers.hpp"

#include <cstdint>
#include <map>

namespace glasslog::sim {

// The highest version of each request. An API without an entry has no limit.
using VersionLimits = std::map<protocol::ApiKey, std::int16_t>;

// Returns the limits that the load or the cluster line asks for. No limit is below the version that
// the options of the load need, such as JoinGroup 5 for a static member.
VersionLimits version_limits_of(const LoadSpec& load,
                                const Scenario& setup,
                                runtime::Random& random);

// True if a Fetch can name its topics by their ids: it has version 13, and Metadata returns the
// ids, which it does from version 10 on. Source: KIP-516.
bool can_fetch_by_id(const VersionLimits& limits);

// Adds the layer to a connection to a broker.
ConnectionPtr limit_versions(ConnectionPtr inner,
                             runtime::Executor& executor,
                             VersionLimits limits);

}  // namespace glasslog::sim
