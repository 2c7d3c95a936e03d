#include "cli/node/verify/log_survey.hpp"

#include "cli/node/verify/read_directory.hpp"
#include "core/base/internal_topics.hpp"
#include "core/os/disk/directory_work.hpp"
#include "core/protocol/batch/record_batch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

namespace glasslog::cli {
namespace {

using PlannedSegments = std::map<Offset, PlannedSegment>;

PlannedSegment& planned_at(PlannedSegments& all, Offset base) {
    return all.try_emplace(base, PlannedSegment{base, base}).first->second;
}

// Adds the segments that are missing, unless they lie below the log start.
void apply_seal(const storage::Seal& seal, const LogContext& context, PlannedSegments& all) {
    const Offset start = std::max(context.log_start, seal.log_start);
    for (const auto& [base, claim] : seal.segments) {
        const bool is_inside = !all.empty() && base >= all.begin()->first;
        if (claim.end > start || is_inside) planned_at(all, base).claim = claim;
    }
    // A segment is claimed only when the name of its successor is durable.
    if (!all.empty() && all.rbegin()->second.claim)
        planned_at(all, all.rbegin()->second.claim->end);
    if (seal.closed && context.is_clean) planned_at(all, seal.closed->base).claim = seal.closed;
    all.erase(all.begin(), all.lower_bound(seal.first_base));
    const Offset first = all.empty() ? seal.synced_end : all.begin()->first;
    if (first > std::max(start, seal.first_base)) planned_at(all, seal.first_base);
    for (auto& [base, one] : all) {
        one.has_gaps = one.claim ? one.claim->is_compacted : seal.allows_gaps_in(base);
        if (one.claim) one.end_min = one.claim->end;
    }
}

PlannedSegments segments_by_base(const LogFolder& log, const LogContext& context) {
    PlannedSegments all;
    for (const runtime::DirectoryEntry& entry : log.entries) {
        const auto name = storage::parse_segment_file_name(entry.name);
        if (name && name->kind == storage::SegmentFile::log) planned_at(all, name->base);
    }
    if (log.is_changing()) return all;
    if (log.seal) apply_seal(log.seal->seal, context, all);
    // After a clean stop, the recovery point is the log end.
    const Offset end = std::max(log.seal ? log.seal->seal.synced_end : Offset(0),
                                context.is_clean ? context.recovery_point : Offset(0));
    if (all.empty() && end > context.log_start) planned_at(all, context.log_start);
    if (!all.empty()) all.rbegin()->second.end_min = std::max(all.rbegin()->second.end_min, end);
    return all;
}

class SegmentSurveyor {
public:
    SegmentSurveyor(const LogFolder& log, const PlannedSegment& plan, SegmentSurvey& survey)
        : log_(log), plan_(plan), survey_(survey), next_(plan.base) {
        if (survey.bytes) bytes_ = survey.bytes->view();
    }

    // In a compacted segment, the offset index has an entry for each batch that follows a gap.
    void trust_index(storage::OffsetIndex index) { index_ = std::move(index); }

    void run() {
        while (position_ < bytes_.size()) {
            const auto batch = protocol::BatchView::read(bytes_.subspan(position_));
            if (batch && batch->is_crc_right() && batch->last_offset_delta() >= 0) {
                take(*batch);
            } else {
                skip(batch ? "wrong checksum" : std::string(name(batch.error())));
            }
        }
        if (next_ < plan_.end_min || !survey_.bytes) {
            const char* const reason = survey_.bytes ? "the file ends too early" : "it is missing";
            survey_.flaws.push_back({next_, plan_.end_min, reason});
        }
        // The file of a compacted segment can be that of an earlier compaction.
        if (survey_.flaws.empty() && plan_.claim && plan_.claim->log_bytes != bytes_.size()) {
            const std::string reason =
                fmt::format("it has {} bytes, not {}", bytes_.size(), plan_.claim->log_bytes);
            survey_.flaws.push_back({plan_.base, next_, reason, true});
        }
    }

private:
    bool is_within(Offset base) const {
        return base >= next_ && base < plan_.limit.value_or(plan_.base + INT32_MAX);
    }

    // Goes on at the next intact batch.
    void skip(const std::string& why) {
        const std::string reason = fmt::format("bad batch at byte {} ({})", position_, why);
        Offset end = std::max(next_, plan_.end_min);
        for (++position_; position_ < bytes_.size(); ++position_) {
            const auto batch = protocol::BatchView::read(bytes_.subspan(position_));
            if (!batch || !is_within(batch->base_offset()) || !batch->is_crc_right()) continue;
            end = batch->base_offset();
            break;
        }
        survey_.flaws.push_back({next_, end, reason});
        next_ = end;
    }

