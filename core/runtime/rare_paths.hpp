#pragma once

// Rare paths: named points at which the simulator can force a legal choice that a small cluster
// seldom makes by itself, such as a segment roll after a few bytes. Every guarantee must hold
// whichever way a choice goes. A real node has no RarePaths, so a point costs it one comparison.
// Source: FoundationDB's BUGGIFY.
//
//     if (is_forced(runtime_, runtime::RarePath::early_segment_roll)) return true;
//
// Only source files include this header, so that a new path recompiles little.

#include "core/runtime/runtime.hpp"

#include <cstdint>
#include <span>
#include <string_view>

namespace glasslog::runtime {

// Each has a row in rare_paths.cpp, in this order.
enum class RarePath : std::uint8_t {
    early_segment_roll,
    flush_before_roll,
    evicted_tail,
    evicted_index,
    short_disk_read,
    slow_lookup,
    full_offset_map,
    early_snapshot,
    one_batch_apply,
    slow_apply,
    short_quorum_fetch,
    short_snapshot_piece,
    lost_quorum_response,
    split_decision,
    busy_controller,
    late_image,
    dropped_producer_ids,
    early_retention,
    early_checkpoint,
    early_compaction,
    partial_fetch,
    refused_append,
    evicted_fetch_session,
    slow_follower,
    repeated_isr_change,
    small_load_batch,
    slow_load,
    busy_coordinator,
    late_marker,
    repeated_marker,
    refused_verification,
    last_epochs,
    lost_response,
    late_request_copy,
    dropped_idle_connection,
    short_socket_read,
    muted_connection,
    one_command_envelope,
    dropped_zookeeper_client,
    zookeeper_reconnect,
    late_broker_list,
    early_metadata_refresh,
    forgotten_coordinator,
    lost_first_response,
    last_idempotent_epoch,
    dropped_share_session,
    small_store_blocks,
    partition_listed_apart,
};

// One row of the catalogue.
struct RarePathKind {
    RarePath path;
    std::string_view name;
    std::string_view area;
    // While the path is switched on with `every N`, one in N × rarity visits takes it. With 0 all
    // do, which suits a point that is seldom visited and delays nothing for long.
    std::uint32_t rarity = 1;
    std::string_view about;
};

// Returns all rows, indexed by RarePath.
std::span<const RarePathKind> rare_paths();

class RarePaths {
public:
    virtual ~RarePaths() = default;

    // Decides one visit of the point.
    virtual bool forces(RarePath path) = 0;
};

// Ask last in a condition, so that a path counts as taken only if it changes something.
inline bool is_forced(const Runtime& runtime, RarePath path) {
    return runtime.rare_paths != nullptr && runtime.rare_paths->forces(path);
}

// Returns zero, or a random pause of up to 300 ms if the path is forced.
Duration forced_pause(const Runtime& runtime, RarePath path);

// Returns `usual`, or a random period of up to 300 ms if that is shorter and the path is forced.
Duration forced_period(const Runtime& runtime, RarePath path, Duration usual);

}  // namespace glasslog::runtime
