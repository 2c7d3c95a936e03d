#pragma once

// Input (events) and output (effects) of the Raft machine (raft.hpp).

#include "core/raft/messages.hpp"
#include "core/raft/voter_changes.hpp"

#include <cstddef>
#include <variant>

namespace glasslog::raft {

using Request = std::variant<VoteRequest,
                             BeginQuorumEpochRequest,
                             EndQuorumEpochRequest,
                             FetchRequest,
                             FetchSnapshotRequest,
                             AddVoterRequest,
                             RemoveVoterRequest,
                             UpdateVoterRequest,
                             ProbeRequest>;

using Response = std::variant<VoteResponse,
                              BeginQuorumEpochResponse,
                              EndQuorumEpochResponse,
                              FetchResponse,
                              FetchSnapshotResponse,
                              VoterChangeResponse,
                              ProbeResponse>;

// ---------------------------------------------------------------------------------------- events

// The first event. Starts the timers. The only voter of a quorum becomes leader at once.
struct Start {};

// The time of the last Effects::wake_at has passed.
struct Tick {};

// A request from another node. The driver has checked cluster id, topic and partition.
struct Received {
    RequestToken token;
    Request request;
};

// The response to the request `id`.
struct Answered {
    RequestId id;
    Response response;
};

// The request `id` failed: there will be no response.
struct Failed {
    RequestId id;
};

// The connection to `node` was reset, and a new connection was refused: its process has ended. The
// driver reports this only if Timing::fast_election_delay_max is positive.
struct Refused {
    NodeId node;
};

// All records below `upto` are durable. If the log was truncated after the sync began, `upto` is at
// most the offset of the truncation.
struct Synced {
    Offset upto;
};

// Append `record_count` records in one batch. Answered by ProposeReply.
struct Propose {
    RequestToken token;
    std::int32_t record_count = 0;
};

// A linearizable read (Raft thesis 6.4). The leader appends a NoOp record and sends ReadReply when
// that record is committed. Counting fetches would not be enough: a fetch does not say whether it
// was sent before or after the read.
struct Read {
    RequestToken token;
};

// Raise kraft.version to `level`: writes the voters of the configuration files into the log, so
// that they can change afterwards (KIP-853). Answered by UpgradeReply when the record is committed,
// or at once if the level is already reached or is_validate_only is set.
struct UpgradeKraftVersion {
    RequestToken token;
    std::int16_t level = 0;
    bool is_validate_only = false;
};

// The state machine of this node has written a snapshot. The log below it can be deleted.
struct SnapshotTaken {
    SnapshotId id;
};

// The fetched snapshot has replaced the log, which now begins and ends at id.end.
struct SnapshotInstalled {
    SnapshotId id;
    VotersAt voters;
};

// The fetched snapshot could not be written, or is corrupt. The machine fetches it again from the
// start.
struct SnapshotRefused {
    SnapshotId id;
};

// Resign from leadership, for a controlled shutdown.
struct Resign {};

// Records that the node has yet to apply cannot be read from its disk, or can be read again. Their
// offsets and epochs are still known.
struct Readability {
    bool is_readable = true;
};

using Event = std::variant<Start,
                           Tick,
                           Received,
                           Answered,
                           Failed,
                           Refused,
                           Synced,
                           Propose,
                           Read,
                           UpgradeKraftVersion,
                           SnapshotTaken,
                           SnapshotInstalled,
                           SnapshotRefused,
                           Resign,
                           Readability>;

// --------------------------------------------------------------------------------------- effects

// The first batch of an epoch: a LeaderChange record and, with writes_voters, a KRaftVersion and a
// Voters record, because the log does not contain them yet.
struct LeaderChange {
    VoterSet voters;
    std::vector<NodeId> granting;
    bool writes_voters = false;
    std::int16_t kraft_version = 0;  // for the KRaftVersion record

    friend bool operator==(const LeaderChange&, const LeaderChange&) = default;
};

// One NoOp record, for a Read.
struct Barrier {
    friend bool operator==(const Barrier&, const Barrier&) = default;
};

// The records of a Propose.
struct Proposed {
    RequestToken token;

    friend bool operator==(const Proposed&, const Proposed&) = default;
};

// A control batch with a Voters record, after a KRaftVersion record if kraft_version is set.
struct VotersChange {
    VoterSet voters;
    std::optional<std::int16_t> kraft_version;

    friend bool operator==(const VotersChange&, const VotersChange&) = default;
};

// The batch number `index` of the fetch response `id`, copied unchanged.
struct Fetched {
    RequestId id;
    std::size_t index = 0;

    friend bool operator==(const Fetched&, const Fetched&) = default;
};

struct Append {
    Offset base;
    Offset end;
    LeaderEpoch epoch;
    std::variant<LeaderChange, Barrier, Proposed, VotersChange, Fetched> content;
};

// to: a node id, or -2 - n for bootstrap server number n.
struct Send {
    RequestId id;
    NodeId to;
    Request request;
};

// The reply to Propose. base: the offset of the first record.
struct ProposeReply {
    WireError error = WireError::none;
    Offset base = no_offset;
    LeaderEpoch epoch = no_leader_epoch;
};

// The reply to Read. Without an error, this node was still leader after it received the Read, and
// all records that were committed before the Read are below `high_watermark`.
struct ReadReply {
    WireError error = WireError::none;
    Offset high_watermark = no_offset;
};

struct Reply {
    RequestToken token;
    std::variant<Response, ProposeReply, ReadReply, UpgradeReply> answer;
};

// A Fetch response with records: the driver adds whole batches from [offset, upto), at least one,
// to `head` and sends it.
struct ReplyFromLog {
    RequestToken token;
    Offset offset;
    Offset upto;
    FetchResponse head;
};

// A FetchSnapshot response: the driver adds the bytes from `position` to `head` and sends it.
// Errors: snapshot_not_found, position_out_of_range.
struct ReplyFromSnapshot {
    RequestToken token;
    SnapshotId id;
    std::int64_t position = 0;
    FetchSnapshotResponse head;
};

// Write the bytes of the FetchSnapshot response `answer` at `position` of the snapshot file.
struct WriteSnapshot {
    SnapshotId id;
    RequestId answer;
    std::int64_t position = 0;
    bool is_last = false;  // if so, the driver checks the file and replaces the log
};

// The reason why this node must stop.
enum class Fatal : std::uint8_t {
    cut_below_high_watermark,  // the leader's log lacks committed records
};

// What a step asks of the driver, which executes the members in this order. Offsets are exclusive
// ends. The messages "after sync" state that something is durable, and must wait until it is.
struct Effects {
    std::optional<Offset> truncate;  // keep only records below this offset
    std::vector<Append> append;
    std::optional<QuorumState> save;
    std::optional<LogTail> save_debt;  // the next start finds it as Opened::loss
    bool sync = false;                 // one sync for truncate, append and both saves
    std::vector<Send> send_after_sync;
    std::vector<Reply> reply_after_sync;
    std::vector<Send> send;
    std::vector<Reply> reply;
    std::vector<ReplyFromLog> reply_from_log;
    std::vector<ReplyFromSnapshot> reply_from_snapshot;
    std::optional<WriteSnapshot> write_snapshot;
    std::optional<Offset> log_start;   // records below can be deleted
    std::optional<Offset> apply_upto;  // records below are committed
    std::optional<Instant> wake_at;    // send Tick then; replaces the previous wake_at
    bool has_role_changed = false;     // role, epoch, leader, vote or voters have changed
    std::optional<Fatal> fatal;
};

}  // namespace glasslog::raft
