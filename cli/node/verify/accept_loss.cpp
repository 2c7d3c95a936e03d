#include "cli/node/verify/accept_loss.hpp"

#include "cli/node/verify/check_directory.hpp"
#include "cli/node/verify/read_directory.hpp"
#include "core/base/encoding/crc32c.hpp"
#include "core/os/disk/directory_work.hpp"
#include "core/os/os_clock.hpp"
#include "core/os/os_node.hpp"
#include "core/protocol/batch/header_fields.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "core/raft/quorum_memory.hpp"
#include "core/raft/snapshot_file.hpp"
#include "core/replication/requests.hpp"
#include "core/storage/atomic_file.hpp"
#include "core/storage/integrity/checked_copy.hpp"
#include "core/storage/partition_log/partition_log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <grp.h>
#include <map>
#include <pwd.h>
#include <set>
#include <sys/stat.h>
#include <unistd.h>
#include <utility>

namespace glasslog::cli {
namespace {

using storage::SegmentFile;

// The epochs of the producers whose transactions are open.
using OpenProducers = std::map<ProducerId, ProducerEpoch>;

Unexpected<IoError> loss_error(const std::string& path, std::string detail) {
    return Unexpected{IoError{IoCode::failed, path, 0, std::move(detail)}};
}

Expected<log::AbortedTransactions, IoError> aborted_in(const LogFolder& log,
                                                       const PlannedSegment& plan) {
    const Bytes file =
        TRY(read_if_present(log.file_of(plan.base, SegmentFile::txn_index))).value_or(Bytes());
    const auto entries = log::decode_transaction_index(file.view(), plan.base);
    const bool is_intact =
        entries && (!plan.claim || plan.claim->txn_index == storage::sum_of(file.view()));
    return is_intact ? *entries : log::AbortedTransactions();
}

auto copies_within(const LossPlan& plan, Offset from, Offset end) {
    return std::pair(plan.copies.lower_bound(from), plan.copies.lower_bound(std::max(from, end)));
}

// Makes the new content of the segments of a log, which must be passed in order.
class SegmentRewriter {
public:
    explicit SegmentRewriter(const LossPlan& plan) : plan_(plan) {}

    std::vector<std::uint8_t> rewrite(const SegmentSurvey& survey,
                                      log::AbortedTransactions aborted) {
        aborted_ = std::move(aborted);
        auto flaw = survey.flaws.begin();
        for (const SurveyedBatch& batch : survey.batches) {
            for (; flaw != survey.flaws.end() && flaw->from <= batch.base; ++flaw)
                fill(*flaw);
            if (plan_.cut && batch.end > *plan_.cut) break;
            add(survey.bytes->view().subspan(batch.position, batch.size), batch.base, batch.epoch);
        }
        for (; flaw != survey.flaws.end(); ++flaw)
            fill(*flaw);
        return std::exchange(out_, {});
    }

    const std::set<ProducerId>& doubtful_producers() const { return doubtful_; }

private:
    void add(ByteView bytes, Offset base, LeaderEpoch epoch) {
        const std::size_t at = out_.size();
        out_.insert(out_.end(), bytes.begin(), bytes.end());
        store_be(out_.data() + at, base.value());
        store_be(out_.data() + at + protocol::batch_leader_epoch_at, epoch.value());
        epoch_ = epoch;
        const auto batch = protocol::BatchView::read(bytes);
        if (!batch || !batch->is_transactional()) return;
        open_[batch->producer_id()] = batch->producer_epoch();
        if (batch->is_control()) open_.erase(batch->producer_id());
    }

    LeaderEpoch epoch_at(Offset offset) const {
        if (!plan_.log.seal) return epoch_;
        return plan_.log.seal->seal.epochs.epoch_at(offset).value_or(epoch_);
    }

