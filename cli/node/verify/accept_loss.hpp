#pragma once

// The way out for a damaged log of which no intact replica exists.
//
// Each damaged range is replaced by a batch without records, as compaction leaves them. All other
// records keep their offsets, and no offset is used twice. Only the metadata log is cut at the
// damage, because its later records can depend on the lost ones. The old files are set aside.

#include "cli/node/verify/findings.hpp"
#include "cli/node/verify/log_survey.hpp"

#include <string>
#include <vector>

namespace glasslog::cli {

struct LossPlan {
    LogFolder log;
    Offset log_start{0};
    std::vector<Offset> flawed_segments = {};
    std::vector<std::string> damaged_snapshots = {};
    std::vector<VerifyFinding> lost = {};
    std::vector<VerifyFinding> mended = {};  // batches that only get the right header
    std::optional<Offset> cut = {};
    std::vector<ProducerId> doubtful_producers = {};  // the end of their transaction may be lost

    bool is_empty() const { return flawed_segments.empty() && damaged_snapshots.empty(); }
};

// The caller must hold the lock of the data directory from the first call to the end of the second.
Expected<LossPlan, IoError> plan_loss(const std::string& folder);

// Returns the files that were set aside. After a crash, both calls can be repeated.
Expected<std::vector<std::string>, IoError> accept_loss(const LossPlan& plan);

}  // namespace glasslog::cli
