#include "core/runtime/rare_paths.hpp"

#include "core/base/random.hpp"

#include <iterator>

namespace glasslog::runtime {
namespace {

// This is below the usual timeouts, so that a forced pause reorders events without being a fault.
constexpr Duration forced_time_max = Duration::milliseconds(300);

// A shorter period would let a timer take most of a run's events.
constexpr Duration forced_period_min = Duration::milliseconds(50);

// clang-format off
constexpr RarePathKind rare_path_table[]{
    {RarePath::early_segment_roll, "early-segment-roll", "storage", 2,
     "A log begins a new segment although the active one has room."},
    {RarePath::flush_before_roll, "flush-before-roll", "storage", 1,
     "A roll syncs the old segment before it creates the new one."},
    {RarePath::evicted_tail, "evicted-tail", "storage", 1,
     "A log drops its newest batches from memory, so reads go to the disk."},
    {RarePath::evicted_index, "evicted-index", "storage", 0,
     "A log keeps only one index of its older segments in memory."},
    {RarePath::short_disk_read, "short-disk-read", "storage", 1,
     "A read of a segment asks for so few bytes that it ends inside a batch."},
    {RarePath::slow_lookup, "slow-lookup", "storage", 2,
     "A read or search pauses before it opens an older segment, which may be deleted meanwhile."},
    {RarePath::full_offset_map, "full-offset-map", "storage", 2,
     "A compaction has room for at most three keys, so it ends inside a segment or a batch."},

    {RarePath::early_snapshot, "early-snapshot", "quorum", 2,
     "A controller, broker or ZooKeeper server takes a snapshot at once, and deletes the log "
     "below it."},
    {RarePath::one_batch_apply, "one-batch-apply", "quorum", 1,
     "A node applies one committed batch, and leaves the rest to a later task."},
    {RarePath::slow_apply, "slow-apply", "quorum", 4,
     "A node pauses before it applies what is committed, or learns of its new role."},
    {RarePath::short_quorum_fetch, "short-quorum-fetch", "quorum", 1,
     "The leader of the quorum answers a Fetch with a single batch."},
    {RarePath::short_snapshot_piece, "short-snapshot-piece", "quorum", 0,
     "The leader of the quorum sends a snapshot in pieces of a few hundred bytes."},
    {RarePath::lost_quorum_response, "lost-quorum-response", "quorum", 4,
     "A node treats a request within the quorum as failed, although it was answered."},

    {RarePath::split_decision, "split-decision", "controller", 0,
     "The controller writes a decision of its own as a transaction, with a batch for each "
     "record."},
    {RarePath::busy_controller, "busy-controller", "controller", 4,
     "The controller refuses a request as if too many were waiting."},
    {RarePath::late_image, "late-image", "controller", 4,
     "A node publishes its metadata late, so it can skip a state."},
    {RarePath::dropped_producer_ids, "dropped-producer-ids", "controller", 0,
     "A broker uses one id of each block of producer ids."},

    {RarePath::early_retention, "early-retention", "replication", 0,
     "The next check of retention comes early."},
    {RarePath::early_checkpoint, "early-checkpoint", "replication", 0,
     "The next checkpoint of offsets comes early."},
    {RarePath::early_compaction, "early-compaction", "replication", 0,
     "The next look for logs to compact comes early."},
    {RarePath::partial_fetch, "partial-fetch", "replication", 1,
     "A Fetch gets a single batch of a partition that may have more."},
    {RarePath::refused_append, "refused-append", "replication", 4,
     "A leader refuses an append with REQUEST_TIMED_OUT, as if too many were waiting."},
    {RarePath::evicted_fetch_session, "evicted-fetch-session", "replication", 4,
     "A leader has forgotten the fetch session of a follower."},
    {RarePath::slow_follower, "slow-follower", "replication", 4,
     "A follower pauses before its next Fetch."},
    {RarePath::repeated_isr_change, "repeated-isr-change", "replication", 1,
     "A leader ignores the answer to a change of the ISR, and asks again."},

    {RarePath::small_load_batch, "small-load-batch", "coordinators", 0,
     "A new coordinator reads its partition one batch at a time."},
    {RarePath::slow_load, "slow-load", "coordinators", 0,
     "A new coordinator pauses before it completes its load."},
    {RarePath::busy_coordinator, "busy-coordinator", "coordinators", 4,
     "A coordinator refuses a request as if too many were waiting."},
    {RarePath::late_marker, "late-marker", "coordinators", 2,
     "The markers of a transaction reach one of their brokers late."},
    {RarePath::repeated_marker, "repeated-marker", "coordinators", 2,
     "A coordinator ignores that a marker was written, and sends it again."},
    {RarePath::refused_verification, "refused-verification", "coordinators", 2,
     "A leader cannot verify a transactional write now, and lets the producer retry."},
    {RarePath::last_epochs, "last-epochs", "coordinators", 0,
     "A transactional producer starts with one of its last epochs, so it soon needs a new id."},

    {RarePath::lost_response, "lost-response", "connections", 20,
     "A client or broker loses its connection instead of receiving a response."},
    {RarePath::late_request_copy, "late-request-copy", "connections", 1,
     "A broker gets a request of another broker again, as if an attempt that had timed out "
     "arrived after its retry."},
    {RarePath::dropped_idle_connection, "dropped-idle-connection", "connections", 20,
     "A server closes a connection on which no request is waiting."},
    {RarePath::short_socket_read, "short-socket-read", "connections", 1,
     "A server reads only a few bytes of what has arrived."},
    {RarePath::muted_connection, "muted-connection", "connections", 20,
     "A server pauses before it reads the next request of a connection."},

    {RarePath::one_command_envelope, "one-command-envelope", "ZooKeeper", 1,
     "A server forwards a single command to the leader, although more are waiting."},
    {RarePath::dropped_zookeeper_client, "dropped-zookeeper-client", "ZooKeeper", 20,
     "A server drops a client whose request it has just accepted."},
    {RarePath::zookeeper_reconnect, "zookeeper-reconnect", "ZooKeeper", 2,
     "A client leaves a healthy server for the next one."},
    {RarePath::late_broker_list, "late-broker-list", "ZooKeeper", 0,
     "The controller pauses before it reads the list of brokers, so it can skip a state."},

    {RarePath::early_metadata_refresh, "early-metadata-refresh", "clients", 0,
     "A producer refreshes its metadata early."},
    {RarePath::forgotten_coordinator, "forgotten-coordinator", "clients", 4,
     "A client looks for its coordinator again before a request."},
    {RarePath::lost_first_response, "lost-first-response", "clients", 1,
     "A client loses the first successful response of each API from its coordinator."},
    {RarePath::last_idempotent_epoch, "last-idempotent-epoch", "clients", 0,
     "An idempotent producer starts with its last epoch, so it needs a new id after a failure."},

    {RarePath::dropped_share_session, "dropped-share-session", "share groups", 20,
     "A broker has closed the share session that a request continues."},

    {RarePath::small_store_blocks, "small-store-blocks", "tiered storage", 1,
     "A small copy in the store is read in several blocks, as a large one is."},
    {RarePath::partition_listed_apart, "partition-listed-apart", "replication", 0,
     "A new partition goes into new-partition-checkpoint, as on a broker with hundreds."},
};
// clang-format on

constexpr bool is_indexed_by_path() {
    for (std::size_t at = 0; at < std::size(rare_path_table); ++at) {
        if (static_cast<std::size_t>(rare_path_table[at].path) != at) return false;
    }
    return true;
}

static_assert(is_indexed_by_path());

Duration draw_forced_time(const Runtime& runtime, RarePath path, Duration shortest) {
    const std::uint64_t draw =
        runtime.random.draw("forced-time", rare_paths()[static_cast<std::size_t>(path)].name);
    return Duration::nanoseconds(
        between(draw, shortest.nanoseconds(), forced_time_max.nanoseconds()));
}

}  // namespace

std::span<const RarePathKind> rare_paths() {
    return rare_path_table;
}

Duration forced_pause(const Runtime& runtime, RarePath path) {
    if (!is_forced(runtime, path)) return {};
    return draw_forced_time(runtime, path, Duration::milliseconds(1));
}

Duration forced_period(const Runtime& runtime, RarePath path, Duration usual) {
    if (usual <= forced_time_max || !is_forced(runtime, path)) return usual;
    return draw_forced_time(runtime, path, forced_period_min);
}

}  // namespace glasslog::runtime
