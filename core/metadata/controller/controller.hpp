#pragma once

// Controller: decides all changes of the cluster's metadata. It is a machine without I/O: handle()
// reads the image of all appended records, and returns new records and replies. Only replay()
// changes the image. Its shard (core/shard/shard.hpp) replays the records of a decision at once, so
// that the next decision builds on them, and holds the replies until Raft has committed them. So a
// controller that was deposed can still decide, but nobody learns of its decisions.
//
// Its two main states are those of a broker, and of a replica within its partition:
//
//            a heartbeat, when it has caught up            it wants to stop
//   fenced ─────────────────────────────────────> active ──────────────────> in controlled shutdown
//     ^  ^                                          │                          │ all know that
//     │  └──── its session expires, or it stops ────┘                          │ it leads nothing
//     ├────────────────────────────────────────────────────────────────────────┘
//     └──── a new process registers, and gets a new broker epoch
//
//                 the leader adds it              it leaves, and too few remain to commit
//   out of sync ─────────────────────> in ISR ───────────────────────────────────────────> in ELR
//     ^  ^                              │  ^                                                │  │
//     │  └─ it leaves; enough remain ───┘  └─── it is elected, or the leader adds it ───────┘  │
//     └────────────── the ISR can commit again, or the broker restarts uncleanly ──────────────┘
//
// Safety: a partition must never get a leader that lacks committed records, except by an election
// that is marked as unclean. A leader commits only what all in-sync replicas (ISR) have. The
// controller keeps that true of the ISR and of the eligible leader replicas (ELR):
//
// 1. Only a member of the ISR is elected, or one of the ELR if the ISR is empty (choose_leader).
//    If both are empty, the most complete log leads (unclean_recovery.hpp).
// 2. Only the current leader adds a replica, and only if it has seen the latest state of the
//    partition (view_refusal) and names the replica's current process (is_eligible).
// 3. A broker that may have lost records leaves ISR and ELR when it registers again (decide for
//    BrokerRegistration). The requests of its former process have no effect (is_stale). Without
//    the ELR feature, the last member of an ISR stays, and its disk is trusted (keep_last_member).
// 4. A replica is in the ELR only while the ISR is too small to commit anything (next_elr).
// 5. A reassignment removes replicas only when their successors are in sync
//    (complete_reassignment).
// 6. Every new leader gets a higher leader epoch (apply_change), by which followers and clients
//    recognise a former one.
//
// Two further rules keep identities apart: a topic that is created again has a new id, and a block
// of producer ids is in the log before it is handed out. check_result asserts the rules for each
// change of a partition; the simulator checks the named invariants of invariants.hpp.
//
// Each family of requests has its own file. They share pure functions (partition_change.hpp,
// choose_leader.hpp, elr.hpp, placement.hpp). Sources: KIP-500, KIP-631, KIP-841, KIP-903, KIP-966;
// docs/explanation/controller.md.

