// This part of RemoteTasks copies or deletes one segment. The metadata is written before and after
// the objects. Without the first record, a crash would leave objects that nobody knows of; without
// the second, readers would use a segment whose objects are incomplete.

#include "core/base/check.hpp"
#include "core/config/settings/topics.hpp"
#include "core/replication/tiered/object_cache.hpp"
#include "core/replication/tiered/remote_tasks.hpp"
#include "core/trace/event.hpp"
#include "core/trace/kinds/tiered.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::replication {

namespace {

using storage::SegmentFile;

std::vector<RemoteSegment::Epoch> epochs_within(const log::EpochCache& epochs,
                                                const storage::SegmentSummary& segment) {
    log::EpochCache own = epochs;
    own.truncate_from_end(segment.end);
    own.truncate_from_start(segment.base);
    std::vector<RemoteSegment::Epoch> entries;
    for (const auto& [epoch, start] : own.entries())
        entries.push_back({epoch, start});
    return entries;
}

CopyLag copy_lag_of(const ReplicaSet& replicas, const std::string& topic) {
    const ReplicaOptions& options = replicas.options();
    const metadata::ConfigLayers layers{*replicas.image(), options.file, options.node};
    return {metadata::topic_value(layers, topic, settings::remote_copy_lag_ms),
            metadata::topic_value(layers, topic, settings::remote_copy_lag_bytes)};
}

template <typename Kind>
void trace_segment(runtime::Trace& sink, const RemoteSegment& segment) {
    const RemoteSegmentId::Partition& where = segment.id.partition;
    trace::emit(sink,
                Kind{where.name, where.partition, segment.base, segment.end(), segment.size_bytes});
}

}  // namespace

// Returns false if no segment can be copied. A segment must be committed, because a follower that
// starts from the store takes everything there for committed (on(Truncated)), and would show
// consumers records that the next leader can replace. The CHECK below asserts it. Stopping at the
// last stable offset is Kafka's stricter rule; reads do not depend on it, because they also find
// later aborts. The segment must also be flushed: before that, its index files and the snapshot at
// its end are incomplete, and a copy with half a .txnindex would show aborted records as committed.
// `objects_of` asserts it.
bool RemoteTasks::copy_next(Replica& replica, const Chain& chain) {
    const storage::PartitionLog& log = replica.log();
    const std::vector<storage::SegmentSummary> local = log.segments();
    const auto next = std::ranges::upper_bound(local,
                                               chain.covered_from(log.local_start()),
                                               {},
                                               &storage::SegmentSummary::end);
    const Offset limit = std::min(replica.state()->last_stable_offset(), log.flushed_end());
    if (next == local.end() || next->end > limit || log.damage()) return false;
    const CopyLag lag = copy_lag_of(replicas_, replica.name().topic);
    if (!is_copy_due(lag, log.config().retention, {next, local.end()}, runtime_.clock.wall()))
        return false;
    const PartitionId id = replica.id();
    const Instant now = runtime_.clock.now();
    if (throttle_.free_at(now) > now) {
        wait_for_throttle(id);
        return true;
    }
    throttle_.add(now, static_cast<std::size_t>(next->size_bytes));

    const RemoteSegment segment{.id = {{replica.name().topic, id.topic, id.index},
                                       runtime_.random.draw_uuid("uuid", "remote-segment")},
                                .base = next->base,
                                .last = next->end - 1,
                                .broker = replicas_.options().node,
                                .max_timestamp = next->largest_timestamp.milliseconds(),
                                .event_timestamp = runtime_.clock.wall().milliseconds(),
                                .epochs = epochs_within(log.epochs(), *next),
                                .size_bytes = static_cast<std::int32_t>(next->size_bytes),
                                .has_no_txn_index = !log.has_aborted(next->base)};
    CHECK(segment.end() <= replica.state()->high_watermark, "it would copy uncommitted records");
    auto started = [this,
                    segment,
                    objects = objects_of(segment, log),
                    epoch = replica.leader_epoch(),
                    done = then_continue(id, "copy a segment to the store")](
                       Expected<void, IoError> written) mutable {
        if (!written) return done(std::move(written));
        // This planted mistake lets the local segment go before its objects exist.
        if (rule_ == TieringRule::counts_started) report_copies(segment.id.partition_id());
        upload(segment, std::move(objects), epoch, std::move(done));
    };
    metadata_.append(segment, gate_.wrap(std::move(started)));
    return true;
}

// The partition gives up its turn, so that others can delete segments and learn of copies.
void RemoteTasks::wait_for_throttle(const PartitionId& id) {
    throttled_.push_back(id);
    throttle_timer_ =
        runtime_.executor.at(throttle_.free_at(runtime_.clock.now()), gate_.wrap([this] {
            queue_.insert(queue_.end(), throttled_.begin(), throttled_.end());
            throttled_.clear();
            run_queued();
        }));
    --running_count_;
    run_queued();
}

