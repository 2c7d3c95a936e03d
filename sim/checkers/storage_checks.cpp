#include "sim/checkers/storage_checks.hpp"

#include "core/storage/compaction/swap.hpp"
#include "sim/properties/server_files.hpp"
#include "sim/properties/storage.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

namespace kinds = trace::kinds;
using storage::SegmentFile;

// A log with more batches is not inspected at each swap, but whenever it has grown by a tenth.
constexpr std::size_t short_log_batches_max = 500;

std::optional<std::string> unsynced(const DiskImage& disk, const std::string& path) {
    const auto file = disk.find(path);
    if (!file || disk.unsynced_bytes(*file) == 0) return std::nullopt;
    return fmt::format("{} counts as durable, but {} of its bytes are not synced",
                       path,
                       disk.unsynced_bytes(*file));
}

bool has_bytes_after(std::span<const FileSegment> segments, Offset end) {
    return std::ranges::any_of(segments, [end](const FileSegment& segment) {
        const Offset next =
            segment.batches.empty() ? segment.base : segment.batches.back().facts.last_offset + 1;
        return next > end || (next == end && !segment.fault.empty());
    });
}

}  // namespace

// The files of a damaged replica are judged when it is whole again, or by `damage-repaired`.
void StorageChecks::note(const Property& property,
                         Found found,
                         const std::optional<std::string>& text) {
    const auto [partition, replica] = found;
    if (replica->is_damaged()) return;
    if (!text) return report_.compared(property);
    report_(property,
            Evidence{.text = fmt::format("{} on {}: {}",
                                         partition->text,
                                         world_.name_of(replica->machine),
                                         *text),
                     .affected = {.partition = partition->text}});
}

void StorageChecks::note(const Property& property,
                         const TrackedPartition& partition,
                         std::optional<Evidence> evidence) {
    if (evidence) {
        const std::string& client = evidence->affected.client;
        evidence->text = fmt::format("{}{}: {}",
                                     partition.text,
                                     client.empty() ? "" : " at " + client,
                                     evidence->text);
        evidence->affected.partition = partition.text;
    }
    report_(property, evidence);
}

std::string StorageChecks::folder(Found found) const {
    const auto [partition, replica] = found;
    return folder_of(world_.disk(replica->machine), partition->text, partition->topic_id);
}

void StorageChecks::see(NodeId node, const trace::AnyKind& kind) {
    const auto find = [&](const auto& e) { return model_.find(node, e.topic, e.partition); };
    // A clean start has the marker with and without wounds: WithoutWounds puts back a lost one,
    // even at the starts after later crashes.
    const auto has_marker = [&] {
        return world_.disk(node).find("data/.kafka_cleanshutdown").has_value();
    };
    const bool had_marker = kind.is<kinds::NodeStarted>() && has_marker();
    std::optional<WithoutWounds> sound;
    if (kind.is<kinds::NodeStarted>() || kind.is<kinds::LogOpened>() ||
        kind.is<kinds::SegmentsCompacted>())
        sound.emplace(world_.disk(node));
    kind.match([&](const kinds::LogSynced& e) { see_synced(find(e)); },
               [&](const kinds::NodeStarted&) { see_start(node, had_marker && has_marker()); },
               [&](const kinds::LogOpened& e) { see_opened(find(e)); },
               [&](const kinds::SegmentsCompacted& e) { see_swap(find(e), e); },
               [&](const kinds::DiskFailed& e) {
                   if (e.is_sync()) report_.compared(property::failed_sync_stops);
               });
}

