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

bool is_segment_with_records(const runtime::DirectoryEntry& entry) {
    return entry.name.ends_with(".log") && entry.size > 0;
}

Expected<void, IoError> check_copy(const LogFolder& copy, const LogFolder& own) {
    const auto refuse = [](const LogFolder& log, const char* why) {
        return Unexpected{IoError{.subject = log.path, .detail = why}};
    };
    if (!own.seal)
        return refuse(own, "it has no intact seal to check copies with; start and stop its node");
    if (!copy.seal || copy.seal->seal.topic_id != own.seal->seal.topic_id ||
        std::filesystem::path(copy.path).filename() != std::filesystem::path(own.path).filename())
        return refuse(copy, "its name and its seal must be those of this partition");
    // The records can be in a file that does not have the name of a segment yet.
    if (copy.is_changing())
        return refuse(copy, "its node was replacing segments; copy it again, into an empty folder");
    return {};
}

}  // namespace

Expected<CopiedBatches, IoError> salvage_from_folder(const std::string& path,
                                                     const LossPlan& plan) {
    const LogFolder other = TRY(read_log_folder(path, {}));
    TRY(check_copy(other, plan.log));
    // The folder that stands in for a lost one has no epochs, so it would reject every batch.
    const auto lacks_epoch = [&](const VerifyFinding& lost) {
        return !plan.log.seal->seal.epochs.epoch_at(lost.from);
    };
    if (std::ranges::any_of(plan.lost, lacks_epoch) &&
        std::ranges::none_of(plan.log.entries, is_segment_with_records)) {
        return Unexpected{IoError{.subject = plan.log.path,
                                  .detail = "it has nothing left to check copies with; replace the "
                                            "whole folder with the copy, and start its node"}};
    }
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
