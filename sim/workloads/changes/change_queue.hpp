#pragma once

// ChangeQueue: an operator who brings a cluster to the state that the steps of a scenario ask for,
// with the requests of Kafka's admin client.
//
// It works in rounds. Each round reads the metadata, and then visits the open changes in the order
// of their steps. A change sends one request, or waits for what it needs: its topic, a broker that
// is starting, a leader. So a change that cannot proceed delays only those that depend on it.

#include "core/client/admin/admin.hpp"
#include "core/client/admin/group_admin.hpp"
#include "core/client/admin/quorum.hpp"
#include "core/client/admin/replicas.hpp"
#include "core/runtime/gate.hpp"
#include "sim/language/steps.hpp"
#include "sim/workloads/changes/placement.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace glasslog::sim {

namespace changes {

struct CreateTopic {
    TopicSpec topic;
};

struct Grow {
    std::string topic;
    std::int32_t partitions = 0;
};

// Begins once the topic has `partitions`. For `is_even`, see PlacementGoal.
struct Place {
    std::string topic;
    std::int32_t partitions = 0;
    std::int32_t replicas = 0;
    bool is_even = false;
};

// `refused` may be empty. It is called if the cluster does not accept the settings.
struct Configure {
    client::ConfigResource resource;
    Settings configs;
    std::function<void()> refused = {};
};

struct DeleteTopic {
    std::string topic;
};

struct DeleteGroup {
    std::string group;
};

// Takes a server out of the quorum, moves all its replicas away, shuts it down and unregisters it.
struct Retire {
    NodeId broker;
    std::int32_t replicas_max = 0;  // the number of brokers that remain
    bool is_in_zookeeper = false;   // then its registration ends with its session
};

using Any =
    std::variant<CreateTopic, Grow, Place, Configure, DeleteTopic, DeleteGroup, SeekStep, Retire>;

}  // namespace changes

// What an operator sees and does on the machines, without Kafka's protocol.
class Machines {
public:
    struct Broker {
        NodeId node;
        runtime::Endpoint endpoint;
        bool is_running = false;
    };

    // Who can move the position of a group.
    enum class Seeker : std::uint8_t { member, admin, nobody };

    virtual ~Machines() = default;

    // Returns the brokers that are meant to stay.
    virtual std::vector<Broker> brokers() = 0;

    // Returns the controllers that are meant to stay, with their listeners for the quorum.
    virtual std::vector<Broker> staying_controllers() = 0;

    // True for a controller until its removal from the quorum is committed.
    virtual bool is_voter(NodeId server) = 0;

    // False while the admin client is still trying to create the topics of the scenario.
    virtual bool are_topics_created() = 0;

    // The topic as the steps so far have asked for it; nullptr if they have removed it.
    virtual const TopicSpec* wanted_topic(const std::string& name) = 0;

    // The id of the topic in the newest metadata. It is zero if there is no such topic, and empty
    // while no server can tell.
    virtual std::optional<Uuid> topic_id(const std::string& name) = 0;

    // Starts a broker that is being removed, because its data is needed.
    virtual void wake(NodeId broker) = 0;

    // Stops a server, and starts it again. Returns false if it is not simply running.
    virtual bool begin_restart(NodeId server) = 0;

    // True while the node is stopping.
    virtual bool is_stopping(NodeId node) = 0;

    // Shuts down a broker that is being removed. Returns true once it is gone.
    virtual bool retire(NodeId broker) = 0;

    // True if the newest metadata has neither a registration nor a replica of the broker.
    virtual bool is_forgotten(NodeId broker) = 0;

    // Passes the seek to the member that owns the partition. `done` is called if it commits the
    // offset.
    virtual Seeker seek(const SeekStep& step, std::uint64_t id, std::function<void()> done) = 0;
};

class ChangeQueue {
public:
    ChangeQueue(const runtime::Runtime& runtime, Machines& machines)
        : runtime_(runtime), machines_(machines) {}

    // `text` names the change in the log. Open changes that the new one makes pointless are
    // dropped.
    void push(std::string text, changes::Any change);

    bool is_idle() const { return open_.empty(); }

    std::size_t open_count() const { return open_.size(); }

    bool is_changing(const std::string& topic) const;

    // Describes the oldest open change, with its last error. There must be one.
    std::string oldest_text() const;

private:
    struct Open {
        std::string text;
        changes::Any change;
        Instant since;
        std::string error = {};
    };

    // They are replaced after a failure, so that the next round asks another broker.
    struct Clients {
        Clients(const runtime::Runtime& runtime, const client::ClusterConfig& config)
            : admin(runtime, config), replicas(runtime, config), retries(admin.cluster()) {}

        client::Admin admin;
        client::ReplicaAdmin replicas;
        client::Retries retries;
        std::optional<client::GroupAdmin> group;
        std::optional<client::QuorumAdmin> quorum;
    };

    enum class Turn : std::uint8_t { waits, has_sent, is_done };

    // What the response to a request means for its change.
    enum class Success : std::uint8_t { ends_change, shows_in_metadata };

    void drop_outdated(const changes::Any& newer);
    void plan_round(Duration pause);
    void begin_round();
    bool connect();
    void read_reassignments();
    void visit_next();
    void end_round();
    void complete(std::uint64_t id);

    Turn take_turn(const changes::CreateTopic& change);
    Turn take_turn(const changes::Grow& change);
    Turn take_turn(const changes::Place& change);
    Turn take_turn(const changes::Configure& change);
    Turn take_turn(const changes::DeleteTopic& change);
    Turn take_turn(const changes::DeleteGroup& change);
    Turn take_turn(const SeekStep& change);
    Turn take_turn(const changes::Retire& change);
    Turn leave_quorum(NodeId voter);
    void change_voters(NodeId leaving,
                       const client::QuorumView& quorum,
                       client::ClientDone<void> done);
    bool drain(const client::TopicView& topic, const changes::Retire& change);
    Machines::Seeker pass_on(const SeekStep& change, std::uint64_t id);

    const client::ClusterView& view() const { return clients_->admin.cluster().view(); }

    std::optional<PlacementGoal> goal_for(std::size_t replica_count);
    Placement placement_of(const client::TopicView& topic) const;

    // Returns the callback for the request of the current change. `harmless` counts as a success.
    template <typename T>
    client::ClientDone<T> response(Success success,
                                   protocol::WireError harmless = protocol::WireError::none);
    void see_failure(const client::ClientError& error);

    runtime::Runtime runtime_;
    Machines& machines_;
    std::map<std::uint64_t, Open> open_;  // by id, which counts the pushes
    std::uint64_t last_id_ = 0;
    std::uint64_t current_ = 0;  // the change whose turn it is
    bool is_in_round_ = false;
    Duration pause_;  // before the next round; it grows while no change ends
    std::unique_ptr<Clients> clients_;
    std::size_t connect_count_ = 0;
    std::size_t rounds_left_ = 0;                         // until the clients are replaced
    std::optional<client::Reassignments> reassignments_;  // empty if this round lacks them
    runtime::Timer timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::sim
