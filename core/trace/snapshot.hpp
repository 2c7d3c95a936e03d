#pragma once

// The state of a cluster at one moment, computed from its trace. Snapshots share the parts that did
// not change, so a new snapshot copies only what its event changes.

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/trace/copy_on_write.hpp"
#include "core/trace/event.hpp"
#include "core/trace/group_picture.hpp"

#include <compare>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::trace {

enum class NodeState : std::uint8_t { unknown, up, paused, crashed, lost_power, stopped };

const char* name(NodeState state);

// The last response of a voter to a vote request.
struct VotePicture {
    NodeId candidate = no_node;
    LeaderEpoch epoch;  // of the request
    bool is_pre_vote = false;
    bool is_granted = false;
    Instant time;
    EventId event;

    friend bool operator==(const VotePicture&, const VotePicture&) = default;
};

// The quorum as a node with the metadata log last reported it. role: as in quorum_role_changed;
// empty before the first one.
struct QuorumPicture {
    std::string role;
    LeaderEpoch epoch;
    NodeId leader = no_node;
    NodeId voted = no_node;  // in this epoch
    Offset committed{0};     // exclusive: the high watermark on this node
    EventId event;           // that changed the role
    std::optional<VotePicture> answer;

    friend bool operator==(const QuorumPicture&, const QuorumPicture&) = default;
};

struct NodePicture {
    NodeId id = no_node;
    std::string name;
    std::string role;
    std::int32_t reactors = 0;
    NodeState state = NodeState::unknown;
    Instant since;            // of `state`
    EventId since_event;      // that changed `state`
    std::string disk_state;   // "healthy" or empty, "slow", "full", …
    std::int32_t starts = 0;  // of its process, so far
    std::int64_t metadata_offset = -1;
    bool is_fenced = false;  // as the newest metadata of any node has it
    QuorumPicture quorum;
    bool is_voter = false;     // has had a role other than observer, before or after a restart
    std::string voters;        // the last reported set: "1,2"; empty before the first report
    Offset voters_offset{-1};  // of the VotersRecord

    friend bool operator==(const NodePicture&, const NodePicture&) = default;
};

// An open connection. from: no_node until an external client has sent its client id; then the node
// that stands for clients of that name.
struct ConnectionPicture {
    std::int64_t id = 0;
    NodeId from = no_node;
    NodeId to = no_node;

    friend bool operator==(const ConnectionPicture&, const ConnectionPicture&) = default;
};

// Identifies a message: connection, direction, position of the first byte.
struct MessageKey {
    std::int64_t connection = 0;
    bool is_from_opener = false;
    std::int64_t position = 0;

    friend auto operator<=>(const MessageKey&, const MessageKey&) = default;
};

// A message in flight, or a message that was dropped less than dropped_shown ago.
struct MessagePicture {
    MessageKey key;
    NodeId from = no_node;
    NodeId to = no_node;
    Instant sent;
    std::optional<Instant> due;  // empty: held, or unknown
    bool is_held = false;        // since a message_due_moved
    std::int16_t api_key = -1;
    std::int16_t api_version = -1;
    std::int32_t correlation = -1;
    bool is_response = false;
    std::int64_t bytes = 0;
    EventId event;                   // message_sent
    std::optional<Instant> dropped;  // time of the loss
    std::string drop_reason;

    friend bool operator==(const MessagePicture&, const MessagePicture&) = default;
};

// A request that the broker has received and not yet answered: it is being handled, or parked until
// an offset or a deadline.
struct RequestPicture {
    std::int64_t connection = 0;
    NodeId at = no_node;
    std::int32_t correlation = -1;
    std::int16_t api_key = -1;
    EventId event;  // request_received

    friend bool operator==(const RequestPicture&, const RequestPicture&) = default;
};

// The maximum number of requests of one connection in a snapshot. The oldest are removed.
inline constexpr std::size_t requests_max = 64;

// On a real network, clients are identified by their client ids. All clients beyond this number are
// shown as one node.
inline constexpr std::size_t external_clients_max = 24;

// One direction of a link whose state is not "up".
struct LinkPicture {
    NodeId from = no_node;
    NodeId to = no_node;
    std::string state;
    EventId event;

    friend bool operator==(const LinkPicture&, const LinkPicture&) = default;
};

// lost: removed by a crash or a truncation. torn: the first lost batch, when a part of it was found
// on disk.
enum class BatchFate : std::uint8_t { present, lost, torn };

struct BatchPicture {
    Offset base;
    Offset last;  // inclusive
    LeaderEpoch leader_epoch;
    std::int64_t bytes = 0;
    std::int32_t records = 0;
    bool is_control = false;
    BatchFate fate = BatchFate::present;
    EventId event;  // batch_appended, or the event that removed it

    friend bool operator==(const BatchPicture&, const BatchPicture&) = default;
};

// "1,2,3"; reading stops at the first text that is not a number.
std::vector<NodeId> parse_node_ids(std::string_view text);

struct PartitionName {
    std::string topic;
    PartitionIndex partition;

    std::string text() const;  // "orders-0"

    friend auto operator<=>(const PartitionName&, const PartitionName&) = default;
};

