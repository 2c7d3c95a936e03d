#include "cli/node/verify/check_log.hpp"

#include "cli/node/verify/log_survey.hpp"
#include "cli/node/verify/read_directory.hpp"
#include "core/log/producer_state.hpp"
#include "core/os/process.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "core/raft/quorum_state.hpp"
#include "core/raft/snapshot_file.hpp"
#include "core/storage/dump.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::cli {
namespace {

using storage::SegmentFile;

// Kafka can give an entry the last offset of several batches that it has appended together.
std::string offset_index_fault(const Bytes& file, Offset base, const SegmentSurvey& survey) {
    const auto index = storage::decode_offset_index(file.view(),
                                                    {base, survey.bytes->size()},
                                                    storage::Padding::zeros);
    if (!index) return index.error().text();
    for (const storage::OffsetIndexEntry& entry : index->entries()) {
        const auto position = static_cast<std::size_t>(entry.position);
        const auto batch =
            std::ranges::lower_bound(survey.batches, position, {}, &SurveyedBatch::position);
        const Offset offset = base + entry.relative_offset;
        const bool is_right = batch != survey.batches.end() && batch->position == position &&
                              offset >= batch->base && offset < survey.batches.back().end;
        if (!is_right) return fmt::format("no batch at byte {} has offset {}", position, offset);
    }
    return {};
}

std::string time_index_fault(const Bytes& file, Offset base, const SegmentSurvey& survey) {
    const auto index = storage::decode_time_index(file.view(), base, storage::Padding::zeros);
    if (!index) return index.error().text();
    for (const storage::TimestampOffset& entry : index->entries()) {
        const auto at =
            std::ranges::upper_bound(survey.batches, entry.offset, {}, &SurveyedBatch::end);
        const std::int64_t time = entry.timestamp.milliseconds();
        if (at != survey.batches.end()) {
            const auto batch =
                protocol::BatchView::read(survey.bytes->view().subspan(at->position));
            if (batch && batch->max_timestamp() == time) continue;
        }
        return fmt::format("the batch of offset {} lacks the timestamp {}", entry.offset, time);
    }
    return {};
}

class LogChecker {
public:
    LogChecker(LogFolder log, const LogContext& context, VerifyReport& report)
        : log_(std::move(log)), context_(context), report_(report) {}

    Expected<void, IoError> run() {
        check_seal();
        TRY(check_topic_id());
        for (const PlannedSegment& plan : log_.segments) {
            TRY(context_.depth == VerifyDepth::seals ? check_sizes(plan) : check_segment(plan));
            if (!plan.claim || !plan.claim->has_snapshot) continue;
            const std::string snapshot = log_.file_of(plan.claim->end, SegmentFile::snapshot);
            if (!os::path_exists(snapshot)) add(snapshot, "it is missing");
        }
        if (log_.is_metadata_log())
            check_pair(in(raft::quorum_state_file_name), context_.is_foreign, report_);
        if (context_.depth == VerifyDepth::seals) return {};
        TRY(check_epoch_file());
        for (const runtime::DirectoryEntry& entry : log_.entries)
            TRY(check_snapshot(entry.name));
        const Offset start = log_.segments.empty() ? Offset(0) : log_.segments.front().base;
        if (log_.is_metadata_log() && start > snapshot_end_)
            add(log_.path, fmt::format("no intact snapshot has the records below {}", start));
        return {};
    }

private:
    std::string in(std::string_view name) const { return fmt::format("{}/{}", log_.path, name); }

    void add(std::string path, std::string reason, FindingKind kind = FindingKind::damage) {
        if (!reason.empty()) report_.findings.push_back({kind, std::move(path), std::move(reason)});
    }

    // True if a crash can have torn what was written from this offset on.
    bool may_be_torn(Offset offset) const {
        const Offset synced = log_.seal ? log_.seal->seal.synced_end : context_.recovery_point;
        return !context_.is_clean && offset >= synced;
    }