    void fill(const SegmentFlaw& flaw) {
        if (flaw.is_of_header) return;
        Offset from = flaw.from;
        for (auto [copy, last] = copies_within(plan_, flaw.from, flaw.end); copy != last; ++copy) {
            if (from < copy->first) give_up(from, copy->first);
            add(copy->second.bytes.view(), copy->first, epoch_at(copy->first));
            from = copy->second.end;
        }
        if (from == flaw.from || from < flaw.end)
            give_up(from, std::min(flaw.end, plan_.cut.value_or(flaw.end)));
    }

    // A lost abort marker is made again from the .txnindex. Otherwise the next commit of its
    // producer would make the aborted records visible.
    void give_up(Offset from, Offset end) {
        for (const log::AbortedTransaction& one : aborted_) {
            const auto open = open_.find(one.producer_id);
            if (open == open_.end() || one.last_offset < from || one.last_offset >= end) continue;
            add_empty(from, one.last_offset);
            const replication::Marker marker{open->first,
                                             open->second,
                                             {log::EndMarker::Kind::abort, 0}};
            add(replication::marker_batch(marker, os::OsClock().wall()).view(),
                one.last_offset,
                epoch_at(one.last_offset));
            from = one.last_offset + 1;
        }
        add_empty(from, end);
        for (const auto& [producer, epoch] : open_)
            doubtful_.insert(producer);
    }

    // A batch has one leader epoch, so the range is split where the next one begins.
    void add_empty(Offset from, Offset end) {
        while (from < end) {
            Offset next = std::min(end, from + INT32_MAX);
            const log::EpochCache epochs =
                plan_.log.seal ? plan_.log.seal->seal.epochs : log::EpochCache();
            for (const log::EpochStart& one : epochs.entries())
                next = one.start > from ? std::min(next, one.start) : next;
            // The timestamps and the fields of the producer are -1.
            std::vector<std::uint8_t> batch(protocol::batch_header_size, 0xff);
            store_be<std::int32_t>(&batch[protocol::batch_length_at],
                                   protocol::batch_header_size - protocol::batch_length_end);
            batch[protocol::batch_magic_at] = protocol::batch_magic;
            store_be<std::int16_t>(&batch[protocol::batch_attributes_at], 0);
            store_be(&batch[protocol::batch_last_offset_delta_at],
                     static_cast<std::int32_t>(next.value() - from.value() - 1));
            store_be<std::int32_t>(&batch[protocol::batch_record_count_at], 0);
            store_be(&batch[protocol::batch_crc_at],
                     crc32c(ByteView(batch).subspan(protocol::batch_crc_begin)));
            add(batch, from, epoch_at(from));
            from = next;
        }
    }