// change_objects() begins at the end, so a missing small file is noticed before the large upload.
std::vector<RemoteTasks::ObjectChange> RemoteTasks::objects_of(const RemoteSegment& segment,
                                                               const storage::PartitionLog& log) {
    CHECK(segment.end() <= log.flushed_end(), "it would copy incomplete indexes");
    std::vector<ObjectChange> objects;
    for (const SegmentFile file : {SegmentFile::log,
                                   SegmentFile::offset_index,
                                   SegmentFile::time_index,
                                   SegmentFile::txn_index,
                                   SegmentFile::snapshot}) {
        if (file == SegmentFile::txn_index && segment.has_no_txn_index) continue;
        const Offset named = file == SegmentFile::snapshot ? segment.end() : segment.base;
        objects.push_back(
            {object_key(segment.id, segment.base, storage::suffix(file)),
             runtime::LocalFile{log.directory() + "/" + storage::segment_file_name(named, file)}});
    }
    log::EpochCache epochs = log.epochs();
    epochs.truncate_from_end(segment.end());
    objects.push_back({object_key(segment.id, segment.base, epochs_suffix),
                       Bytes::copy_of(as_bytes(log::encode_epoch_checkpoint(epochs)))});
    return objects;
}

// `epoch` is the one in which this broker led when it described the segment. If it has followed an
// uncleanly elected leader since, a truncation may have replaced even these committed records
// during the upload. The objects would then have other records than their metadata says, so the
// copy is given up. The property `tiers-complete` checks it.
void RemoteTasks::upload(const RemoteSegment& segment,
                         std::vector<ObjectChange> objects,
                         LeaderEpoch epoch,
                         Done done) {
    // Another leader may have abandoned this copy and removed its objects before they were all
    // uploaded. Nobody else would remove the later ones.
    const auto give_up = [this, segment](const IoError& error, Done failed) {
        tasks_.at(segment.id.partition_id()).given_up = segment;
        withdraw(segment.id.partition_id(),
                 [error, failed = std::move(failed)](const auto&) mutable {
                     failed(Unexpected{error});
                 });
    };
    const IoError replaced{.subject = segment.id.partition.name,
                           .detail = "the leader has changed"};
    auto uploaded = [=, this, done = std::move(done)](
                        const Expected<void, IoError>& outcome) mutable {
        const Replica* const replica = replicas_.find(segment.id.partition_id());
        if (!outcome) {
            // The warning comes first, because the removal takes minutes if the store hangs.
            warn(segment.id.partition_id(), "copy a segment to the store", outcome.error());
            return give_up(outcome.error(), std::move(done));
        }
        if (replica == nullptr || !replica->is_leader() || replica->leader_epoch() != epoch)
            return give_up(replaced, std::move(done));
        auto finished = [=, this, done = std::move(done)](Expected<void, IoError> written) mutable {
            // After an error, `copied` may be committed all the same, so the objects must stay.
            // Replicas that read it delete their local segments, and these objects are then the
            // only copy. The property `tiers-complete` checks it.
            if (!written) return done(std::move(written));
            // If another leader's `deleting` came first, this record has had no effect.
            if (state_of(segment.id) != RemoteState::copied)
                return give_up(replaced, std::move(done));
            trace_segment<trace::kinds::SegmentCopied>(runtime_.trace, segment);
            runtime::count(runtime_, runtime::Counter::remote_copy_bytes, segment.size_bytes);
            report_copies(segment.id.partition_id());
            done({});
        };
        metadata_.append(update_of(segment.id, RemoteState::copied),
                         gate_.wrap(std::move(finished)));
    };
    tasks_.at(segment.id.partition_id()).has_log_failed = false;
    const Replica* const source = replicas_.find(segment.id.partition_id());
    const std::uint64_t damage_count = source == nullptr ? 0 : source->log().damage_count();
    auto verify = [this, segment, damage_count, uploaded = std::move(uploaded)](
                      Expected<void, IoError> outcome) mutable {
        verify_source(segment,
                      segment.base,
                      damage_count,
                      [outcome = std::move(outcome), uploaded = std::move(uploaded)](
                          const Expected<void, IoError>& verified) mutable {
                          uploaded(outcome ? verified : outcome);
                      });
    };
    change_objects(std::move(objects), 1, std::move(verify));
}

void RemoteTasks::note_failure(const PartitionId& id) {
    if (const auto task = tasks_.find(id); task != tasks_.end()) task->second.has_log_failed = true;
}

