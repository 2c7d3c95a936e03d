#pragma once

// Before records are given up, the other replicas are asked for them.
//
// A node repairs its first damaged batch before it turns to the next. Suppose that all replicas
// have lost offset 10, and A has also lost 30. A never gets to 30, which the others have intact.

#include "cli/common/session.hpp"
#include "cli/node/verify/accept_loss.hpp"

namespace glasslog::cli {

struct Salvage {
    CopiedBatches batches;
    // Each names a replica that may have lost records of the plan, but cannot supply them.
    std::vector<VerifyFinding> doubts;
};

// Reads the offsets in `plan.lost` from a copy of another replica's folder. A replica that has
// stopped at damage serves nothing behind it, but its files have the rest.
Expected<CopiedBatches, IoError> salvage_from_folder(const std::string& path, const LossPlan& plan);

// Asks every other replica for the offsets in `plan.lost`.
Expected<Salvage, client::ClientError> salvage_from_replicas(SessionConfig config,
                                                             const LossPlan& plan);

}  // namespace glasslog::cli
