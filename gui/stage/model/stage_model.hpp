#pragma once

// What the stage shows at one moment, as plain values. The Director derives it from the events that
// it has shown so far, and the layout draws it. Internal topics and the simulator's own clients are
// left out. Nodes are in the order of their first start, and partitions ascend.

#include "core/timeline/snapshot/snapshot.hpp"
#include "core/trace/kinds/stage_detail.hpp"
#include "gui/stage/model/annotations.hpp"
#include "gui/stage/model/cast.hpp"

#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace glasslog::gui {

using trace::StageDetail;
using StageDetails = std::set<StageDetail>;

// Each layer adds to the one before it: first followers, then controllers and requests.
enum class Layer : std::uint8_t { records, replicas, protocol };

// The maximum number of tiles of one log, and of one list of a producer. These are the newest.
inline constexpr std::size_t tiles_max = 32;

enum class TileState : std::uint8_t {
    readable,
    unreadable,  // at or above the leader's high watermark
    arriving,    // an empty place, to which a Flight is on its way
    doomed,      // only this replica has it, and the new leader has continued without it
};

struct Tile {
    Offset offset;
    LeaderEpoch epoch;
    Content content;
    TileState state = TileState::readable;
    Instant stored = {};  // by this replica
};

enum class ReplicaRole : std::uint8_t { leader, follower };

// The log of one partition on one broker. A broker that is down keeps its last logs. It stays the
// leader until the controller has chosen another.
struct StageLog {
    PartitionName partition;
    ReplicaRole role = ReplicaRole::follower;
    bool is_new_leader = false;  // elected in a fail-over, and has appended little since
    bool is_in_sync = true;
    Offset start;
    Offset end;               // exclusive; `arriving` tiles lie beyond it
    std::vector<Tile> tiles;  // ascending
    std::vector<NodeId>
        lacking;  // for a leader: the in-sync replicas without its first unreadable tile
    bool is_stale_leader = false;  // it is cut off, and does not know that another one leads
    bool is_new_copy = false;      // it was added, and has not been in sync yet

    bool has_fallen_behind() const { return !is_in_sync && !is_new_copy; }
};

// How the program of a guest has ended by itself.
enum class GuestOutcome : std::uint8_t { none, finished, failed };

struct StageNode {
    NodeId id = no_node;
    std::string name;  // as in the scenario; see Cast
    trace::NodeState state = trace::NodeState::up;
    Instant started = {};   // for the first time
    Instant returned = {};  // from its last crash or pause
    bool has_new_disk = false;
    bool is_guest = false;  // a program of the user, which the stage can only switch off and on
    GuestOutcome outcome = GuestOutcome::none;

    bool is_up() const { return state == trace::NodeState::up; }
};

struct StageBroker {
    StageNode node;
    bool is_fenced = false;      // the controller has noticed that it is gone
    bool is_controller = false;  // in ZooKeeper mode, or if it is a KRaft voter as well
    std::vector<StageLog> logs;
};

// A KRaft controller, or a ZooKeeper server.
struct StageVoter {
    StageNode node;
    bool is_zookeeper = false;
    trace::QuorumPicture quorum;
};

// The position of a group: the offset that it has committed, which it would read next.
struct Bookmark {
    std::string group;
    Offset offset;
};

// A record that was reported as written, but is not in the log of the present leader.
struct LostRecord {
    RecordId id;
    Content content;
    NodeId producer = no_node;
};

struct StagePartition {
    PartitionName name;
    NodeId leader = no_node;
    std::vector<Bookmark> bookmarks;
    std::vector<LostRecord> lost;
};

struct StageTopic {
    std::string name;
    int replica_count = 1;
    std::vector<StagePartition> partitions;
};

enum class Acks : std::uint8_t { none, leader, all };

struct StageProducer {
    // A full `queued` has only the newest records.
    std::int64_t queued_count() const {
        const auto count = std::int64_t(queued.size());
        return queued.size() == tiles_max ? std::max(count, waiting_count) : count;
    }