// Checks the files as the last process has left them, unless they come from another disk.
void StorageChecks::see_start(NodeId node, bool is_clean) {
    if (cluster_.config_of(node) == nullptr) return;
    const DiskImage& disk = world_.disk(node);
    bool has_run = false;
    for (const auto& [name, partition] : model_.partitions()) {
        const auto own = partition.replicas.find(node);
        if (own == partition.replicas.end() || own->second.generation == 0) continue;
        has_run = true;
        const TrackedReplica& replica = own->second;
        if (!spares_synced_data(replica.damage) || replica.is_unassigned) continue;
        const Found found{&partition, &replica};
        // A failed directory keeps the folder of a deleted topic, with its line in the checkpoint.
        const Uuid topic_id = topic_id_in(disk, folder(found)).value_or(partition.topic_id);
        if (topic_id != partition.topic_id && name.topic != metadata_topic) continue;
        const Offset point = saved_offset(disk, "recovery-point", name, topic_id);
        if (point > replica.synced_max &&
            !bases_in(disk, folder(found), SegmentFile::log).empty()) {
            note(property::synced_is_durable,
                 found,
                 fmt::format("the saved recovery point is {}, but the log was only synced up to {}",
                             point,
                             replica.synced_max));
        }
        if (!is_clean) continue;
        for (const Offset base : bases_in(disk, folder(found), SegmentFile::log))
            note(property::synced_is_durable,
                 found,
                 unsynced(disk, FileSegment{folder(found), base, ""}.path(SegmentFile::log)));
    }
    if (const auto broken = checkpoints_complete(disk)) {
        report_(property::checkpoints_complete, Evidence{world_.name_of(node) + ": " + *broken});
    } else if (has_run) {
        report_.compared(property::checkpoints_complete);
    }
}

// A crash during a truncation can remove synced records above the high watermark.
void StorageChecks::see_opened(Found found) {
    if (!found) return;
    const Recovery& recovery = found.replica->recovery;
    const Offset log_end = found.replica->log.end;
    const Offset kept = std::min(recovery.synced_end, recovery.committed_end);
    if (kept > Offset(0) && spares_synced_data(recovery.damage)) {
        std::optional<std::string> text;
        if (log_end < kept)
            text = fmt::format("the log was synced and committed up to {}, but ends at {}",
                               kept,
                               log_end);
        note(property::synced_is_durable, found, text);
    }
    std::vector<FileSegment> segments = segments_below(found, Offset(INT64_MAX));
    // A log that has stopped at a bad batch keeps what follows, and asks the other replicas. It is
    // opened again when that is decided.
    if (found.partition->state.replicas.size() != 1 && has_bytes_after(segments, log_end)) return;
    inspect(found, std::move(segments), log_end);
}

void StorageChecks::see_synced(Found found) {
    if (!found) return;
    const TrackedReplica& replica = *found.replica;
    if (!replica.failed_segment || replica.synced <= *replica.failed_segment) return;
    note(property::failed_sync_stops,
         found,
         fmt::format("a sync of segment {} has failed, but the log then counts as synced up to {}",
                     *replica.failed_segment,
                     replica.synced));
}

bool StorageChecks::is_inspection_due(Found found) {
    const std::size_t count = found.partition->records.batches().size();
    std::size_t& inspected = inspected_counts_[{found.partition->serial, found.replica->machine}];
    if (count > short_log_batches_max && count >= inspected && count < inspected + inspected / 10)
        return false;
    inspected = count;
    return true;
}

// The event is emitted when the `.cleaned` files are complete, and the old segments still exist.
void StorageChecks::see_swap(Found found, const kinds::SegmentsCompacted& swap) {
    if (!found) return;
    const DiskImage& disk = world_.disk(found.replica->machine);
    FileSegment cleaned{folder(found), swap.base, std::string(storage::cleaned_suffix)};
    for (const SegmentFile kind : {SegmentFile::log,
                                   SegmentFile::offset_index,
                                   SegmentFile::time_index,
                                   SegmentFile::txn_index})
        note(property::synced_is_durable, found, unsynced(disk, cleaned.path(kind)));
    if (!found.partition->loosest.is_compacting)
        note(property::compaction_keeps_latest, found, "compacted without cleanup.policy=compact");
    if (!is_inspection_due(found)) return;
    read_batches(disk, cleaned);
    std::vector<FileSegment> segments = segments_below(found, swap.base);
    segments.push_back(std::move(cleaned));
    const Offset committed_end = inspect(found, std::move(segments), swap.upto);
    if (committed_end == swap.upto) return;
    note(property::compaction_keeps_latest,
         found,
         fmt::format("compacted up to {}, but only committed up to {}", swap.upto, committed_end));
}

