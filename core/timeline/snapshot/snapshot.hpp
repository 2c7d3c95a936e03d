#pragma once

// The state of a cluster at one moment, computed from its trace. Snapshots share the parts that did
// not change, so a new snapshot copies only what its event changes.

#include "core/base/ids.hpp"
#include "core/base/text/phrase.hpp"
#include "core/base/time.hpp"
#include "core/timeline/snapshot/copy_on_write.hpp"
#include "core/timeline/snapshot/group_picture.hpp"
#include "core/timeline/snapshot/record_picture.hpp"
#include "core/timeline/snapshot/replica_picture.hpp"
#include "core/trace/event.hpp"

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
    LeaderEpoch epoch;  // the epoch in the request
    bool is_pre_vote = false;
    bool is_granted = false;
    Instant time;
    EventId event;

    friend bool operator==(const VotePicture&, const VotePicture&) = default;
};

// The quorum as a node with the metadata log last reported it. `role` is empty before that.
struct QuorumPicture {
    Word<QuorumRole> role;
    LeaderEpoch epoch;
    NodeId leader = no_node;
    NodeId voted = no_node;  // in this epoch
    Offset committed{0};     // exclusive: the high watermark on this node
    EventId event;           // the last change of the role
    std::optional<VotePicture> answer;

    friend bool operator==(const QuorumPicture&, const QuorumPicture&) = default;
};

// What can happen on the connections of a client. The comments give the text of the note.
enum class SecuritySign : std::uint8_t {
    broken,      // TLS has found a changed message
    ciphertext,  // what an eavesdropper has read
    denied,      // the operation and the resource
    expired,     // the subject of the certificate
    forged,      // the new value of a record
    login,       // the principal
    name,        // what an eavesdropper has read, as for the next three
    password,
    proof,
    record,
    rejected,  // a login has failed
};

// The newest event of one sort on the connections that a node has opened.
struct SecurityNote {
    std::string text;
    Instant time;
    EventId event;

    friend bool operator==(const SecurityNote&, const SecurityNote&) = default;
};

// An eavesdropper or a meddler on the links of a node, or its expired certificate.
struct AttackPicture {
    FaultSort sort = FaultSort::other;
    std::string
        peer;  // the name of the other end of the link, or "others"; empty for a certificate

    friend bool operator==(const AttackPicture&, const AttackPicture&) = default;
};

struct NodePicture {
    NodeId id = no_node;
    std::string name;
    Word<NodeRole> role;
    std::int32_t reactors = 0;
    NodeState state = NodeState::unknown;
    Instant since;            // when `state` began
    EventId since_event;      // the last change of `state`
    std::string disk_state;   // as in DiskState; empty before the first one
    std::int32_t starts = 0;  // how often its process has started
    std::int64_t metadata_offset = -1;
    bool is_fenced = false;  // as the newest metadata of any node has it
    QuorumPicture quorum;
    bool is_voter = false;       // has had a role other than observer, before or after a restart
    std::vector<NodeId> voters;  // the last reported set; empty before the first report
    Offset voters_offset{-1};    // where the VotersRecord is

    std::map<SecuritySign, SecurityNote> security;
    std::vector<AttackPicture> attacks;  // those that last now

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
    Word<LinkState> state;
    EventId event;

    friend bool operator==(const LinkPicture&, const LinkPicture&) = default;
};

// What one client has produced to and consumed from one partition.
struct ClientPicture {
    NodeId node = no_node;
    PartitionName name;
    std::int64_t produced = 0;  // records sent
    std::int64_t acked = 0;     // records acknowledged
    std::int64_t unasked = 0;   // the part of `acked` without a response (acks=0)
    std::int64_t failed = 0;
    std::int64_t consumed = 0;
    Offset acked_upto{0};     // exclusive; after the highest acknowledged record
    Offset consumed_upto{0};  // position of the consumer
    EventId acked_event;
    EventId consumed_event;
    std::optional<TablePicture> table;  // only if the consumer reports records with keys

    friend bool operator==(const ClientPicture&, const ClientPicture&) = default;
};

// A property that does not hold.
struct ViolationPicture {
    Phrase summary;
    bool is_loss = false;  // acknowledged records were lost

    friend bool operator==(const ViolationPicture&, const ViolationPicture&) = default;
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
    std::vector<std::string> store_faults;  // the lasting ones: "slow-store by 500ms"
    std::vector<ViolationPicture> violations;
    std::int32_t expectations_met = 0;
    std::int32_t expectations_failed = 0;
    std::optional<bool> is_held;  // the verdict
    std::string verdict;
    Phrase reason;           // why the run has failed
    bool is_damage = false;  // the reason is that records were lost or duplicated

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

struct ZookeeperPicture;  // zookeeper_picture.hpp

struct Snapshot {
    Snapshot();

    Instant time;  // when the last event happened
    EventId last;
    std::uint64_t event_count = 0;  // folded so far
    CopyOnWrite<std::map<NodeId, CopyOnWrite<NodePicture>>> nodes;
    CopyOnWrite<std::map<ReplicaKey, CopyOnWrite<ReplicaPicture>>> replicas;
    CopyOnWrite<std::map<ReplicaKey, CopyOnWrite<ClientPicture>>> clients;
    CopyOnWrite<std::map<std::string, CopyOnWrite<GroupPicture>>> groups;
    CopyOnWrite<std::map<std::string, CopyOnWrite<TransactionPicture>>> transactions;
    CopyOnWrite<std::map<PartitionName, CopyOnWrite<RecordPictures>>> records;
    CopyOnWrite<std::map<PartitionName, std::vector<CopyPicture>>> copies;  // ascending by base
    CopyOnWrite<std::map<std::int64_t, ConnectionPicture>> connections;
    CopyOnWrite<std::map<std::int64_t, std::deque<RequestPicture>>> requests;  // by connection
    CopyOnWrite<std::map<MessageKey, MessagePicture>> in_flight;
    CopyOnWrite<std::deque<MessagePicture>> dropped;
    CopyOnWrite<std::vector<LinkPicture>> links;
    std::uint64_t overflow_count = 0;  // messages beyond in_flight_max
    CopyOnWrite<ScenarioPicture> scenario;
    CopyOnWrite<ZookeeperPicture> zookeeper;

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