// All replicas delete a segment that the store has, so a damaged copy would replace their intact
// ones. The files are verified after the upload, because damage stays: what is intact then, and was
// not repaired since `damage_count`, was intact when it was read. A log that was opened again has
// a new count, and its recovery may have rebuilt an index. The scenario `upload-outlives-its-log`
// checks it.
void RemoteTasks::verify_source(const RemoteSegment& segment,
                                Offset from,
                                std::uint64_t damage_count,
                                Done done) {
    Replica* const replica = replicas_.find(segment.id.partition_id());
    if (replica == nullptr) return done({});  // the caller notices that
    if (replica->log().damage() || replica->log().damage_count() != damage_count)
        return done(Unexpected{IoError{IoCode::damaged, replica->log().directory()}});
    if (tasks_.at(segment.id.partition_id()).has_log_failed)
        return done(Unexpected{IoError{.subject = replica->log().directory(),
                                       .detail = "the log has failed during the upload"}});
    if (from == no_offset || from >= segment.end()) return done({});
    auto scrubbed = [this, segment, damage_count, done = std::move(done)](
                        const Expected<storage::Scrubbed, IoError>& result) mutable {
        if (!result) return done(Unexpected{result.error()});
        verify_source(segment, result->next, damage_count, std::move(done));
    };
    replica->scrub(from, storage::chunk_bytes_max, gate_.wrap(std::move(scrubbed)));
}

// Another leader may take a complete upload for one whose `copied` was lost, and finish it. So even
// the uploader removes its objects only when that can no longer happen.
void RemoteTasks::withdraw(const PartitionId& id, Done done) {
    RemoteSegmentUpdate abort = update_of(tasks_.at(id).given_up->id, RemoteState::deleting);
    abort.custom_metadata = Bytes::copy_of(as_bytes(only_if_copying));
    auto marked = [this, id, done = std::move(done)](Expected<void, IoError> written) mutable {
        if (!written) return done(std::move(written));
        const RemoteSegment segment = *std::exchange(tasks_.at(id).given_up, std::nullopt);
        if (state_of(segment.id) == RemoteState::copied) return done({});
        remove_objects(segment, std::move(done));
    };
    metadata_.append(abort, gate_.wrap(std::move(marked)));
}

// The objects are removed only when `deleting` has been read back and has taken effect. Suppose
// that B abandons an unfinished copy of A, but A's `copied` is committed first. Replicas may
// already have deleted their local segments, so B's record has no effect (only_if_copying), and B
// must leave the objects alone. The property `tiers-complete` checks it.
void RemoteTasks::delete_segment(const RemoteSegment& segment, Done done) {
    auto marked = [this, segment, done = std::move(done)](Expected<void, IoError> written) mutable {
        if (!written || state_of(segment.id) != RemoteState::deleting)
            return done(std::move(written));
        remove_objects(
            segment,
            [this, segment, done = std::move(done)](Expected<void, IoError> removed) mutable {
                if (!removed) return done(std::move(removed));
                metadata_.append(update_of(segment.id, RemoteState::deleted),
                                 gate_.wrap(std::move(done)));
            });
        if (segment.state == RemoteState::copied)
            trace_segment<trace::kinds::RemoteSegmentDeleted>(runtime_.trace, segment);
    };
    if (segment.state == RemoteState::deleting) return marked({});
    RemoteSegmentUpdate update = update_of(segment.id, RemoteState::deleting);
    if (segment.state == RemoteState::copying)
        update.custom_metadata = Bytes::copy_of(as_bytes(only_if_copying));
    metadata_.append(update, gate_.wrap(std::move(marked)));
}

void RemoteTasks::remove_objects(const RemoteSegment& segment, Done done) {
    std::vector<ObjectChange> objects{{object_key(segment.id, segment.base, epochs_suffix), {}}};
    for (const SegmentFile file : {SegmentFile::snapshot,
                                   SegmentFile::txn_index,
                                   SegmentFile::time_index,
                                   SegmentFile::offset_index,
                                   SegmentFile::log})
        objects.push_back({object_key(segment.id, segment.base, storage::suffix(file)), {}});
    change_objects(std::move(objects), 1, std::move(done));
}

// Makes the changes one after the other, from the last to the first.
void RemoteTasks::change_objects(std::vector<ObjectChange> changes, int attempt, Done done) {
    if (changes.empty()) return done({});
    const ObjectChange change = changes.back();
    Done next = gate_.wrap([this, changes = std::move(changes), attempt, done = std::move(done)](
                               Expected<void, IoError> outcome) mutable {
        if (!outcome && attempt == store_attempt_count) return done(std::move(outcome));
        if (outcome) changes.pop_back();
        change_objects(std::move(changes), outcome ? 1 : attempt + 1, std::move(done));
    });
    if (change.content) return runtime_.store->put(change.key, *change.content, std::move(next));
    runtime_.store->remove(change.key, std::move(next));
}

RemoteSegmentUpdate RemoteTasks::update_of(const RemoteSegmentId& id, RemoteState state) const {
    return {id, replicas_.options().node, runtime_.clock.wall().milliseconds(), {}, state};
}

RemoteState RemoteTasks::state_of(const RemoteSegmentId& id) {
    return metadata_.log_of(id.partition_id()).state_of(id.id);
}

}  // namespace glasslog::replication