    void check_seal() {
        const std::string path = in(storage::seal_file_name);
        storage::Authorship own;
        own.add_folder(log_.entries);
        add(path, log_.seal_fault);
        if (own.has_unsealed_records && !context_.is_foreign) add(path, "it is missing");
        if (log_.is_changing()) {
            add(log_.path,
                "its segments are being replaced, so they are not compared with the seal",
                FindingKind::note);
        }
        if (!log_.seal) return;
        if (log_.seal->has_broken_end) {
            add(path,
                fmt::format("line {} is broken", log_.seal->line_count + 2),
                context_.is_clean ? FindingKind::damage : FindingKind::torn);
        } else if (context_.is_clean && !log_.seal->seal.closed) {
            add(path, "it lacks the last line that a clean stop writes", FindingKind::note);
        }
    }

    Expected<void, IoError> check_topic_id() {
        const std::string path = in(storage::partition_metadata_name);
        const auto file = TRY(read_if_present(path));
        Uuid sealed = log_.seal ? log_.seal->seal.topic_id : Uuid();
        if (log_.is_metadata_log() && file && log_.seal) sealed = metadata_topic_id;
        add(path, storage::judge_topic_id(file, sealed).damage);
        return {};
    }

    Expected<void, IoError> check_sizes(const PlannedSegment& plan) {
        const std::string name = storage::segment_file_name(plan.base, SegmentFile::log);
        const auto file =
            std::ranges::lower_bound(log_.entries, name, {}, &runtime::DirectoryEntry::name);
        if (file == log_.entries.end() || file->name != name) {
            add(in(name), "it is missing");
        } else if (plan.claim && file->size != plan.claim->log_bytes) {
            add(in(name), fmt::format("it has {} of {} bytes", file->size, plan.claim->log_bytes));
        }
        return {};
    }

    Expected<void, IoError> check_segment(const PlannedSegment& plan) {
        const SegmentSurvey survey = TRY(survey_segment(log_, plan));
        const std::string path = log_.file_of(plan.base, SegmentFile::log);
        for (const SegmentFlaw& flaw : survey.flaws) {
            const bool is_torn = !plan.claim && may_be_torn(flaw.from);
            report_.findings.push_back({is_torn ? FindingKind::torn : FindingKind::damage,
                                        path,
                                        flaw.reason,
                                        flaw.from,
                                        flaw.end});
        }
        report_.bytes += survey.bytes ? survey.bytes->size() : 0;
        report_.batch_count += survey.batches.size();
        for (const SurveyedBatch& batch : survey.batches)
            note_epoch(path, batch);
        for (const SegmentFile kind :
             {SegmentFile::offset_index, SegmentFile::time_index, SegmentFile::txn_index})
            TRY(check_index(plan, kind, survey));
        return {};
    }

    void note_epoch(const std::string& path, const SurveyedBatch& batch) {
        if (epochs_.empty() || batch.epoch != epochs_.back().first.epoch) {
            if (!epochs_.empty() && batch.epoch < epochs_.back().first.epoch) {
                report_.findings.push_back(
                    {may_be_torn(batch.base) ? FindingKind::torn : FindingKind::damage,
                     path,
                     fmt::format("leader epoch {} follows {}",
                                 batch.epoch,
                                 epochs_.back().first.epoch),
                     epochs_.back().second.base,
                     batch.end});
            }
            epochs_.emplace_back(batch, batch);
        }
        epochs_.back().second = batch;
    }

    // Without a claim, the indexes count only where they were complete and synced.
    Expected<void, IoError> check_index(const PlannedSegment& plan,
                                        SegmentFile kind,
                                        const SegmentSurvey& survey) {
        const bool is_settled = context_.is_clean || (!log_.seal && plan.limit &&
                                                      *plan.limit <= context_.recovery_point);
        if (!plan.claim && (!is_settled || log_.is_changing())) return {};
        const std::string path = log_.file_of(plan.base, kind);
        const auto found = TRY(read_if_present(path));
        const Bytes file = found.value_or(Bytes());
        if (plan.claim) {
            if (storage::sum_of(file.view()) != plan.claim->sum_for(kind))
                add(path, found ? "it differs from its checksum in the seal" : "it is missing");
        } else if (kind == SegmentFile::txn_index) {
            const auto entries = log::decode_transaction_index(file.view(), plan.base);
            if (!entries) add(path, entries.error().text());
        } else if (survey.flaws.empty()) {
            const auto fault =
                kind == SegmentFile::time_index ? time_index_fault : offset_index_fault;
            add(path, fault(file, plan.base, survey));
        }
        return {};
    }

