#pragma once

// The way out for a damaged log of which no intact replica exists.
//
// Each damaged range that no other replica can supply is replaced by a batch without records, as
// compaction leaves them. All other records keep their offsets, and no offset is used twice. Only
// the metadata log is cut at the damage, because its later records can depend on the lost ones. The
// old files are set aside.

#include "cli/node/verify/findings.hpp"
#include "cli/node/verify/log_survey.hpp"

#include <map>
#include <string>
#include <vector>

namespace glasslog::cli {

struct CopiedBatch {
    Offset end;
    std::string source;  // the folder
    Bytes bytes;
};

using CopiedBatches = std::map<Offset, CopiedBatch>;  // by base offset

struct LossPlan {
    LogFolder log;
    Offset log_start{0};
    CopiedBatches copies = {};
    std::vector<Offset> flawed_segments = {};
    std::vector<std::string> damaged_snapshots = {};
    std::vector<VerifyFinding> lost = {};
    std::vector<VerifyFinding> mended = {};  // copied batches, and those that get a new header
    std::optional<Offset> cut = {};
    std::vector<ProducerId> doubtful_producers = {};  // the end of their transaction may be lost

    bool is_empty() const { return flawed_segments.empty() && damaged_snapshots.empty(); }
};

// Makes a process of root continue as the folder's user, and refuses any third user. The node could
// not open the files that they would create.
Expected<void, IoError> become_owner_of(const std::string& folder);

// The caller must hold the lock of the data directory from the first call to the end of the second.
// Each of the copies must lie within a lost range of the plan without them.
Expected<LossPlan, IoError> plan_loss(const std::string& folder, CopiedBatches copies = {});

// Returns the files that were set aside. After a crash, both calls can be repeated.
Expected<std::vector<std::string>, IoError> accept_loss(const LossPlan& plan);

}  // namespace glasslog::cli
