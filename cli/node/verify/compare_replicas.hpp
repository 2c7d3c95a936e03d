#pragma once

// Compares the replicas of a running cluster, batch by batch, below their common high watermark.
// Those of a compacted topic are also compared key by key (compare_keys.hpp).

#include "cli/common/session.hpp"
#include "cli/node/verify/findings.hpp"

#include <string>
#include <vector>

namespace glasslog::cli {

// Without topics, all are compared. A replica that does not answer is a finding, and no error.
Expected<VerifyReport, client::ClientError> compare_replicas(SessionConfig config,
                                                             const std::vector<std::string>& topics,
                                                             const VerifyProgress& progress);

}  // namespace glasslog::cli
