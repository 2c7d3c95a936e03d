#pragma once

// What the steps `draw` and `hide` of a lesson can name. The stage leaves each of these out until a
// lesson has explained it.

#include <array>
#include <cstdint>

namespace glasslog::trace {

enum class StageDetail : std::uint8_t {
    values,         // the value of each record, below its key
    hashes,         // the partition that each key chooses
    groups,         // the frame of a group, even if it has only one member
    clock,          // the time of the run
    progress,       // what each consumer has processed, skipped and repeated
    replicas,       // followers, and the crowns of leaders
    controller,     // who chooses the leaders
    confirmations,  // the acks of each producer, and its confirmed records
    watermark,      // the high watermark and the in-sync replicas
    segments,       // and what retention and compaction have removed
    disk,           // what is synced, what is only in memory, and damage
    sequences,      // the numbers of an idempotent producer, and duplicates
    store,          // tiered storage
    transactions,   // and their markers
    last_stable,    // the last stable offset
    locks,          // the states of records in a share group
    tables,         // databases, and the last value of each key in a consumer
    checkpoints,    // the stored positions of connectors and jobs
    schemas,        // a registry, and the fields that clients write and need
    quorum,         // each controller, with its votes and its log
    znodes,         // and the sessions that own them
    watches,
    tokens,    // fencing tokens and controller epochs
    failover,  // a chart of the measured fail-overs of real controllers
    logins,
    wire,  // TLS, and what an attacker reads or changes
    certificates,
    acls,
};

constexpr auto spellings(StageDetail) {
    return std::array{"values",   "hashes",       "groups",        "clock",        "progress",
                      "replicas", "controller",   "confirmations", "watermark",    "segments",
                      "disk",     "sequences",    "store",         "transactions", "last-stable",
                      "locks",    "tables",       "checkpoints",   "schemas",      "quorum",
                      "znodes",   "watches",      "tokens",        "failover",     "logins",
                      "wire",     "certificates", "acls"};
}

// The icons that the lines `actor` and `word` of a scenario can name.
inline constexpr std::array actor_icons{
    "server", "controller", "shop",     "reader", "chef",  "barn", "milk",   "tomato", "cheese",
    "person", "mask",       "ear",      "bank",   "card",  "cart", "truck",  "mail",   "chart",
    "gear",   "plug",       "phone",    "cloud",  "disk",  "key",  "shield", "bolt",   "receipt",
    "flag",   "eye",        "database", "screen", "clock", "lock"};

}  // namespace glasslog::trace
