#pragma once

// The work that servers owe although no client waits for it.

#include "sim/specification/property.hpp"

namespace glasslog::sim {

namespace property {

inline constexpr Property chores_done{
    .name = "chores-done",
    .statement = "After the end, each server does the work in the background that is due."};

inline constexpr Property retention_runs{
    .name = "retention-runs",
    .part_of = &chores_done,
    .needs = Need::brokers,
    .statement =
        "Each replica deletes its oldest segment if that is too old, exceeds `retention.bytes` or "
        "lies below the log start. Then it removes the files. It also forgets expired producers.",
    .violated = tr_later("old data is never deleted")};

inline constexpr Property compaction_runs{
    .name = "compaction-runs",
    .part_of = &chores_done,
    .needs = Need::brokers,
    .statement =
        "Each replica compacts committed segments that exceed `min.cleanable.dirty.ratio` or "
        "`max.compaction.lag.ms`, up to the first transaction whose marker it cannot read yet.",
    .violated = tr_later("a log is never compacted"),
    .source = "KIP-354"};

inline constexpr Property logs_saved{
    .name = "logs-saved",
    .part_of = &chores_done,
    .needs = Need::brokers,
    .statement =
        "Each replica syncs its sealed segments and the records that are older than `flush.ms`. "
        "Its log start, high watermark and compacted end reach their checkpoints.",
    .violated = tr_later("a change of a log is never saved")};

inline constexpr Property tiers_advance{
    .name = "tiers-advance",
    .part_of = &chores_done,
    .needs = Need::tiers,
    .statement =
        "A leader copies its sealed segments to the store, and removes those that are too old. "
        "Each replica applies the local retention to what the store has.",
    .violated = tr_later("a segment never enters or leaves the store"),
    .source = "KIP-405"};

inline constexpr Property metadata_applied{
    .name = "metadata-applied",
    .part_of = &chores_done,
    .needs = Need::brokers,
    .statement =
        "A broker keeps only the folders of its replicas. Each replica gets the settings and the "
        "directory that the metadata names, and the log start and high watermark of its leader. "
        "In ZooKeeper mode, each broker agrees with the znodes, and watches them.",
    .violated = tr_later("a replica never follows a change"),
    .source = "KIP-858"};

inline constexpr Property metadata_tended{
    .name = "metadata-tended",
    .part_of = &chores_done,
    .statement =
        "Each node writes a snapshot of the metadata when its log is long enough. A partition "
        "whose replicas are all in sync ends its recovery and its reassignment, and returns to "
        "its preferred leader. The voters of an ensemble follow its last reconfig.",
    .violated = tr_later("the metadata is never brought up to date"),
    .source = "KIP-455, KIP-630, KIP-704"};

inline constexpr Property state_expires{
    .name = "state-expires",
    .part_of = &chores_done,
    .statement =
        "A broker forgets unused transactional ids and the offsets of deleted topics, and frees "
        "the memory of its reads, requests and connections. An ensemble deletes emptied containers "
        "and expired TTL znodes.",
    .violated = tr_later("a server keeps for ever what should expire")};

inline constexpr const Property* chore_list[]{&chores_done,
                                              &retention_runs,
                                              &compaction_runs,
                                              &logs_saved,
                                              &tiers_advance,
                                              &metadata_applied,
                                              &metadata_tended,
                                              &state_expires};

}  // namespace property

inline constexpr PropertySubject chore_subject{
    .title = "Work in the background",
    .introduction =
        "No client notices if this work stops. So the [end of a run](settling.md) waits for what "
        "the settings make due within three seconds.",
    .properties = property::chore_list};

}  // namespace glasslog::sim