std::vector<FileSegment> StorageChecks::segments_below(Found found, Offset end) {
    const DiskImage& disk = world_.disk(found.replica->machine);
    const std::string directory = folder(found);
    std::vector<FileSegment> segments;
    for (const Offset base : bases_in(disk, directory, SegmentFile::log)) {
        if (base >= end) break;
        segments.push_back({directory, base, ""});
        read_batches(disk, segments.back());
    }
    return segments;
}

// Returns the offset, at most `end`, below which the segments have committed batches only.
Offset StorageChecks::inspect(Found found, std::vector<FileSegment> segments, Offset end) {
    const auto [partition, replica] = found;
    const bool is_empty = std::ranges::all_of(segments, [](const FileSegment& segment) {
        return segment.batches.empty() && segment.fault.empty();
    });
    if (segments.empty() || (is_empty && segments.front().base >= end)) return end;
    const Offset agreed = std::min(end, divergence(partition->records, segments));
    ReplicaFiles files{partition->records,
                       std::move(segments),
                       agreed,
                       partition->fate.compacted_end,
                       world_.now(),
                       partition->loosest.delete_retention_ms,
                       partition->fate.log_start};
    // Lost batches can return from a compacted copy, so a wild run then demands only valid ones.
    const auto is_valid = [](const FileSegment& segment) { return segment.fault.empty(); };
    const bool has_reference = !history_.promises().is_wild() || partition->losses().empty();
    if (has_reference || !std::ranges::all_of(files.segments, is_valid))
        note(property::log_intact, found, log_intact(files));
    inspect_compaction(found, std::move(files));
    return agreed;
}

// All that these checks expect of a replica follows from the records that compaction has left.
void StorageChecks::inspect_compaction(Found found, ReplicaFiles files) {
    const TrackedPartition& partition = *found.partition;
    const DiskImage& disk = world_.disk(found.replica->machine);
    note(property::indexes_agree, found, indexes_agree(files, disk));
    const auto has_batch = [&files](const auto& is_wanted) {
        return std::ranges::any_of(files.committed(), is_wanted);
    };
    if (has_batch([](const auto& one) { return one.facts.producer_id != no_producer_id; })) {
        // The cleaner keeps the last batch of a producer only until the producer expires.
        const std::int64_t expiration_ms = model_.producer_expiration_ms();
        note(property::producer_state_kept, found, last_batches_kept(files, expiration_ms));
        const auto difference = snapshot_is_a_fold(files, disk, expiration_ms);
        note(property::producer_state_kept, found, difference);
    }
    // A delete horizon is set by the clock of one broker, and read by that of another.
    files.delete_retention_ms -= model_.clock_error_ms();
    const Offset start = partition.fate.log_start;
    const auto lack = compaction_keeps_latest(files, start);
    if (!lack && files.compacted_end == Offset(0)) return;
    const Offset clean_end = saved_offset(disk, "cleaner", partition.name, partition.topic_id);
    note(property::compaction_keeps_latest, found, lack);
    note(property::compaction_keeps_latest, found, horizons_late_enough(files));
    note(property::compaction_keeps_latest, found, clean_keys_unique(files, start, clean_end));
    if (has_batch([](const auto& one) { return one.facts.is_transactional; }))
        note(property::marker_outlives_data, found, marker_outlives_data(files));
}

