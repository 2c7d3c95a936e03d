#include "sim/properties/storage.hpp"

#include "core/log/aborted_transactions.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "core/storage/checkpoints.hpp"
#include "core/storage/names.hpp"
#include "core/storage/segment/time_index.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

namespace glasslog::sim {
namespace {

// A move writes partition.metadata into its folder after all other files. Without that file, the
// next start renames the folder for deletion and reads nothing in it (LogDirectories::promote).
bool is_in_unfinished_copy(const DiskImage& disk, const std::string& path) {
    const std::string folder = path.substr(0, path.rfind('/'));
    const auto name = storage::parse_partition_directory_name(folder.substr(folder.rfind('/') + 1));
    if (!name || disk.find(folder + "/partition.metadata")) return false;
    return name->kind == storage::DirectoryKind::future ||
           name->kind == storage::DirectoryKind::deleted;
}

bool is_complete_file(const DiskImage& disk, const std::string& path) {
    const auto decodes = [&](const auto& decode) {
        return decode(disk.contents(path)->view()).has_value();
    };
    if (path.ends_with("-offset-checkpoint")) return decodes(storage::decode_offset_checkpoint);
    if (path.ends_with("/leader-epoch-checkpoint")) return decodes(log::decode_epoch_checkpoint);
    if (path.ends_with("/partition.metadata")) return decodes(storage::decode_partition_metadata);
    if (path.ends_with("/meta.properties")) return decodes(storage::decode_meta_properties);
    return true;
}

// True if `batch` is `original`, possibly without some of its records.
bool is_part_of(const FileBatch& batch, const FileBatch& original) {
    const auto header = [](const log::BatchFacts& f) {
        return std::tie(f.base_offset,
                        f.last_offset,
                        f.producer_id,
                        f.producer_epoch,
                        f.base_sequence,
                        f.is_transactional,
                        f.is_control);
    };
    const auto is_original = [&](const FileRecord& record) {
        const FileRecord* const same = find_record(&original, record.offset);
        return same != nullptr && *same == record;
    };
    return header(batch.facts) == header(original.facts) &&
           std::ranges::all_of(batch.records, is_original);
}

bool is_offset_index_right(const FileSegment& segment, const Bytes& bytes) {
    const auto index = storage::decode_offset_index(bytes.view(),
                                                    {segment.base, INT32_MAX},
                                                    storage::Padding::none);
    return index && std::ranges::all_of(index->entries(), [&](const auto& entry) {
               const auto position = static_cast<std::uint64_t>(entry.position);
               const auto at =
                   std::ranges::lower_bound(segment.batches, position, {}, &FileBatch::position);
               return at != segment.batches.end() && at->position == position &&
                      at->facts.last_offset == segment.base + entry.relative_offset;
           });
}

// An entry has the largest timestamp up to its offset. The offsets of the entries never fall.
bool is_time_index_right(const FileSegment& segment, const Bytes& bytes) {
    const auto index =
        storage::decode_time_index(bytes.view(), segment.base, storage::Padding::none);
    if (!index) return false;
    WallTime largest;
    auto batch = segment.batches.begin();
    for (const auto& entry : index->entries()) {
        for (; batch != segment.batches.end() && batch->facts.base_offset <= entry.offset; ++batch)
            largest = std::max(largest, batch->facts.max_timestamp);
        if (largest != entry.timestamp) return false;
    }
    return true;
}

// The index of another segment can still be in memory.
std::optional<std::string> aborted_are_listed(const ReplicaFiles& files, const DiskImage& disk) {
    const FileSegment& last = files.segments.back();
    if (last.ending.empty()) return std::nullopt;
    const Bytes bytes = disk.contents(last.path(storage::SegmentFile::txn_index)).value_or(Bytes());
    const auto index = log::decode_transaction_index(bytes.view(), last.base);
    if (!index) return fmt::format("the transaction index of segment {} is invalid", last.base);
    std::map<Offset, Offset> firsts;  // by marker
    for (const log::AbortedTransaction& entry : *index)
        firsts.emplace(entry.last_offset, entry.first_offset);
    for (const CommittedBatch& batch : files.committed()) {
        const Offset base = batch.facts.base_offset;
        const FileBatch* const stored = find_batch(files.segments, base);
        if (stored == nullptr || batch.marker < last.base || batch.marker >= files.end) continue;
        const auto first = firsts.find(batch.marker);
        const bool is_listed = first != firsts.end() && first->second <= base;
        if (is_listed == batch.is_aborted || stored->records.empty()) continue;
        return fmt::format("the transaction index of segment {} is wrong for the batch at {}",
                           last.base,
                           base);
    }
    return std::nullopt;
}

log::ProducerState producers_at(const UncompactedLog& log, Offset end) {
    log::ProducerState state;
    for (const CommittedBatch& batch : log.batches()) {
        if (batch.facts.last_offset < end) state.apply(batch.facts);
    }
    return state;
}

// After two unclean elections, lost records can return with a replica that has deleted the first
// of them. Their offsets are then missing in `log`, but their producers are still in snapshots.
bool has_unseen_offsets(const UncompactedLog& log, Offset end) {
    Offset next{0};
    for (const CommittedBatch& batch : log.batches()) {
        if (batch.facts.base_offset > next) break;
        next = batch.facts.last_offset + 1;
    }
    return next < end;
}

}  // namespace

std::optional<std::string> checkpoints_complete(const DiskImage& disk) {
    for (const std::string& path : disk.files()) {
        if (is_complete_file(disk, path) || is_in_unfinished_copy(disk, path)) continue;
        // A damaged file can have moved with its folder, where nothing hides its wound.
        if (std::ranges::count(disk.wounds(), *disk.find(path), &Wound::file) == 0)
            return path + " cannot be decoded";
    }
    return std::nullopt;
}

Offset divergence(const UncompactedLog& log, std::span<const FileSegment> segments) {
    for (const FileSegment& segment : segments) {
        for (const FileBatch& batch : segment.batches) {
            const auto rest = log.from(batch.facts.base_offset);
            if (rest.empty()) return log.end();
            if (rest.front().facts.leader_epoch != batch.facts.leader_epoch)
                return batch.facts.base_offset;
        }
    }
    return log.end();
}

std::optional<std::string> log_intact(const ReplicaFiles& files) {
    Offset next = files.segments.front().base;
    for (const FileSegment& segment : files.segments) {
        if (!segment.fault.empty())
            return fmt::format("segment {} has {}", segment.base, segment.fault);
        for (const FileBatch& batch : segment.batches) {
            const Offset base = batch.facts.base_offset;
            if (base < std::max(next, segment.base) || (base > next && base > files.compacted_end))
                return fmt::format("a batch begins at {}, but {} was expected", base, next);
            next = batch.facts.last_offset + 1;
            if (base >= files.end) continue;
            // After a loss, the log can be committed again from a replica that had deleted this
            // one.
            const CommittedBatch& committed = files.log.from(base).front();
            const bool is_unknown = next <= std::min(committed.facts.base_offset, files.log_start);
            if (!is_unknown && !is_part_of(batch, committed))
                return fmt::format("the batch at {} differs from the one that was committed", base);
        }
    }
    return std::nullopt;
}

std::optional<std::string> indexes_agree(const ReplicaFiles& files, const DiskImage& disk) {
    for (const FileSegment& segment : files.segments) {
        const std::string offsets = segment.path(storage::SegmentFile::offset_index);
        const std::string times = segment.path(storage::SegmentFile::time_index);
        if (!is_offset_index_right(segment, disk.contents(offsets).value_or(Bytes())))
            return offsets + " has a wrong entry";
        if (!is_time_index_right(segment, disk.contents(times).value_or(Bytes())))
            return times + " has a wrong entry";
    }
    return aborted_are_listed(files, disk);
}

std::optional<std::string> last_batches_kept(const ReplicaFiles& files,
                                             std::int64_t producer_expiration_ms) {
    const log::ProducerState state = producers_at(files.log, files.log.end());
    for (const auto& [id, producer] : state.producers()) {
        if (producer.batches().empty()) continue;
        const Offset base = producer.batches().back().base_offset();
        if (base < files.segments.front().base || base >= files.end) continue;
        if (find_batch(files.segments, base) != nullptr) continue;
        if (files.log.from(base).front().age_ms(files.now) >= producer_expiration_ms) continue;
        return fmt::format("the last batch of producer {}, at {}, is missing", id, base);
    }
    return std::nullopt;
}

bool may_be_known_by_marker(const ReplicaFiles& files,
                            ProducerId id,
                            Offset end,
                            std::int64_t expiration_ms) {
    bool may_have_expired = false;
    bool is_known_by_marker = false;
    for (const CommittedBatch& batch : files.log.batches()) {
        const log::BatchFacts& facts = batch.facts;
        if (facts.producer_id != id || facts.last_offset >= end) continue;
        is_known_by_marker = facts.is_control && (is_known_by_marker || may_have_expired);
        may_have_expired = (facts.is_control || !facts.is_transactional) &&
                           batch.age_ms(files.now) >= expiration_ms;
    }
    return is_known_by_marker;
}

std::optional<std::string> snapshot_is_a_fold(const ReplicaFiles& files,
                                              const DiskImage& disk,
                                              std::int64_t producer_expiration_ms) {
    const std::string& directory = files.segments.front().directory;
    const std::vector<Offset> all = bases_in(disk, directory, storage::SegmentFile::snapshot);
    const auto above = std::ranges::upper_bound(all, files.end);
    if (above == all.begin()) return std::nullopt;
    const Offset at = *(above - 1);
    const Bytes bytes =
        *disk.contents(FileSegment{directory, at, ""}.path(storage::SegmentFile::snapshot));
    const auto entries = log::decode_snapshot(bytes.view());
    if (!entries) return std::nullopt;  // recovery does not use it
    log::ProducerState saved;
    log::load(saved, *entries);
    const log::ProducerState state = producers_at(files.log, at);
    for (const auto& [id, producer] : saved.producers()) {
        const log::ProducerState::Producer* const right = state.find(id);
        if (right == nullptr && has_unseen_offsets(files.log, at)) continue;
        if (right == nullptr)
            return fmt::format("snapshot {} has producer {}, but the log does not", at, id);
        if (right->batches().empty() ||
            find_batch(files.segments, right->batches().back().base_offset()) == nullptr)
            continue;
        const log::ProducerState::Batch& last = right->batches().back();
        const bool has_right_batch =
            producer.batches().empty()
                ? may_be_known_by_marker(files, id, at, producer_expiration_ms)
                : producer.batches().back().last_offset == last.last_offset &&
                      producer.batches().back().last_sequence == last.last_sequence;
        const bool is_same =
            producer.epoch == right->epoch && has_right_batch &&
            (producer.transaction_start == no_offset) == (right->transaction_start == no_offset);
        if (!is_same) return fmt::format("producer {} in snapshot {} differs from the log", id, at);
    }
    return std::nullopt;
}

std::optional<std::string> producer_state_is_a_fold(NodeId broker,
                                                    const log::ProducerState& state,
                                                    const log::ProducerState& from_log) {
    if (state == from_log) return std::nullopt;
    return fmt::format("the producer state of broker {} is not that of its log", broker);
}

std::optional<std::string> epoch_cache_exact(NodeId broker,
                                             const log::EpochCache& cache,
                                             const ReplicaLog& log) {
    log::EpochCache from_log;
    for (const StoredBatch& batch : log.batches)
        from_log.assign(batch.epoch, std::max(batch.base, log.start));
    const auto known = cache.entries();
    const auto exact = from_log.entries();
    const bool has_empty_epoch = !known.empty() && known.back().start == log.end;
    const auto with_records = known.first(known.size() - (has_empty_epoch ? 1 : 0));
    if (std::ranges::equal(with_records, exact)) return std::nullopt;
    return fmt::format("the epoch cache of broker {} is not that of its log", broker);
}

std::optional<std::string> compaction_keeps_latest(const ReplicaFiles& files, Offset log_start) {
    const std::map<std::uint64_t, FileRecord>& latest = files.log.latest();
    std::map<std::uint64_t, FileRecord> kept;  // the last record of each key in the files
    for (const CommittedBatch& batch : files.committed()) {
        if (batch.facts.is_control || batch.is_aborted) continue;
        const FileBatch* const stored = find_batch(files.segments, batch.facts.base_offset);
        for (const FileRecord& record : batch.records) {
            if (find_record(stored, record.offset) != nullptr) {
                kept[record.key_hash] = record;
                continue;
            }
            // The last stable offset is at least the log start, in Kafka's UnifiedLog as well, so a
            // pass can remove the deleted records of an open transaction.
            if (batch.is_open() && record.offset < log_start) continue;
            if (batch.is_open())
                return fmt::format("offset {} of an open transaction is missing", record.offset);
            if (record.key_hash == 0 || latest.at(record.key_hash).offset > record.offset) continue;
            if (record.value_hash != 0)
                return fmt::format("offset {}, the last value of its key, is missing",
                                   record.offset);
            if (!files.is_expired(batch))
                return fmt::format("the tombstone at {} is missing after {}",
                                   record.offset,
                                   files.now - batch.committed_at);
            if (record.offset < log_start) continue;
            const auto older = kept.find(record.key_hash);
            if (older == kept.end() || older->second.value_hash == 0) continue;
            return fmt::format("the value at {} remains without its tombstone at {}",
                               older->second.offset,
                               record.offset);
        }
    }
    return std::nullopt;
}

std::optional<std::string> horizons_late_enough(const ReplicaFiles& files) {
    for (const CommittedBatch& batch : files.committed()) {
        const FileBatch* const stored = find_batch(files.segments, batch.facts.base_offset);
        if (stored == nullptr) continue;
        const protocol::BatchView view = *protocol::BatchView::read(stored->bytes.view());
        if (!view.has_delete_horizon()) continue;
        const std::int64_t delay_ms = view.base_timestamp() - wall_ms(batch.committed_at);
        if (delay_ms >= std::min<std::int64_t>(files.delete_retention_ms, INT32_MAX)) continue;
        return fmt::format("the delete horizon of the batch at {} is only {} ms after its commit",
                           batch.facts.base_offset,
                           delay_ms);
    }
    return std::nullopt;
}

std::optional<std::string> clean_keys_unique(const ReplicaFiles& files,
                                             Offset log_start,
                                             Offset clean_end) {
    std::map<std::uint64_t, Offset> first;
    for (const CommittedBatch& batch : files.committed()) {
        const FileBatch* const stored = find_batch(files.segments, batch.facts.base_offset);
        if (stored == nullptr || !batch.counts()) continue;
        for (const FileRecord& record : stored->records) {
            if (record.offset >= clean_end) return std::nullopt;
            const auto [at, is_new] = first.try_emplace(record.key_hash, record.offset);
            if (is_new || record.offset < log_start) continue;
            return fmt::format("the log is clean up to {}, but {} and {} have the same key",
                               clean_end,
                               at->second,
                               record.offset);
        }
    }
    return std::nullopt;
}

std::optional<std::string> marker_outlives_data(const ReplicaFiles& files) {
    const auto lacks_marker = [&](Offset offset) {
        return offset < files.end &&
               find_record(find_batch(files.segments, offset), offset) == nullptr;
    };
    for (const CommittedBatch& batch : files.committed()) {
        const Offset base = batch.facts.base_offset;
        if (batch.facts.marker && lacks_marker(base) && !files.is_expired(batch))
            return fmt::format("the marker at {} is missing after {}",
                               base,
                               files.now - batch.committed_at);
        if (batch.marker == no_offset || !lacks_marker(batch.marker)) continue;
        if (find_batch(files.segments, base) == nullptr) continue;
        return fmt::format("the batch at {} remains without its {} marker at {}",
                           base,
                           batch.is_aborted ? "abort" : "commit",
                           batch.marker);
    }
    return std::nullopt;
}

KeyTable after_unread_tombstones(KeyTable table, const UncompactedLog& log, Offset next) {
    for (const auto& [key, record] : log.latest()) {
        if (record.offset >= next && record.value_hash == 0) table.erase(key);
    }
    return table;
}

KeyTable before_early_commits(KeyTable table, const UncompactedLog& log, Offset next) {
    for (const CommittedBatch& batch : log.batches()) {
        if (!log.is_committed_early(batch)) continue;
        for (const FileRecord& record : batch.records) {
            const auto entry = table.find(record.key_hash);
            const std::uint64_t value_hash = entry == table.end() ? 0 : entry->second;
            if (record.offset >= next || value_hash != record.value_hash) continue;
            const auto latest = log.latest().find(record.key_hash);
            if (latest == log.latest().end()) {
                table.erase(record.key_hash);
            } else if (latest->second.offset < record.offset) {
                table[record.key_hash] = latest->second.value_hash;
            }
        }
    }
    return table;
}

std::optional<Evidence> table_matches_log(KeyTable table,
                                          const UncompactedLog& log,
                                          const PartitionFate& fate,
                                          Instant expired_before) {
    std::optional<Evidence> worst;
    for (const auto& [key, record] : log.latest()) {
        const auto entry = table.extract(key);
        if (key == 0 || record.offset < fate.log_start) continue;
        if ((entry.empty() ? 0 : entry.mapped()) == record.value_hash) continue;
        if (record.value_hash != 0) {
            return Evidence{fmt::format("the table lacks the value at {}, the last one of its key",
                                        record.offset)};
        }
        const bool may_be_removed = record.offset < fate.compacted_end &&
                                    log.from(record.offset).front().committed_at <= expired_before;
        keep_worse(
            worst,
            Evidence{.text = fmt::format("the table has a key that the tombstone at {} has deleted",
                                         record.offset),
                     .excuse = may_be_removed
                                   ? "the consumer was away for longer than delete.retention.ms"
                                   : ""});
    }
    if (table.empty()) return worst;
    return Evidence{fmt::format("the table has {} keys without a committed record", table.size())};
}

std::optional<std::string> no_duplicate_in_log(const ReplicaLog& log, const StoredBatch& batch) {
    const auto same = std::ranges::find(log.batches, batch.crc, &StoredBatch::crc);
    if (same == log.batches.end()) return std::nullopt;
    return fmt::format("the batch at {} is stored again at {}", same->base, batch.base);
}

std::optional<std::string> sequence_contiguous(ProducerId producer,
                                               Sequence expected,
                                               Sequence stored) {
    if (stored == expected) return std::nullopt;
    return fmt::format("producer {}: sequence number {} is stored, {} was expected",
                       producer,
                       stored,
                       expected);
}

// A copy that has an excuse takes nothing from the counts. Otherwise a later record that was sent
// on purpose would be blamed for it.
std::optional<Evidence> no_duplicate_record(const UncompactedLog& log, ContentCounts& unmatched) {
    std::map<ContentCounts::key_type, Offset> first;
    std::map<ProducerId, Offset> forgotten_at;
    const auto excuse_of_copy = [&](ProducerId producer, Offset original) -> std::string {
        if (producer == no_producer_id) return "the producer is not idempotent";
        const auto forgotten = forgotten_at.find(producer);
        const bool is_forgotten = forgotten != forgotten_at.end() && forgotten->second > original;
        return is_forgotten ? forgotten_producer_excuse : "";
    };
    std::optional<Evidence> worst;
    for (const CommittedBatch& batch : log.batches()) {
        const log::BatchFacts& facts = batch.facts;
        if (batch.is_unrecognized) forgotten_at[facts.producer_id] = facts.base_offset;
        // An application may send the records of an aborted transaction again (KIP-98).
        if (!batch.counts()) continue;
        for (const FileRecord& record : batch.records) {
            const std::pair content{record.value_hash, record.headers_hash};
            const auto [at, is_new] = first.try_emplace(content, record.offset);
            std::string excuse = is_new ? "" : excuse_of_copy(facts.producer_id, at->second);
            const auto sent = unmatched.find(content);
            const bool was_sent = sent != unmatched.end() && sent->second > 0;
            if (was_sent && excuse.empty()) --sent->second;
            if (is_new || was_sent) continue;
            keep_worse(worst,
                       Evidence{.text = fmt::format("the record at {} is stored again at {}",
                                                    at->second,
                                                    record.offset),
                                .excuse = std::move(excuse)});
        }
    }
    return worst;
}

std::optional<Evidence> sequences_contiguous(const UncompactedLog& log) {
    std::map<std::pair<ProducerId, ProducerEpoch>, Sequence> next;
    std::map<ProducerId, std::int64_t> known;  // `unseen_count` at the producer's last batch
    std::int64_t unseen_count = 0;
    Offset end{0};
    std::optional<Evidence> worst;
    for (const CommittedBatch& batch : log.batches()) {
        const log::BatchFacts& facts = batch.facts;
        unseen_count += facts.base_offset.value() - end.value();
        end = facts.last_offset + 1;
        // Without a producer id a sequence number means nothing (KIP-98), and kafkajs sends 0.
        if (facts.base_sequence == no_sequence || facts.producer_id == no_producer_id) continue;
        // A leader that has forgotten a producer also accepts an earlier epoch (KIP-360). The later
        // ones then begin at 0 again.
        if (batch.is_unrecognized)
            next.erase(next.upper_bound({facts.producer_id, facts.producer_epoch}),
                       next.upper_bound({facts.producer_id, ProducerEpoch(INT16_MAX)}));
        // A producer may have given up its first batch, and a leader accepts any number from a
        // producer that it does not know (KIP-360). Each later epoch must begin at 0.
        const auto [last, is_new] = known.try_emplace(facts.producer_id, unseen_count);
        const Sequence first = is_new ? facts.base_sequence : Sequence(0);
        Sequence& expected =
            next.try_emplace({facts.producer_id, facts.producer_epoch}, first).first->second;
        // An unclean election can bring back lost records, which are then read from compacted
        // files. Kafka's cleaner keeps only the last batch of a producer (KIP-98), so each offset
        // that is missing since its previous batch may have had one of its numbers.
        const std::int64_t room = unseen_count - std::exchange(last->second, unseen_count);
        const std::int64_t skipped = std::int64_t{facts.base_sequence.value()} - expected.value();
        if (skipped > 0 && skipped <= room) expected = facts.base_sequence;
        if (auto text = sequence_contiguous(facts.producer_id, expected, facts.base_sequence)) {
            keep_worse(worst,
                       Evidence{.text = *std::move(text),
                                .excuse = batch.is_unrecognized ? forgotten_producer_excuse : ""});
        }
        expected = log::sequence_after(log::last_sequence(facts), 1);
    }
    return worst;
}

std::optional<std::string> ProducerIdUnique::see(const UncompactedLog& log) {
    for (const CommittedBatch& batch : log.batches()) {
        const log::BatchFacts& facts = batch.facts;
        if (facts.producer_id == no_producer_id || facts.is_transactional || batch.writer.empty())
            continue;
        const std::string& first =
            writers_.try_emplace({facts.producer_id, facts.producer_epoch}, batch.writer)
                .first->second;
        if (first != batch.writer)
            return fmt::format("{} and {} both have the producer id {}",
                               first,
                               batch.writer,
                               facts.producer_id);
    }
    return std::nullopt;
}

}  // namespace glasslog::sim
