#pragma once

// What the files of a partition guarantee, and what idempotent producers do.

#include "sim/specification/property.hpp"

namespace glasslog::sim {

namespace property {

inline constexpr Property storage_sound{
    .name = "storage-sound",
    .needs = Need::brokers,
    .statement =
        "The files of each replica are complete, consistent, and as durable as the broker "
        "assumes."};

inline constexpr Property synced_is_durable{
    .name = "synced-is-durable",
    .part_of = &storage_sound,
    .statement =
        "What counts as synced survives a power loss. The recovery point and the marker of a "
        "clean shutdown cover only such data.",
    .violated = tr_later("data that counted as synced was not on the disk")};

inline constexpr Property failed_sync_stops{
    .name = "failed-sync-stops",
    .part_of = &storage_sound,
    .statement =
        "After a sync of a segment has failed, nothing in it or after it counts as synced.",
    .violated = tr_later("a failed sync was ignored")};

inline constexpr Property checkpoints_complete{
    .name = "checkpoints-complete",
    .part_of = &storage_sound,
    .statement = "After any crash, each small state file has its old or its new content.",
    .violated = tr_later("a state file is incomplete")};

inline constexpr Property log_intact{
    .name = "log-intact",
    .part_of = &storage_sound,
    .statement =
        "The segments of a replica have only whole batches, in order, and each committed record "
        "is as its leader has appended it.",
    .violated = tr_later("a log is damaged")};

inline constexpr Property indexes_agree{
    .name = "indexes-agree",
    .part_of = &storage_sound,
    .statement =
        "Every entry of an offset, time or transaction index is true for the batches of its "
        "segment.",
    .violated = tr_later("an index contradicts its segment")};

inline constexpr Property producer_state_kept{
    .name = "producer-state-kept",
    .checked_in = in_scenarios | in_partitions,
    .part_of = &storage_sound,
    .statement =
        "The producer state of a replica is what its log determines, even after compaction, "
        "unless a producer has expired. The direct simulation also compares the epoch cache.",
    .violated = tr_later("a replica has forgotten what a producer has sent"),
    .source = "KIP-98"};

inline constexpr Property compaction_keeps_latest{
    .name = "compaction-keeps-latest",
    .part_of = &storage_sound,
    .statement =
        "A replica lacks a committed record only if a later one has its key, its transaction is "
        "aborted, or it is an expired tombstone.",
    .violated = tr_later("compaction has removed the wrong records"),
    .source = "KIP-534"};

inline constexpr Property marker_outlives_data{
    .name = "marker-outlives-data",
    .part_of = &storage_sound,
    .needs = Need::transactions,
    .statement =
        "A replica lacks a marker only if it has no batch of its transaction, and the marker is "
        "older than `delete.retention.ms`.",
    .violated = tr_later("the marker of a transaction was removed too early"),
    .source = "KIP-98"};

inline constexpr Property retention_legal{
    .name = "retention-legal",
    .part_of = &storage_sound,
    .statement =
        "The log start passes only committed records that are older than `retention.ms`, exceed "
        "`retention.bytes`, or were named in DeleteRecords.",
    .violated = tr_later("records were deleted too early")};

inline constexpr Property damage_survived{
    .name = "damage-survived",
    .statement = "Servers report, contain and repair the damage of their files."};

inline constexpr Property damage_reported{
    .name = "damage-reported",
    .part_of = &damage_survived,
    .not_promised = "some damage looks like the result of a crash",
    .statement = "A server reports the damage that it has read.",
    .violated = tr_later("a damaged file was not noticed")};

inline constexpr Property no_false_damage{
    .name = "no-false-damage",
    .part_of = &damage_survived,
    .statement = "A server reports no damage after a crash, a power loss or any other fault.",
    .violated = tr_later("an intact file was reported as damaged")};

inline constexpr Property damaged_replica_waits{
    .name = "damaged-replica-waits",
    .part_of = &damage_survived,
    .statement = "A replica does not lead while damage has taken its synced, committed records.",
    .violated = tr_later("a replica leads without its damaged records"),
    .source = "Alagappan and others, 2018"};

inline constexpr Property damage_repaired{.name = "damage-repaired",
                                          .part_of = &damage_survived,
                                          .statement =
                                              "At the end, a running server has repaired each file "
                                              "that it has reported, and its log is whole.",
                                          .violated = tr_later("a damaged file was not repaired")};

inline constexpr Property last_copy_kept{
    .name = "last-copy-kept",
    .part_of = &damage_survived,
    .not_promised = "damage at the end of a log can look like a torn write",
    .statement = "A server with the only copy of a damaged log removes no synced batch of it.",
    .violated = tr_later("intact records were removed with the damaged ones")};

inline constexpr Property table_matches_log{
    .name = "table-matches-log",
    .needs = Need::consumers,
    .statement =
        "A running consumer that has read a partition to its end has the last value of each key, "
        "as if nothing had been compacted. It is not checked below the log start, or if the "
        "consumer can receive aborted records.",
    .violated = tr_later("the table of a consumer differs from the log")};

inline constexpr Property tiers_complete{
    .name = "tiers-complete",
    .needs = Need::tiers,
    .statement =
        "Every committed record from the log start on is on the leader's disk or in the store, "
        "and only retention moves the log start.",
    .violated = tr_later("a record is neither on the disk nor in the store"),
    .source = "KIP-405"};

inline constexpr Property idempotence_sound{
    .name = "idempotence-sound",
    .needs = Need::producers,
    .statement = "Retries of idempotent producers change nothing in the log."};

inline constexpr Property no_duplicate_in_log{
    .name = "no-duplicate-in-log",
    .checked_in = in_scenarios | in_partitions,
    .part_of = &idempotence_sound,
    .statement = "A record that an application has sent once is in the log once.",
    .violated = tr_later("records are stored twice"),
    .source = "KIP-98"};

inline constexpr Property sequence_contiguous{
    .name = "sequence-contiguous",
    .checked_in = in_scenarios | in_partitions,
    .part_of = &idempotence_sound,
    .statement = "In each epoch of a producer, the sequence numbers in the log have no gap.",
    .violated = tr_later("the sequence numbers of a producer have a gap"),
    .source = "KIP-98"};

inline constexpr Property producer_id_unique{
    .name = "producer-id-unique",
    .part_of = &idempotence_sound,
    .statement = "No two applications write with the same producer id and epoch.",
    .violated = tr_later("two producers have the same id"),
    .source = "KIP-730"};

inline constexpr const Property* storage_list[]{
    &storage_sound,        &synced_is_durable,     &failed_sync_stops,   &checkpoints_complete,
    &log_intact,           &indexes_agree,         &producer_state_kept, &compaction_keeps_latest,
    &marker_outlives_data, &retention_legal,       &damage_survived,     &damage_reported,
    &no_false_damage,      &damaged_replica_waits, &damage_repaired,     &last_copy_kept,
    &table_matches_log,    &tiers_complete,        &idempotence_sound,   &no_duplicate_in_log,
    &sequence_contiguous,  &producer_id_unique};

}  // namespace property

inline constexpr PropertySubject storage_subject{
    .title = "Storage and idempotence",
    .introduction =
        "The files of each replica are compared with all batches that were ever committed: when "
        "its log is opened, before each swap of a compaction, and at the end.",
    .properties = property::storage_list};

}  // namespace glasslog::sim
