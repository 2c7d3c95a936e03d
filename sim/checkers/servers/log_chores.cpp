// The chores of a replica on its own disk: retention, compaction, syncs and checkpoints.

#include "core/broker/config/config.hpp"
#include "core/config/settings/logs.hpp"
#include "core/config/settings/replication.hpp"
#include "core/storage/integrity/seal.hpp"
#include "core/storage/names.hpp"
#include "sim/checkers/servers/chores.hpp"
#include "sim/specification/servers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace glasslog::sim::servers {
namespace {

// A throttled pass can take arbitrarily long, and retention waits for it.
bool is_cleaner_throttled(const KeptReplica& kept) {
    return kept.settings.is_compacting &&
           metadata::configured_for_broker(kept.layers,
                                           settings::log_cleaner_io_max_bytes_per_second.key);
}

bool is_oldest_segment_due(const KeptReplica& kept) {
    if (is_cleaner_throttled(kept)) return false;
    if (kept.segments.size() > 1 && kept.segments.front().end <= kept.state().log_start)
        return true;
    const metadata::TopicSettings& own = kept.settings;
    return own.is_deleting && !own.is_tiered && kept.exceeds(own.retention_ms, own.retention_bytes);
}

void list_retention(const KeptReplica& kept, std::vector<Chore>& into) {
    const Duration interval = kept.config.get(settings::log_retention_check_interval);
    const auto add = [&](const std::string& what) {
        into.push_back(kept.chore(property::retention_runs, interval, what));
    };
    const Offset first = kept.segments.front().base;
    if (is_oldest_segment_due(kept)) {
        add(fmt::format("the segment at {} is not deleted", first));
    } else if (first > Offset(0) && !kept.settings.is_tiered && !is_cleaner_throttled(kept)) {
        into.push_back(kept.done(property::retention_runs, interval));
    }
    const Duration expiration = kept.config.get(settings::producer_id_expiration);
    for (const auto& [id, producer] : kept.state().producers.producers()) {
        if (producer.transaction_start == no_offset &&
            kept.is_older(producer.last_append, expiration.milliseconds()))
            add(fmt::format("producer {} does not expire", id));
    }
}

void list_deleted_files(const KeptReplica& kept, std::vector<Chore>& into) {
    const auto entries = kept.server.world.disk(kept.server.node).list(kept.log().directory());
    if (!entries) return;
    for (const runtime::DirectoryEntry& entry : *entries) {
        if (!entry.name.ends_with(storage::deleted_suffix) || entry.name == storage::seal_file_name)
            continue;
        into.push_back(kept.chore(property::retention_runs,
                                  chore_delay(kept.settings.file_delete_delay_ms),
                                  entry.name + " is not removed"));
    }
}

// True if every transaction with a batch in the segment has a marker below `end`.
bool is_decided_below(const ReplicaMirror& mirror,
                      const storage::SegmentSummary& segment,
                      Offset end) {
    if (mirror.known_from() > segment.base) return false;
    std::set<ProducerId> open;
    for (auto batch = mirror.from(segment.base); batch != mirror.batches().end(); ++batch) {
        const log::BatchFacts& facts = batch->facts;
        if (facts.last_offset >= end) break;
        if (facts.marker) {
            open.erase(facts.producer_id);
        } else if (facts.is_transactional && facts.base_offset < segment.end) {
            open.insert(facts.producer_id);
        }
    }
    return open.empty();
}

// The cleaner may read only the segments that are sealed, durable and committed.
bool is_compaction_due(const KeptReplica& kept) {
    const Offset clean_end = std::max(kept.log().clean_end(), kept.state().log_start);
    const Offset readable_end = std::min({kept.log().recovery_point(),
                                          kept.segments.back().base,
                                          kept.state().last_stable_offset()});
    const std::int64_t lag_ms_min = kept.value_of(settings::min_compaction_lag_ms);
    const storage::SegmentSummary* first = nullptr;
    Offset end = clean_end;
    std::uint64_t all_bytes = 0;
    std::uint64_t dirty_bytes = 0;
    for (const storage::SegmentSummary& segment : kept.segments) {
        const bool is_dirty = segment.end > clean_end;
        const bool is_young =
            lag_ms_min > 0 && !kept.is_older(segment.largest_timestamp, lag_ms_min);
        if (is_dirty && (is_young || segment.end > readable_end)) break;
        all_bytes += segment.size_bytes;
        if (!is_dirty || segment.size_bytes == 0) continue;
        if (first == nullptr) first = &segment;
        dirty_bytes += segment.size_bytes;
        end = segment.end;
    }
    if (first == nullptr || first->base < kept.state().log_start) return false;
    const std::uint32_t ratio_min =
        storage::millionths_of(kept.value_of(settings::min_cleanable_dirty_ratio));
    const bool is_late =
        kept.is_older(first->largest_timestamp, kept.value_of(settings::max_compaction_lag_ms));
    return (is_late || dirty_bytes * storage::million / all_bytes > ratio_min) &&
           is_decided_below(kept.mirror, *first, end);
}

void list_compaction(const KeptReplica& kept, std::vector<Chore>& into) {
    const auto value = [&](const auto& setting) {
        return metadata::broker_value(kept.layers, setting);
    };
    if (!kept.settings.is_compacting || is_cleaner_throttled(kept) ||
        !value(settings::log_cleaner_enable) || value(settings::log_cleaner_threads) == 0)
        return;
    const Duration backoff = chore_delay(value(settings::log_cleaner_backoff_ms));
    const Offset clean_end = kept.log().clean_end();
    if (is_compaction_due(kept)) {
        const std::string what = fmt::format("compaction stays at {}", clean_end);
        into.push_back(kept.chore(property::compaction_runs, backoff, what));
    } else if (clean_end > kept.state().log_start) {
        into.push_back(kept.done(property::compaction_runs, backoff));
    }
    // After a restart, a checkpoint from before a truncation would call new records compacted.
    const Offset saved =
        saved_offset(kept.server.world.disk(kept.server.node), "cleaner", kept.mirror.replica());
    if (saved == clean_end) return;
    const std::string what = fmt::format("the saved checkpoint of the cleaner stays at {}", saved);
    into.push_back(kept.chore(property::logs_saved, backoff, what));
}

void list_saving(const KeptReplica& kept, std::vector<Chore>& into) {
    const auto add_if_behind = [&](const char* what, Offset saved, Offset due, Duration within) {
        if (saved < due) {
            into.push_back(kept.chore(property::logs_saved,
                                      within,
                                      fmt::format("{} stays at {}", what, saved)));
        } else if (due > Offset(0)) {
            into.push_back(kept.done(property::logs_saved, within));
        }
    };
    const storage::PartitionLog& stored = kept.log();
    const DiskImage& disk = kept.server.world.disk(kept.server.node);
    add_if_behind("the recovery point", stored.recovery_point(), kept.segments.back().base, {});
    add_if_behind("the synced end",
                  stored.synced_end(),
                  stored.log_end(),
                  chore_delay(kept.settings.flush_ms));
    add_if_behind("the saved log start",
                  saved_offset(disk, "log-start", kept.mirror.replica()),
                  kept.state().log_start,
                  kept.config.get(settings::log_flush_start_offset_checkpoint_interval));
    add_if_behind("the saved high watermark",
                  saved_offset(disk, "replication", kept.mirror.replica()),
                  kept.state().high_watermark,
                  kept.config.get(settings::replica_high_watermark_checkpoint_interval));
}

// Appends, swaps and deletions update the state in memory step by step, and must lead to what a
// restart would find. They change the files a moment earlier or later, so only a difference that
// stays counts.
void list_difference_from_files(const KeptReplica& kept, std::vector<Chore>& into) {
    const replication::Replica& replica = kept.mirror.replica();
    const DiskImage& disk = kept.server.world.disk(kept.server.node);
    std::vector<FileSegment> segments = intact_segments(disk, kept.log().directory());
    // A log that has lost its only segment, of deleted or unsynced records, goes on at its start.
    std::erase_if(segments, [&](const FileSegment& one) {
        return one.base < kept.log().segments().front().base &&
               std::ranges::count(disk.wounds(),
                                  one.path(storage::SegmentFile::log),
                                  &Wound::path) > 0;
    });
    if (segments.empty()) return;
    // The files are shown without their damage, which recovery may have taken for a torn tail.
    const auto is_beyond = [&](const FileBatch& one) {
        return one.facts.base_offset >= kept.log().log_end();
    };
    if (has_damaged_records(disk, kept.mirror.name()) &&
        std::ranges::any_of(segments.back().batches, is_beyond))
        return;
    Ticks ticks;
    ReplicaMirror files(replica, ticks);
    files.look();
    files.load(segments);
    const PartitionPast& past = kept.server.past.partitions[replica.id()];
    if (const Complaint complaint = judge_recovery(files, segments, past, disk)) {
        into.push_back(kept.chore(property::recovery_matches_files, {}, *complaint));
    } else if (!files.batches().empty()) {
        into.push_back(kept.done(property::recovery_matches_files, {}));
    }
}

}  // namespace

void list_log_chores(const KeptReplica& kept, std::vector<Chore>& into) {
    list_retention(kept, into);
    list_saving(kept, into);
    // After an error of the disk, these may wait for the next start.
    if (kept.server.has_had_disk_error()) return;
    list_deleted_files(kept, into);
    list_compaction(kept, into);
    list_difference_from_files(kept, into);
}

}  // namespace glasslog::sim::servers
