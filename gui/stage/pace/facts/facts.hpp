#pragma once

// What the events of a run have said about its visible nodes, topics and groups, with the times
// that "Why?" needs. Unlike a trace::Snapshot, it can take the events of independent records in any
// order, and it follows each of the newest records from its producer to its readers.

#include "gui/stage/pace/director.hpp"
#include "gui/stage/pace/facts/log_spans.hpp"

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace glasslog::gui::pace {

// Things beyond these numbers are not on the stage.
inline constexpr std::size_t nodes_max = 128;
inline constexpr std::size_t partitions_max = 256;
inline constexpr std::size_t groups_max = 64;

// A partition remembers the records at this many of its newest offsets, and those with a tile.
inline constexpr std::int64_t remembered_offsets = 512;

// Something that a node has done with a record.
struct Sighting {
    NodeId node = no_node;
    Instant time;
    std::optional<Instant> processed = {};  // only for a consumer
};

struct RecordFacts {
    Content content;
    NodeId producer = no_node;
    std::int64_t number = -1;  // as in record_offered
    int partition_count = 0;   // how many its topic had when it was stored
    bool has_left_producer = false;
    bool is_unanswered = false;  // its producer counts it as written without a response (acks=0)
    std::optional<Instant> offered;
    std::optional<Sighting> appended;  // by the leader
    std::vector<Sighting> copies;
    std::optional<Instant> readable;
    std::optional<Instant> confirmed;
    std::vector<Sighting> reads;
    std::optional<Sighting> lost;  // the leader that lacks it
};

struct LogFacts {
    LogSpans spans;
    NodeId leader = no_node;  // as this replica believes
    LeaderEpoch epoch = no_leader_epoch;
    std::optional<Instant> sync_changed;  // when it last left or joined the in-sync replicas
    std::optional<Instant> truncated;
    bool was_opened_empty = false;
};

struct BookmarkFacts {
    enum class Origin : std::uint8_t { first_read, commit, moved_back };

    Offset offset;
    Origin origin = Origin::first_read;
    Instant time;
    std::string client = {};  // empty if an administrator has set it, or if that is unknown
};

struct PartitionFacts {
    const LogFacts* log_on(NodeId node) const;

    const LogFacts* leader_log() const { return log_on(leader); }

    bool is_in_sync(NodeId node) const;

    // Returns the in-sync followers that do not have this offset yet.
    std::vector<NodeId> lacking(Offset offset) const;

    // True if the leader has continued without this record of a former leader.
    bool is_abandoned(Place place) const;

    // With an unknown epoch, these return the newest record at the offset.
    const RecordFacts* find(Place place) const;
    RecordFacts* find(Place place);

    // Adds the record if it is new. That can drop old records.
    RecordFacts& remember(Place place);

    std::uint64_t revision = 0;  // changes with anything that its tiles depend on
    std::map<NodeId, LogFacts> logs;
    NodeId leader = no_node;  // by the newest epoch that any replica has reported
    LeaderEpoch epoch = no_leader_epoch;
    NodeId former_leader = no_node;
    Instant elected;
    Offset end_when_elected;
    bool is_failover = false;  // the former leader was gone when this one was chosen
    std::vector<NodeId> in_sync;
    Offset high_watermark;
    Offset
        lag_end;  // follows the high watermark, later by the time that a tile needs to a consumer
    std::set<NodeId> senders;  // the producers that have sent batches to it
    std::map<Place, RecordFacts> records;
    std::size_t added_count = 0;  // to `records`
    std::deque<Place> lost;       // the newest ones
    std::map<std::string, BookmarkFacts> bookmarks;
};

// A record in a producer.
struct Offer {
    Instant time;
    Content content;
    bool is_queued = false;  // it has waited long enough to be seen there
    bool has_left = false;
    std::optional<Instant> confirmed = {};  // before it was stored, which happens with acks=0
    std::optional<RecordId> record = {};
};

struct Failure {
    Instant time;
    std::int16_t error = 0;
};

struct ProducerFacts {
    bool reports_offers = false;           // otherwise only the results of its batches are known
    std::map<std::int64_t, Offer> offers;  // by number
    std::int64_t confirmed_count = 0;
    std::int64_t waiting_count = 0;
    std::int64_t failed_count = 0;
    std::int64_t uncertain_count = 0;  // as in StageProducer
    std::int64_t lost_count = 0;
    std::deque<std::pair<RecordId, Content>> confirmed;  // the newest that are not lost
    std::deque<Content> failed;                          // the newest
    std::optional<Failure> failure;                      // the last one
};

// How far a consumer is in one partition. Both offsets are exclusive.
struct Reading {
    Offset received;
    Offset done;
    std::int64_t pending_count = 0;  // received, but not processed
};

struct ConsumerFacts {
    bool is_working() const;

    std::string group;
    std::string guest_member;  // The client id of a guest is not its name, so its member id counts.
    std::map<PartitionName, Reading> readings;
    std::int64_t processed_count = 0;
    std::optional<Instant> expelled;  // while it was down
};

struct NodeFacts {
    bool is_up() const { return node.is_up(); }

    bool is_server() const { return trace::is_server(role); }

    // A source connector stands among the producers, and a job or a registry among the consumers.
    bool is_producer() const {
        return role == trace::NodeRole::producer || role == trace::NodeRole::connector;
    }

    bool is_consumer() const {
        return role == trace::NodeRole::consumer || role == trace::NodeRole::job ||
               role == trace::NodeRole::registry;
    }

    StageNode node;
    trace::NodeRole role = trace::NodeRole::broker;
    Instant since;  // when its state began
    bool is_removed = false;
    std::optional<Instant> fenced;
    bool is_voter = false;
    trace::QuorumPicture quorum;
    Instant quorum_since;
    std::string topic;  // that a client writes or reads
    ProducerFacts producer;
    ConsumerFacts consumer;
};

struct MemberFacts {
    std::string client;
    std::vector<PartitionName> partitions = {};
};

struct GroupFacts {
    NodeId coordinator = no_node;
    std::string topic;
    bool is_shared = false;  // a share group has no bookmarks, and its members have no lag
    bool is_rebalancing = false;
    Instant since;                               // when `is_rebalancing` last changed
    std::map<std::string, MemberFacts> members;  // by member id
};

struct Facts {
    // These return null for what is unknown. A removed node is found only by its id.
    const NodeFacts* node(NodeId id) const;
    NodeFacts* node(NodeId id);
    const NodeFacts* node_named(std::string_view name) const;
    NodeFacts* node_named(std::string_view name);
    const PartitionFacts* partition(const PartitionName& name) const;
    const GroupFacts* group(const std::string& name) const;

    // Returns the partition with a new revision.
    PartitionFacts* edit(const PartitionName& name);

    bool is_up(NodeId id) const;

    // True if the node is down, or the controller believes so.
    bool is_gone(NodeId id) const;

    // True if it is the active controller, in either mode.
    bool is_controller(NodeId id) const;

    // Returns the running leader of the KRaft quorum or of the ZooKeeper ensemble, or null.
    const NodeFacts* quorum_leader() const;

    // Returns since when the link is cut in either direction.
    std::optional<Instant> cut_since(NodeId one, NodeId other) const;
    bool has_cut_link(NodeId id) const;

    // A consumer is on the stage only once it is known what it reads.
    bool is_visible(NodeId id) const;

    std::vector<PartitionName> partitions_of(const std::string& topic) const;

    // The remaining functions are about a consumer.
    bool is_member(const NodeFacts& consumer) const;
    std::vector<PartitionName> assignment_of(const NodeFacts& consumer) const;
    std::int64_t lag_of(const NodeFacts& consumer, const PartitionName& name) const;

    // Only simulated members of a group report when they have processed a record.
    bool reports_work(const NodeFacts& consumer) const;

    Timing timing = Timing::simulated;
    std::map<std::string, ClientPlan> plans;
    std::vector<NodeFacts> nodes;  // in the order of their first start
    NodeId zookeeper_mode_controller = no_node;
    std::map<std::pair<NodeId, NodeId>, Instant> cuts;  // by sender and receiver
    std::map<PartitionName, PartitionFacts> partitions;
    std::map<std::string, GroupFacts> groups;
    std::set<PartitionName> doubtful;  // for review_losses()
    std::uint64_t revision = 0;
};

}  // namespace glasslog::gui::pace
