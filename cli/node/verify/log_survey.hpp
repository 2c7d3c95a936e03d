#pragma once

// Finds the intact batches of a log and the flaws between them. Unlike recovery, it goes on after a
// flaw, so that it can say exactly which offsets are affected.

#include "core/base/bytes.hpp"
#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/runtime/disk.hpp"
#include "core/storage/integrity/seal.hpp"
#include "core/storage/names.hpp"

#include <optional>
#include <string>
#include <vector>

namespace glasslog::cli {

enum class VerifyDepth : std::uint8_t {
    seals,    // reads small files and the metadata log, and compares the sizes of the others
    batches,  // reads everything
};

// What the data directory says about a log.
struct LogContext {
    bool is_clean = false;   // the node has stopped cleanly
    bool is_foreign = true;  // see storage::OpenedDirectory
    Offset recovery_point{0};
    Offset log_start{0};
    VerifyDepth depth = VerifyDepth::batches;
};

// What the seal and the names of the files say about one segment.
struct PlannedSegment {
    Offset base;
    Offset end_min;                    // its batches reach at least this far
    std::optional<Offset> limit = {};  // the base of the next segment
    bool has_gaps = true;
    std::optional<storage::SegmentClaim> claim = {};  // set if its files must be exactly these
};

struct LogFolder {
    std::string path;
    std::vector<runtime::DirectoryEntry> entries = {};
    std::optional<storage::DecodedSeal> seal = {};
    std::string seal_fault = {};                // why an existing seal cannot be used
    std::vector<PlannedSegment> segments = {};  // includes those whose file is missing

    std::string file_of(Offset base, storage::SegmentFile kind) const;
    bool is_metadata_log() const;

    // True if a compaction or a restart is replacing segments, which the next start completes.
    bool is_changing() const;
};

// Reads the seal first: a running node only adds to what it claims.
Expected<LogFolder, IoError> read_log_folder(const std::string& path, const LogContext& context);

// A batch with a right checksum. `base` and `epoch` are what its header should have.
struct SurveyedBatch {
    std::size_t position = 0;
    std::size_t size = 0;
    Offset base;
    Offset end;
    LeaderEpoch epoch;
};

struct SegmentFlaw {
    Offset from;
    Offset end;  // equals `from` if it is unknown
    std::string reason;
    bool is_of_header = false;  // the records are intact, and the right header is known
};

struct SegmentSurvey {
    std::optional<Bytes> bytes;  // no value: the file is missing
    std::vector<SurveyedBatch> batches = {};
    std::vector<SegmentFlaw> flaws = {};
};

Expected<SegmentSurvey, IoError> survey_segment(const LogFolder& log, const PlannedSegment& plan);

}  // namespace glasslog::cli