enum class LogState : std::uint8_t {
    open,
    recovering,
    closed,     // its node stopped or crashed; the page cache is intact
    uncertain,  // its node lost power
};

const char* name(LogState state);

// The maximum number of batches in a ReplicaPicture. The oldest are removed.
inline constexpr std::size_t recent_batches_max = 128;

// One partition on one node. Ends are exclusive. `recent` holds the newest batches of the log,
// `lost` the batches that the last crash or truncation removed; new batches reuse their offsets.
struct ReplicaPicture {
    NodeId node = no_node;
    PartitionName name;
    LogState state = LogState::open;
    Offset log_start;
    Offset log_end;
    Offset high_watermark;
    bool is_high_watermark_known = true;  // false: opened with records, and not reported since
    Offset synced;                        // records below it are durable
    NodeId leader = no_node;
    LeaderEpoch leader_epoch = no_leader_epoch;
    std::vector<NodeId> isr;  // as last reported by this node when it was leader, in isr_epoch
    LeaderEpoch isr_epoch = no_leader_epoch;
    std::int32_t segments = 1;
    bool is_unsure = false;        // after a power loss: records above `synced` may be lost
    std::optional<Offset> cut_at;  // by the last recovery
    std::int64_t cut_bytes = 0;
    std::int64_t acked_lost = 0;  // acknowledged records among the lost ones
    std::deque<BatchPicture> recent;
    std::deque<BatchPicture> lost;
    EventId log_end_event;  // that changed log_end last
    EventId high_watermark_event;
    EventId synced_event;

    friend bool operator==(const ReplicaPicture&, const ReplicaPicture&) = default;
};

// What one client has produced to and consumed from one partition.
struct ClientPicture {
    NodeId node = no_node;
    PartitionName name;
    std::int64_t produced = 0;  // records sent
    std::int64_t acked = 0;     // records acknowledged
    std::int64_t unasked = 0;   // of these, without an offset: no response was requested (acks=0)
    std::int64_t failed = 0;
    std::int64_t consumed = 0;
    Offset acked_upto{0};     // exclusive; after the highest acknowledged record
    Offset consumed_upto{0};  // position of the consumer
    EventId acked_event;
    EventId consumed_event;

    friend bool operator==(const ClientPicture&, const ClientPicture&) = default;
};

// The newest narration and fault, the result so far, and every violation (at most 100).
struct ScenarioPicture {
    std::string en;
    std::string pt;
    EventId said_event;
    Instant said_at;
    std::string fault;
    EventId fault_event;
    Instant fault_at;
    std::vector<std::string> violations;  // "name: text"
    std::int32_t expectations_met = 0;
    std::int32_t expectations_failed = 0;
    std::optional<bool> is_held;  // the verdict
    std::string verdict;

    friend bool operator==(const ScenarioPicture&, const ScenarioPicture&) = default;
};

struct ReplicaKey {
    PartitionName name;
    NodeId node;

    friend auto operator<=>(const ReplicaKey&, const ReplicaKey&) = default;
};

// Messages in flight beyond this number are only counted.
inline constexpr std::size_t in_flight_max = 20'000;

// The maximum number of dropped messages in a snapshot. The oldest are removed.
inline constexpr std::size_t dropped_max = 64;

// How long a dropped message is kept.
inline constexpr Duration dropped_shown = Duration::milliseconds(600);

struct Snapshot {
    Snapshot();

    Instant time;  // of the last event
    EventId last;
    std::uint64_t event_count = 0;  // folded so far
    CopyOnWrite<std::map<NodeId, CopyOnWrite<NodePicture>>> nodes;
    CopyOnWrite<std::map<ReplicaKey, CopyOnWrite<ReplicaPicture>>> replicas;
    CopyOnWrite<std::map<ReplicaKey, CopyOnWrite<ClientPicture>>> clients;
    CopyOnWrite<std::map<std::string, CopyOnWrite<GroupPicture>>> groups;
    CopyOnWrite<std::map<std::int64_t, ConnectionPicture>> connections;
    CopyOnWrite<std::map<std::int64_t, std::deque<RequestPicture>>> requests;  // by connection
    CopyOnWrite<std::map<MessageKey, MessagePicture>> in_flight;
    CopyOnWrite<std::deque<MessagePicture>> dropped;
    CopyOnWrite<std::vector<LinkPicture>> links;
    std::uint64_t overflow_count = 0;  // messages beyond in_flight_max
    CopyOnWrite<ScenarioPicture> scenario;

    // "b1"; "node 7" if the trace does not contain its start; "world" for -1.
    std::string node_name(NodeId id) const;

    // The replicas of each partition, by node id.
    std::map<PartitionName, std::vector<const ReplicaPicture*>> replicas_by_partition() const;

    // The voters as the leader of the quorum reports them. Without a leader, the newest report of
    // any node; empty if no node has one.
    std::vector<NodeId> voters() const;
};

bool operator==(const Snapshot& a, const Snapshot& b);

// The replica that leads, by the newest leader epoch that any of them reports. Null if there is no
// leader, or if it is not running.
const ReplicaPicture* leader_of(const std::vector<const ReplicaPicture*>& replicas);

}  // namespace glasslog::trace
