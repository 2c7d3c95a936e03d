#include "sim/checkers/servers/recovered_state.hpp"

#include "core/coordinator/record_bytes.hpp"
#include "sim/properties/server_files.hpp"
#include "sim/properties/storage.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <variant>

namespace glasslog::sim::servers {
namespace {

using KeptProducer = log::ProducerState::Producer;

// Beyond this number, further segments are not judged.
constexpr std::size_t copied_segment_count_max = 20'000;

constexpr std::string_view restart_suffix = ".restart.deleted";

// A producer that remembers a batch which is gone would take its retry for a duplicate. Its batches
// can lie below the files or in a gap, because a snapshot outlives them.
Complaint judge_memory(ProducerId id, const KeptProducer& kept, const ReplicaMirror& mirror) {
    for (const log::ProducerState::Batch& batch : kept.batches()) {
        const MirroredBatch* const stored = mirror.at(batch.last_offset);
        if (stored == nullptr && batch.last_offset < mirror.end()) continue;
        const bool is_same = stored != nullptr && stored->facts.producer_id == id &&
                             stored->facts.producer_epoch == kept.epoch &&
                             stored->facts.base_offset == batch.base_offset() &&
                             stored->facts.last_offset == batch.last_offset &&
                             stored->facts.base_sequence == batch.base_sequence();
        if (!is_same)
            return fmt::format("producer {} remembers a batch at {} that the log does not have",
                               id,
                               batch.base_offset());
    }
    const Offset start = kept.transaction_start;
    if (start == no_offset) return std::nullopt;
    const auto logged = mirror.producers().find(id);
    const bool is_logged = logged != mirror.producers().end() && logged->second.last >= start;
    const bool has_first_batch = mirror.at(start) != nullptr || start >= mirror.end();
    const bool is_open = is_logged && !logged->second.open.empty();
    if (has_first_batch ? is_open && logged->second.open.front() == start : is_open || !is_logged)
        return std::nullopt;
    return fmt::format("producer {} has an open transaction from {}, but not in the log",
                       id,
                       start);
}

// A producer that has forgotten a batch would store its retry again. is_exact: neither expiry nor
// compaction can have made the state differ from the batches.
Complaint judge_knowledge(ProducerId id,
                          const MirroredProducer& logged,
                          const KeptProducer* kept,
                          bool is_exact) {
    const Offset start = kept == nullptr ? no_offset : kept->transaction_start;
    if (!logged.open.empty() && (start == no_offset || start > logged.open.front()))
        return fmt::format("the open transaction of producer {} from {} is forgotten",
                           id,
                           logged.open.front());
    if (kept == nullptr) return std::nullopt;
    const auto batches = kept->batches();
    std::size_t known_count = 0;
    for (const log::ProducerState::Batch& batch : batches)
        known_count +=
            static_cast<std::size_t>(std::ranges::count(logged.window, batch.last_offset));
    const bool is_behind = !batches.empty() && !logged.window.empty() &&
                           batches.back().last_offset < logged.window.back();
    if (is_behind || (is_exact && known_count < logged.window.size()))
        return fmt::format("producer {} has forgotten one of its last batches", id);
    const bool has_epochs =
        kept->epoch == logged.epoch &&
        kept->coordinator_epoch == logged.coordinator_epoch.value_or(kept->coordinator_epoch);
    if (has_epochs || !is_exact) return std::nullopt;
    return fmt::format("producer {} has other epochs than its batch at {}", id, logged.last);
}

Complaint judge_producers(const ReplicaMirror& mirror, const PartitionPast& past) {
    const log::ProducerState& state = mirror.replica().state()->producers;
    std::optional<Offset> first_open;
    for (const auto& [id, kept] : state.producers()) {
        if (Complaint complaint = judge_memory(id, kept, mirror)) return complaint;
        if (kept.transaction_start != no_offset)
            first_open = std::min(first_open.value_or(mirror.end()), kept.transaction_start);
    }
    if (state.first_open_transaction() != first_open)
        return "the first unstable offset is not that of the oldest open transaction";
    for (const auto& [id, logged] : mirror.producers()) {
        const KeptProducer* const kept = state.find(id);
        const bool has_expired = past.expired_producers.contains(id);
        if (kept == nullptr && !has_expired)
            return fmt::format("producer {} is forgotten, although it has not expired", id);
        const bool is_exact = !has_expired && !mirror.is_compacted();
        if (Complaint complaint = judge_knowledge(id, logged, kept, is_exact)) return complaint;
    }
    return std::nullopt;
}

// Without batches, only the snapshot at the log end can describe a producer. Suppose that a power
// loss cuts a log below its saved start, and recovery drops the rest but keeps its producers. A
// transaction whose marker was in the lost part would stay open for ever (KAFKA-10101).
Complaint judge_empty_log(const ReplicaMirror& mirror,
                          std::span<const FileSegment> segments,
                          const DiskImage& disk) {
    const auto& producers = mirror.replica().state()->producers.producers();
    if (producers.empty() || segments.empty() || segments.front().base != mirror.end() ||
        disk.find(segments.front().path(storage::SegmentFile::snapshot)))
        return std::nullopt;
    return fmt::format("producer {} is remembered, but no batch or snapshot has it",
                       producers.begin()->first);
}

Complaint judge_epochs(const ReplicaMirror& mirror) {
    const replication::State& state = *mirror.replica().state();
    const std::span<const log::EpochStart> entries = state.epochs.entries();
    if (!entries.empty() && entries.back().start > state.log_end)
        return fmt::format("leader epoch {} begins beyond the log end", entries.back().epoch);
    if (state.log_start == state.log_end) return std::nullopt;
    std::size_t begun_count = 0;
    for (auto batch = mirror.from(state.log_start); batch != mirror.batches().end(); ++batch) {
        const log::BatchFacts& facts = batch->facts;
        while (begun_count < entries.size() && entries[begun_count].start <= facts.last_offset)
            ++begun_count;
        const Offset first = std::max(facts.base_offset, state.log_start);
        if (begun_count > 0 && entries[begun_count - 1].epoch == facts.leader_epoch &&
            entries[begun_count - 1].start <= first)
            continue;
        return fmt::format("the epoch cache lacks epoch {} at offset {}",
                           facts.leader_epoch,
                           first);
    }
    return std::nullopt;
}

Complaint judge_aborted_index(const ReplicaMirror& mirror) {
    const storage::PartitionLog& log = mirror.replica().log();
    const log::AbortedSearch search = log.find_aborted({log.local_start(), log.log_end()});
    AbortedFilter filter;
    for (const log::AbortedTransaction& aborted : search.found) {
        if (aborted.last_offset >= mirror.end())
            return fmt::format("the transaction index has a marker at {}, beyond the log end",
                               aborted.last_offset);
        filter.list(aborted.producer_id, aborted.first_offset);
    }
    for (auto batch = mirror.from(log.local_start());
         batch != mirror.batches().end() && batch->facts.last_offset < search.upto;
         ++batch) {
        if (Complaint complaint = filter.judge(batch->facts, batch->fate)) return complaint;
    }
    return std::nullopt;
}

// Retention and the search by time rely on these summaries.
Complaint judge_summaries(const storage::PartitionLog& log, std::span<const FileSegment> segments) {
    for (const storage::SegmentSummary& summary : log.segments()) {
        const auto file = std::ranges::lower_bound(segments, summary.base, {}, &FileSegment::base);
        std::uint64_t size_bytes = 0;
        WallTime largest;
        if (file != segments.end() && file->base == summary.base) {
            for (const FileBatch& batch : file->batches) {
                size_bytes += batch.facts.size_bytes;
                largest = std::max(largest, batch.facts.max_timestamp);
            }
        }
        if (log.damage() && size_bytes == 0) continue;  // an empty file stands in for a missing one
        if (summary.size_bytes != size_bytes)
            return fmt::format("segment {} has another size than its file", summary.base);
        if (largest > WallTime() && summary.largest_timestamp != largest)
            return fmt::format("segment {} has a wrong largest timestamp", summary.base);
    }
    return std::nullopt;
}

// An offset that speaks of the records below it must go back with them. Otherwise the records that
// take their place would count as synced or compacted.
Complaint judge_progress(const storage::PartitionLog& log) {
    for (const auto& [what, offset] : {std::pair("the recovery point", log.recovery_point()),
                                       std::pair("the synced end", log.synced_end()),
                                       std::pair("the cleaner's checkpoint", log.clean_end())}) {
        if (offset > log.log_end())
            return fmt::format("{} is {}, beyond the log end {}", what, offset, log.log_end());
    }
    return std::nullopt;
}

Complaint judge_index_files(std::span<const FileSegment> segments, const DiskImage& disk) {
    PartitionFate fate;
    const UncompactedLog unused(fate, false);
    return indexes_agree({.log = unused, .segments = {segments.begin(), segments.end()}}, disk);
}

}  // namespace

Offset saved_offset(const DiskImage& disk,
                    std::string_view kind,
                    const replication::Replica& replica) {
    const storage::PartitionName& name = replica.name();
    return sim::saved_offset(disk, kind, {name.topic, name.index}, replica.id().topic);
}

bool has_damaged_records(const DiskImage& disk, const std::string& partition) {
    return has_open_wound(disk, [&](const std::string& path) {
        const auto name = partition_in_path(path);
        return name && name->text() == partition && holds_records(disk, path);
    });
}

Complaint judge_recovery(const ReplicaMirror& mirror,
                         std::span<const FileSegment> segments,
                         const PartitionPast& past,
                         const DiskImage& disk) {
    const storage::PartitionLog& log = mirror.replica().log();
    if (log.log_end() != mirror.end())
        return fmt::format("the log end is {}, but the files end at {}",
                           log.log_end(),
                           mirror.end());
    if (Complaint complaint = judge_progress(log)) return complaint;
    if (Complaint complaint = judge_producers(mirror, past)) return complaint;
    if (Complaint complaint = judge_empty_log(mirror, segments, disk)) return complaint;
    if (Complaint complaint = judge_epochs(mirror)) return complaint;
    if (Complaint complaint = judge_aborted_index(mirror)) return complaint;
    if (Complaint complaint = judge_summaries(log, segments)) return complaint;
    return judge_index_files(segments, disk);
}

std::vector<std::string> restart_markers(const DiskImage& disk) {
    std::vector<std::string> paths;
    for (const std::string& path : disk.files()) {
        if (path.ends_with(restart_suffix)) paths.push_back(path);
    }
    return paths;
}

// An offset that is too high is from a former topic with this name, or from another partition.
Complaint judge_checkpoints(const replication::Replica& replica,
                            const PartitionPast& past,
                            std::span<const std::string> markers,
                            const DiskImage& disk) {
    const replication::State& state = *replica.state();
    if (state.high_watermark > past.high_watermark)
        return fmt::format("the high watermark is {}, but no replica has had one above {}",
                           state.high_watermark,
                           past.high_watermark);
    if (state.log_end == Offset(0)) return std::nullopt;  // a new log inherits nothing
    const Offset start = saved_offset(disk, "log-start", replica);
    // A follower can be sent back below its log start, like in Kafka's truncateFullyAndStartAt. If
    // it crashes meanwhile, recovery completes that restart, and then lowers the saved start.
    const std::string marker = fmt::format("{}/{:020}{}",
                                           replica.log().directory(),
                                           state.log_start.value(),
                                           restart_suffix);
    const bool is_sent_back =
        state.log_start == state.log_end && std::ranges::count(markers, marker) > 0;
    if (state.log_start < std::min(start, past.log_start) && !is_sent_back)
        return fmt::format("the log start is {}, but {} was saved", state.log_start, start);
    const Offset committed = saved_offset(disk, "replication", replica);
    if (state.high_watermark >= std::min({committed, state.log_end, past.high_watermark}))
        return std::nullopt;
    return fmt::format("the high watermark is {}, but {} was saved",
                       state.high_watermark,
                       committed);
}

void CopiedSegments::add(const protocol::BatchView& batch) {
    using replication::RemoteSegment;
    using replication::RemoteState;
    const auto add_record =
        [this](const protocol::RecordView& view) -> Expected<void, DecodeError> {
        const auto record = TRY(replication::decode_remote_record(view.value.value_or(ByteView())));
        if (const auto* const segment = std::get_if<RemoteSegment>(&record)) {
            if (segments_.size() < copied_segment_count_max)
                segments_.emplace(segment->id.id, *segment);
            return {};
        }
        const auto& update = std::get<replication::RemoteSegmentUpdate>(record);
        const auto found = segments_.find(update.id.id);
        if (found == segments_.end()) return {};
        if (update.state == RemoteState::copied) found->second.state = RemoteState::copied;
        if (update.state == RemoteState::deleted) deleted_.insert(found->first);
        if (update.state == RemoteState::deleting && update.custom_metadata)
            abandoned_.insert(found->first);
        return {};
    };
    ignore(coordinator::for_each_record(batch, add_record), "brokers skip such a record, too");
}

Complaint CopiedSegments::judge(const replication::RemoteSpan& span,
                                const ReplicaMirror& mirror) const {
    const auto found = segments_.find(span.segment.id.id);
    if (found == segments_.end() && segments_.size() == copied_segment_count_max)
        return std::nullopt;
    if (found == segments_.end() || found->second.state != replication::RemoteState::copied)
        return fmt::format("the copy of segment {} has not finished", span.segment.base);
    const replication::RemoteSegment& listed = found->second;
    if (listed != span.segment || listed.id.partition_id() != mirror.replica().id() ||
        span.from < listed.base || span.upto > listed.end())
        return fmt::format("no such copy of the offsets from {} is listed", span.from);
    // If the last record has the same epoch, all earlier ones are the same, too.
    const MirroredBatch* const own = mirror.at(span.upto - 1);
    LeaderEpoch epoch = no_leader_epoch;
    for (const replication::RemoteSegment::Epoch& one : listed.epochs) {
        if (one.start < span.upto) epoch = one.epoch;
    }
    if (own == nullptr || own->facts.leader_epoch == epoch) return std::nullopt;
    return fmt::format("offset {} has epoch {} in the store, and {} in the log",
                       span.upto - 1,
                       epoch,
                       own->facts.leader_epoch);
}

}  // namespace glasslog::sim::servers