    StageNode node;
    std::string topic;
    std::int64_t confirmed_count = 0;
    std::int64_t waiting_count = 0;  // neither confirmed nor failed
    std::int64_t failed_count = 0;
    std::int64_t lost_count = 0;
    std::vector<Content> queued;  // the waiting records that no broker has appended, oldest first

    // These are not in the trace. The cluster sets them if it knows them.
    std::optional<Acks> acks;
    std::optional<int> rate_per_second;  // 0 if it sends only on request

    std::vector<Content> confirmed =
        {};                            // the newest that are confirmed and not lost, oldest first
    std::vector<Content> failed = {};  // the newest, oldest first
    std::int64_t uncertain_count = 0;  // the failed records that may be in the log all the same
};

struct StageConsumer {
    StageNode node;
    std::vector<PartitionName> partitions;  // as the coordinator has assigned them
    std::int64_t lag = 0;                   // readable records of these that it has not processed
    std::int64_t processed_count = 0;
    bool is_member = false;        // false before it joins, and after it was expelled
    std::optional<Duration> work;  // for each record; set by the cluster
};

// Consumers without a group are listed under one with an empty name.
struct StageGroup {
    std::string name;
    std::string topic;
    bool is_rebalancing = false;
    std::vector<StageConsumer> consumers;
};

enum class FlightKind : std::uint8_t { produce, replicate, consume, request, response };

// A tile or, in the layer Protocol, a message on its way. A tile flies only once the trace has
// shown that it arrives.
struct Flight {
    FlightKind kind = FlightKind::produce;
    NodeId from = no_node;  // stays no_node if the trace does not name the producer
    NodeId to = no_node;
    double progress = 0;  // grows evenly from 0 to 1
    RecordId record = {};
    Content content = {};
    std::int16_t api_key = -1;
    bool is_dropped = false;  // a message that ends halfway
};

// A link that is cut in at least one direction.
struct CutLink {
    NodeId one = no_node;
    NodeId other = no_node;
    bool is_one_way = false;  // only what `one` sends to `other` is lost
};

// A turn of events, which gets a second of its own on the screen.
enum class MomentKind : std::uint8_t {
    started,       // `node` was added
    switched_off,  // or has crashed
    switched_on,
    removed,
    finished,      // the guest `node` has exited with 0
    failed,        // the guest `node` has exited with an error
    detected,      // the controller or the coordinator has noticed that `node` is gone
    elected,       // `node` is the new leader of `partition`, and perhaps of others
    first_record,  // the new leader `node` has stored its first record
    quorum_elected,
    joined,  // the consumer `node` has its partitions
    lost,    // records of `partition`
    cut,     // the link between `node` and `other`
    healed,
};

struct Moment {
    MomentKind kind = MomentKind::started;
    Instant time;  // when it happened in the run
    std::string node;
    std::string other = {};  // also the former leader, or the group of a consumer
    PartitionName partition = {};
    trace::NodeRole role = trace::NodeRole::broker;  // what kind of node `node` is

    friend bool operator==(const Moment&, const Moment&) = default;
};

struct Coordination;  // coordination.hpp

struct StageModel {
    bool draws(StageDetail detail) const { return details.contains(detail); }

    bool is_news(Instant happened) const { return happened > previous_stop; }

    Cast cast;
    std::vector<StageProducer> producers;
    std::vector<StageBroker> brokers;
    std::vector<StageVoter> voters;
    std::vector<StageTopic> topics;
    std::vector<StageGroup> groups;
    std::vector<CutLink> cuts;
    std::vector<Flight> flights;
    std::optional<Moment> moment;              // during its second, and a little longer
    Instant time;                              // when the newest shown event happened
    Instant previous_stop = Instant::never();  // the stop before the one that is shown
    StageDetails details;                      // that a lesson has asked for
    Annotations annotations;
    std::shared_ptr<const Coordination> coordination;  // if set, it is drawn in place of the rest
};

}  // namespace glasslog::gui