// A replica whose disk has failed is offline, and its files can end in the middle of a batch.
void StorageChecks::conclude() {
    const auto is_swap = [](const auto& one) { return one.name.ends_with(storage::swap_suffix); };
    for (const auto& [name, partition] : model_.partitions()) {
        for (const auto& [node, replica] : partition.replicas) {
            const Found found{&partition, &replica};
            if (!replica.log.is_open || cluster_.has_disk_error(node)) continue;
            const WithoutWounds sound(world_.disk(node));
            const auto entries = world_.disk(node).list(folder(found));
            if (!entries || std::ranges::any_of(*entries, is_swap)) continue;
            inspect(found, segments_below(found, Offset(INT64_MAX)), replica.log.high_watermark);
        }
        for (const LoadSpec& load : cluster_.setup().loads) {
            if (load.topic == name.topic) conclude_table(load, partition);
        }
    }
    conclude_producers();
}

void StorageChecks::conclude_producers() {
    ProducerIdUnique ids;
    std::map<std::string, ContentCounts> unmatched = history_.unnumbered_by_topic();
    for (const auto& [name, partition] : model_.partitions()) {
        const UncompactedLog& log = partition.records;
        if (name.topic.starts_with("__") || log.batches().empty()) continue;
        const auto numbered_count = std::ranges::count_if(log.batches(), [](const auto& batch) {
            return batch.facts.base_sequence != no_sequence;
        });
        note(property::no_duplicate_in_log,
             partition,
             no_duplicate_record(log, unmatched[name.topic]));
        report_.compared(property::no_duplicate_in_log,
                         std::ranges::count_if(log.batches(), &CommittedBatch::counts) - 1);
        if (numbered_count == 0) continue;
        note(property::sequence_contiguous, partition, sequences_contiguous(log));
        report_.compared(property::sequence_contiguous, numbered_count - 1);
        if (const auto shared = ids.see(log))
            note(property::producer_id_unique, partition, Evidence{*shared});
    }
    report_.compared(property::producer_id_unique, ids.producer_count() - 1);
}

void StorageChecks::conclude_table(const LoadSpec& load, const TrackedPartition& partition) {
    const auto* const work = std::get_if<ConsumeLoad>(&load.work);
    const auto consumer = history_.consumers().find(load.client);
    if (work == nullptr || consumer == history_.consumers().end() ||
        !world_.is_running(*world_.find_node(load.client)))
        return;
    const Promises& promises = history_.promises();
    const ConsumerHistory& read = consumer->second;
    const UncompactedLog& log = partition.records;
    const auto next = read.next.find(partition.name);
    const bool has_read_all =
        next != read.next.end() && !read.rewinding.contains(partition.name) &&
        !promises.first_due(partition.name, next->second, log.end(), work->is_read_committed);
    const bool reads_aborted =
        !work->is_read_committed && std::ranges::any_of(log.batches(), [](const auto& batch) {
            return batch.is_aborted || batch.is_open();
        });
    // The table of a consumer outlives a topic that is created again.
    const bool has_keys = log.latest().size() > log.latest().count(0);
    if (!has_read_all || reads_aborted || !has_keys ||
        promises.of_topic(partition.name.topic).incarnation > 0)
        return;
    // The broker's clock counts whole milliseconds.
    const std::int64_t kept_ms =
        std::min<std::int64_t>(partition.loosest.delete_retention_ms, INT32_MAX) -
        model_.clock_error_ms() - 1;
    const auto own = read.tables.find(partition.name);
    const KeyTable table = before_early_commits(own == read.tables.end() ? KeyTable() : own->second,
                                                log,
                                                next->second);
    auto evidence = table_matches_log(after_unread_tombstones(table, log, next->second),
                                      log,
                                      partition.fate,
                                      world_.now() - Duration::milliseconds(kept_ms));
    if (evidence) evidence->affected.client = load.client;
    note(property::table_matches_log, partition, std::move(evidence));
}

}  // namespace glasslog::sim
