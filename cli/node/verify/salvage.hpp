#pragma once

// Before records are given up, they are sought in the files of the other replicas.
//
// A node repairs its first damaged batch before it turns to the next. Suppose that all replicas
// have lost offset 10, and A has also lost 30. A never gets to 30, which the others have intact.
// Asking their nodes is not enough: behind a wrong length, or on an offline disk, a node refuses
// intact batches with the same error as damaged ones.

#include "cli/node/verify/accept_loss.hpp"

namespace glasslog::cli {

// Reads the offsets in `plan.lost` from a copy of another replica's folder.
Expected<CopiedBatches, IoError> salvage_from_folder(const std::string& path, const LossPlan& plan);

}  // namespace glasslog::cli
