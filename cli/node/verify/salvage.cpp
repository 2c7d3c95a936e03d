#include "cli/node/verify/salvage.hpp"

#include "cli/node/verify/read_directory.hpp"
#include "core/protocol/batch/record_batch.hpp"

#include <algorithm>
#include <filesystem>

namespace glasslog::cli {
namespace {

// An offset and a leader epoch identify a batch. With another epoch, the two logs have diverged.
bool is_of_log(const LogFolder& log, Offset base, LeaderEpoch epoch) {
    return log.seal && log.seal->seal.epochs.epoch_at(base) == epoch;
}

}  // namespace

Expected<CopiedBatches, IoError> salvage_from_folder(const std::string& path,
                                                     const LossPlan& plan) {
    const LogFolder other = TRY(read_log_folder(path, {}));
    if (!other.seal || !plan.log.seal ||
        other.seal->seal.topic_id != plan.log.seal->seal.topic_id ||
        std::filesystem::path(path).filename() != std::filesystem::path(plan.log.path).filename())
        return Unexpected{
            IoError{.subject = path,
                    .detail = "its name and its seal must be those of this partition"}};
    CopiedBatches found;
    for (const PlannedSegment& segment : other.segments) {
        const bool is_needed = std::ranges::any_of(plan.lost, [&](const VerifyFinding& lost) {
            return segment.base < lost.end && (!segment.limit || lost.from < *segment.limit);
        });
        if (!is_needed) continue;
        const SegmentSurvey survey = TRY(survey_segment(other, segment));
        if (!survey.bytes) {
            return Unexpected{
                IoError{.subject = other.file_of(segment.base, storage::SegmentFile::log),
                        .detail = "it is missing, but may have the records; copy the whole folder, "
                                  "or leave this copy out if its replica lacks the file too"}};
        }
        for (const SurveyedBatch& batch : survey.batches) {
            const ByteView bytes = survey.bytes->view().subspan(batch.position, batch.size);
            const bool is_lost = std::ranges::any_of(plan.lost, [&](const VerifyFinding& lost) {
                return lost.from <= batch.base && batch.end <= lost.end;
            });
            if (is_lost && protocol::BatchView::read(bytes)->record_count() > 0 &&
                is_of_log(plan.log, batch.base, batch.epoch))
                found[batch.base] = {batch.end, path, Bytes::copy_of(bytes)};
        }
    }
    return found;
}

}  // namespace glasslog::cli