#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/config/settings/controllers.hpp"
#include "core/config/settings/internal.hpp"
#include "core/config/settings/replication.hpp"
#include "core/metadata/access/tokens.hpp"
#include "core/metadata/configs/configs.hpp"
#include "core/metadata/controller/partition_change.hpp"
#include "core/metadata/controller/partitions_by_broker.hpp"
#include "core/metadata/controller/requests.hpp"
#include "core/metadata/controller/rules.hpp"
#include "core/metadata/controller/soft_state.hpp"
#include "core/metadata/controller/topic_name.hpp"
#include "core/metadata/controller/unclean_recovery.hpp"
#include "core/metadata/image/image.hpp"
#include "core/metadata/image/records.hpp"

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace glasslog::metadata {

// The records are appended atomically (decision_batches.hpp). The replies are sent when these
// records and all before them are committed. `wake_at` is the time of the next on_timer(), and
// replaces that of earlier decisions.
struct Decision {
    std::vector<Record> records;
    std::vector<Reply> replies;
    Instant wake_at = Instant::never();
    bool must_fit_one_batch = false;  // otherwise the request is refused as too large
};

struct ControllerOptions {
    NodeId node{1};
    std::string cluster_id;
    StaticConfigs file;  // defaults: num.partitions, …
    std::int32_t partitions_per_request_max = 10'000;
    std::size_t records_per_request_max = 10'000;  // for a user's request; must fit one batch
    Duration session_timeout = settings::broker_session_timeout.default_value;
    Duration balance_interval =
        Duration::seconds(settings::leader_imbalance_check_interval_seconds.default_value);
    Duration unclean_interval = settings::unclean_leader_election_interval.default_value;
    // metadata.max.idle.interval.ms; max() for a quorum with one voter, which has no followers.
    Duration no_op_interval = Duration::max();
    std::size_t elections_per_pass_max = 1'000;
    std::size_t registrations_max = 2'000;  // for brokers, and again for controllers
    // True: a restarted broker with the same directories can register as soon as the connection of
    // its previous incarnation has ended. In Kafka it must wait for the end of the session.
    bool notices_disconnects = false;
    // True in ZooKeeper mode: an outdated AlterPartition succeeds if it asks for the present ISR.
    bool accepts_repetitions = false;
    // True in ZooKeeper mode: a broker that is down has no registration, and replicas withdraw by
    // their reports, because they have no directories.
    bool is_zookeeper_mode = false;
    bool has_authorizer = false;  // otherwise ACLs cannot be changed
    TokenOptions tokens{};
    Rules rules{};
};

// The time of a decision, and the offset of its first record. For a registration this offset
// becomes the broker epoch.
struct Moment {
    Instant now;
    Offset next_offset;
};

class Controller {
public:
    // `image` is that of the committed log at the time when this controller became active.
    Controller(ControllerOptions options, Image image);

    // Starts all sessions and timers. Called once, before on_timer(). A node that is broker and
    // controller also sends heartbeats to itself.
    Decision begin(Instant now);

    // Decides a request. Changes only soft(). A request of a user that needs more than
    // records_per_request_max records is rejected as a whole, with POLICY_VIOLATION.
    Decision handle(const Request& request, RequestToken token, const Moment& at);

    // Makes one of the decisions that are due. If wake_at of the result is not in the future, call
    // it again.
    Decision on_timer(const Moment& at);

    // The first records of an empty log: the feature levels.
    std::vector<Record> bootstrap() const;

    // Returns the records of a formatted directory, followed by what their feature levels require.
    std::vector<Record> bootstrap(std::vector<Record> formatted) const;

    // Applies the records of an appended batch. base: offset of the first.
    void replay(std::span<const Record> records, Offset base, LeaderEpoch epoch);

    // A control record of the metadata log finalized this level of kraft.version.
    void replay_kraft_version(std::int16_t level);

    const Image& state() const { return image_; }

    const SoftState& soft() const { return soft_; }

    const PartitionsByBroker& partitions_by_broker() const { return by_broker_; }

private:
    using Records = std::vector<Record>;
    using Affected = std::function<bool(const PartitionState&)>;

    // The change that a heartbeat causes.
    enum class BrokerStep : std::uint8_t { stay, fence, unfence, begin_shutdown, shut_down_now };

    // The result of an election or reassignment of one partition.
    struct Outcome {
        protocol::WireError error = protocol::WireError::none;
        std::optional<std::string> message;
    };

    // Decides one type of request. Each type has a specialization in the file of its family; the
    // linker reports a missing one.
    template <typename Decided>
    Response decide(const Decided& request, const Moment& at, Records& records);

    // brokers.cpp
    bool is_stale(NodeId broker, BrokerEpoch epoch) const;
    std::optional<protocol::WireError> registration_refusal(
        const protocol::BrokerRegistrationRequest& request, Instant now) const;
    std::optional<protocol::WireError> feature_refusal(
        const std::vector<protocol::RegisteredFeature>& features) const;
    void fence(const Broker& broker, Records& records) const;
    void extend_sessions(Instant now);
    bool fence_expired(Instant now, Records& records);

    // heartbeats.cpp
    BrokerStep next_step(const protocol::BrokerHeartbeatRequest& request, bool is_caught_up) const;
    void take_directories(const protocol::BrokerHeartbeatRequest& request,
                          BrokerStep step,
                          Records& records) const;
    void unfence(const Broker& broker, Records& records) const;
    void elect_where_leaderless(NodeId broker, Records& records) const;
    void begin_shutdown(const Broker& broker, Records& records) const;
    Offset lowest_active_offset() const;

    // alter_partition.cpp
    protocol::AlterPartitionResponse::Partition alter_partition(
        const protocol::AlterPartitionRequest& request,
        const Topic& topic,
        const protocol::AlterPartitionRequest::Partition& wanted,
        Records& records) const;
    protocol::WireError assign_directory(const protocol::AssignReplicasToDirsRequest& request,
                                         const PartitionRef& which,
                                         const Uuid& directory,
                                         Records& records) const;

    // handovers.cpp
    void hand_over(const protocol::AlterPartitionRequest& request, Records& records) const;
    void note_links(NodeId sender, const protocol::LinkReport& report, Instant now);
    bool is_avoided(NodeId broker) const;
    void replace_silent_leaders(NodeId sender, Records& records) const;
    std::optional<PartitionTarget> relief_of(const PartitionState& partition,
                                             std::int64_t min_isr) const;

    // elect_leaders.cpp
    ChangeScope scope_of(const Topic& topic, ElectionKind kind) const;
    void update_leaders(const Presence& presence, const Affected& affected, Records& records) const;
    Outcome elect_leader(const Topic& topic,
                         PartitionIndex index,
                         ElectionKind kind,
                         Records& records) const;
    void note_changes(const Uuid& topic, const Topic* before, const Topic* after);
    void take_report(NodeId sender,
                     const protocol::LogReport& report,
                     Instant now,
                     Records& records);
    std::optional<protocol::PartitionChangeRecord> withdrawal(
        const Topic& topic, NodeId sender, const protocol::LogReport& report) const;
    LogComparison compare_logs(const Topic& topic, PartitionIndex index) const;
    void move_leaders_back(Records& records) const;
    void elect_uncleanly(Records& records) const;

    // reassignment.cpp
    Outcome reassign(const protocol::AlterPartitionReassignmentsRequest& request,
                     const std::string& topic,
                     const protocol::AlterPartitionReassignmentsRequest::Partition& wanted,
                     Records& records) const;
    Outcome cancel_reassignment(const Topic& topic, PartitionIndex index, Records& records) const;

    // update_features.cpp
    bool has_elr() const;
    std::optional<std::string> level_complaint(
        const protocol::UpdateFeaturesRequest::Update& update) const;
    void add_elr_records(Records& records) const;

    void update_indexes(const PartitionsByBroker::Topics& before);
    ConfigLayers layers() const;
    ConfigLayers cluster_layers() const;  // without the configuration of one broker
    std::int64_t min_isr(const Topic& topic) const;
    bool allows_unclean_election(const Topic& topic) const;

    ControllerOptions options_;
    Image image_;
    // These three are indexes into image_.
    PartitionsByBroker by_broker_;
    CollidingNames names_;
    TokenIndex tokens_;
    SoftState soft_;
};

}  // namespace glasslog::metadata