    // The file is written in the background, so only after a clean stop must it match the batches.
    Expected<void, IoError> check_epoch_file() {
        const std::string path = in("leader-epoch-checkpoint");
        const auto file = TRY(read_if_present(path));
        const auto cache = file ? log::decode_epoch_checkpoint(file->view()) : log::EpochCache();
        if (!cache) add(path, cache.error().text());
        if (!cache || !context_.is_clean) return {};
        const Offset start =
            std::max(context_.log_start, log_.seal ? log_.seal->seal.log_start : Offset(0));
        for (const auto& [first, last] : epochs_) {
            if (last.end <= start || first.epoch == no_leader_epoch) continue;
            const Offset from = std::max(first.base, start);
            if (cache->epoch_at(from) == first.epoch &&
                cache->epoch_at(last.end - 1) == first.epoch)
                continue;
            report_.findings.push_back(
                {FindingKind::damage,
                 path,
                 file ? fmt::format("it lacks their epoch {}", first.epoch) : "it is missing",
                 from,
                 last.end});
            return {};
        }
        const storage::FileSum sum = storage::sum_of(file ? file->view() : ByteView());
        if (log_.seal && log_.seal->seal.closed && log_.seal->seal.epoch_file.value_or(sum) != sum)
            add(path, file ? "its checksum is wrong" : "it is missing");
        return {};
    }

    Expected<void, IoError> check_snapshot(const std::string& name) {
        const auto of_producers = storage::parse_segment_file_name(name);
        const auto of_metadata = raft::parse_snapshot_file_name(name);
        const bool is_of_producers = of_producers && of_producers->kind == SegmentFile::snapshot;
        if (!is_of_producers &&
            !(of_metadata && of_metadata->kind == raft::SnapshotFileKind::whole))
            return {};
        const auto file = TRY(read_if_present(in(name)));
        if (!file) return {};
        report_.bytes += file->size();
        if (is_of_producers) {
            const auto producers = log::decode_snapshot(file->view());
            const bool is_torn = may_be_torn(of_producers->base - 1);
            if (!producers)
                add(in(name),
                    producers.error().text(),
                    is_torn ? FindingKind::torn : FindingKind::damage);
            return {};
        }
        const auto snapshot = raft::decode_snapshot(*file, of_metadata->id.epoch);
        if (!snapshot) add(in(name), snapshot.error().text());
        if (snapshot) snapshot_end_ = std::max(snapshot_end_, of_metadata->id.end);
        return {};
    }

    const LogFolder log_;
    const LogContext& context_;
    VerifyReport& report_;
    std::vector<std::pair<SurveyedBatch, SurveyedBatch>> epochs_;  // first and last batch of each
    Offset snapshot_end_{0};
};

}  // namespace

VerifyReport check_log(const std::string& path, const LogContext& context) {
    VerifyReport report{.log_count = 1};
    auto log = read_log_folder(path, context);
    const Expected<void, IoError> outcome =
        log ? LogChecker(std::move(*log), context, report).run() : Unexpected{log.error()};
    if (!outcome) report.findings.push_back({FindingKind::unchecked, path, outcome.error().text()});
    return report;
}

void check_pair(const std::string& path, bool is_foreign, VerifyReport& report) {
    const auto pair = read_pair_of(path);
    if (!pair)
        return report.findings.push_back({FindingKind::unchecked, path, pair.error().text()});
    const storage::PairVerdict verdict = judge_pair(*pair, is_foreign);
    const std::string name = path.substr(path.rfind('/') + 1);
    if (verdict.is_damaged()) {
        report.findings.push_back(
            {FindingKind::damage, verdict.damaged_path(path), verdict.reason});
    } else if (verdict.content && storage::is_damaged_file(name, verdict.content->view())) {
        report.findings.push_back({FindingKind::damage, path, "it cannot be decoded"});
    }
}

}  // namespace glasslog::cli