    // Returns where the batch must begin, or nothing if its offset is wrong and the right one is
    // unknown. No checksum covers a base offset, so the neighbours are the only witnesses.
    std::optional<Offset> base_of(const protocol::BatchView& batch) const {
        const Offset base = batch.base_offset();
        const std::int64_t count = std::int64_t{batch.last_offset_delta()} + 1;
        if (index_) {
            const std::optional<Offset> last = index_->last_offset_at(position_);
            return last ? *last - (count - 1) : next_;
        }
        if (base == next_) return base;
        const auto after = protocol::BatchView::read(bytes_.subspan(position_ + batch.size()));
        const std::optional<Offset> following = after ? after->base_offset() : plan_.limit;
        if (following ? *following == next_ + count : !plan_.has_gaps) return next_;
        const bool fits = is_within(base) && is_within(base + (count - 1));
        return fits ? std::optional(base) : std::nullopt;
    }

    LeaderEpoch epoch_of(const protocol::BatchView& batch, Offset base) const {
        if (log_.seal && base < log_.seal->seal.synced_end) {
            if (const auto sealed = log_.seal->seal.epochs.epoch_at(base)) return *sealed;
        }
        return batch.leader_epoch();
    }

    void take(const protocol::BatchView& batch) {
        const std::optional<Offset> base = base_of(batch);
        if (!base) return skip(fmt::format("base offset {}", batch.base_offset()));
        const SurveyedBatch taken{position_,
                                  batch.size(),
                                  *base,
                                  *base + batch.last_offset_delta() + 1,
                                  epoch_of(batch, *base)};
        // No leader has appended this batch, so a corrected header would not make it the right one.
        if (batch.leader_epoch() == no_leader_epoch && taken.epoch != no_leader_epoch)
            return skip("no leader epoch, as in a file of glasslog backup");
        if (*base > next_ && !plan_.has_gaps)
            survey_.flaws.push_back(
                {next_, *base, fmt::format("missing before byte {}", position_)});
        const auto flaw = [&](std::string_view field, std::int64_t value) {
            survey_.flaws.push_back(
                {taken.base,
                 taken.end,
                 fmt::format("the batch at byte {} has the wrong {} {}", position_, field, value),
                 true});
        };
        if (batch.base_offset() != *base) flaw("base offset", batch.base_offset().value());
        if (batch.leader_epoch() != taken.epoch) flaw("leader epoch", batch.leader_epoch().value());
        survey_.batches.push_back(taken);
        position_ += batch.size();
        next_ = taken.end;
    }

    const LogFolder& log_;
    const PlannedSegment& plan_;
    SegmentSurvey& survey_;
    ByteView bytes_;
    std::optional<storage::OffsetIndex> index_;
    std::size_t position_ = 0;
    Offset next_;
};

}  // namespace

std::string LogFolder::file_of(Offset base, storage::SegmentFile kind) const {
    return fmt::format("{}/{}", path, storage::segment_file_name(base, kind));
}

bool LogFolder::is_metadata_log() const {
    return os::absolute_path(path).ends_with(fmt::format("/{}", metadata_partition_name));
}

bool LogFolder::is_changing() const {
    return std::ranges::any_of(entries, [](const runtime::DirectoryEntry& entry) {
        return entry.name.ends_with(".swap") || entry.name.ends_with(".restart.deleted");
    });
}

Expected<LogFolder, IoError> read_log_folder(const std::string& path, const LogContext& context) {
    LogFolder log{path};
    const auto text = TRY(read_if_present(fmt::format("{}/{}", path, storage::seal_file_name)));
    if (text) {
        auto seal = storage::decode_seal(text->view());
        if (!seal) log.seal_fault = seal.error().text();
        if (seal) log.seal = std::move(*seal);
    }
    if (log.seal && context.is_clean && log.seal->seal.closed &&
        log.seal->seal.closed->end < context.recovery_point) {
        log.seal_fault = "it is outdated";
        log.seal.reset();
    }
    if (log.seal && log.seal->seal.first_base == storage::withdrawn_base) log.seal.reset();
    log.entries = TRY(os::list_directory(path));
    for (const auto& [base, one] : segments_by_base(log, context)) {
        if (!log.segments.empty()) {
            PlannedSegment& before = log.segments.back();
            before.limit = base;
            if (!before.has_gaps) before.end_min = base;
        }
        log.segments.push_back(one);
    }
    return log;
}

Expected<SegmentSurvey, IoError> survey_segment(const LogFolder& log, const PlannedSegment& plan) {
    SegmentSurvey survey{TRY(read_if_present(log.file_of(plan.base, storage::SegmentFile::log)))};
    SegmentSurveyor surveyor(log, plan, survey);
    if (plan.claim && plan.has_gaps) {
        const Bytes file =
            TRY(read_if_present(log.file_of(plan.base, storage::SegmentFile::offset_index)))
                .value_or(Bytes());
        const auto index = storage::decode_offset_index(file.view(),
                                                        {plan.base, plan.claim->log_bytes},
                                                        storage::Padding::none);
        if (index && storage::sum_of(file.view()) == plan.claim->offset_index)
            surveyor.trust_index(*index);
    }
    surveyor.run();
    return survey;
}

}  // namespace glasslog::cli
