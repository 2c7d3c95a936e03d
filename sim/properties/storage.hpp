#pragma once

// Decides the properties of the files of a partition and idempotent producers, which
// sim/specification/storage.hpp states. A result describes a violation, and is empty while the
// property holds.

#include "core/base/ids.hpp"
#include "core/log/epoch_cache.hpp"
#include "core/log/producer_state.hpp"
#include "sim/history/history.hpp"
#include "sim/properties/replica_log.hpp"
#include "sim/properties/uncompacted_log.hpp"
#include "sim/world/disk/disk_image.hpp"

#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>

namespace glasslog::sim {

// --- checkpoints-complete

std::optional<std::string> checkpoints_complete(const DiskImage& disk);

// --- log-intact

// The first offset that is not committed, or has a batch of another leader than the committed one.
Offset divergence(const UncompactedLog& log, std::span<const FileSegment> segments);

std::optional<std::string> log_intact(const ReplicaFiles& files);

// --- indexes-agree

std::optional<std::string> indexes_agree(const ReplicaFiles& files, const DiskImage& disk);

// --- producer-state-kept

std::optional<std::string> last_batches_kept(const ReplicaFiles& files,
                                             std::int64_t producer_expiration_ms);

// True if the producer can have expired after its last records below `end`, and a marker has then
// made it known again, without batches. It cannot expire during a transaction (KIP-854).
bool may_be_known_by_marker(const ReplicaFiles& files,
                            ProducerId id,
                            Offset end,
                            std::int64_t expiration_ms);

// A follower that has copied a compacted log can lack earlier batches of a producer.
std::optional<std::string> snapshot_is_a_fold(const ReplicaFiles& files,
                                              const DiskImage& disk,
                                              std::int64_t producer_expiration_ms);

// Replicas with the same log must detect the same duplicates.
// from_log: the state after all batches in the log of `broker`.
std::optional<std::string> producer_state_is_a_fold(NodeId broker,
                                                    const log::ProducerState& state,
                                                    const log::ProducerState& from_log);

// The cache must have the first offset of each leader epoch in the log. Only the last epoch can be
// without records (KIP-101).
std::optional<std::string> epoch_cache_exact(NodeId broker,
                                             const log::EpochCache& cache,
                                             const ReplicaLog& log);

// --- compaction-keeps-latest

// The first segment can have records below `log_start`. Nobody can read them, and the cleaner does
// not collect their keys, so they may stay although they are replaced.
std::optional<std::string> compaction_keeps_latest(const ReplicaFiles& files, Offset log_start);

// delete.retention.ms counts from a pass, and no pass covers a batch before it is committed. This
// finds an early horizon before a record is removed because of it.
std::optional<std::string> horizons_late_enough(const ReplicaFiles& files);

// No later pass maps the records below the cleaner's checkpoint. An old value that is left there
// counts again when the tombstone of its key expires.
std::optional<std::string> clean_keys_unique(const ReplicaFiles& files,
                                             Offset log_start,
                                             Offset clean_end);

// --- marker-outlives-data

// The delay gives followers time to copy the marker.
std::optional<std::string> marker_outlives_data(const ReplicaFiles& files);

// --- table-matches-log

// Applies the tombstones from `next` on. A consumer counts as finished before it reaches those that
// the cleaner has passed, because Kafka may remove them (delete.retention.ms).
KeyTable after_unread_tombstones(KeyTable table, const UncompactedLog& log, Offset next);

// Takes back the records below `next` that a replica has served before their marker was committed.
// The coordinator has decided the commit by then (KIP-98), but the log does not count them yet.
KeyTable before_early_commits(KeyTable table, const UncompactedLog& log, Offset next);

// The consumer has read the partition to its end. It may have missed a tombstone that compaction
// has removed, and any record below the log start. A tombstone that was committed after
// `expired_before` is still in every log.
std::optional<Evidence> table_matches_log(KeyTable table,
                                          const UncompactedLog& log,
                                          const PartitionFate& fate,
                                          Instant expired_before);

// --- no-duplicate-in-log, sequence-contiguous, producer-id-unique

// Called before the leader appends `batch`. A batch has the same CRC when it is sent again.
std::optional<std::string> no_duplicate_in_log(const ReplicaLog& log, const StoredBatch& batch);

// expected: the sequence number after the producer's last batch in the log.
std::optional<std::string> sequence_contiguous(ProducerId producer,
                                               Sequence expected,
                                               Sequence stored);

// The next three see the uncompacted log of a whole run, so that compaction and retention cannot
// hide a violation.
// The value or the header identifies a record, whatever its producer id. Only the batches that a
// read_committed consumer can receive are compared.
// A record was sent once, unless `unmatched` has a count for it. The records of the log are taken
// from these counts, so that all partitions of a topic can share them.
std::optional<Evidence> no_duplicate_record(const UncompactedLog& log, ContentCounts& unmatched);

std::optional<Evidence> sequences_contiguous(const UncompactedLog& log);

class ProducerIdUnique {
public:
    // Called once for each partition.
    std::optional<std::string> see(const UncompactedLog& log);

    // The number of producers so far; the first has nobody to be compared with.
    std::int64_t producer_count() const { return std::ssize(writers_); }

private:
    std::map<std::pair<ProducerId, ProducerEpoch>, std::string> writers_;
};

}  // namespace glasslog::sim