    const LossPlan& plan_;
    log::AbortedTransactions aborted_;
    OpenProducers open_;
    std::set<ProducerId> doubtful_;
    LeaderEpoch epoch_{0};
    std::vector<std::uint8_t> out_;
};

// Returns the end of the newest intact snapshot of a metadata log.
Expected<Offset, IoError> plan_snapshots(LossPlan& plan) {
    Offset end{0};
    for (const runtime::DirectoryEntry& entry : plan.log.entries) {
        const auto name = raft::parse_snapshot_file_name(entry.name);
        if (!name || name->kind != raft::SnapshotFileKind::whole) continue;
        const std::string path = fmt::format("{}/{}", plan.log.path, entry.name);
        const Bytes file = TRY(read_if_present(path)).value_or(Bytes());
        if (raft::decode_snapshot(file, name->id.epoch)) {
            end = std::max(end, name->id.end);
        } else {
            plan.damaged_snapshots.push_back(path);
        }
    }
    if (plan.log.segments.empty() || plan.log.segments.front().base <= end) return end;
    return loss_error(plan.log.path,
                      "no intact snapshot has the beginning of the metadata, and the later records "
                      "mean nothing without it; restore the folder from a backup");
}

// Divides a damaged range into the offsets that were copied, and those that are lost.
void plan_range(LossPlan& plan, const VerifyFinding& flaw) {
    VerifyFinding rest = flaw;
    for (auto [copy, last] = copies_within(plan, flaw.from, flaw.end); copy != last; ++copy) {
        const auto& [base, batch] = *copy;
        if (rest.from < base) plan.lost.emplace_back(rest).end = base;
        const std::string reason = "copied from " + batch.source;
        if (plan.mended.empty() || plan.mended.back().end != base ||
            plan.mended.back().reason != reason)
            plan.mended.push_back({flaw.kind, flaw.subject, reason, base});
        plan.mended.back().end = rest.from = batch.end;
    }
    if (rest.from == flaw.from || rest.from < flaw.end) plan.lost.push_back(rest);
}

void plan_flaw(LossPlan& plan, const VerifyFinding& flaw, bool is_of_header, Offset snapshot_end) {
    if (plan.cut) return;
    if (is_of_header) return plan.mended.push_back(flaw);
    plan_range(plan, flaw);
    if (!plan.log.is_metadata_log() || std::max(flaw.end, flaw.from + 1) <= snapshot_end) return;
    plan.cut = std::max(flaw.from, snapshot_end);
    plan.lost.back().end = no_offset;
}

// The copy is durable before the original is changed.
Expected<void, IoError> copy_aside(const std::string& path, std::vector<std::string>& aside) {
    if (!os::path_exists(path)) return {};
    const std::string to = fmt::format("{}.{}.aside", path, os::OsClock().wall().milliseconds());
    std::error_code error;
    std::filesystem::copy_file(path, to, error);
    if (error) return loss_error(to, error.message());
    aside.push_back(to);
    return os::sync_file_system_of(storage::parent_of(os::absolute_path(path)));
}

// The files that describe the old records would otherwise be believed, or reported as damaged.
Expected<void, IoError> remove_derived(const LossPlan& plan) {
    for (const runtime::DirectoryEntry& entry : plan.log.entries) {
        const auto name = storage::parse_segment_file_name(entry.name);
        if (!name || name->kind == SegmentFile::log) continue;
        const bool is_stale = name->kind == SegmentFile::snapshot
                                  ? name->base > plan.flawed_segments.front()
                                  : std::ranges::binary_search(plan.flawed_segments, name->base);
        if (is_stale) TRY(os::remove_tree(fmt::format("{}/{}", plan.log.path, entry.name)));
    }
    return os::sync_directory_at(os::absolute_path(plan.log.path));
}

Expected<void, IoError> rewrite_segments(const LossPlan& plan, std::vector<std::string>& aside) {
    SegmentRewriter rewriter(plan);
    for (const PlannedSegment& segment : plan.log.segments) {
        const SegmentSurvey survey = TRY(survey_segment(plan.log, segment));
        const auto content = rewriter.rewrite(survey, TRY(aborted_in(plan.log, segment)));
        if (!std::ranges::binary_search(plan.flawed_segments, segment.base)) continue;
        const std::string path = plan.log.file_of(segment.base, SegmentFile::log);
        TRY(copy_aside(path, aside));
        const bool is_beyond = plan.cut && segment.base > *plan.cut;
        TRY(is_beyond ? os::remove_tree(path) : os::replace_file(path, content));
    }
    return {};
}

// Recovery verifies a log without a seal completely, rebuilds its other files, and seals it.
Expected<void, IoError> seal_again(const LossPlan& plan) {
    const LogFolder& log = plan.log;
    TRY(os::remove_tree(fmt::format("{}/{}", log.path, storage::seal_file_name)));
    TRY(os::sync_directory_at(os::absolute_path(log.path)));
    const auto id_file =
        TRY(read_if_present(fmt::format("{}/{}", log.path, storage::partition_metadata_name)));
    const Uuid sealed = log.seal ? log.seal->seal.topic_id : Uuid();
    storage::OpenLog how;
    how.log_start = std::min(plan.log_start, plan.cut.value_or(plan.log_start));
    how.is_compacted = std::ranges::any_of(log.segments, &PlannedSegment::has_gaps);
    how.is_tiered = !log.is_metadata_log() && how.log_start < log.segments.front().base;
    how.topic_id = sealed.is_zero() && !log.is_metadata_log()
                       ? storage::judge_topic_id(id_file, sealed).topic_id.value_or(Uuid())
                       : sealed;
    os::OsNode node({});
    storage::LogConfig config;
    config.is_tiered = how.is_tiered;
    storage::PartitionLog opened(node.runtimes().front(), log.path, config);
    std::optional<Expected<void, IoError>> outcome;
    opened.open(how, [&](Expected<storage::Loaded, IoError> loaded) {
        if (!loaded) return void(outcome = Unexpected{loaded.error()});
        opened.close([&](Expected<void, IoError> closed) { outcome = std::move(closed); });
    });
    if (!node.run_until([&] { return outcome.has_value(); }))
        return loss_error(log.path, "interrupted");
    return *std::move(outcome);
}

}  // namespace

Expected<void, IoError> become_owner_of(const std::string& folder) {
    struct stat status{};
    if (::stat(folder.c_str(), &status) != 0 || status.st_uid == ::geteuid()) return {};
    const passwd* const user = ::getpwuid(status.st_uid);
    const gid_t group = user != nullptr ? user->pw_gid : status.st_gid;
    const int grouped =
        user != nullptr ? ::initgroups(user->pw_name, group) : ::setgroups(0, nullptr);
    if (grouped == 0 && ::setgid(group) == 0 && ::setuid(status.st_uid) == 0) return {};
    return loss_error(folder, "it belongs to another user; run this command with sudo");
}

Expected<LossPlan, IoError> plan_loss(const std::string& folder, CopiedBatches copies) {
    const LogContext context = context_of_log(folder);
    LossPlan plan{TRY(read_log_folder(folder, context)), context.log_start, std::move(copies)};
    if (plan.log.is_changing())
        return loss_error(
            folder,
            "a change of its segments was interrupted; start and stop the node first");
    if (plan.log.seal) plan.log_start = std::max(plan.log_start, plan.log.seal->seal.log_start);
    const Offset snapshot_end = plan.log.is_metadata_log() ? TRY(plan_snapshots(plan)) : Offset(0);
    SegmentRewriter rewriter(plan);
    for (const PlannedSegment& segment : plan.log.segments) {
        const SegmentSurvey survey = TRY(survey_segment(plan.log, segment));
        const std::string path = plan.log.file_of(segment.base, SegmentFile::log);
        for (const SegmentFlaw& flaw : survey.flaws) {
            plan_flaw(plan,
                      {FindingKind::damage, path, flaw.reason, flaw.from, flaw.end},
                      flaw.is_of_header,
                      snapshot_end);
        }
        if (!survey.flaws.empty() ||
            (plan.cut && segment.limit.value_or(Offset(INT64_MAX)) > *plan.cut))
            plan.flawed_segments.push_back(segment.base);
        rewriter.rewrite(survey, TRY(aborted_in(plan.log, segment)));
    }
    const std::set<ProducerId>& doubtful = rewriter.doubtful_producers();
    plan.doubtful_producers.assign(doubtful.begin(), doubtful.end());
    return plan;
}

Expected<std::vector<std::string>, IoError> accept_loss(const LossPlan& plan) {
    std::vector<std::string> aside;
    std::vector<std::string> unwanted;
    // This file would miss what is given up here. The vote of the node is also in quorum-state.
    if (plan.log.is_metadata_log()) {
        const std::string memory =
            fmt::format("{}/{}", storage::parent_of(plan.log.path), raft::quorum_memory_file_name);
        unwanted = {memory, memory + std::string(storage::copy_suffix)};
        std::erase_if(unwanted, [](const std::string& path) { return !os::path_exists(path); });
    }
    unwanted.insert(unwanted.end(), plan.damaged_snapshots.begin(), plan.damaged_snapshots.end());
    for (const std::string& path : unwanted) {
        TRY(copy_aside(path, aside));
        TRY(os::remove_tree(path));
    }
    if (plan.flawed_segments.empty()) return aside;
    TRY(rewrite_segments(plan, aside));
    TRY(remove_derived(plan));
    TRY(seal_again(plan));
    return aside;
}

}  // namespace glasslog::cli
